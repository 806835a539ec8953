package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.domain.Require;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.assignments.DisclosureGuard.Confirmed;
import org.carrel.feature.courses.assignments.DisclosureGuard.Recipients;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;
import org.jspecify.annotations.Nullable;

/// Saves the files that a staff member hands out or returns. Students get the saved copy, and so never what the author
/// adds later, such as solutions. The methods throw `IllegalArgumentException` if the files are not suitable.
record StaffFolders(
        CourseStorage storage,
        CourseFileSync sync,
        BaselineReader baselines,
        DisclosureGuard guard,
        InstantSource time) {
    private static final int MAX_CORRECTIONS = 20;
    private static final int MAX_FEEDBACK_PER_STUDENT = 20;
    private static final int MAX_NAMES = 20;
    private static final Optional<Recipients> WHOLE_CLASS = Optional.of(new Recipients.WholeClass());

    /// A file or folder in the author's home that is within its limits.
    /// @param hashes the hash of each file's content, by path
    private record Source(FilePlace place, boolean isFile, Map<String, Long> hashes, List<String> leftOut) {}

    record Saved(Supplement supplement, Confirmed confirmed) {}

    Confirmed saveHandout(Assignment.Definition assignment, String typedPath, @Nullable String confirmation)
            throws IOException, InterruptedException {
        CourseFile handout = CourseFile.handout(assignment);
        Source source = read(assignment, assignment.author(), typedPath, FolderLimit.HANDOUT);
        Confirmed confirmed =
                guard.check(assignment.course(), source.place(), FolderLimit.HANDOUT, _ -> WHOLE_CLASS, confirmation);
        save(source, handout);
        return confirmed;
    }

    /// Saves the files that are new or differ from the handout.
    Saved saveCorrection(Assignment assignment, AccountId author, String typedPath, @Nullable String confirmation)
            throws IOException, InterruptedException {
        Require.require(
                storage.store().correctionsOf(assignment).size() < MAX_CORRECTIONS,
                Message.of(
                        "work.many-corrections", "a handout can be corrected at most {count} times", MAX_CORRECTIONS));
        Source source = read(assignment.definition(), author, typedPath, FolderLimit.HANDOUT);
        Baseline baseline = baselines.before(assignment, Instant.MAX);
        Map<String, HomePath> changed = new TreeMap<>();
        source.hashes().forEach((path, content) -> {
            String target = source.isFile() ? pathInHandout(source.place().path(), baseline) : path;
            if (!baseline.isNewest(target, content)) changed.put(path, new HomePath(target));
        });
        Require.require(!changed.isEmpty(), Message.of("work.no-difference", "no file differs from the handout"));
        List<String> names = new ArrayList<>(
                changed.values().stream().map(HomePath::value).limit(MAX_NAMES).toList());
        if (changed.size() > MAX_NAMES) names.add("…");
        Supplement correction = Supplement.of(assignment, author, time.instant(), Map.of(), names);
        // This refuses a name that would be too long with its label.
        changed.values().forEach(it -> correction.correctedName(it.value()));
        Confirmed confirmed = guard.check(
                assignment.course(),
                source.place(),
                FolderLimit.HANDOUT,
                path -> WHOLE_CLASS.filter(_ -> changed.containsKey(path)),
                confirmation);
        CourseFile file = CourseFile.supplement(assignment, correction);
        source.place().copyFiles(storage.homes().files(), changed, author, file.path());
        copyToStorage(source.leftOut(), file);
        return new Saved(correction, confirmed);
    }

    /// Matches `week1/data/a.csv` with `data/a.csv`. This does not guess, because a correction cannot be withdrawn.
    private static String pathInHandout(HomePath file, Baseline baseline) {
        List<String> candidates = baseline.pathsNamed(file.name());
        if (candidates.isEmpty()) return file.name();
        Optional<String> match = candidates.stream()
                .filter(it -> ("/" + file.value()).endsWith("/" + it))
                .max(Comparator.comparingInt(String::length));
        Require.require(
                match.isPresent(),
                Message.of(
                        "work.unclear-file",
                        "the handout has this name in {path}; choose a folder with the layout of the handout",
                        candidates.getFirst()));
        return match.orElseThrow();
    }

    /// @param hasSubfolders whether each student gets only the subfolder that has their user name
    Saved saveFeedback(
            Assignment assignment,
            AccountId author,
            String typedPath,
            List<CourseMember> students,
            boolean hasSubfolders,
            @Nullable String confirmation)
            throws IOException, InterruptedException {
        Source source = read(assignment.definition(), author, typedPath, FolderLimit.FEEDBACK);
        Set<String> paths = source.hashes().keySet();
        Map<String, String> recipients = new HashMap<>();
        List<AccountId> everEnrolled = storage.store().allStudents(assignment);
        List<Supplement> earlier = storage.store().supplementsOf(assignment);
        for (CourseMember student : students) {
            String name = student.user().externalName();
            String prefix = hasSubfolders ? name + "/" : "";
            if (paths.stream().noneMatch(it -> it.startsWith(prefix))) continue;
            Require.require(
                    !hasSubfolders || everEnrolled.stream().noneMatch(it -> isNamesake(it, student)),
                    Message.of(
                            "work.reused-name",
                            "the subfolder {user} may belong to a former student with that name; move it out, and return this student's feedback separately",
                            name));
            Require.require(
                    earlier.stream()
                                    .filter(it -> !it.corrects() && it.goesTo(student.account()))
                                    .count()
                            < MAX_FEEDBACK_PER_STUDENT,
                    Message.of(
                            "work.much-feedback",
                            "{user} has already received feedback {count} times",
                            name,
                            MAX_FEEDBACK_PER_STUDENT));
            recipients.put(student.account().value(), hasSubfolders ? name : "");
        }
        Require.require(
                !recipients.isEmpty(),
                hasSubfolders
                        ? Message.of("work.no-subfolders", "no subfolder with files has the user name of a student")
                        : Message.of("work.no-feedback", "there are no files to return, or no students"));
        Confirmed confirmed = guard.check(
                assignment.course(),
                source.place(),
                FolderLimit.FEEDBACK,
                path -> recipientsOf(path, students, hasSubfolders),
                confirmation);
        Supplement feedback = Supplement.of(assignment, author, time.instant(), recipients, List.of());
        save(source, CourseFile.supplement(assignment, feedback));
        return new Saved(feedback, confirmed);
    }

    private static boolean isNamesake(AccountId other, CourseMember student) {
        return !other.equals(student.account()) && other.originalName().equals(student.user());
    }

    private static Optional<Recipients> recipientsOf(String path, List<CourseMember> students, boolean hasSubfolders) {
        List<CourseMember> recipients = students.stream()
                .filter(it -> !hasSubfolders || path.startsWith(it.user().externalName() + "/"))
                .toList();
        return recipients.isEmpty() ? Optional.empty() : Optional.of(new Recipients.Only(recipients));
    }

    /// Checks the limits before anything is written.
    private Source read(Assignment.Definition assignment, AccountId author, String typedPath, FolderLimit limit)
            throws IOException, InterruptedException {
        String path = typedPath.strip().replaceAll("^~?/|/$", "");
        Require.require(
                !path.isEmpty() && !assignment.handoutFolder().value().startsWith(path + "/"),
                Message.of("work.wide-folder", "choose a folder that contains only the files to hand out"));
        FilePlace place = new FilePlace(author, new HomePath(path), FileSource.HOME);
        try (FileTree tree = place.openTree(storage.homes().files())) {
            SelectedEntries entries = limit.select(tree);
            Map<String, Long> hashes = Fingerprint.hashFiles(entries);
            Require.require(
                    !entries.isOverLimit(),
                    Message.of(
                            "work.large-folder",
                            "the folder can have at most {count} files and folders and {size} MiB",
                            limit.entries,
                            limit.bytes >> 20));
            return new Source(place, tree instanceof FilePlace.SingleFile, hashes, entries.leftOut());
        } catch (FileFailure failed) {
            Require.require(
                    failed.reason() != FileFailure.Reason.NOT_FOUND,
                    Message.of("work.no-folder", "there is no such folder in your files"));
            throw failed;
        }
    }

    private void save(Source source, CourseFile file) throws IOException, InterruptedException {
        List<String> leftOut =
                source.place().saveFolder(storage.homes().files(), file.limit(), file.requester(), file.path());
        copyToStorage(leftOut, file);
    }

    private void copyToStorage(List<String> leftOut, CourseFile file) throws IOException, InterruptedException {
        try {
            sync.copyToStorage(file);
        } catch (FileFailure failed) {
            // Other failures may pass. Until then, the students get the author's copy.
            if (failed.reason() == FileFailure.Reason.OVER_QUOTA) {
                discard(file);
                throw new StorageFull(failed);
            }
        }
        storage.store().changeFile(file, (it, writer) -> it.withLeftOut(leftOut, writer));
    }

    private void discard(CourseFile file) throws IOException, InterruptedException {
        HomeInspector homes = storage.homes();
        HomePath unused = file.kind() == CourseFile.Kind.HANDOUT
                ? new HomePath(file.assignment().staffFolder())
                : file.path();
        for (AccountId home : List.of(file.requester(), homes.storageOf(file.course())))
            if (homes.exists(home, unused, FileSource.HOME)) homes.files().delete(home, unused);
    }

    private static final class StorageFull extends IOException implements Message.Carrier {
        private static final Message MESSAGE = Message.of(
                "work.storage-full", "this would exceed the course's disk quota; ask an administrator to raise it");

        StorageFull(FileFailure cause) {
            super(MESSAGE.text(), cause);
        }

        @Override
        public Message message() {
            return MESSAGE;
        }
    }
}
