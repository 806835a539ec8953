package org.carrel.server.command;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// After Ctrl-C, keeps the JVM alive until this object is closed, so that a command can clean up. The command polls
/// for the request, because an interrupt could also hit the cleanup.
final class DelayedExit implements AutoCloseable {
    private static final Duration MAX_DELAY = Duration.ofSeconds(60);

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile boolean isRequested;

    DelayedExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isRequested = true;
            closed.completeOnTimeout(false, MAX_DELAY.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }));
    }

    void throwIfRequested() throws InterruptedException {
        if (isRequested) throw new InterruptedException("the command was canceled");
    }

    @Override
    public void close() {
        closed.complete(true);
    }
}
