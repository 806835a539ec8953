package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.MemoryCounters.Level;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.ContainerSpec;

/// Finds the cgroups of containers, which show what the engine's API does not. This class is thread-safe.
final class ContainerCgroups {
    private final DockerApi engine;
    private final Map<SessionId, Cgroup> cgroups = new ConcurrentHashMap<>();
    private final Map<SessionId, Reading> lastReadings = new ConcurrentHashMap<>();

    private record Reading(
            Cgroup cgroup, long killsOnMachine, OptionalLong hitsWithSiblings, MemoryCounters counters) {}

    ContainerCgroups(DockerApi engine) {
        this.engine = engine;
    }

    /// Returns the container's processes. They are unknown if Carrel itself runs in a container.
    List<Long> pids(SessionId id) throws IOException {
        return find(id).map(Cgroup::pids).orElse(List.of());
    }

    MemoryCounters counters(SessionId id) throws IOException {
        Optional<Reading> reading = find(id).flatMap(ContainerCgroups::read);
        if (reading.isEmpty())
            return inspect(id).map(it -> withoutCgroup(id, it)).orElse(MemoryCounters.NONE);
        lastReadings.put(id, reading.get());
        return reading.get().counters();
    }

    void forget(SessionId id) {
        lastReadings.remove(id);
        cgroups.remove(id);
    }

    private static Optional<Reading> read(Cgroup cgroup) {
        long killsOnMachine = Cgroup.killsOnMachine();
        OptionalLong hitsWithSiblings = cgroup.hitsWithSiblings();
        return cgroup.counters().map(it -> new Reading(cgroup, killsOnMachine, hitsWithSiblings, it));
    }

    /// The engine removes the cgroup when a container exits. It keeps only the flag `OOMKilled`, which an earlier
    /// kill may have set. The counters that outlive the cgroup show whether there was another, and at which limit.
    private MemoryCounters withoutCgroup(SessionId id, JsonNode container) {
        long limit = container.path("HostConfig").path("Memory").asLong();
        boolean wasKilled = container.path("State").path("OOMKilled").asBoolean();
        Reading last = lastReadings.get(id);
        if (last == null)
            return new MemoryCounters(wasKilled ? 1 : 0, new Level(limit, 0, wasKilled && limit > 0), List.of());
        if (!wasKilled || Cgroup.killsOnMachine() == last.killsOnMachine()) return last.counters();
        boolean mayHaveHit = last.hitsWithSiblings().isEmpty()
                || !last.hitsWithSiblings().equals(last.cgroup().hitsWithSiblings());
        return new MemoryCounters(
                last.counters().kills() + 1,
                new Level(limit, last.counters().own().hits(), mayHaveHit && limit > 0),
                last.cgroup().enclosing());
    }

    Optional<Cgroup> find(SessionId id) throws IOException {
        if (!cgroups.containsKey(id))
            inspect(id)
                    .flatMap(it -> Cgroup.ofProcess(
                            it.path("State").path("Pid").asLong(), it.path("Id").asText()))
                    .ifPresent(found -> cgroups.put(id, found));
        return Optional.ofNullable(cgroups.get(id));
    }

    private Optional<JsonNode> inspect(SessionId id) throws IOException {
        return engine.find("/containers/" + ContainerSpec.name(id) + "/json");
    }
}
