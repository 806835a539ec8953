package org.carrel.feature.courses.assignments;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.carrel.feature.files.api.HomePath;

/// The files that a handout and its corrections put into a student's folder. Every other file is the student's work.
final class Baseline {
    /// The hashes of the contents that each path has had, by the path's hash.
    private final Map<Long, Set<Long>> versions = new HashMap<>();
    private final Map<String, Long> newest;

    /// @param handout the hash of each file's content, by path
    Baseline(Map<String, Long> handout) {
        newest = new HashMap<>(handout);
        handout.forEach((path, content) -> versionsOf(new HomePath(path)).add(content));
    }

    void add(Supplement correction, Map<String, Long> files) {
        newest.putAll(files);
        files.forEach((path, content) -> {
            Set<Long> earlier = versionsOf(new HomePath(path));
            versionsOf(correction.formerName(path)).addAll(earlier);
            versionsOf(correction.correctedName(path)).add(content);
            earlier.add(content);
        });
    }

    private Set<Long> versionsOf(HomePath path) {
        return versions.computeIfAbsent(Fingerprint.hash(path), _ -> new HashSet<>());
    }

    boolean contains(String path, long content) {
        return versionsOf(new HomePath(path)).contains(content);
    }

    List<String> pathsNamed(String name) {
        return newest.keySet().stream()
                .filter(it -> ("/" + it).endsWith("/" + name))
                .sorted()
                .toList();
    }

    boolean isNewest(String path, long content) {
        return Objects.equals(newest.get(path), content);
    }

    boolean isWork(Fingerprint file) {
        return !file.isGenerated()
                && !versions.getOrDefault(file.path(), Set.of()).contains(file.content());
    }
}
