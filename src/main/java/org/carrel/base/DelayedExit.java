package org.carrel.base;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// After Ctrl-C, keeps the JVM alive until this object is closed, so that a command can clean up. The command polls
/// for the request, because an interrupt could also hit the cleanup.
public final class DelayedExit implements AutoCloseable {
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile boolean isRequested;

    public DelayedExit(Duration maxDelay) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            isRequested = true;
            closed.completeOnTimeout(false, maxDelay.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }));
    }

    public boolean isRequested() {
        return isRequested;
    }

    public void throwIfRequested() throws InterruptedException {
        if (isRequested) throw new InterruptedException("the command was canceled");
    }

    @Override
    public void close() {
        closed.complete(true);
    }
}
