package org.carrel.gateway.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import org.carrel.gateway.http1.Bytes;
import org.jspecify.annotations.Nullable;

/// One stream: the body of its request as it comes, and its answer as the windows allow. What can't be sent yet waits
/// here; over `FULL_BYTES`, or at once where its connection has plenty, the stream says that it isn't writable. Once it
/// is closed, whatever is asked of it is dropped.
public final class ServerStream implements SendTurns.Sender {
    /// A full read from a workload (64 KiB) must fit below, or each one would stop and start the reading.
    private static final int FULL_BYTES = 96 * 1024;

    private static final int WRITABLE_BYTES = 32 * 1024;

    /// Who answers it.
    public interface Listener {
        /// There is more of the body, or its end.
        void bodyCame();

        void writabilityChanged();

        /// @param whole the answer was sent to its end
        void closed(boolean whole);
    }

    /// Its connection.
    interface Table {
        void sendReset(int stream, Http2Error why);

        /// The response is complete, so the rest of the request is not needed.
        void discardUpload(int stream);

        /// Resets it for what its client did.
        void provoked(ServerStream stream, Http2Error why);

        void malformed(ServerStream stream, String why);

        /// Counts like a reset that the client sent.
        void refused();

        void forget(ServerStream stream);
    }

    final int id;
    private final Table table;
    private final FrameWriter out;
    private final SendTurns turns;
    private final @Nullable IncomingBody incoming;
    private @Nullable Listener listener;
    private boolean requestEnded;
    private long window;
    private @Nullable ByteBuf unsent;
    private boolean endsBehindUnsent;
    private boolean awaitsTurn;
    private boolean full;
    private boolean moved;
    private boolean closed;

    ServerStream(Table table, FrameWriter out, SendTurns turns, int id, int window, boolean requestEnded) {
        this.table = table;
        this.out = out;
        this.turns = turns;
        this.id = id;
        this.window = window;
        this.requestEnded = requestEnded;
        this.incoming = requestEnded ? null : new IncomingBody();
    }

    public void listen(Listener answerer) {
        listener = answerer;
    }

    /// Its request is answered with a refusal, which would end a connection of HTTP/1.1.
    public void refused() {
        table.refused();
    }

    /// The client has sent all of its request; not all of it need have been taken.
    public boolean isRequestEnded() {
        return requestEnded;
    }

    /// A body of another length resets the stream, before a byte too many is taken.
    /// @param length -1 when none was told
    public void expectLength(long length) {
        if (incoming != null) incoming.announce(length);
        else if (length > 0) table.malformed(this, "the request body is shorter than its Content-Length");
    }

    void received(ByteBuf data, int counted, boolean last) {
        if (incoming == null || requestEnded) table.provoked(this, Http2Error.STREAM_CLOSED);
        else if (!incoming.allows(counted)) table.provoked(this, Http2Error.FLOW_CONTROL_ERROR);
        else if (!incoming.agrees(data.readableBytes(), last))
            table.malformed(this, "the length of the request body does not match its Content-Length");
        else {
            incoming.put(data, counted);
            requestEnded = last;
            credit(incoming);
            if (listener != null) listener.bodyCame();
        }
    }

    public boolean hasBodyBytes() {
        return incoming != null && !incoming.isEmpty();
    }

    /// The client may send as much again.
    /// @return all that waits; to be released by the caller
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

    void sendHeaders(Bytes block, boolean last) {
        if (closed) return;
        out.headers(id, block, last);
        if (last) sentAll();
    }

    /// Copies; `from` stays the caller's.
    void sendData(ByteBuf from, int at, int length, boolean last) {
        if (closed || endsBehindUnsent) return;
        int sent = 0;
        while (unsent == null) {
            int piece = piece(length - sent, turns.free());
            if (piece == 0 && sent < length) break;
            frame(from, at + sent, piece, last && sent + piece == length);
            sent += piece;
            if (sent < length) continue;
            if (last) sentAll();
            return;
        }
        hold(from, at + sent, length - sent);
        endsBehindUnsent = last;
    }

    private void hold(ByteBuf from, int at, int length) {
        ByteBuf held = unsent == null ? out.allocator().directBuffer(length) : unsent;
        if (unsent == null) moved = true;
        unsent = held.discardSomeReadBytes().writeBytes(from, at, length);
        turns.held(length);
        askForTurn();
        if (held.readableBytes() > FULL_BYTES || turns.hasPlenty()) setFull(true);
    }

    private void askForTurn() {
        if (awaitsTurn || unsent == null || window <= 0) return;
        awaitsTurn = true;
        turns.join(this);
    }

    @Override
    public void takeTurn(long shared) {
        awaitsTurn = false;
        ByteBuf held = unsent;
        if (held == null || window <= 0) return;
        int piece = piece(held.readableBytes(), shared);
        int left = held.readableBytes() - piece;
        frame(held, held.readerIndex(), piece, left == 0 && endsBehindUnsent);
        held.skipBytes(piece);
        turns.held(-piece);
        if (left == 0) dropUnsent();
        askForTurn();
        if (left == 0 && endsBehindUnsent) sentAll();
        else if (left == 0 || left <= WRITABLE_BYTES && !turns.hasPlenty()) setFull(false);
    }

    private int piece(int wanted, long shared) {
        return Math.clamp(Math.min(window, shared), 0, Math.min(wanted, FrameWriter.PAYLOAD_BYTES));
    }

    private void frame(ByteBuf from, int at, int length, boolean last) {
        window -= length;
        turns.spend(length);
        moved = true;
        out.data(id, from, at, length, last);
    }

    /// @param bytes less than 0 when the client has made all its windows smaller
    /// @return false when the window has grown beyond what one can be
    boolean widen(long bytes) {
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

    /// Whether bytes wait and none has gone since this was asked last.
    public boolean isStuck() {
        boolean stuck = unsent != null && !moved;
        moved = false;
        return stuck;
    }

    private void sentAll() {
        if (!requestEnded) table.discardUpload(id);
        close(true);
    }

    public void reset(Http2Error why) {
        if (closed) return;
        table.sendReset(id, why);
        close(false);
    }

    void close(boolean whole) {
        if (closed) return;
        closed = true;
        dropUnsent();
        if (incoming != null) incoming.take().release();
        if (awaitsTurn) turns.leave(this);
        table.forget(this);
        if (listener != null) listener.closed(whole);
    }

    public boolean isClosed() {
        return closed;
    }

    private void dropUnsent() {
        if (unsent == null) return;
        turns.held(-unsent.readableBytes());
        unsent.release();
        unsent = null;
    }
}
