package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// What a start says on standard error until its shim lets go of that, at most `MOST` bytes. The thread that reads it
/// ends with the process.
final class StartErrors {
    private static final int MOST = 4096;

    private final CountDownLatch begun = new CountDownLatch(1);
    private final CompletableFuture<String> all = new CompletableFuture<>();

    private StartErrors() {}

    /// @param errors closed at its end
    static StartErrors of(InputStream errors) {
        StartErrors words = new StartErrors();
        Thread.startVirtualThread(() -> words.read(errors));
        return words;
    }

    private void read(InputStream errors) {
        byte[] bytes = new byte[MOST];
        String said = "";
        try (errors) {
            int length = 0;
            for (int more = 0; more >= 0 && length < MOST; more = errors.read(bytes, length, MOST - length)) {
                length += more;
                said = new String(bytes, 0, length, StandardCharsets.UTF_8).strip();
                if (said.contains(Shim.BEGAN)) begun.countDown();
            }
            all.complete(said);
        } catch (IOException e) {
            all.completeExceptionally(e);
        } finally {
            begun.countDown();
        }
    }

    /// @return whether the shim has begun by then, or will never
    boolean beginWithin(Duration patience) throws InterruptedException {
        return begun.await(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    String all(Duration patience) throws IOException, InterruptedException {
        try {
            return all.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException("the process did not start within " + patience.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IOException(
                    "could not read the error output of the process that was being started", e.getCause());
        }
    }
}
