package org.carrel.feature.files.service;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.carrel.base.BulkInputStream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;

/// The caller's end of one operation. As a stream, it returns the operation's raw output. Closing it cancels unfinished
/// work.
final class WorkerConnection extends BulkInputStream {
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(60);

    /// How long a worker may report progress without sending anything else.
    private static final Duration RESULT_TIMEOUT = Duration.ofMinutes(15);

    private static final int MAX_PROGRESS_FRAMES = 20_000;

    /// A slow upload is passed on this often, so that the operation does not expire.
    private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(5);

    private final NodeFiles node;
    private final String id;
    private final Optional<Instant> replicaTime;
    private final Optional<NodeName> retryOn;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private ByteBuffer received = ByteBuffer.allocate(0);
    private List<String> unreadable = List.of();
    private long lastFlushNanos = System.nanoTime();
    private long sentDataBytes;
    private boolean isClosed;

    WorkerConnection(NodeFiles node, String id, Optional<Instant> replicaTime, Optional<NodeName> retryOn) {
        this.node = node;
        this.id = id;
        this.replicaTime = replicaTime;
        this.retryOn = retryOn;
    }

    /// Returns the node to ask instead, if this operation will fail because the home is moving or has moved.
    Optional<NodeName> retryOn() {
        return retryOn;
    }

    Optional<Instant> replicaTime() {
        return replicaTime;
    }

    List<String> unreadable() {
        return unreadable;
    }

    long sentDataBytes() {
        return sentDataBytes;
    }

    /// Sends the name and arguments of the operation, and returns the first frame of the response.
    Frame request(Object... fields) throws IOException {
        Frame.of(Frame.REQUEST, fields).writeTo(unsent);
        return receive();
    }

    /// Starts an operation that accepts further requests. COMPAT(0.10.0): Carrel 0.10.0 has no such operations, and
    /// denies them.
    void startInteractive(Object... fields) throws IOException {
        try {
            request(fields).expect(Frame.RESULT);
        } catch (FileFailure failure) {
            if (failure.reason() != Reason.DENIED) throw failure;
            throw new FileFailure(
                    Reason.UNAVAILABLE,
                    Message.of(
                            "files.old-node",
                            "the node with these files must be upgraded first; ask an administrator"));
        }
    }

    void send(Frame frame) throws IOException {
        frame.writeTo(unsent);
        boolean isDue = unsent.size() >= NodeFiles.MAX_PIECE_BYTES - Frame.MAX_PAYLOAD_BYTES
                || hasPassed(FLUSH_INTERVAL, lastFlushNanos);
        if (isDue && !flush()) {
            receive(); // This throws the worker's reason for ending early.
            throw Frame.invalid();
        }
    }

    /// Sends a file's content. If `content` fails, the file is never completed.
    void sendFile(AccountFiles.Content content) throws IOException, InterruptedException {
        content.writeTo(new OutputStream() {
            /// Keeps the operation from expiring while the content has nothing to write.
            @Override
            public void flush() throws IOException {
                send(Frame.of(Frame.DATA));
            }

            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                sentDataBytes += length;
                for (int at = offset; at < offset + length; at += Frame.MAX_PAYLOAD_BYTES)
                    send(new Frame(
                            Frame.DATA,
                            Arrays.copyOfRange(bytes, at, Math.min(offset + length, at + Frame.MAX_PAYLOAD_BYTES))));
            }
        });
        send(Frame.of(Frame.END));
    }

    private boolean flush() throws IOException {
        byte[] bytes = unsent.toByteArray();
        unsent.reset();
        lastFlushNanos = System.nanoTime();
        return bytes.length == 0 || call(() -> node.write(id, bytes));
    }

    Frame receive() throws IOException {
        flush();
        long start = System.nanoTime();
        for (int count = 0; count < MAX_PROGRESS_FRAMES && !hasPassed(RESULT_TIMEOUT, start); count++) {
            Frame frame = Frame.read(this);
            if (frame.type() != Frame.PROGRESS) return frame;
        }
        throw new FileFailure(Reason.UNAVAILABLE, "the file operation took too long");
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        long start = System.nanoTime();
        while (length > 0 && !received.hasRemaining()) {
            if (hasPassed(SILENCE_TIMEOUT, start))
                throw new FileFailure(Reason.UNAVAILABLE, "the disk is not responding; try again later");
            NodeFiles.Output output = call(() -> node.read(id));
            String failure = output.failure();
            if (failure != null) throw new FileFailure(Reason.UNAVAILABLE, failure);
            unreadable = output.unreadable();
            if (output.isEnd()) return -1;
            received = ByteBuffer.wrap(output.bytes());
        }
        int count = Math.min(length, received.remaining());
        received.get(into, offset, count);
        return count;
    }

    private static boolean hasPassed(Duration time, long sinceNanos) {
        return System.nanoTime() - sinceNanos > time.toNanos();
    }

    private interface Call<T> {
        T run() throws IOException, InterruptedException;
    }

    private static <T> T call(Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (IOException failed) {
            throw new FileFailure(Reason.UNAVAILABLE, "the file operation was interrupted: " + failed.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the file operation was canceled");
        }
    }

    @Override
    public void close() {
        if (isClosed) return;
        isClosed = true;
        // A canceled request must still release its worker.
        boolean wasInterrupted = Thread.interrupted();
        try {
            node.finish(id);
        } catch (IOException unreachable) {
            // The operation expires on its node.
        } catch (InterruptedException _) {
            wasInterrupted = true;
        }
        if (wasInterrupted) Thread.currentThread().interrupt();
    }
}
