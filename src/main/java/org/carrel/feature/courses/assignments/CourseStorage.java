package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;

/// Writes and finds a course's handouts and archives. They belong in the course's own home, and a staff member's home
/// has a copy (ADR 72). `CourseFileSync` creates whichever of the two is missing.
record CourseStorage(AssignmentStore store, CourseRosters rosters, HomeInspector homes) {
    /// A staff member's home must not delay a deadline.
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);
    /// A replica may be older than a file, so only the home can show that the file is missing.
    private static final List<FileSource> SOURCES = List.of(FileSource.HOME_OR_REPLICA, FileSource.HOME);

    /// Returns whether the assignment is still handed out and collected.
    boolean isActive(Assignment assignment) {
        return !store.isDeleted(assignment)
                && rosters.titleOf(assignment.course()).isPresent();
    }

    HomeVersion versionOf(String course) {
        return homes.versionOf(homes.storageOf(course));
    }

    /// Returns whether the file should be in the course's storage, but is not known to be there.
    boolean lacks(CourseFile file) {
        StoredFile state = store.stateOf(file);
        return !state.erased() && !state.isIn(versionOf(file.course()));
    }

    String titleOf(Assignment.Definition assignment) {
        return rosters.titleOf(assignment.course())
                .orElseGet(() -> assignment.path().split("/", 2)[0]);
    }

    /// Lists the course for administrators, and returns its storage. Call this method before writing to the storage.
    AccountId register(Assignment.Definition assignment) throws WriteRefused {
        if (!store.courses().containsKey(assignment.course()))
            store.recordCourse(assignment.course(), new StoredCourse(titleOf(assignment), null));
        return homes.storageOf(assignment.course());
    }

    /// Returns who gets the copy. A user who has left the staff must not receive the students' work, so a lecturer
    /// receives it instead.
    Optional<AccountId> recipientOf(CourseFile file) {
        List<CourseMember> staff = rosters.staff(file.course());
        return Stream.concat(
                        staff.stream().filter(it -> it.account().equals(file.requester())),
                        staff.stream().filter(it -> it.role() == CourseRole.LECTURER))
                .map(CourseMember::account)
                .findFirst();
    }

    AccountId holderOf(CourseFile file) {
        return Objects.requireNonNullElse(store.stateOf(file).holder(), file.requester());
    }

    /// Returns the users whose homes have, or may be about to get, the only copy of an archive.
    Set<AccountId> soleHolders(Instant now) {
        return store.all()
                .flatMap(assignment -> assignment.collectionsAt(now).stream()
                        .filter(it -> it.hasArchive() || isActive(assignment))
                        .map(it -> CourseFile.archive(assignment, it)))
                .filter(file ->
                        lacks(file) && !store.stateOf(file).problem().value().isMissing())
                .map(this::holderOf)
                .collect(Collectors.toSet());
    }

    /// Produces an archive, and calls `checkAbsent` before it records anything about the archive's content.
    interface ArchiveWriter {
        void write(OutputStream out, AbsenceCheck checkAbsent) throws IOException, InterruptedException;
    }

    /// Fails if another gateway has written the archive in the meantime.
    interface AbsenceCheck {
        void run() throws IOException, InterruptedException;
    }

    /// Creates the archive unless an earlier attempt has. If the course's storage is full or unreachable, the archive
    /// goes to the recipient's home first, because a later attempt would include changes from after the deadline.
    void createArchive(CourseFile file, ArchiveWriter writer) throws IOException, InterruptedException {
        StoredFile state = store.stateOf(file);
        if (state.stored() != null || state.holder() != null) return;
        Optional<AccountId> recipient = recipientOf(file);
        if (recipient.isEmpty() || !isKnownToHave(recipient.get(), file))
            try {
                HomeVersion version = versionOf(file.course());
                createIn(register(file.assignment()), file.path(), writer);
                store.changeFile(file, (it, _) -> it.storedIn(version));
                return;
            } catch (IOException failed) {
                boolean wasOvertaken =
                        failed instanceof FileFailure known && known.reason() == FileFailure.Reason.EXISTS;
                if (recipient.isEmpty()
                        || wasOvertaken
                        || Thread.currentThread().isInterrupted()) throw failed;
                createInstead(recipient.get(), file.path(), writer, failed);
            }
        store.changeFile(file, (it, _) -> it.heldBy(recipient.orElseThrow()));
    }

    private boolean isKnownToHave(AccountId account, CourseFile file) {
        try {
            return new TimeBudget(LOOKUP_TIMEOUT)
                    .run(() -> homes.forDeadline().exists(account, file.path(), FileSource.HOME));
        } catch (IOException _) {
            return false;
        }
    }

    private void createInstead(AccountId recipient, HomePath path, ArchiveWriter writer, IOException first)
            throws IOException, InterruptedException {
        try {
            createIn(recipient, path, writer);
        } catch (IOException second) {
            throw new IOException(
                    "in the course's storage: " + first.getMessage() + "; in the home of " + recipient.originalName()
                            + ": " + second.getMessage(),
                    second);
        }
    }

    private void createIn(AccountId account, HomePath path, ArchiveWriter writer)
            throws IOException, InterruptedException {
        HomeInspector urgent = homes.forDeadline();
        if (urgent.exists(account, path, FileSource.HOME)) return;
        urgent.files()
                .write(
                        account,
                        path,
                        false,
                        out -> writer.write(out, () -> {
                            if (urgent.exists(account, path, FileSource.HOME))
                                throw new FileFailure(FileFailure.Reason.EXISTS);
                        }));
    }

    /// Returns a complete copy that can be read now, preferably the course's.
    /// @return empty if the file is in none of its places
    /// @throws IOException if it may be in a place that cannot be read
    Optional<FilePlace> find(CourseFile file) throws IOException, InterruptedException {
        Optional<FilePlace> own;
        try {
            own = findInStorage(file);
        } catch (IOException unavailable) {
            return Optional.of(findWithStaff(file).orElseThrow(() -> unavailable));
        }
        return own.isPresent() ? own : findWithStaff(file);
    }

    private Optional<FilePlace> findInStorage(CourseFile file) throws IOException, InterruptedException {
        if (store.stateOf(file).stored() == null) return Optional.empty();
        AccountId storage = homes.storageOf(file.course());
        if (!file.isFolder()) return findArchive(storage, file.path());
        // A replica without the marker may have only a part of the handout.
        for (FileSource source : SOURCES)
            if (homes.exists(storage, file.marker(), source))
                return Optional.of(new FilePlace(storage, file.path(), source));
        return Optional.empty();
    }

    private Optional<FilePlace> findWithStaff(CourseFile file) throws IOException, InterruptedException {
        AccountId original = holderOf(file);
        Optional<AccountId> holder = homes.currentOwner(original);
        if (holder.isEmpty() && store.stateOf(file).stored() != null) return Optional.empty();
        AccountId account = holder.orElseThrow(
                () -> new IOException("the only copy is in the files of the removed user " + original.originalName()));
        if (!file.isFolder()) return findArchive(account, file.path());
        // The holder can change this copy, and must not reach the students with it after leaving the staff.
        if (rosters.staff(file.course()).stream().noneMatch(it -> it.account().equals(account)))
            throw new IOException("the handout's author has left the course's staff");
        return homes.find(account, file.path(), FileSource.HOME).map(it -> new FilePlace(account, it, FileSource.HOME));
    }

    private Optional<FilePlace> findArchive(AccountId account, HomePath path) throws IOException, InterruptedException {
        for (FileSource source : SOURCES) {
            Optional<HomePath> found = homes.find(account, path, source);
            if (found.isPresent()) return Optional.of(new FilePlace(account, found.get(), source));
        }
        return Optional.empty();
    }

    FilePlace require(CourseFile file) throws IOException, InterruptedException {
        return find(file).orElseThrow(() -> new Missing(file));
    }

    /// The file is in none of its places.
    static final class Missing extends IOException {
        Missing(CourseFile file) {
            super(file.path().value() + " is neither in the course's storage nor in the home that received a copy");
        }
    }
}
