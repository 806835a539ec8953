package org.carrel.feature.publishing.schedules;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.carrel.base.Loop;
import org.carrel.base.Threads;

/// Calls the [RunCoordinator] of each app that has a schedule or a run in progress. Each such app has a virtual thread,
/// so a node that does not respond delays only its own runs.
final class Scheduler implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Schedules schedules;
    private final Function<String, RunCoordinator> coordinators;
    private final Threads.Work awaitSharedState;
    private final Map<String, Loop> loops = new HashMap<>();
    private volatile boolean hasSharedState;
    private boolean isClosed;

    /// @param awaitSharedState waits until this process serves users and has the other nodes' claims
    Scheduler(Schedules schedules, Function<String, RunCoordinator> coordinators, Threads.Work awaitSharedState) {
        this.schedules = schedules;
        this.coordinators = coordinators;
        this.awaitSharedState = awaitSharedState;
    }

    void start() {
        schedules.records().subscribe(this::wake);
        schedules.runs().records().subscribe((guid, _) -> wake(guid));
    }

    private synchronized void wake(String guid) {
        if (!isClosed && schedules.isInUse(guid))
            loops.computeIfAbsent(guid, this::createLoop).request();
    }

    private Loop createLoop(String guid) {
        RunCoordinator coordinator = coordinators.apply(guid);
        return Loop.onDemand("schedule", CHECK_INTERVAL, () -> {
            if (!hasSharedState) awaitSharedState.run();
            hasSharedState = true;
            // Check this first, so that the coordinator gets one more round after the app has been deleted.
            boolean isInUse = schedules.isInUse(guid);
            coordinator.advance();
            return isInUse;
        });
    }

    @Override
    public void close() {
        List<Loop> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(loops.values());
        }
        open.forEach(Loop::close);
    }
}
