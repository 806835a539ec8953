package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.carrel.base.RandomBytes;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies into a course's storage whatever it lacks, and gives a staff member one copy of each archive.
/// COMPAT(0.10.0): The storage lacks a file that Carrel 0.10.0 wrote, that was written while the storage was
/// unavailable, or that a failover lost.
final class CourseFileSync implements AssignmentScheduler.Task {
    private static final Logger LOG = LoggerFactory.getLogger(CourseFileSync.class);

    private final CourseStorage storage;
    private final AssignmentStore store;
    private final HomeInspector homes;
    private final RetrySchedule retries;

    /// The files that this process has seen in the storage. Restoring a backup can remove a file without changing the
    /// storage's version, so every file is checked once after a start.
    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    CourseFileSync(CourseStorage storage, InstantSource time) {
        this.storage = storage;
        store = storage.store();
        homes = storage.homes();
        retries = new RetrySchedule(time);
    }

    /// More copies at once could take all of a lecturer's permits for transfers.
    @Override
    public int maxConcurrent() {
        return 2;
    }

    @Override
    public boolean isDue(Assignment assignment) {
        return !dueFiles(assignment).isEmpty();
    }

    @Override
    public void run(Assignment assignment) throws IOException, InterruptedException {
        for (CourseFile file : dueFiles(assignment)) sync(file);
    }

    private List<CourseFile> dueFiles(Assignment assignment) {
        Stream<CourseFile> folders = Stream.concat(
                Stream.of(CourseFile.handout(assignment.definition())),
                store.supplementsOf(assignment).stream().map(it -> CourseFile.supplement(assignment, it)));
        return Stream.concat(CourseFile.archives(assignment), folders)
                .filter(it -> retries.isDue(it.key()))
                .filter(it -> needsCheck(it)
                        ? !it.isFolder() || storage.isActive(assignment)
                        : awaitingCopy(it).isPresent() && storage.isActive(assignment))
                .toList();
    }

    private boolean needsCheck(CourseFile file) {
        return storage.lacks(file)
                || !(seen.contains(file.key()) || store.stateOf(file).erased());
    }

    private Optional<AccountId> awaitingCopy(CourseFile file) {
        StoredFile state = store.stateOf(file);
        return file.isFolder() || state.erased() || state.holder() != null
                ? Optional.empty()
                : storage.recipientOf(file);
    }

    /// Records a failure instead of throwing it. The file is then tried again later.
    void sync(CourseFile file) throws WriteRefused, InterruptedException {
        try {
            if (needsCheck(file)) copyToStorage(file);
            Optional<AccountId> recipient = awaitingCopy(file);
            if (recipient.isPresent()) copyToStaff(file, recipient.get());
            store.changeFile(file, (it, writer) -> it.withProblem(StoredFile.Problem.NONE, writer));
            retries.recordSuccess(file.key());
        } catch (IOException failed) {
            if (Thread.interrupted()) throw new InterruptedException();
            retries.recordFailure(file.key());
            var problem = new StoredFile.Problem(
                    String.valueOf(failed.getMessage()),
                    failed instanceof CourseStorage.Missing
                            || store.stateOf(file).isLost());
            if (!problem.equals(store.stateOf(file).problem().value()))
                LOG.warn("could not copy a course's file file={} reason={}", file.key(), problem.message());
            store.changeFile(file, (it, writer) -> it.withProblem(problem, writer));
        }
    }

    void copyToStorage(CourseFile file) throws IOException, InterruptedException {
        AccountId own = storage.register(file.assignment());
        HomeVersion version = homes.versionOf(own);
        if (file.isFolder()) storeFolder(file, own);
        else storeArchive(file, own);
        store.changeFile(file, (it, writer) -> it.storedIn(version).withProblem(StoredFile.Problem.NONE, writer));
        seen.add(file.key());
    }

    private void storeFolder(CourseFile file, AccountId own) throws IOException, InterruptedException {
        HomePath marker = file.marker();
        if (homes.exists(own, marker, FileSource.HOME)) return;
        // A former node returns exactly the files that the replica lacked.
        List<HomePath> returned = store.stateOf(file).stored() == null
                ? List.of()
                : homes.returnedCopies(own, file.path(), FileSource.HOME);
        for (HomePath copy : returned)
            new FilePlace(own, copy, FileSource.HOME).copyFolder(homes.files(), file.limit(), own, file.path());
        if (returned.isEmpty()) storage.require(file).copyFolder(homes.files(), file.limit(), own, file.path());
        homes.files().createFolder(own, marker);
    }

    private void storeArchive(CourseFile file, AccountId own) throws IOException, InterruptedException {
        StoredFile state = store.stateOf(file);
        boolean exists = homes.exists(own, file.path(), FileSource.HOME);
        if (exists && (state.stored() != null || state.holder() == null)) return;
        FilePlace source = storage.require(file);
        if (exists && sizeOf(source) == sizeOf(new FilePlace(own, file.path(), FileSource.HOME))) return;
        // A gateway wrote this archive and was then cut off. The receipts describe the one in the holder's home.
        if (exists)
            homes.files()
                    .rename(
                            own,
                            file.path(),
                            new HomePath(file.path()
                                    .value()
                                    .replaceFirst("\\.zip$", "-attempt-" + RandomBytes.hex(2) + ".zip")));
        copyArchive(file, source, own);
        if (state.holder() == null && !source.account().equals(own))
            store.changeFile(file, (it, _) -> it.heldBy(source.account()));
    }

    private long sizeOf(FilePlace place) throws IOException, InterruptedException {
        return homes.files()
                .describe(place.account(), place.path(), place.source())
                .bytes();
    }

    private void copyToStaff(CourseFile file, AccountId recipient) throws IOException, InterruptedException {
        if (!homes.exists(recipient, file.path(), FileSource.HOME)) copyArchive(file, storage.require(file), recipient);
        store.changeFile(file, (it, _) -> it.heldBy(recipient));
    }

    private void copyArchive(CourseFile file, FilePlace source, AccountId to) throws IOException, InterruptedException {
        try (InputStream content = source.open(homes.files())) {
            homes.files().write(to, file.path(), false, out -> {
                content.transferTo(out);
                if (store.stateOf(file).erased()) throw new IOException("an administrator has deleted the archive");
            });
        }
    }
}
