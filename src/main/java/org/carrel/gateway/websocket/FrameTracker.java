package org.carrel.gateway.websocket;

import static org.carrel.domain.Require.require;

import io.netty.buffer.ByteBuf;
import java.util.OptionalInt;

/// Validates the WebSocket frames in one direction without copying or changing them. Frames may be split across
/// buffers. The rules are:
///
/// - A client's frames must be masked, and a server's frames must not be.
/// - Lengths must use the shortest encoding.
/// - Fragments must be in order.
/// - Control frames must be unfragmented and have at most 125 bytes.
/// - Reserved opcodes and bits must not be used, except that a negotiated extension allows RSV1.
public final class FrameTracker {
    private enum FramePart {
        FIRST,
        LENGTH,
        LONG_LENGTH,
        MASK,
        PAYLOAD
    }

    private static final int CLOSE = 8;
    private static final int ANY = -1;

    private final boolean masked;
    private final boolean extended;
    private final long maxPayloadBytes;
    private final int markerByte;

    private FramePart at = FramePart.FIRST;
    private int opcode;
    private boolean last;
    private boolean fragmented;
    private int headerLeft;
    private int lengthBytes;
    private long length;
    private long dataBytes;
    private boolean closed;
    private int mask;
    private boolean begun;
    private boolean counts;

    /// @param fromClient whether the frames come from a client and must be masked
    /// @param extended whether an extension was negotiated, which allows RSV1 on data frames
    /// @param maxPayloadBytes the maximum payload size of one frame, in bytes
    public FrameTracker(boolean fromClient, boolean extended, long maxPayloadBytes) {
        this(fromClient, extended, maxPayloadBytes, OptionalInt.empty());
    }

    /// @param markerByte if present, `advance` counts only the messages that start with this byte
    public FrameTracker(boolean fromClient, boolean extended, long maxPayloadBytes, OptionalInt markerByte) {
        this.masked = fromClient;
        this.extended = extended;
        this.maxPayloadBytes = maxPayloadBytes;
        this.markerByte = markerByte.orElse(ANY);
    }

    /// A snapshot from which another tracker can resume.
    /// @param at the next expected part of a frame
    /// @param length the number of payload bytes left in the frame. While the frame's length field is incomplete,
    ///     this is the value read so far.
    public record State(
            String at,
            int opcode,
            boolean last,
            boolean fragmented,
            int headerLeft,
            int lengthBytes,
            long length,
            boolean closed,
            int mask,
            boolean begun,
            boolean counts) {
        public State {
            FramePart part = FramePart.valueOf(at);
            require(opcode >= 0 && opcode < 16, "invalid WebSocket opcode: " + opcode);
            require(
                    lengthBytes == 0 || lengthBytes == 2 || lengthBytes == 8,
                    "invalid WebSocket parser state: the extended length field must be 0, 2 or 8 bytes long");
            int left = switch (part) {
                case LONG_LENGTH -> lengthBytes;
                case MASK -> 4;
                case FIRST, LENGTH, PAYLOAD -> 0;
            };
            boolean inHeader = part == FramePart.LONG_LENGTH || part == FramePart.MASK;
            require(
                    headerLeft >= (inHeader ? 1 : 0) && headerLeft <= left,
                    "invalid WebSocket parser state: the count of remaining"
                            + " header bytes does not match the position in the frame");
            require(length >= 0, "the WebSocket payload length must not be negative");
            require(
                    inHeader || (part == FramePart.PAYLOAD) == (length > 0),
                    "invalid WebSocket parser state: the remaining payload"
                            + " length does not match the position in the frame");
            require(mask >= 0 && mask < 256, "invalid WebSocket mask byte: " + mask);
        }
    }

    public State state() {
        return new State(
                at.name(), opcode, last, fragmented, headerLeft, lengthBytes, length, closed, mask, begun, counts);
    }

    /// Resumes from the state of another tracker for the same direction.
    public void resume(State state) {
        at = FramePart.valueOf(state.at());
        opcode = state.opcode();
        last = state.last();
        fragmented = state.fragmented();
        headerLeft = state.headerLeft();
        lengthBytes = state.lengthBytes();
        length = state.length();
        closed = state.closed();
        mask = state.mask();
        begun = state.begun();
        counts = state.counts();
    }

    /// Validates the bytes, and returns how many of them are message payload. If `markerByte` is set, only messages
    /// that start with that byte count. Control frames never count.
    public long advance(ByteBuf in, int from, int to) throws FrameException {
        long before = dataBytes;
        int i = from;
        while (i < to) {
            if (closed && at == FramePart.FIRST)
                throw protocolError("received a WebSocket frame after the close frame");
            if (at == FramePart.PAYLOAD) {
                int run = (int) Math.min(length, to - i);
                if (opcode < CLOSE) data(in.getByte(i), run);
                length -= run;
                i += run;
                if (length == 0) frameEnds();
            } else step(in.getByte(i++) & 0xff);
        }
        return dataBytes - before;
    }

    private void data(int first, int run) {
        if (!begun) counts = markerByte == ANY || ((first ^ mask) & 0xff) == markerByte;
        begun = true;
        if (counts) dataBytes += run;
    }

    private void step(int b) throws FrameException {
        switch (at) {
            case FIRST -> first(b);
            case LENGTH -> length(b);
            case LONG_LENGTH -> {
                length = length << 8 | b;
                if (--headerLeft == 0) longLength();
            }
            case MASK -> {
                if (headerLeft == 4) mask = b;
                if (--headerLeft == 0) payload();
            }
            case PAYLOAD ->
                throw new IllegalStateException(
                        "internal error: WebSocket payload bytes were passed to the frame header parser");
        }
    }

    private void first(int b) throws FrameException {
        last = (b & 0x80) != 0;
        opcode = b & 0x0f;
        boolean control = opcode >= CLOSE;
        if ((b & 0x30) != 0 || (b & 0x40) != 0 && (!extended || control))
            throw protocolError("a WebSocket frame has a reserved bit set");
        if (opcode > 2 && opcode < CLOSE || opcode > 10)
            throw protocolError("a WebSocket frame uses a reserved opcode");
        if (control && !last) throw protocolError("WebSocket control frames must not be fragmented");
        if (!control && (opcode == 0) != fragmented)
            throw protocolError("WebSocket message fragments are out of order");
        if (!control && opcode != 0) begun = false;
        at = FramePart.LENGTH;
    }

    private void length(int b) throws FrameException {
        if ((b & 0x80) != 0 != masked)
            throw protocolError(
                    masked
                            ? "WebSocket frames from a client must be masked"
                            : "WebSocket frames from a server must not be masked");
        int seven = b & 0x7f;
        if (opcode >= CLOSE && seven > 125) throw protocolError("a WebSocket control frame is too long");
        if (opcode == CLOSE && seven == 1)
            throw protocolError("a WebSocket close frame has an invalid one-byte payload");
        length = 0;
        if (seven < 126) {
            length = seven;
            lengthKnown();
        } else {
            lengthBytes = seven == 126 ? 2 : 8;
            headerLeft = lengthBytes;
            at = FramePart.LONG_LENGTH;
        }
    }

    private void longLength() throws FrameException {
        if (length < 0 || length < (lengthBytes == 2 ? 126 : 65536))
            throw protocolError("a WebSocket frame length does not use the shortest encoding");
        lengthKnown();
    }

    private void lengthKnown() throws FrameException {
        if (length > maxPayloadBytes)
            throw new FrameException(FrameException.TOO_BIG, "a WebSocket frame exceeds the size limit");
        if (masked) {
            headerLeft = 4;
            at = FramePart.MASK;
        } else payload();
    }

    private void payload() {
        at = FramePart.PAYLOAD;
        if (length == 0) frameEnds();
    }

    private void frameEnds() {
        if (opcode < CLOSE) fragmented = !last;
        closed |= opcode == CLOSE;
        at = FramePart.FIRST;
    }

    /// Returns whether the stream is at a frame boundary, where the gateway can insert a control frame.
    public boolean isBetweenFrames() {
        return at == FramePart.FIRST;
    }

    /// Returns whether a complete close frame has been seen.
    public boolean isClosed() {
        return closed;
    }

    private static FrameException protocolError(String reason) {
        return new FrameException(FrameException.PROTOCOL_ERROR, reason);
    }
}
