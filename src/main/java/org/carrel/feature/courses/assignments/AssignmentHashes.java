package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.json.Json;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;

/// Caches the hashes of one assignment's archives and feedback, which never change. A file in the course's
/// storage keeps them for restarts and other gateways. That file is in the assignment's folder, so it is
/// deleted with the archives. A missing or damaged file is rebuilt.
final class AssignmentHashes {
    /// The name must change if [PersonalFiles] hashes other files, or hashes them differently.
    static final String FILE_NAME = ".hashes.json";
    /// This is enough for about 800,000 hashes.
    private static final int MAX_FILE_BYTES = 16 << 20;
    private static final int NOT_LOADED = -1;

    /// Returns the hashes of the files in each student's part of an archive or of feedback, by the part's name.
    interface Reader {
        Map<String, long[]> read(FilePlace place) throws IOException, InterruptedException;
    }

    /// @param files the parts of each [CourseFile], by its key
    @RequiredFields
    record Stored(Map<String, Map<String, long[]>> files) {}

    private final CourseStorage storage;
    private final AccountId courseHome;
    private final HomePath path;
    private final Map<String, Map<String, long[]>> ofStorage = new ConcurrentHashMap<>();
    /// These are not saved, because the staff can change their copies, and those copies outlive a deletion.
    private final Map<String, Map<String, long[]>> ofStaff = new ConcurrentHashMap<>();

    private final AtomicLong hashCount = new AtomicLong();
    /// How many archives and folders of feedback the file covers.
    private volatile int savedCount = NOT_LOADED;

    AssignmentHashes(CourseStorage storage, Assignment.Definition assignment) {
        this.storage = storage;
        courseHome = storage.homes().storageOf(assignment.course());
        path = new HomePath(assignment.staffFolder()).resolve(FILE_NAME);
    }

    long hashCount() {
        return hashCount.get();
    }

    /// Reads the saved hashes, unless an earlier call has.
    void load(TimeBudget budget) {
        if (savedCount != NOT_LOADED) return;
        try {
            Map<String, Map<String, long[]>> saved = budget.run(this::readFile);
            saved.forEach((key, parts) -> add(ofStorage, key, parts));
            savedCount = saved.size();
        } catch (IOException _) {
            // The staff's copies may still be readable. The next check tries again.
        }
    }

    /// Calls the reader only if the hashes are not cached.
    Map<String, long[]> hashesOf(CourseFile file, Reader reader, TimeBudget budget) throws IOException {
        Map<String, long[]> cached = ofStorage.get(file.key());
        if (cached == null) cached = ofStaff.get(file.key());
        if (cached != null) return cached;
        return budget.run(() -> {
            FilePlace place = storage.require(file);
            Map<String, long[]> parts = reader.read(place);
            add(place.account().equals(courseHome) ? ofStorage : ofStaff, file.key(), parts);
            return parts;
        });
    }

    /// Writes the file if it lacks any hashes. A file that could not be loaded may have more, and so it stays.
    void save(TimeBudget budget) {
        if (savedCount == NOT_LOADED || savedCount == ofStorage.size()) return;
        try {
            savedCount = budget.run(this::writeFile);
        } catch (IOException _) {
            // The hashes are still in memory. The next check tries again.
        }
    }

    private void add(Map<String, Map<String, long[]>> cache, String key, Map<String, long[]> parts) {
        if (cache.putIfAbsent(key, parts) == null)
            hashCount.addAndGet(
                    parts.values().stream().mapToLong(it -> it.length).sum());
    }

    private Map<String, Map<String, long[]>> readFile() throws IOException, InterruptedException {
        byte[] content;
        try (InputStream in = storage.homes().files().read(courseHome, path, FileSource.HOME_OR_REPLICA)) {
            content = in.readNBytes(MAX_FILE_BYTES);
        } catch (FileFailure failed) {
            if (failed.reason() != FileFailure.Reason.NOT_FOUND) throw failed;
            return Map.of();
        }
        try {
            return Json.readResponse(content, Stored.class).files();
        } catch (IOException damaged) {
            return Map.of();
        }
    }

    /// @return the new `savedCount`
    private int writeFile() throws IOException, InterruptedException {
        Map<String, Map<String, long[]>> files = Map.copyOf(ofStorage);
        byte[] content = Json.bytes(new Stored(files));
        // The earlier file then stays, and covers the earlier archives.
        if (content.length > MAX_FILE_BYTES) return files.size();
        HomeInspector homes = storage.homes();
        homes.files().write(courseHome, path, true, out -> {
            out.write(content);
            if (!homes.exists(courseHome, path.parent(), FileSource.HOME))
                throw new IOException("an administrator has deleted the assignment's files");
        });
        return files.size();
    }
}
