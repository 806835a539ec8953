package org.carrel.feature.quotas.reserve;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.file.FreeSpace;
import org.carrel.domain.user.Owner;
import org.carrel.feature.files.api.DiskWrites;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.quotas.disk.HomeMeter;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.server.NodeContext;
import org.carrel.session.agent.Agent;

/// Runs a `DiskGuard` for the disk of the homes and for the disk of the sessions' temporary files, which are
/// usually the same disk.
public final class DiskGuards implements AlertSource, DiskWrites, AutoCloseable {
    /// The pause between two checks is the time that a fast disk needs for what may be written, within limits.
    private static final long FAST_BYTES_PER_MILLISECOND = 2L << 20;
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(10);

    private final NodeContext node;
    private final ProcessLauncher launcher;
    private final HomeMeter meter;
    private final OwnWrites homeWrites;
    private volatile boolean hasWrites;
    private volatile List<DiskGuard> guards = List.of();
    private volatile Optional<Loop> loop = Optional.empty();

    public DiskGuards(NodeContext node, HomeMeter meter) {
        this.node = node;
        this.launcher = node.apps.processLauncher;
        this.meter = meter;
        this.homeWrites = new OwnWrites(node.settings.sessions().hasDiskGuard());
    }

    /// The loop has a platform thread, because reading the free space blocks if a file server hangs.
    public void start(Agent agent) {
        loop = Optional.of(Loop.of("disk-guard", MAX_PAUSE, () -> check(agent))
                .onPlatformThread()
                .start());
    }

    /// Asks for a check, so that a new session's home is measured before it grows. Never blocks.
    public void wake() {
        loop.ifPresent(Loop::request);
    }

    /// Each step asks for a check, because the loop is slow or idle while the node has no sessions.
    @Override
    public DiskWrites.Write startWrite(Owner user, boolean isUrgent) {
        DiskWrites.Write write = homeWrites.startWrite(user, isUrgent);
        return new DiskWrites.Write() {
            @Override
            public boolean admit(long bytes) {
                hasWrites = true;
                wake();
                return write.admit(bytes);
            }

            @Override
            public void end() {
                write.end();
                wake();
            }
        };
    }

    /// Returns additions that also keep the guard from blaming a session for the added files.
    public HomeAdditions watching(HomeAdditions additions) {
        return (user, addition) -> homeWrites.add(user, () -> additions.add(user, addition));
    }

    private Trigger check(Agent agent) throws InterruptedException {
        boolean hasSessions = agent.current().sessions().values().stream()
                .anyMatch(session -> session.state().isLive());
        // The homes' directory may be created or mounted later, so the disks are chosen when they are first used.
        if (guards.isEmpty() && (hasSessions || hasWrites)) guards = createGuards(agent);
        if (guards.isEmpty()) return Trigger.REQUEST;
        long spareBytes = Long.MAX_VALUE;
        for (DiskGuard guard : guards) spareBytes = Math.min(spareBytes, guard.check());
        long millis = Math.clamp(spareBytes / FAST_BYTES_PER_MILLISECOND, MIN_PAUSE.toMillis(), MAX_PAUSE.toMillis());
        return !hasSessions || millis == MAX_PAUSE.toMillis()
                ? new Trigger.Timeout(MAX_PAUSE, true, MIN_PAUSE)
                : new Trigger.Timeout(Duration.ofMillis(millis), false, MIN_PAUSE);
    }

    private List<DiskGuard> createGuards(Agent agent) {
        Path homes = launcher.homesDirectory();
        Path state = node.settings.stateDirectory();
        return isSameDisk(homes, state)
                ? List.of(guard(agent, LocalDisk.Content.BOTH))
                : List.of(guard(agent, LocalDisk.Content.HOMES), guard(agent, LocalDisk.Content.STATE));
    }

    private boolean isSameDisk(Path homes, Path state) {
        try {
            return FreeSpace.isSameDisk(homes, state);
        } catch (IOException missing) {
            return node.settings.storage().sharedHomes().isEmpty();
        }
    }

    private DiskGuard guard(Agent agent, LocalDisk.Content content) {
        GuardedDisk disk = new LocalDisk(node, agent, meter, content);
        DiskGuard.Killer killer = agent::kill;
        Optional<DiskGuard.Killer> ifEnabled =
                node.settings.sessions().hasDiskGuard() ? Optional.of(killer) : Optional.empty();
        OwnWrites writes = content == LocalDisk.Content.STATE ? new OwnWrites(false) : homeWrites;
        return new DiskGuard(node.settings.node().name(), disk, writes, ifEnabled, node.time);
    }

    @Override
    public List<Alert> activeAlerts() {
        return guards.stream().flatMap(guard -> guard.activeAlerts().stream()).toList();
    }

    @Override
    public void close() {
        loop.ifPresent(Loop::stop);
    }
}
