package org.carrel.feature.pools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers the audiences of each pool's apps, so that removing the last app does not admit the users whom it
/// excluded. They are stored in a file, because machines outlive Carrel.
final class PoolAudiences {
    private static final Logger log = LoggerFactory.getLogger(PoolAudiences.class);

    private final Path file;
    private volatile Content remembered;
    private Content saved;

    /// The component names of both records are stored and must not change.
    record Content(Map<String, List<Members>> pools) {}

    record Members(Set<String> users, Set<String> groups) {
        static Members of(MachineApp app) {
            return new Members(
                    app.audience().users().stream().map(UserId::value).collect(Collectors.toSet()),
                    app.audience().groups());
        }

        Audience audience() {
            return new Audience(users.stream().map(UserId::new).collect(Collectors.toSet()), groups);
        }
    }

    PoolAudiences(Path file) throws IOException {
        this.file = file;
        saved = Files.exists(file) ? Json.readResponse(Files.readAllBytes(file), Content.class) : new Content(Map.of());
        remembered = saved;
    }

    /// Returns the audiences of the pool's current apps, or else of its last apps. Never blocks.
    List<Audience> of(String pool, List<MachineApp> apps) {
        List<Audience> current = apps.stream()
                .filter(it -> it.pool().equals(pool))
                .map(MachineApp::audience)
                .toList();
        if (!current.isEmpty()) return current;
        return remembered.pools().getOrDefault(pool, List.of()).stream()
                .map(Members::audience)
                .toList();
    }

    /// The next call repeats a write that has failed.
    synchronized void remember(List<MachineApp> apps) {
        Map<String, List<Members>> pools = new HashMap<>(remembered.pools());
        pools.putAll(apps.stream()
                .collect(
                        Collectors.groupingBy(MachineApp::pool, Collectors.mapping(Members::of, Collectors.toList()))));
        remembered = new Content(pools);
        if (remembered.equals(saved)) return;
        try {
            AtomicFile.replace(file, Json.bytes(remembered));
            saved = remembered;
        } catch (IOException failed) {
            log.warn("could not save the audiences of pools file={} cause={}", file, failed.toString());
        }
    }
}
