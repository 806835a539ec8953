package org.carrel.server.command;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.carrel.server.lifecycle.TakeOver;

/// Kills the new process of an upgrade if it hangs while it prepares. The old process cannot do that before the new
/// process has connected and dropped its root privileges.
final class PreparationWatch implements AutoCloseable {
    /// Longer than the `carrel` script may take to create the startup cache, or wait for it.
    private static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(15);

    private final ProcessHandle process;
    private CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
    private boolean isClosed;

    PreparationWatch(ProcessHandle process) {
        this.process = process;
        restartTimer();
    }

    /// Takes a line of the new process's output. A process that may be serving clients is never killed.
    synchronized void accept(String line) {
        if (TakeOver.endsPreparation(line)) close();
        else if (!isClosed) restartTimer();
    }

    private void restartTimer() {
        timedOut.complete(false);
        timedOut = new CompletableFuture<>();
        var _ = timedOut.completeOnTimeout(true, SILENCE_TIMEOUT.toMinutes(), TimeUnit.MINUTES)
                .thenAccept(isLate -> {
                    if (isLate) expire();
                });
    }

    /// @return whether the process was killed
    synchronized boolean expire() {
        if (isClosed) return false;
        System.err.println("carrel: the new process printed nothing for " + SILENCE_TIMEOUT.toMinutes()
                + " minutes while preparing; killing it");
        // Its children would keep the output open. None of them is a user's session yet.
        List<ProcessHandle> children = process.descendants().toList();
        boolean isKilled = process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        return isKilled;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        timedOut.complete(false);
    }
}
