package org.carrel.base.http.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.carrel.base.BulkInputStream;

/// Decodes an HTTP body with chunked transfer encoding (RFC 9112, section 7.1). Each chunk has the form `<hex
/// length>[;extensions] CRLF <bytes> CRLF`, and the body ends with `0 CRLF <trailers> CRLF`.
final class ChunkedBody extends BulkInputStream {
    private final InputStream in;
    private final int maxLine;
    private long remaining;
    private boolean started;
    private boolean done;

    ChunkedBody(InputStream in, int maxLine) {
        this.in = in;
        this.maxLine = maxLine;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) return 0;
        if (remaining == 0) nextChunk();
        if (done) return -1;
        int count = in.read(into, offset, (int) Math.min(length, remaining));
        if (count < 0) throw new EOFException("the response ended unexpectedly");
        remaining -= count;
        return count;
    }

    private void nextChunk() throws IOException {
        if (done) return;
        if (started && !HttpExchange.readLine(in, maxLine).isEmpty())
            throw new IOException("the response contains a malformed chunk");
        started = true;
        String line = HttpExchange.readLine(in, maxLine);
        int semicolon = line.indexOf(';');
        String size = (semicolon < 0 ? line : line.substring(0, semicolon)).trim();
        if (!size.matches("[0-9a-fA-F]{1,12}")) throw new IOException("the response contains a malformed chunk");
        remaining = Long.parseLong(size, 16);
        if (remaining > 0) return;
        done = true;
        int trailers = 0;
        while (!HttpExchange.readLine(in, maxLine).isEmpty())
            if (++trailers > 100) throw new IOException("the response has too many HTTP trailer fields");
    }
}
