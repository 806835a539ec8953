package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import org.carrel.gateway.http1.ByteArrayBuilder;
import org.jspecify.annotations.Nullable;

/// One HTTP/2 stream, which receives a request body and sends a response under flow control.
///
/// The stream buffers data that it cannot send yet. If this buffer exceeds `HIGH_WATER_MARK`, or the connection's
/// streams together buffer too much, the stream becomes unwritable. A closed stream ignores all operations.
public final class ServerStream implements SendScheduler.Sender {
    /// The buffer size above which the stream is unwritable. This size must exceed a full read from an app (64
    /// KiB). Otherwise the gateway would pause and resume after every read.
    private static final int HIGH_WATER_MARK = 96 * 1024;

    private static final int LOW_WATER_MARK = 32 * 1024;

    /// Receives the stream's events and produces the response.
    public interface Listener {
        /// Called when more of the request body has arrived, or the body has ended.
        void onBodyReceived();

        void writabilityChanged();

        /// @param isComplete whether the complete response was sent
        void closed(boolean isComplete);
    }

    /// The operations that a stream needs from its connection.
    interface Table {
        void sendReset(int stream, Http2Error reason);

        /// Discards the rest of a request body after the response is complete.
        void discardUpload(int stream);

        /// Resets the stream because of a client error.
        void resetForClientError(ServerStream stream, Http2Error reason);

        void malformed(ServerStream stream, String reason);

        /// Counts a rejected request toward the same rate limit as a reset that the client sends.
        void refused();

        void forget(ServerStream stream);
    }

    final int id;
    private final Table table;
    private final FrameWriter out;
    private final SendScheduler scheduler;
    private final @Nullable IncomingBody incoming;
    private @Nullable Listener listener;
    private boolean requestEnded;
    private long window;
    private @Nullable ByteBuf unsent;
    private boolean endsAfterUnsent;
    private boolean awaitsTurn;
    private boolean full;
    private boolean madeProgress;
    private boolean closed;

    ServerStream(Table table, FrameWriter out, SendScheduler scheduler, int id, int window, boolean requestEnded) {
        this.table = table;
        this.out = out;
        this.scheduler = scheduler;
        this.id = id;
        this.window = window;
        this.requestEnded = requestEnded;
        this.incoming = requestEnded ? null : new IncomingBody();
    }

    public void listen(Listener answerer) {
        listener = answerer;
    }

    /// Counts a rejected request toward the connection's rate limit. Call this method for errors that would close
    /// an HTTP/1.1 connection.
    public void refused() {
        table.refused();
    }

    /// Returns whether the client has sent the whole request. Part of the body may still be buffered.
    public boolean isRequestEnded() {
        return requestEnded;
    }

    /// Sets the expected length of the request body. If the actual length differs, the stream is reset. Excess
    /// bytes are never delivered.
    /// @param length the declared content length, or -1 if there is none
    public void expectLength(long length) {
        if (incoming != null) incoming.setDeclaredLength(length);
        else if (length > 0) table.malformed(this, "the request body is shorter than its Content-Length");
    }

    void received(ByteBuf data, int counted, boolean last) {
        if (incoming == null || requestEnded) table.resetForClientError(this, Http2Error.STREAM_CLOSED);
        else if (!incoming.allows(counted)) table.resetForClientError(this, Http2Error.FLOW_CONTROL_ERROR);
        else if (!incoming.matchesDeclaredLength(data.readableBytes(), last))
            table.malformed(this, "the length of the request body does not match its Content-Length");
        else {
            incoming.put(data, counted);
            requestEnded = last;
            credit(incoming);
            if (listener != null) listener.onBodyReceived();
        }
    }

    public boolean hasBodyBytes() {
        return incoming != null && !incoming.isEmpty();
    }

    /// Removes the buffered request body and replenishes the client's flow control window.
    /// @return the buffered data, which the caller must release
    public ByteBuf takeBody() {
        if (incoming == null) return Unpooled.EMPTY_BUFFER;
        ByteBuf taken = incoming.take();
        credit(incoming);
        return taken;
    }

    private void credit(IncomingBody coming) {
        int more = requestEnded || closed ? 0 : coming.credit();
        if (more > 0) out.windowUpdate(id, more);
    }

    void sendHeaders(ByteArrayBuilder block, boolean last) {
        if (closed) return;
        out.headers(id, block, last);
        if (last) sentAll();
    }

    /// Sends or buffers a copy of the data. The caller keeps ownership of `from`.
    void sendData(ByteBuf from, int at, int length, boolean last) {
        if (closed || endsAfterUnsent) return;
        int sent = 0;
        while (unsent == null) {
            int piece = piece(length - sent, scheduler.sendableBytes());
            if (piece == 0 && sent < length) break;
            frame(from, at + sent, piece, last && sent + piece == length);
            sent += piece;
            if (sent < length) continue;
            if (last) sentAll();
            return;
        }
        buffer(from, at + sent, length - sent);
        endsAfterUnsent = last;
    }

    private void buffer(ByteBuf from, int at, int length) {
        ByteBuf held = unsent == null ? out.allocator().directBuffer(length) : unsent;
        if (unsent == null) madeProgress = true;
        unsent = held.discardSomeReadBytes().writeBytes(from, at, length);
        scheduler.addBufferedBytes(length);
        askForTurn();
        if (held.readableBytes() > HIGH_WATER_MARK || scheduler.isBufferFull()) setFull(true);
    }

    private void askForTurn() {
        if (awaitsTurn || unsent == null || window <= 0) return;
        awaitsTurn = true;
        scheduler.enqueue(this);
    }

    @Override
    public void takeTurn(long connectionWindow) {
        awaitsTurn = false;
        ByteBuf held = unsent;
        if (held == null || window <= 0) return;
        int piece = piece(held.readableBytes(), connectionWindow);
        int left = held.readableBytes() - piece;
        frame(held, held.readerIndex(), piece, left == 0 && endsAfterUnsent);
        held.skipBytes(piece);
        scheduler.addBufferedBytes(-piece);
        if (left == 0) dropUnsent();
        askForTurn();
        if (left == 0 && endsAfterUnsent) sentAll();
        else if (left == 0 || left <= LOW_WATER_MARK && !scheduler.isBufferFull()) setFull(false);
    }

    private int piece(int wanted, long connectionWindow) {
        return Math.clamp(Math.min(window, connectionWindow), 0, Math.min(wanted, FrameWriter.PAYLOAD_BYTES));
    }

    private void frame(ByteBuf from, int at, int length, boolean last) {
        window -= length;
        scheduler.consumeWindow(length);
        madeProgress = true;
        out.data(id, from, at, length, last);
    }

    /// @param bytes the change, which is negative if the client has reduced its initial window size
    /// @return false if the window now exceeds the protocol's maximum
    boolean adjustWindow(long bytes) {
        window += bytes;
        askForTurn();
        return window <= Http2CodecUtil.MAX_INITIAL_WINDOW_SIZE;
    }

    public boolean isWritable() {
        return !full;
    }

    private void setFull(boolean now) {
        if (full == now) return;
        full = now;
        if (listener != null) listener.writabilityChanged();
    }

    /// Returns whether data is buffered and none has been sent since the previous call.
    public boolean isStuck() {
        boolean stuck = unsent != null && !madeProgress;
        madeProgress = false;
        return stuck;
    }

    private void sentAll() {
        if (!requestEnded) table.discardUpload(id);
        close(true);
    }

    public void reset(Http2Error reason) {
        if (closed) return;
        table.sendReset(id, reason);
        close(false);
    }

    void close(boolean isComplete) {
        if (closed) return;
        closed = true;
        dropUnsent();
        if (incoming != null) incoming.take().release();
        if (awaitsTurn) scheduler.remove(this);
        table.forget(this);
        if (listener != null) listener.closed(isComplete);
    }

    public boolean isClosed() {
        return closed;
    }

    private void dropUnsent() {
        if (unsent == null) return;
        scheduler.addBufferedBytes(-unsent.readableBytes());
        unsent.release();
        unsent = null;
    }
}
