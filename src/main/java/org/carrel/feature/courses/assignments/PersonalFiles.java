package org.carrel.feature.courses.assignments;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.ZipInputStream;
import org.carrel.base.Digests;
import org.carrel.base.KeyedPermits;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileTree;

/// Finds out whose collected work or feedback a file is, by its content. It reads the archives and the feedback
/// themselves, so it also knows those of earlier releases. [AssignmentHashes] keeps it from reading them twice.
final class PersonalFiles {
    /// Each hash takes 8 bytes.
    private static final int MAX_CACHED_HASHES = 1_000_000;
    private static final int MAX_CONCURRENT_READS = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(25);
    private static final Duration SAVED_HASHES_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration HANDOUT_TIMEOUT = Duration.ofSeconds(15);
    private static final long EMPTY_FILE = ByteBuffer.wrap(Digests.sha256("")).getLong();

    /// @param owners the students who wrote or received each personal content, by its hash. The set is empty if
    ///     the content belongs to nobody who is known, such as a list of marks beside the students' subfolders
    /// @param unread the archives and feedback that could not be compared
    /// @param pending the archives and feedback that are still being read, and that a later call will compare
    record Found(Map<Long, Set<AccountId>> owners, List<CourseFile> unread, List<CourseFile> pending) {}

    /// An archive or a folder of feedback, which has a part for each student.
    /// @param time when the collection was due, or when the feedback was returned
    private record Source(
            CourseFile file,
            Instant time,
            AssignmentHashes.Reader reader,
            Function<String, List<AccountId>> ownersOf) {}

    private final CourseStorage storage;
    private final BaselineReader baselines;
    private final Map<String, AssignmentHashes> cache = new ConcurrentHashMap<>();

    /// One read for each course leaves its storage free for handouts and downloads.
    private final KeyedPermits<AccountId> permits = new KeyedPermits<>(1, MAX_CONCURRENT_READS);

    PersonalFiles(CourseStorage storage, BaselineReader baselines) {
        this.storage = storage;
        this.baselines = baselines;
    }

    /// Looks for the contents in these assignments.
    /// @param target the course whose students would get the contents
    Found find(String target, List<Assignment> assignments, Set<Long> contents) {
        return find(target, assignments, contents, new TimeBudget(TIMEOUT));
    }

    /// @param budget how long to wait for the archives and feedback that have not been read before
    Found find(String target, List<Assignment> assignments, Set<Long> contents, TimeBudget budget) {
        limitCache(assignments);
        TimeBudget savedBudget = new TimeBudget(SAVED_HASHES_TIMEOUT);
        // If slow archives used up this time too, the files of a handout would count as personal.
        TimeBudget handoutBudget = new TimeBudget(HANDOUT_TIMEOUT);
        Map<Long, Set<AccountId>> owners = new HashMap<>();
        List<CourseFile> unread = new ArrayList<>();
        List<CourseFile> pending = new ArrayList<>();
        for (List<Assignment> course : assignments.stream()
                .collect(Collectors.groupingBy(Assignment::course))
                .values()) {
            Map<Long, Set<AccountId>> inCourse = new HashMap<>();
            Map<Long, Instant> firstSeen = new HashMap<>();
            for (Assignment assignment : course) {
                List<Source> sources = sourcesOf(assignment);
                if (sources.isEmpty()) continue;
                AssignmentHashes hashes = load(assignment, savedBudget);
                for (Source source : sources)
                    try {
                        Map<String, long[]> parts = hashes.hashesOf(source.file(), source.reader(), budget);
                        addMatches(source, parts, contents, inCourse, firstSeen);
                    } catch (CourseStorage.Missing _) {
                        // A file that is lost for good must not stop every later handout.
                    } catch (AssignmentHashes.StillReading _) {
                        pending.add(source.file());
                    } catch (IOException _) {
                        if (!storage.store().stateOf(source.file()).erased()) unread.add(source.file());
                    }
                hashes.save(savedBudget);
            }
            // A handout that is newer than the work was confirmed for its own course only.
            BiPredicate<Long, Instant> isOriginal =
                    (content, created) -> !created.isAfter(firstSeen.getOrDefault(content, Instant.MIN));
            for (Assignment assignment : course)
                removeHandedOut(assignment, inCourse.keySet(), isOriginal, handoutBudget);
            inCourse.forEach((content, students) ->
                    owners.computeIfAbsent(content, _ -> new HashSet<>()).addAll(students));
        }
        for (Assignment assignment : assignments)
            if (assignment.course().equals(target))
                removeHandedOut(assignment, owners.keySet(), (_, _) -> true, handoutBudget);
        return new Found(owners, unread, pending);
    }

    private static void addMatches(
            Source source,
            Map<String, long[]> parts,
            Set<Long> contents,
            Map<Long, Set<AccountId>> owners,
            Map<Long, Instant> firstSeen) {
        parts.forEach((part, hashes) -> {
            for (long hash : hashes) {
                if (hash == EMPTY_FILE || !contents.contains(hash)) continue;
                owners.computeIfAbsent(hash, _ -> new HashSet<>())
                        .addAll(source.ownersOf().apply(part));
                firstSeen.merge(hash, source.time(), (a, b) -> a.isBefore(b) ? a : b);
            }
        });
    }

    /// The whole class has the handout and its corrections, so a student's copy of them is not personal.
    /// @param isExempt gets a content, and the time when the handout or correction with that content was created
    private void removeHandedOut(
            Assignment assignment, Set<Long> contents, BiPredicate<Long, Instant> isExempt, TimeBudget budget) {
        Assignment.Definition definition = assignment.definition();
        List<Map.Entry<CourseFile, Instant>> folders = new ArrayList<>();
        folders.add(Map.entry(CourseFile.handout(definition), definition.created()));
        for (Supplement correction : storage.store().correctionsOf(assignment))
            folders.add(Map.entry(CourseFile.supplement(assignment, correction), correction.created()));
        for (Map.Entry<CourseFile, Instant> folder : folders) {
            if (contents.isEmpty()) return;
            try {
                Map<String, Long> handedOut = budget.run(() -> baselines.hashesOf(folder.getKey()));
                for (Long content : handedOut.values())
                    if (isExempt.test(content, folder.getValue())) contents.remove(content);
            } catch (IOException _) {
                // The copies then count as personal, and the staff can confirm them.
            }
        }
    }

    private List<Source> sourcesOf(Assignment assignment) {
        List<Source> sources = new ArrayList<>();
        for (var entry : assignment.collections().values()) {
            WorkCollection collection = entry.value();
            if (!collection.hasArchive()) continue;
            CourseFile archive = CourseFile.archive(assignment, collection);
            sources.add(new Source(
                    archive, collection.due(), this::readArchive, name -> authorsOf(assignment, collection, name)));
        }
        for (Supplement feedback : storage.store().supplementsOf(assignment)) {
            if (feedback.corrects()) continue;
            CourseFile folder = CourseFile.supplement(assignment, feedback);
            boolean hasSubfolders = !feedback.recipients().containsValue("");
            sources.add(new Source(
                    folder,
                    feedback.created(),
                    place -> readFeedback(place, hasSubfolders),
                    name -> readersOf(feedback, name)));
        }
        return sources;
    }

    /// An archive has only user names. The receipt tells its author from a later student with the same name.
    private List<AccountId> authorsOf(Assignment assignment, WorkCollection collection, String name) {
        return storage.store().allStudents(assignment).stream()
                .filter(it -> it.originalName().externalName().equals(name))
                .filter(it -> storage.store()
                        .workOf(assignment, it)
                        .receipt(collection)
                        .isPresent())
                .toList();
    }

    private static List<AccountId> readersOf(Supplement feedback, String subfolder) {
        return feedback.recipients().entrySet().stream()
                .filter(it -> it.getValue().equals(subfolder))
                .map(it -> new AccountId(it.getKey()))
                .toList();
    }

    /// Keeps what this check needs and what is being read, because a check could otherwise never finish.
    private void limitCache(List<Assignment> needed) {
        long cached =
                cache.values().stream().mapToLong(AssignmentHashes::hashCount).sum();
        if (cached < MAX_CACHED_HASHES) return;
        Set<String> ids = needed.stream().map(Assignment::id).collect(Collectors.toSet());
        cache.entrySet()
                .removeIf(it -> !ids.contains(it.getKey()) && !it.getValue().isReading());
    }

    private AssignmentHashes load(Assignment assignment, TimeBudget budget) {
        AssignmentHashes hashes = cache.computeIfAbsent(
                assignment.id(), _ -> new AssignmentHashes(storage, assignment.definition(), permits));
        hashes.load(budget);
        return hashes;
    }

    private Map<String, long[]> readArchive(FilePlace archive) throws IOException, InterruptedException {
        Map<String, Set<Long>> parts = new HashMap<>();
        try (var zip = new ZipInputStream(
                new BufferedInputStream(archive.open(storage.homes().files())))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                // The work is in `students/USER` and `recovered/USER`.
                String[] path = entry.getName().split("/", 3);
                if (path.length == 3 && !entry.isDirectory() && Fingerprint.canBeWork(path[2]))
                    parts.computeIfAbsent(path[1], _ -> new HashSet<>()).add(Fingerprint.hash(zip));
            }
        }
        return compact(parts);
    }

    private Map<String, long[]> readFeedback(FilePlace folder, boolean hasSubfolders)
            throws IOException, InterruptedException {
        Map<String, Set<Long>> parts = new HashMap<>();
        try (FileTree tree = folder.openTree(storage.homes().files())) {
            Fingerprint.hashFiles(FolderLimit.FEEDBACK.select(tree)).forEach((path, content) -> {
                String part = hasSubfolders ? path.split("/", 2)[0] : "";
                if (Fingerprint.canBeWork(path))
                    parts.computeIfAbsent(part, _ -> new HashSet<>()).add(content);
            });
        }
        return compact(parts);
    }

    private static Map<String, long[]> compact(Map<String, Set<Long>> parts) {
        Map<String, long[]> compact = new HashMap<>();
        parts.forEach((name, hashes) ->
                compact.put(name, hashes.stream().mapToLong(Long::longValue).toArray()));
        return compact;
    }
}
