package org.carrel.launch.protocol;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.carrel.base.LoopFailures;
import org.carrel.base.LoopFailures.Failure;
import org.carrel.base.LoopGuard;

/// The line of output in which the privileged starter names its failing loops, because only the node can raise alerts.
/// The starter repeats the line after each failed round, so the node can measure how long an I/O failure lasts.
public final class StarterLoopReport {
    private static final String FAILING = "carrel-starter-failing:";
    private static final String BLOCKED = "carrel-starter-blocked:";

    private StarterLoopReport() {}

    public static String of(LoopFailures failures) {
        List<Failure> all = failures.list();
        String prefix = all.stream().anyMatch(Failure::isBug) ? FAILING : BLOCKED;
        return all.stream().map(Failure::loop).distinct().collect(Collectors.joining(", ", prefix, ""));
    }

    /// @return false if the line is not a report
    public static boolean apply(String line, LoopGuard guard) {
        boolean isBug = line.startsWith(FAILING);
        if (!isBug && !line.startsWith(BLOCKED)) return false;
        String loops = line.substring(line.indexOf(':') + 1);
        String message = "see the log for " + loops;
        if (loops.isEmpty()) guard.recordSuccess();
        else guard.recordFailure(isBug ? new IllegalStateException(message) : new IOException(message));
        return true;
    }
}
