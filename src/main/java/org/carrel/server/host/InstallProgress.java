package org.carrel.server.host;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;

/// Shows that a long installation is still running.
public final class InstallProgress {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private InstallProgress() {}

    /// Prints the subject and the elapsed time at intervals, until the caller closes the result.
    public static Loop show(String subject, Consumer<String> output) {
        long start = System.nanoTime();
        Trigger pause = Trigger.pause(INTERVAL);
        return Loop.of("install-progress", INTERVAL, () -> {
                    output.accept(subject + " … " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start) + " s");
                    return pause;
                })
                .startAfter(pause);
    }
}
