package org.carrel.config;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.base.file.Rewrites;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the missing end of each settings file in effect until a rewrite would have finished. Only one thread at a
/// time may use an instance.
final class RewrittenFiles {
    private static final Logger log = LoggerFactory.getLogger(RewrittenFiles.class);

    private final InstantSource time;
    private final Map<Path, Version> versions = new HashMap<>();
    private final Set<Path> visited = new HashSet<>();

    /// @param expectsLineBreak whether the last complete version ended with a line break
    private record Version(MissingEnd end, Instant until, boolean expectsLineBreak) {
        boolean isWaiting() {
            return !end.paths().isEmpty();
        }
    }

    RewrittenFiles(InstantSource time) {
        this.time = time;
    }

    /// @param content the file's settings, which must be valid
    /// @param prefix see [MissingEnd#between]
    MissingEnd complete(Path file, Fields content, String prefix, boolean endsWithinLine) {
        Instant now = time.instant();
        Version before = versions.getOrDefault(file, new Version(MissingEnd.none(content), now, !endsWithinLine));
        MissingEnd end = MissingEnd.between(before.end().completed(), content, prefix);
        if (endsWithinLine && before.expectsLineBreak())
            end = end.withoutUnfinishedAddition(before.end().completed(), content, prefix);
        boolean expectsLineBreak = end.paths().isEmpty() ? !endsWithinLine : before.expectsLineBreak();
        Version next = new Version(end, before.until(), expectsLineBreak);
        if (!end.paths().equals(before.end().paths())) {
            next = new Version(end, now.plus(Rewrites.TIMEOUT), expectsLineBreak);
            if (next.isWaiting())
                log.info(
                        "a settings file may be incomplete, so its previous end stays in effect for now file={} keys={} seconds={}",
                        file,
                        SettingsDigests.list(List.copyOf(end.paths())),
                        Rewrites.TIMEOUT.toSeconds());
        } else if (!now.isBefore(before.until())) next = new Version(MissingEnd.none(content), now, !endsWithinLine);
        versions.put(file, next);
        visited.add(file);
        return next.end();
    }

    /// Keeps the last valid version of a file that now has errors. Its wait starts again when the file is valid.
    void skip(Path file) {
        versions.computeIfPresent(
                file, (_, it) -> new Version(MissingEnd.none(it.end().completed()), it.until(), it.expectsLineBreak()));
        visited.add(file);
    }

    /// Forgets the files that were not passed to this object since the last call.
    void finishReload() {
        versions.keySet().retainAll(visited);
        visited.clear();
    }

    boolean isWaiting() {
        return versions.values().stream().anyMatch(Version::isWaiting);
    }

    boolean needsReload() {
        return versions.values().stream()
                .anyMatch(it -> it.isWaiting() && !time.instant().isBefore(it.until()));
    }
}
