package org.carrel.launch.protocol;

import java.util.stream.Collectors;
import org.carrel.base.LoopFailures;
import org.carrel.base.LoopGuard;

/// The line of output in which the privileged starter names its failing loops, because only the node can raise alerts.
public final class StarterLoopReport {
    private static final String PREFIX = "carrel-starter-failing:";

    private StarterLoopReport() {}

    public static String of(LoopFailures failures) {
        return failures.list().stream()
                .map(LoopFailures.Failure::loop)
                .distinct()
                .collect(Collectors.joining(", ", PREFIX, ""));
    }

    /// @return false if the line is not a report
    public static boolean apply(String line, LoopGuard guard) {
        if (!line.startsWith(PREFIX)) return false;
        String loops = line.substring(PREFIX.length());
        if (loops.isEmpty()) guard.recordSuccess();
        else guard.recordFailure(new IllegalStateException("see the log for " + loops));
        return true;
    }
}
