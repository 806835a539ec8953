package org.carrel.base.http.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Each write is a chunk (RFC 9112, 7.1), and has a deadline, which sockets don't give.
final class ChunkedOutput extends OutputStream {
    private final OutputStream out;
    private final Closeable connection;
    private final Duration silence;
    private volatile boolean stalled;
    private boolean broken;

    /// @param connection is closed when a chunk isn't taken within `silence`
    ChunkedOutput(OutputStream out, Closeable connection, Duration silence) {
        this.out = out;
        this.connection = connection;
        this.silence = silence;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0) chunk(bytes, offset, length);
    }

    /// The body is whole.
    void finish() throws IOException {
        chunk(new byte[0], 0, 0);
    }

    /// Whether the other side ended the connection, which it may have given a reason for.
    boolean isBroken() {
        return broken;
    }

    private void chunk(byte[] bytes, int offset, int length) throws IOException {
        CompletableFuture<Boolean> taken =
                new CompletableFuture<Boolean>().completeOnTimeout(false, silence.toMillis(), TimeUnit.MILLISECONDS);
        taken.thenAccept(inTime -> {
            if (!inTime) giveUp();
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

    private void giveUp() {
        stalled = true;
        try {
            connection.close();
        } catch (IOException alreadyBroken) {
            // the writer learns of it either way
        }
    }
}
