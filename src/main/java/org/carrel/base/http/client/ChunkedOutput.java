package org.carrel.base.http.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Writes an HTTP body with chunked transfer encoding (RFC 9112, section 7.1), one chunk per write. Each write has a
/// timeout, which sockets do not provide.
final class ChunkedOutput extends OutputStream {
    private final OutputStream out;
    private final Closeable connection;
    private final Duration writeTimeout;
    private volatile boolean stalled;
    private boolean broken;

    /// @param connection the connection, which is closed if a chunk cannot be written within `writeTimeout`
    ChunkedOutput(OutputStream out, Closeable connection, Duration writeTimeout) {
        this.out = out;
        this.connection = connection;
        this.writeTimeout = writeTimeout;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0) writeChunk(bytes, offset, length);
    }

    /// Writes the final chunk, which marks the body as complete.
    void finish() throws IOException {
        writeChunk(new byte[0], 0, 0);
    }

    /// Returns whether the server closed the connection. The server may have sent a response that explains why.
    boolean isBroken() {
        return broken;
    }

    private void writeChunk(byte[] bytes, int offset, int length) throws IOException {
        CompletableFuture<Boolean> taken = new CompletableFuture<Boolean>()
                .completeOnTimeout(false, writeTimeout.toMillis(), TimeUnit.MILLISECONDS);
        taken.thenAccept(inTime -> {
            if (!inTime) abort();
        });
        try {
            out.write((Integer.toHexString(length) + "\r\n").getBytes(StandardCharsets.US_ASCII));
            out.write(bytes, offset, length);
            out.write(new byte[] {'\r', '\n'});
            out.flush();
        } catch (IOException failed) {
            if (stalled)
                throw new SocketTimeoutException("the upload timed out because the server stopped accepting data");
            broken = true;
            throw failed;
        } finally {
            taken.complete(true);
        }
    }

    private void abort() {
        stalled = true;
        try {
            connection.close();
        } catch (IOException alreadyBroken) {
            // The blocked write fails even if closing fails.
        }
    }
}
