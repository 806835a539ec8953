package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.carrel.cluster.transport.StreamBytes;
import org.jspecify.annotations.Nullable;

/// Makes a client's WebSocket look like a socket that speaks QAP: bytes in, bytes out, each direction ends by itself.
///
/// As Rserve's own WebSockets do it, and as rserve-js wants it: the greeting is a message of text, and each answer
/// is one binary message, in as many fragments as it takes. What a client sends may be cut as it likes. Frames are
/// never gathered, so their length has no bound of its own. Source: RFC 6455, 5; Rserve's `src/websockets.c` as
/// observed.
final class WebSocketBytes extends ChannelDuplexHandler implements StreamBytes.OwnEnd {
    /// more often than proxies cut quiet connections (nginx: 60 s)
    static final Duration PING_EVERY = Duration.ofSeconds(25);

    /// who answered none of so many is gone
    private static final int PINGS_UNANSWERED = 3;

    private static final int NORMAL = 1000;
    private static final int PROTOCOL = 1002;
    private static final int NO_TEXT = 1003;

    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int LAST = 0x80;

    private static final int CONTROL_MOST = 125;
    /// a shorter piece is copied behind its header
    private static final int COPIED = 4096;

    // ---- from the client
    private final byte[] header = new byte[14];
    private int held;
    private boolean inPayload;
    private boolean fragmented;
    private long left;
    private int mask;
    private final byte[] control = new byte[CONTROL_MOST];
    private int controlHeld;
    private boolean closed;

    // ---- to the client
    private final byte[] greeting = new byte[Qap.GREETING_BYTES];
    private int greeted;
    private final QapEnds messages = new QapEnds();
    private boolean begun;
    private boolean closing;

    private @Nullable ChannelHandlerContext at;
    private @Nullable ScheduledFuture<?> pings;
    private int unanswered;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        at = context;
        StreamBytes.endsBy(context.channel(), this);
        long every = PING_EVERY.toMillis();
        pings = context.executor().scheduleAtFixedRate(() -> ping(context), every, every, TimeUnit.MILLISECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        ScheduledFuture<?> running = pings;
        if (running != null) running.cancel(false);
    }

    private void ping(ChannelHandlerContext context) {
        // answers aren't heard while nobody reads
        if (!context.channel().config().isAutoRead()) unanswered = 0;
        if (unanswered >= PINGS_UNANSWERED) context.close();
        else if (!closing) {
            unanswered++;
            context.writeAndFlush(frame(context, LAST | PING, 0));
        }
    }

    // ---- from the client

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        unanswered = 0;
        try {
            while (in.isReadable() && !closed) {
                if (!inPayload) header(context, in);
                else if (isControl()) control(context, in);
                else data(context, in);
            }
        } finally {
            in.release();
        }
    }

    private void header(ChannelHandlerContext context, ByteBuf in) {
        while (held < headerBytes() && in.isReadable()) header[held++] = in.readByte();
        if (held < headerBytes()) return;
        held = 0;
        int length = header[1] & 0x7f;
        int extra = length == 126 ? 2 : length == 127 ? 8 : 0;
        left = extra == 0 ? length : 0;
        for (int i = 0; i < extra; i++) left = left << 8 | header[2 + i] & 0xff;
        mask = 0;
        for (int i = 0; i < 4; i++) mask = mask << 8 | header[2 + extra + i] & 0xff;
        int wrong = objection(header[0] & 0x0f);
        if (wrong != 0) {
            breakOff(context, wrong);
            return;
        }
        if (!isControl()) fragmented = (header[0] & LAST) == 0;
        controlHeld = 0;
        inPayload = true;
        if (left == 0) ended(context);
    }

    private int headerBytes() {
        if (held < 2) return 2;
        int length = header[1] & 0x7f;
        return 2 + (length == 126 ? 2 : length == 127 ? 8 : 0) + 4;
    }

    /// @return the code with which the connection ends; 0: nothing is wrong
    private int objection(int opcode) {
        boolean last = (header[0] & LAST) != 0;
        boolean masked = (header[1] & 0x80) != 0;
        if ((header[0] & 0x70) != 0 || !masked || left < 0) return PROTOCOL;
        return switch (opcode) {
            case CONTINUATION -> fragmented ? 0 : PROTOCOL;
            case BINARY -> fragmented ? PROTOCOL : 0;
            case TEXT -> NO_TEXT;
            case CLOSE, PING, PONG -> last && left <= CONTROL_MOST ? 0 : PROTOCOL;
            default -> PROTOCOL;
        };
    }

    private boolean isControl() {
        return (header[0] & 0x08) != 0;
    }

    private void data(ChannelHandlerContext context, ByteBuf in) {
        int part = (int) Math.min(left, in.readableBytes());
        ByteBuf piece = in.readRetainedSlice(part);
        unmask(piece);
        left -= part;
        if (left == 0) inPayload = false;
        context.fireChannelRead(piece);
    }

    /// In place: nobody else has these bytes. Afterwards the mask stands where the next piece begins.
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

    private void control(ChannelHandlerContext context, ByteBuf in) {
        while (left > 0 && in.isReadable()) {
            control[controlHeld++] = (byte) (in.readByte() ^ mask >>> 24);
            mask = Integer.rotateLeft(mask, 8);
            left--;
        }
        if (left == 0) ended(context);
    }

    /// The frame at hand is whole.
    private void ended(ChannelHandlerContext context) {
        inPayload = false;
        switch (header[0] & 0x0f) {
            case PING -> {
                if (!closing)
                    context.writeAndFlush(
                            frame(context, LAST | PONG, controlHeld).writeBytes(control, 0, controlHeld));
            }
            case CLOSE -> {
                closed = true;
                context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            }
            default -> {
                // a pong, or an empty piece
            }
        }
    }

    private void breakOff(ChannelHandlerContext context, int code) {
        closed = true;
        sayClose(context, code, context.newPromise());
        context.fireUserEventTriggered(Ended.PROTOCOL);
    }

    // ---- to the client

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ByteBuf out = (ByteBuf) message;
        if (closing && out.isReadable()) {
            out.release();
            promise.trySuccess();
            return;
        }
        if (greeted < greeting.length) {
            int part = Math.min(greeting.length - greeted, out.readableBytes());
            out.readBytes(greeting, greeted, part);
            greeted += part;
            if (part > 0 && greeted == greeting.length)
                context.write(frame(context, LAST | TEXT, greeted).writeBytes(greeting), context.voidPromise());
        }
        while (out.isReadable()) {
            int part = messages.next(out);
            boolean last = messages.isAtEnd();
            int first = (begun ? CONTINUATION : BINARY) | (last ? LAST : 0);
            begun = !last;
            piece(context, first, out.readRetainedSlice(part));
        }
        // what is empty tells when all before it is out
        if (promise.isVoid()) out.release();
        else context.write(out, promise);
    }

    private static void piece(ChannelHandlerContext context, int first, ByteBuf payload) {
        ByteBuf frame = frame(context, first, payload.readableBytes());
        if (payload.readableBytes() <= COPIED) {
            frame.writeBytes(payload);
            payload.release();
            context.write(frame, context.voidPromise());
        } else {
            context.write(frame, context.voidPromise());
            context.write(payload, context.voidPromise());
        }
    }

    /// The header of a frame to a client, with room for a short payload.
    private static ByteBuf frame(ChannelHandlerContext context, int first, int length) {
        ByteBuf frame =
                context.alloc().ioBuffer(10 + (length <= COPIED ? length : 0)).writeByte(first);
        if (length <= CONTROL_MOST) return frame.writeByte(length);
        if (length < 1 << 16) return frame.writeByte(126).writeShort(length);
        return frame.writeByte(127).writeLong(length);
    }

    @Override
    public Future<?> endOutput() {
        ChannelHandlerContext context = at;
        if (context == null)
            throw new IllegalStateException(
                    "internal error: the WebSocket handler has not been added to a channel pipeline");
        ChannelPromise said = context.newPromise();
        sayClose(context, NORMAL, said);
        return said;
    }

    private void sayClose(ChannelHandlerContext context, int code, ChannelPromise said) {
        if (closing) {
            said.trySuccess();
            return;
        }
        closing = true;
        context.writeAndFlush(frame(context, LAST | CLOSE, 2).writeShort(code), said);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (!closing && context.channel().isActive()) sayClose(context, NORMAL, context.newPromise());
        context.close(promise);
    }
}
