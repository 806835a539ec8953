package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.feature.files.api.FileTree;

/// Reads a [Baseline] from the course's storage. Handouts and corrections never change, so their hashes are cached.
final class BaselineReader {
    private static final int MAX_CACHED_FOLDERS = 100;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CourseStorage storage;
    private final Map<String, Map<String, Long>> cache = new ConcurrentHashMap<>();

    BaselineReader(CourseStorage storage) {
        this.storage = storage;
    }

    /// Returns empty if the handout cannot be read, which must not keep the staff from the students' work.
    Optional<Baseline> find(Assignment assignment) {
        try {
            return Optional.of(new TimeBudget(TIMEOUT).run(() -> before(assignment, Instant.MAX)));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Returns the handout with the corrections that were made before this time.
    Baseline before(Assignment assignment, Instant time) throws IOException, InterruptedException {
        Baseline baseline = new Baseline(hashesOf(CourseFile.handout(assignment.definition())));
        for (Supplement correction : storage.store().correctionsOf(assignment))
            if (correction.created().isBefore(time))
                try {
                    baseline.add(correction, hashesOf(CourseFile.supplement(assignment, correction)));
                } catch (CourseStorage.Missing _) {
                    // The staff must be able to send a lost correction again.
                }
        return baseline;
    }

    Map<String, Long> hashesOf(CourseFile folder) throws IOException, InterruptedException {
        Map<String, Long> hashes = cache.get(folder.key());
        if (hashes != null) return hashes;
        try (FileTree tree =
                storage.require(folder).openTree(storage.homes().forDeadline().files())) {
            hashes = Fingerprint.hashFiles(FolderLimit.HANDOUT.select(tree));
        }
        if (cache.size() >= MAX_CACHED_FOLDERS) cache.clear();
        cache.put(folder.key(), hashes);
        return hashes;
    }
}
