package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.carrel.peer.transport.StreamSocketAdapter;
import org.jspecify.annotations.Nullable;

/// Carries the Rserve protocol (QAP) over a client's WebSocket. To later handlers, the WebSocket looks like a plain
/// socket that supports half-closing.
///
/// The greeting is sent as a text message. Each response is one binary message, possibly fragmented. Rserve's own
/// WebSocket server does the same, and rserve-js expects it.
///
/// The client may split its data at any point. Frames are streamed rather than buffered, so their length is not
/// limited.
///
/// Sources: RFC 6455, section 5, and the observed behavior of Rserve's `src/websockets.c`.
final class QapWebSocketCodec extends ChannelDuplexHandler implements StreamSocketAdapter.OutputShutdown {
    /// The interval is shorter than the idle timeout of common proxies (60 s for nginx).
    static final Duration PING_INTERVAL = Duration.ofSeconds(25);

    /// The connection is closed after this many unanswered pings.
    private static final int MAX_UNANSWERED_PINGS = 3;

    private static final int NORMAL_CLOSURE = 1000;
    private static final int PROTOCOL_ERROR = 1002;
    private static final int UNSUPPORTED_DATA = 1003;

    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int FIN = 0x80;

    private static final int MAX_CONTROL_PAYLOAD = 125;
    /// A payload up to this size is copied into the same buffer as its frame header.
    private static final int MAX_COPIED_BYTES = 4096;

    // ---- Inbound state
    private final byte[] header = new byte[14];
    private int headerLength;
    private boolean inPayload;
    private boolean fragmented;
    private long remaining;
    private int mask;
    private final byte[] control = new byte[MAX_CONTROL_PAYLOAD];
    private int controlLength;
    private boolean closed;

    // ---- Outbound state
    private final byte[] greeting = new byte[Qap.GREETING_BYTES];
    private int greetingLength;
    private final QapMessageBoundaries messages = new QapMessageBoundaries();
    private boolean messageStarted;
    private boolean closing;
    private byte @Nullable [] pendingPong;

    private @Nullable ChannelHandlerContext handlerContext;
    private @Nullable ScheduledFuture<?> pings;
    private int unanswered;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        handlerContext = context;
        StreamSocketAdapter.setOutputShutdown(context.channel(), this);
        long every = PING_INTERVAL.toMillis();
        pings = context.executor().scheduleAtFixedRate(() -> ping(context), every, every, TimeUnit.MILLISECONDS);
        // An exception ends the pings, and a dead client would then keep its connection.
        pings.addListener(ended -> {
            if (!ended.isCancelled()) context.close();
        });
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ScheduledFuture<?> running = pings;
        if (running != null) running.cancel(false);
    }

    private void ping(ChannelHandlerContext context) {
        // Pongs cannot be received while reading is paused.
        if (!context.channel().config().isAutoRead()) unanswered = 0;
        if (unanswered >= MAX_UNANSWERED_PINGS) context.close();
        else if (!closing) {
            unanswered++;
            context.writeAndFlush(frame(context, FIN | PING, 0));
        }
    }

    // ---- Reading from the client

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        unanswered = 0;
        try {
            while (in.isReadable() && !closed) {
                if (!inPayload) readHeader(context, in);
                else if (isControl()) readControl(context, in);
                else readData(context, in);
            }
        } finally {
            in.release();
        }
    }

    private void readHeader(ChannelHandlerContext context, ByteBuf in) {
        while (headerLength < headerBytes() && in.isReadable()) header[headerLength++] = in.readByte();
        if (headerLength < headerBytes()) return;
        headerLength = 0;
        int length = header[1] & 0x7f;
        int extra = length == 126 ? 2 : length == 127 ? 8 : 0;
        remaining = extra == 0 ? length : 0;
        for (int i = 0; i < extra; i++) remaining = remaining << 8 | header[2 + i] & 0xff;
        mask = 0;
        for (int i = 0; i < 4; i++) mask = mask << 8 | header[2 + extra + i] & 0xff;
        int closeCode = validateHeader(header[0] & 0x0f);
        if (closeCode != 0) {
            abort(context, closeCode);
            return;
        }
        if (!isControl()) fragmented = (header[0] & FIN) == 0;
        controlLength = 0;
        inPayload = true;
        if (remaining == 0) onFrameEnd(context);
    }

    private int headerBytes() {
        if (headerLength < 2) return 2;
        int length = header[1] & 0x7f;
        return 2 + (length == 126 ? 2 : length == 127 ? 8 : 0) + 4;
    }

    /// Validates the frame header. Returns the WebSocket close code for an invalid frame, or 0 for a valid frame.
    private int validateHeader(int opcode) {
        boolean last = (header[0] & FIN) != 0;
        boolean masked = (header[1] & 0x80) != 0;
        if ((header[0] & 0x70) != 0 || !masked || remaining < 0) return PROTOCOL_ERROR;
        return switch (opcode) {
            case CONTINUATION -> fragmented ? 0 : PROTOCOL_ERROR;
            case BINARY -> fragmented ? PROTOCOL_ERROR : 0;
            case TEXT -> UNSUPPORTED_DATA;
            case CLOSE, PING, PONG -> last && remaining <= MAX_CONTROL_PAYLOAD ? 0 : PROTOCOL_ERROR;
            default -> PROTOCOL_ERROR;
        };
    }

    private boolean isControl() {
        return (header[0] & 0x08) != 0;
    }

    private void readData(ChannelHandlerContext context, ByteBuf in) {
        int part = (int) Math.min(remaining, in.readableBytes());
        ByteBuf piece = in.readRetainedSlice(part);
        unmask(piece);
        remaining -= part;
        if (remaining == 0) inPayload = false;
        context.fireChannelRead(piece);
    }

    /// Removes the WebSocket masking in place, which is safe because no other code uses these bytes. Also rotates
    /// `mask`, so that the next call continues at the correct mask byte.
    private void unmask(ByteBuf piece) {
        int from = piece.readerIndex();
        int to = piece.writerIndex();
        long wide = (long) mask << 32 | Integer.toUnsignedLong(mask);
        for (; to - from >= Long.BYTES; from += Long.BYTES) piece.setLong(from, piece.getLong(from) ^ wide);
        for (; from < to; from++) {
            piece.setByte(from, piece.getByte(from) ^ mask >>> 24);
            mask = Integer.rotateLeft(mask, 8);
        }
    }

    private void readControl(ChannelHandlerContext context, ByteBuf in) {
        while (remaining > 0 && in.isReadable()) {
            control[controlLength++] = (byte) (in.readByte() ^ mask >>> 24);
            mask = Integer.rotateLeft(mask, 8);
            remaining--;
        }
        if (remaining == 0) onFrameEnd(context);
    }

    private void onFrameEnd(ChannelHandlerContext context) {
        inPayload = false;
        switch (header[0] & 0x0f) {
            case PING -> {
                pendingPong = Arrays.copyOf(control, controlLength);
                sendPong(context);
            }
            case CLOSE -> {
                closed = true;
                context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            }
            default -> {
                // A pong or an empty data frame needs no action.
            }
        }
    }

    /// Answers only the latest ping while the client is not reading, so that pongs cannot fill the memory. Source:
    /// RFC 6455 5.5.3.
    private void sendPong(ChannelHandlerContext context) {
        byte[] payload = pendingPong;
        if (payload == null || closing || !context.channel().isWritable()) return;
        pendingPong = null;
        context.writeAndFlush(frame(context, FIN | PONG, payload.length).writeBytes(payload));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        sendPong(context);
        context.fireChannelWritabilityChanged();
    }

    private void abort(ChannelHandlerContext context, int code) {
        closed = true;
        sendClose(context, code, context.newPromise());
        context.fireUserEventTriggered(FrontCloseReason.PROTOCOL);
    }

    // ---- Writing to the client

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf out = (ByteBuf) message;
        if (closing && out.isReadable()) {
            out.release();
            promise.trySuccess();
            return;
        }
        if (greetingLength < greeting.length) {
            int part = Math.min(greeting.length - greetingLength, out.readableBytes());
            out.readBytes(greeting, greetingLength, part);
            greetingLength += part;
            if (part > 0 && greetingLength == greeting.length)
                context.write(frame(context, FIN | TEXT, greetingLength).writeBytes(greeting), context.voidPromise());
        }
        while (out.isReadable()) {
            int part = messages.scan(out);
            boolean last = messages.isAtEnd();
            int first = (messageStarted ? CONTINUATION : BINARY) | (last ? FIN : 0);
            messageStarted = !last;
            writeFrame(context, first, out.readRetainedSlice(part));
        }
        // Writing the now empty buffer completes the promise once all earlier writes have completed.
        if (promise.isVoid()) out.release();
        else context.write(out, promise);
    }

    private static void writeFrame(ChannelHandlerContext context, int first, ByteBuf payload) {
        ByteBuf frame = frame(context, first, payload.readableBytes());
        if (payload.readableBytes() <= MAX_COPIED_BYTES) {
            frame.writeBytes(payload);
            payload.release();
            context.write(frame, context.voidPromise());
        } else {
            context.write(frame, context.voidPromise());
            context.write(payload, context.voidPromise());
        }
    }

    /// Creates the header of an outgoing frame, with spare capacity for a short payload.
    private static ByteBuf frame(ChannelHandlerContext context, int first, int length) {
        ByteBuf frame = context.alloc()
                .ioBuffer(10 + (length <= MAX_COPIED_BYTES ? length : 0))
                .writeByte(first);
        if (length <= MAX_CONTROL_PAYLOAD) return frame.writeByte(length);
        if (length < 1 << 16) return frame.writeByte(126).writeShort(length);
        return frame.writeByte(127).writeLong(length);
    }

    @Override
    public Future<?> endOutput() {
        ChannelHandlerContext context = handlerContext;
        if (context == null)
            throw new IllegalStateException(
                    "internal error: the WebSocket handler has not been added to a channel pipeline");
        ChannelPromise sent = context.newPromise();
        sendClose(context, NORMAL_CLOSURE, sent);
        return sent;
    }

    private void sendClose(ChannelHandlerContext context, int code, ChannelPromise sent) {
        if (closing) {
            sent.trySuccess();
            return;
        }
        closing = true;
        context.writeAndFlush(frame(context, FIN | CLOSE, 2).writeShort(code), sent);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (!closing && context.channel().isActive()) sendClose(context, NORMAL_CLOSURE, context.newPromise());
        context.close(promise);
    }
}
