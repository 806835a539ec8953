package org.carrel.session.agent.source;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.app.AppId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records which downloaded directory each app was last served from. The downloads themselves do not show this after a
/// restart, because a node also prepares commits that never become live.
final class ServedRevisions {
    private static final Logger log = LoggerFactory.getLogger(ServedRevisions.class);

    private final Path directory;
    private final Map<AppId, Path> recorded = new ConcurrentHashMap<>();

    ServedRevisions(Path directory) {
        this.directory = directory;
    }

    /// Returns the recorded directory if it is still complete.
    Optional<Path> find(AppId app, SourceDirectory source) {
        try {
            String name = Files.readString(directory.resolve(app.value()));
            return source.revisions().stream()
                    .filter(it -> it.getFileName().toString().equals(name))
                    .findFirst();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// A failed write is not repeated, because the earlier record also names files that were in service.
    void save(AppId app, Path files) {
        if (files.equals(recorded.put(app, files))) return;
        try {
            AtomicFile.replace(
                    Files.createDirectories(directory).resolve(app.value()),
                    files.getFileName().toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException failed) {
            log.warn("could not record the revision in service app={} cause=\"{}\"", app, failed.toString());
        }
    }
}
