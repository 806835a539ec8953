package org.carrel.launch.root.cgroups;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.base.MachineMemory;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.MemoryRules;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The cgroup that contains a node's sessions and limits their memory together (docs/adr/0098).
final class MemoryCap {
    private static final long MIB = 1L << 20;
    private static final Logger log = LoggerFactory.getLogger(MemoryCap.class);

    private final Cgroup group;
    private final Optional<SystemdScopes> systemd;

    MemoryCap(Path directory, Optional<SystemdScopes> systemd) {
        this.group = new Cgroup(directory);
        this.systemd = systemd;
    }

    Cgroup group() {
        return group;
    }

    Path groupOf(SessionId id) {
        return group.directory().resolve(systemd.isPresent() ? SystemdScopes.name(id) : "carrel-" + id);
    }

    /// Sets the cap for a session that is about to start. Without systemd, this method also creates the session's
    /// cgroup. For a container, that cgroup stays empty and only keeps `removeIfUnused` from removing the cap.
    void prepare(SessionId id, long capBytes) throws IOException {
        if (systemd.isEmpty()) create(id);
        long current = group.limitBytes();
        long resident = group.use().orElse(MemoryUse.NONE).residentBytes();
        long bytes = size(capBytes, MachineMemory.CURRENT.usableBytes(), current, resident);
        if (bytes == current) return;
        if (systemd.isPresent()) systemd.get().limitSlice(group.engineName(), bytes);
        else
            Files.writeString(
                    group.directory().resolve(group.isV1() ? "memory.limit_in_bytes" : "memory.max"),
                    Long.toString(bytes));
    }

    /// Returns the new cap. A lowered capacity takes effect only as far as the running sessions leave room.
    /// @param current the present cap, or 0
    static long size(long capacity, long machine, long current, long resident) {
        long wanted = MemoryRules.capBytes(capacity, machine);
        long needed = Math.min(resident + resident / 4, current == 0 ? Long.MAX_VALUE : current);
        return Math.max(1, Math.max(wanted, needed) / MIB) * MIB;
    }

    private synchronized void create(SessionId id) throws IOException {
        Files.createDirectories(groupOf(id));
        Cgroups.allowEntering(group.directory().resolve(".."));
        Cgroups.allowEntering(group.directory());
        if (!group.isV1()) Cgroups.enableControllers(group.directory(), Cgroups.controllers(group.directory()));
    }

    /// The kernel refuses to remove a cgroup that has children.
    synchronized void removeIfUnused() {
        try {
            if (systemd.isEmpty()) Files.deleteIfExists(group.directory());
        } catch (IOException e) {
            log.trace("kept the cgroup of all sessions reason={}", e.toString());
        }
    }
}
