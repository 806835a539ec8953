package org.carrel.gateway.http1;

import static org.carrel.gateway.http1.BadMessageException.bad;

import io.netty.buffer.ByteBuf;

/// Validates a chunked HTTP body without changing it. The tracker rejects input that other parsers could interpret
/// differently: bare line feeds, control characters in chunk extensions, white space around chunk sizes, and trailers
/// that would override headers.
///
/// A chunk must be smaller than 2^60 bytes. An extension is limited to 256 bytes, and all trailers together to 8 KiB.
/// Source: RFC 9112 7.1.
public final class ChunkTracker {
    static final int EXTENSION_LIMIT = 256;
    static final int TRAILERS_LIMIT = 8 * 1024;
    private static final int SIZE_DIGITS_LIMIT = 15;

    /// Receives the body's data and trailers, without the chunk framing.
    public interface Sink {
        Sink NONE = (in, from, length) -> {};

        void data(ByteBuf in, int from, int length);

        /// Receives the trailers and the final empty line, which follow the size line of the last chunk.
        default void trailers(ByteBuf in, int from, int length) {}
    }

    private enum State {
        SIZE_FIRST,
        SIZE,
        EXTENSION,
        SIZE_FEED,
        DATA,
        DATA_RETURN,
        DATA_FEED,
        LINE_START,
        TRAILER_NAME,
        TRAILER_VALUE,
        TRAILER_FEED,
        LAST_FEED,
        DONE
    }

    private State state = State.SIZE_FIRST;
    private long remaining;
    private int digits;
    private int extension;
    private int trailers;
    private byte[] name = new byte[0];
    private int nameLength;

    public boolean isDone() {
        return state == State.DONE;
    }

    /// @return the index of the first byte that was not consumed, which is `to` or the end of the body
    public int advance(ByteBuf in, int from, int to, Sink sink) throws BadMessageException {
        int i = from;
        int trailersFrom = isInTrailers() ? from : -1;
        while (i < to && state != State.DONE) {
            if (state == State.DATA) {
                int run = (int) Math.min(remaining, to - i);
                sink.data(in, i, run);
                i += run;
                remaining -= run;
                if (remaining == 0) state = State.DATA_RETURN;
                continue;
            }
            state = step(in.getByte(i++));
            if (state == State.LINE_START && trailersFrom < 0) trailersFrom = i;
        }
        if (trailersFrom >= 0 && i > trailersFrom) sink.trailers(in, trailersFrom, i - trailersFrom);
        return i;
    }

    private boolean isInTrailers() {
        return state.compareTo(State.LINE_START) >= 0;
    }

    private State step(byte b) throws BadMessageException {
        if (isInTrailers() && ++trailers > TRAILERS_LIMIT)
            throw new BadMessageException(431, "the HTTP trailers are too large");
        return switch (state) {
            case SIZE_FIRST -> {
                remaining = 0;
                digits = 0;
                extension = 0;
                if (HttpChars.HEX[b & 0xff] < 0) throw bad("malformed HTTP chunk size");
                yield size(b);
            }
            case SIZE -> size(b);
            case EXTENSION -> {
                if (b == '\r') yield State.SIZE_FEED;
                if (b >= 0 && b < 0x20 || b == 0x7f) throw bad("an HTTP chunk extension contains a control character");
                if (++extension > EXTENSION_LIMIT) throw bad("an HTTP chunk extension is too long");
                yield State.EXTENSION;
            }
            case SIZE_FEED -> {
                requireLineFeed(b);
                yield remaining == 0 ? State.LINE_START : State.DATA;
            }
            case DATA_RETURN -> {
                if (b != '\r') throw bad("an HTTP chunk is longer than its declared size");
                yield State.DATA_FEED;
            }
            case DATA_FEED -> {
                requireLineFeed(b);
                yield State.SIZE_FIRST;
            }
            case LINE_START -> lineStart(b);
            case TRAILER_NAME -> trailerName(b);
            case TRAILER_VALUE -> {
                if (b == '\r') yield State.TRAILER_FEED;
                if (!HttpChars.VALUE[b & 0xff]) throw bad("an HTTP trailer contains a control character");
                yield State.TRAILER_VALUE;
            }
            case TRAILER_FEED -> {
                requireLineFeed(b);
                yield State.LINE_START;
            }
            case LAST_FEED -> {
                requireLineFeed(b);
                yield State.DONE;
            }
            case DATA, DONE ->
                throw new IllegalStateException(
                        "internal error: the HTTP chunk parser is in an unexpected state: " + state);
        };
    }

    private State size(byte b) throws BadMessageException {
        int digit = HttpChars.HEX[b & 0xff];
        if (digit >= 0) {
            if (++digits > SIZE_DIGITS_LIMIT) throw bad("an HTTP chunk size is too large");
            remaining = remaining << 4 | digit;
            return State.SIZE;
        }
        if (b == '\r') return State.SIZE_FEED;
        if (b == ';') return State.EXTENSION;
        throw bad("malformed HTTP chunk size");
    }

    private State lineStart(byte b) throws BadMessageException {
        if (b == '\r') return State.LAST_FEED;
        if (name.length == 0) name = new byte[64];
        nameLength = 0;
        return trailerName(b);
    }

    private State trailerName(byte b) throws BadMessageException {
        if (b == ':' && nameLength > 0) {
            int hash = 0;
            for (int i = 0; i < nameLength; i++) hash = hash * 31 + name[i];
            if (KnownField.of(name, 0, nameLength, hash).isForbiddenTrailer())
                throw bad("the HTTP trailers contain a field that is allowed only in the headers");
            return State.TRAILER_VALUE;
        }
        byte folded = HttpChars.NAME[b & 0xff];
        if (folded == 0 || nameLength == name.length) throw bad("malformed HTTP trailer name");
        name[nameLength++] = folded;
        return State.TRAILER_NAME;
    }

    private static void requireLineFeed(byte b) throws BadMessageException {
        if (b != '\n') throw bad("the chunked encoding contains a carriage return without a line feed");
    }
}
