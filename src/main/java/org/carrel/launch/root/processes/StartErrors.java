package org.carrel.launch.root.processes;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Captures the standard error of a session's process during the launch, up to `MAX_BYTES` bytes. The reader thread
/// stops when the process redirects standard error to the session's log, or when the process exits.
final class StartErrors {
    private static final int MAX_BYTES = 4096;

    private final CountDownLatch started = new CountDownLatch(1);
    private final CompletableFuture<String> output = new CompletableFuture<>();

    private StartErrors() {}

    /// @param errors the stream to read, which is closed afterward
    static StartErrors of(InputStream errors) {
        StartErrors reader = new StartErrors();
        Thread.startVirtualThread(() -> reader.read(errors));
        return reader;
    }

    private void read(InputStream errors) {
        byte[] bytes = new byte[MAX_BYTES];
        String text = "";
        try (errors) {
            int length = 0;
            for (int more = 0; more >= 0 && length < MAX_BYTES; more = errors.read(bytes, length, MAX_BYTES - length)) {
                length += more;
                text = new String(bytes, 0, length, StandardCharsets.UTF_8).strip();
                if (text.contains(Shim.STARTED)) started.countDown();
            }
            output.complete(text);
        } catch (IOException e) {
            output.completeExceptionally(e);
        } finally {
            started.countDown();
        }
    }

    /// Waits until the process writes `Shim.STARTED` or closes its standard error.
    /// @return false if the timeout expires first
    boolean awaitStart(Duration timeout) throws InterruptedException {
        return started.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    String awaitOutput(Duration timeout) throws IOException, InterruptedException {
        try {
            return output.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("the process did not start within " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IOException(
                    "could not read the error output of the process that was being started", e.getCause());
        }
    }
}
