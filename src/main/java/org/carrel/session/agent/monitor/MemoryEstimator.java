package org.carrel.session.agent.monitor;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;
import org.carrel.domain.node.Estimates;
import org.carrel.domain.node.MeasuredUse;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.session.agent.state.AppSamples;

/// Follows the recent peak of each session's memory, and learns from these peaks what a new session of each app will
/// use (docs/adr/0099). This class is not thread-safe.
final class MemoryEstimator {
    private static final Duration PEAK_RETENTION = Duration.ofMinutes(1);
    /// A session grows for a while after its user opens it, for example because a notebook starts its kernel.
    static final Duration SETTLING_TIME = Duration.ofMinutes(1);

    /// @param bytes the peak with its margin
    /// @param isTypical whether the session says anything about the app's next session
    private record Peak(AppId app, long bytes, Instant at, Instant openedAt, boolean isSettled, boolean isTypical) {}

    private final AppSamples ended;
    private final Map<SessionId, Peak> peaks = new HashMap<>();

    MemoryEstimator(Path file) {
        this.ended = AppSamples.open(file);
    }

    /// @param wasVisited whether the session has received a request
    void add(Session session, long usedBytes, boolean wasVisited, Instant now) {
        Peak before = peaks.get(session.id());
        long bytes = MeasuredUse.withMargin(usedBytes, session.demand());
        Instant at = now;
        if (before != null && before.bytes() > bytes && now.isBefore(before.at().plus(PEAK_RETENTION))) {
            bytes = before.bytes();
            at = before.at();
        }
        boolean isReady = session.state() instanceof Ready;
        boolean isOpen = isReady
                && switch (session.purpose()) {
                    case Purpose.Interactive _, Purpose.Replica _, Purpose.ApiProcess _ -> wasVisited;
                    case Job _, Purpose.Shared _, Purpose.ForkParent _ -> true;
                    case Purpose.Early _, Purpose.Warm _ -> false;
                };
        Instant openedAt = !isOpen ? now : before == null ? session.since() : before.openedAt();
        // The parent of forked sessions is much larger than they are.
        boolean isTypical = isReady && session.purpose().isTypicalOfApp();
        peaks.put(
                session.id(),
                new Peak(session.app(), bytes, at, openedAt, !now.isBefore(openedAt.plus(SETTLING_TIME)), isTypical));
    }

    boolean hasMeasured(SessionId id) {
        return peaks.containsKey(id);
    }

    /// Forgets all other sessions, and saves what they used. A session that never settled counts only if it was
    /// larger than expected.
    void retain(Set<SessionId> live) {
        List<Peak> gone = new ArrayList<>();
        for (SessionId id : List.copyOf(peaks.keySet())) if (!live.contains(id)) gone.add(peaks.remove(id));
        ended.addAll(byApp(gone.stream().filter(it -> it.isSettled() || it.bytes() > typical(it.app(), List.of()))));
    }

    /// Sessions that are still settling can only raise an estimate.
    Estimates estimates() {
        Map<AppId, List<Long>> settled = byApp(peaks.values().stream().filter(Peak::isSettled));
        Map<AppId, List<Long>> settling = byApp(peaks.values().stream().filter(it -> !it.isSettled()));
        Set<AppId> apps = new HashSet<>(ended.apps());
        apps.addAll(settled.keySet());
        apps.addAll(settling.keySet());
        Map<AppId, Long> bytes = new HashMap<>();
        for (AppId app : apps) {
            long atLeast =
                    AppSamples.median(settling.getOrDefault(app, List.of())).orElse(0L);
            bytes.put(app, Math.max(atLeast, typical(app, settled.getOrDefault(app, List.of()))));
        }
        return new Estimates(bytes);
    }

    /// Returns the memory to keep for a session while it is awake.
    long expectedBytes(Session session, Estimates estimates) {
        long estimate = Math.min(session.demand().memoryBytes(), estimates.memoryOf(session.app()));
        Peak peak = peaks.get(session.id());
        if (peak == null) return estimate;
        return peak.isSettled() ? peak.bytes() : Math.max(estimate, peak.bytes());
    }

    /// Uses the median, so that one user with a large data set does not keep a class out.
    private long typical(AppId app, List<Long> running) {
        return AppSamples.median(
                        Stream.concat(ended.of(app).stream(), running.stream()).toList())
                .orElse(Estimates.DEFAULT_MEMORY_BYTES);
    }

    private static Map<AppId, List<Long>> byApp(Stream<Peak> peaks) {
        return peaks.filter(Peak::isTypical)
                .collect(Collectors.groupingBy(Peak::app, Collectors.mapping(Peak::bytes, Collectors.toList())));
    }
}
