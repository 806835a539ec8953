package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Cgroup;
import org.carrel.launch.ContainerSpec;

/// Finds the cgroups of containers, which show what the engine's API does not. This class is thread-safe.
final class ContainerCgroups {
    private final DockerApi engine;
    private final Map<SessionId, Cgroup> cgroups = new ConcurrentHashMap<>();

    ContainerCgroups(DockerApi engine) {
        this.engine = engine;
    }

    /// Returns the container's processes. They are unknown if Carrel itself runs in a container.
    List<Long> pids(SessionId id) throws IOException {
        return find(id).map(Cgroup::pids).orElse(List.of());
    }

    void forget(SessionId id) {
        cgroups.remove(id);
    }

    private Optional<Cgroup> find(SessionId id) throws IOException {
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
