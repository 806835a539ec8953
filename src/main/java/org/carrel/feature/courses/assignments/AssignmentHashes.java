package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.KeyedPermits;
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
    /// This limits the wait for a permit, and then the reading of one archive.
    private static final Duration READ_TIMEOUT = Duration.ofHours(2);

    private static final Duration SAVE_TIMEOUT = Duration.ofSeconds(30);

    /// The caller's time is used up, but the reading continues.
    static final class StillReading extends IOException {
        StillReading(IOException cause) {
            super(cause);
        }
    }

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

    private final Map<String, Future<Map<String, long[]>>> reading = new ConcurrentHashMap<>();
    private final KeyedPermits<AccountId> permits;
    private final AtomicLong hashCount = new AtomicLong();
    /// How many archives and folders of feedback the file covers.
    private volatile int savedCount = NOT_LOADED;

    /// @param permits limits the reads in the background, by the course's storage
    AssignmentHashes(CourseStorage storage, Assignment.Definition assignment, KeyedPermits<AccountId> permits) {
        this.storage = storage;
        this.permits = permits;
        courseHome = storage.homes().storageOf(assignment.course());
        path = new HomePath(assignment.staffFolder()).resolve(FILE_NAME);
    }

    long hashCount() {
        return hashCount.get();
    }

    boolean isReading() {
        return !reading.isEmpty();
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

    /// Calls the reader only if the hashes are neither cached nor being read. The reader runs in the
    /// background, because a large archive takes longer than a request may.
    /// @throws StillReading if the reader has not finished in time
    Map<String, long[]> hashesOf(CourseFile file, Reader reader, TimeBudget budget) throws IOException {
        // A task fills the cache before it leaves `reading`, so this order cannot miss its result.
        Future<Map<String, long[]>> task = reading.get(file.key());
        Map<String, long[]> cached = ofStorage.get(file.key());
        if (cached == null) cached = ofStaff.get(file.key());
        if (cached != null) return cached;
        if (task == null) task = startReading(file, reader);
        try {
            return budget.await(task);
        } catch (IOException failed) {
            if (!task.isDone()) throw new StillReading(failed);
            // The task has failed, or has finished just after the timeout.
            return budget.await(task);
        }
    }

    private Future<Map<String, long[]>> startReading(CourseFile file, Reader reader) {
        FutureTask<Map<String, long[]>> task = new FutureTask<>(() -> {
            try {
                Map<String, long[]> parts = read(file, reader);
                save(new TimeBudget(SAVE_TIMEOUT));
                return parts;
            } finally {
                reading.keySet().remove(file.key());
            }
        });
        Future<Map<String, long[]>> earlier = reading.putIfAbsent(file.key(), task);
        if (earlier != null) return earlier;
        Thread.startVirtualThread(task);
        return task;
    }

    private Map<String, long[]> read(CourseFile file, Reader reader) throws IOException, InterruptedException {
        if (!permits.tryAcquire(courseHome, READ_TIMEOUT)) throw new IOException("other archives took too long");
        try {
            return new TimeBudget(READ_TIMEOUT).run(() -> {
                FilePlace place = storage.require(file);
                Map<String, long[]> parts = reader.read(place);
                add(place.account().equals(courseHome) ? ofStorage : ofStaff, file.key(), parts);
                return parts;
            });
        } finally {
            permits.release(courseHome);
        }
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
