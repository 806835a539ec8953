package org.carrel.cluster.view;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.session.StopEffect;

/// The latest measurements of a running session.
/// @param cpuPercent the CPU usage of the process tree since the previous sample, as a percentage of one core
/// @param memoryBytes the proportional set size of the process tree
/// @param cpuHistory the CPU usage of at most 60 samples, newest last
/// @param memoryHistory the memory usage of the same samples, in bytes
/// @param lastInput the time of the user's last activity
/// @param project the current project directory, if the app reports one
/// @param isOutdated whether the app's settings or packages had changed when the session last woke
public record Sample(
        double cpuPercent,
        long memoryBytes,
        List<Double> cpuHistory,
        List<Long> memoryHistory,
        int connections,
        Instant lastInput,
        IdleVerdict verdict,
        Optional<String> project,
        StopEffect stopEffect,
        boolean isOutdated,
        Optional<SafeStartReport> safeStart) {
    public Sample {
        cpuHistory = List.copyOf(cpuHistory);
        memoryHistory = List.copyOf(memoryHistory);
    }

    /// Creates the sample of a session that does not suspend.
    public Sample(
            double cpuPercent,
            long memoryBytes,
            List<Double> cpuHistory,
            List<Long> memoryHistory,
            int connections,
            Instant lastInput,
            IdleVerdict verdict,
            Optional<String> project) {
        this(
                cpuPercent,
                memoryBytes,
                cpuHistory,
                memoryHistory,
                connections,
                lastInput,
                verdict,
                project,
                StopEffect.LOSES,
                false,
                Optional.empty());
    }

    public Sample with(StopEffect effect) {
        return new Sample(
                cpuPercent,
                memoryBytes,
                cpuHistory,
                memoryHistory,
                connections,
                lastInput,
                verdict,
                project,
                effect,
                isOutdated,
                safeStart);
    }

    public Sample withOutdated(boolean outdated) {
        return new Sample(
                cpuPercent,
                memoryBytes,
                cpuHistory,
                memoryHistory,
                connections,
                lastInput,
                verdict,
                project,
                stopEffect,
                outdated,
                safeStart);
    }

    public Sample withSafeStart(Optional<SafeStartReport> report) {
        return new Sample(
                cpuPercent,
                memoryBytes,
                cpuHistory,
                memoryHistory,
                connections,
                lastInput,
                verdict,
                project,
                stopEffect,
                isOutdated,
                report);
    }
}
