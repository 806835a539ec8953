package org.carrel.feature.alerts;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;

/// Decides which of a node's alerts have lasted long enough to be reported, and which have ended. This class is not
/// thread-safe.
final class LastingProblems {
    /// A problem must be present this long to start, and absent this long to end.
    static final Duration MIN_DURATION = Duration.ofMinutes(1);
    /// How long a restarted node has to find its earlier problems again. A missing replica takes five minutes.
    static final Duration RESTART_GRACE = Duration.ofMinutes(6);
    /// One kind of problem must not fill the report.
    static final int MAX_PER_KEY = 50;

    private final NodeName node;
    private final Instant graceEnd;
    private final Map<String, ReportedProblem> lasting = new LinkedHashMap<>();
    private final Map<String, Instant> firstSeen = new HashMap<>();
    /// Has no entry for a problem that only an earlier process has seen.
    private final Map<String, Instant> lastSeen = new HashMap<>();

    LastingProblems(NodeName node, List<ReportedProblem> beforeRestart, Instant now) {
        this.node = node;
        this.graceEnd = now.plus(RESTART_GRACE);
        beforeRestart.forEach(it -> lasting.put(it.id(), it));
    }

    /// Returns the lasting problems. Each keeps its first text, so that the result changes only when one starts or
    /// ends.
    List<ReportedProblem> update(AlertPoller.Result poll, Instant now) {
        List<ReportedProblem> present = poll.alerts().stream()
                .map(it -> ReportedProblem.of(it, node))
                .sorted(ReportedProblem.ERRORS_FIRST)
                .toList();
        firstSeen.keySet().retainAll(present.stream().map(ReportedProblem::id).collect(Collectors.toSet()));
        for (ReportedProblem problem : present) {
            Instant since = firstSeen.computeIfAbsent(problem.id(), _ -> now);
            lastSeen.put(problem.id(), now);
            if (!now.isBefore(since.plus(MIN_DURATION)) && hasRoomFor(problem))
                lasting.putIfAbsent(problem.id(), problem);
        }
        lasting.keySet().removeIf(id -> {
            Instant seen = lastSeen.get(id);
            return seen == null ? poll.isComplete() && now.isAfter(graceEnd) : now.isAfter(seen.plus(MIN_DURATION));
        });
        lastSeen.keySet().retainAll(lasting.keySet());
        return List.copyOf(lasting.values());
    }

    private boolean hasRoomFor(ReportedProblem problem) {
        long sameKey = lasting.values().stream()
                .filter(it -> it.key().equals(problem.key()))
                .count();
        return sameKey < MAX_PER_KEY && lasting.size() < ProblemReport.MAX_PROBLEMS;
    }
}
