package org.carrel.feature.courses.assignments;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.ZipWriter;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.HomePath;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams the students' folders into an archive.
final class WorkCollector implements AssignmentScheduler.Task {
    private static final Logger LOG = LoggerFactory.getLogger(WorkCollector.class);
    /// This is below `ZipWriter.MAX_ENTRIES`, to leave room for the students' own folders and the summary.
    private static final int MAX_ENTRIES_PER_CLASS = 400_000;
    /// This is well below the time after which an idle write of the archive expires.
    private static final Duration STUDENT_TIMEOUT = Duration.ofSeconds(60);
    /// The pause before each pass over the class. Later passes read the homes that were unavailable, for example
    /// during a move. The last pass falls back to their replicas.
    private static final List<Duration> PAUSES = List.of(Duration.ZERO, Duration.ofSeconds(1), Duration.ofSeconds(20));
    /// Excel reads a CSV file as UTF-8 only if it starts with this mark.
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final AssignmentStore store;
    private final CourseRosters rosters;
    private final CourseStorage storage;
    private final CourseFileSync sync;
    private final BaselineReader baselines;
    private final InstantSource time;
    private final Audit audit;
    private final RetrySchedule retries;
    private final ActiveUsers active;
    private final Semaphore readAheadPermits = new Semaphore(ReadAhead.MAX_FOLDERS);

    WorkCollector(
            CourseStorage storage,
            CourseFileSync sync,
            BaselineReader baselines,
            ActiveUsers active,
            InstantSource time,
            Audit audit) {
        this.active = active;
        this.baselines = baselines;
        this.storage = storage;
        this.sync = sync;
        store = storage.store();
        rosters = storage.rosters();
        this.time = time;
        this.audit = audit;
        retries = new RetrySchedule(time);
    }

    @Override
    public int maxConcurrent() {
        return 16;
    }

    @Override
    public boolean isDue(Assignment assignment) {
        return nextDue(assignment).isPresent();
    }

    private Optional<WorkCollection> nextDue(Assignment assignment) {
        if (store.scheduledStart(assignment).isPresent()) return Optional.empty();
        return DeadlineExtensions.of(storage, assignment).collectionsAt(time.instant()).stream()
                .filter(it -> !it.hasArchive()
                        && retries.isDue(assignment.definition().archivePath(it).value()))
                .findFirst()
                .filter(_ -> storage.isActive(assignment))
                .map(it -> new WorkCollection(
                        it.due(),
                        storage.recipientOf(CourseFile.archive(assignment, it)).orElse(it.recipient()),
                        null,
                        it.problem()));
    }

    @Override
    public void run(Assignment assignment) throws IOException, InterruptedException {
        Optional<WorkCollection> due = nextDue(assignment);
        if (due.isPresent()) collect(assignment, due.get());
    }

    private void collect(Assignment assignment, WorkCollection collection) throws IOException, InterruptedException {
        HomePath path = assignment.definition().archivePath(collection);
        try {
            // Once it is saved, the collection and its receipts stay visible even if the deadline changes.
            save(assignment, collection);
            CourseFile archive = CourseFile.archive(assignment, collection);
            storage.createArchive(archive, (out, checkAbsent) -> {
                Map<CourseMember, StudentFolder> folders = writeArchive(assignment, collection, out);
                checkAbsent.run();
                recordReceipts(assignment, collection, folders);
            });
            sync.sync(archive);
            save(assignment, new WorkCollection(collection.due(), collection.recipient(), time.instant(), ""));
            retries.recordSuccess(path.value());
            audit.note(Audit.Entry.of(Audit.EventType.COURSE, "collector", Audit.Entry.OK)
                    .with("course", assignment.course())
                    .with("change", "collect-work")
                    .with("assignment", assignment.id())
                    .with("course-title", storage.titleOf(assignment.definition()))
                    .with("assignment-title", assignment.definition().name())
                    .with("recipient", collection.recipient()));
        } catch (IOException failed) {
            retries.recordFailure(path.value());
            LOG.warn("could not collect an assignment assignment={} reason={}", assignment.id(), failed.getMessage());
            save(
                    assignment,
                    new WorkCollection(
                            collection.due(), collection.recipient(), null, String.valueOf(failed.getMessage())));
        }
    }

    /// Receipts are saved before the archive gets its name, so a gateway that takes over never finds an archive without
    /// them. They are shown only after the collection has finished.
    private void recordReceipts(
            Assignment assignment, WorkCollection collection, Map<CourseMember, StudentFolder> folders)
            throws WriteRefused {
        for (var folder : folders.entrySet()) {
            AccountId student = folder.getKey().account();
            store.changeWork(
                    assignment,
                    student,
                    (it, writer) -> it.withReceipt(collection, folder.getValue().receipt(), writer));
            store.changeProgress(
                    assignment,
                    student,
                    (it, writer) -> it.withChanges(collection, folder.getValue().changes(), writer));
        }
        store.awaitWorkReplication();
    }

    private void save(Assignment assignment, WorkCollection collection) throws IOException {
        store.recordProgress(assignment, (it, writer) -> it.withCollection(collection, writer));
    }

    private Map<CourseMember, StudentFolder> writeArchive(
            Assignment assignment, WorkCollection collection, OutputStream out)
            throws IOException, InterruptedException {
        List<CourseMember> remaining = DeadlineExtensions.of(storage, assignment)
                .studentsOf(collection)
                .orElseGet(() -> rosters.students(assignment.course()));
        int maxEntries = Math.min(FolderLimit.WORK.entries, MAX_ENTRIES_PER_CLASS / Math.max(1, remaining.size()));
        Map<CourseMember, StudentFolder> folders = new LinkedHashMap<>();
        try (ZipWriter zip = new ZipWriter(out);
                ReadAhead ahead = new ReadAhead(readAheadPermits, time)) {
            for (Duration pause : PAUSES) {
                if (remaining.isEmpty()) break;
                Thread.sleep(pause);
                boolean isLast = pause.equals(PAUSES.getLast());
                // Students who are working can still change their files, so they are read first.
                Queue<CourseMember> waiting = new ArrayDeque<>(active.first(remaining));
                while (!waiting.isEmpty()) {
                    CourseMember student = waiting.remove();
                    if (!rosters.isStudent(assignment.course(), student.account())) {
                        ahead.discard(student.account());
                        continue;
                    }
                    out.flush(); // This keeps the write from expiring while students yield no files.
                    Optional<ReadAhead.Opened> opened = ahead.take(student.account());
                    openNext(ahead, assignment, waiting, isLast);
                    folders.put(student, addStudent(zip, assignment, collection, student, opened, maxEntries, isLast));
                }
                remaining = folders.entrySet().stream()
                        .filter(it -> it.getValue().wasUnavailable())
                        .map(Map.Entry::getKey)
                        .toList();
            }
            // This comes last, so that it does not delay reading the folders in which students are working.
            for (var folder : folders.entrySet()) {
                AccountId student = folder.getKey().account();
                if (!rosters.isStudent(assignment.course(), student)) continue;
                out.flush();
                folder.getValue().addFormerHomes(zip, store.deliveryOf(assignment, student));
                requireActive(assignment);
            }
            out.flush();
            String summary = summarize(assignment, folders);
            zip.addFile(
                    "summary.csv", time.instant(), new ByteArrayInputStream(summary.getBytes(StandardCharsets.UTF_8)));
            zip.finish();
        }
        return folders;
    }

    /// A folder whose handout has not arrived is not opened early, because the handout may arrive before its turn.
    private void openNext(ReadAhead ahead, Assignment assignment, Queue<CourseMember> waiting, boolean isLast) {
        AccountFiles files = storage.homes().forDeadline().files();
        HomePath folder = assignment.definition().studentFolder();
        for (CourseMember next : waiting.stream().limit(ReadAhead.MAX_FOLDERS).toList())
            if (store.workOf(assignment, next.account()).handedOut()
                    && rosters.isStudent(assignment.course(), next.account()))
                ahead.start(
                        next.account(), () -> StudentFolder.open(files, next, folder, StudentFolder.sourceOf(isLast)));
    }

    private String summarize(Assignment assignment, Map<CourseMember, StudentFolder> folders)
            throws IOException, InterruptedException {
        Optional<Baseline> baseline = baselines.find(assignment);
        requireActive(assignment);
        StringBuilder summary = new StringBuilder(BYTE_ORDER_MARK + StudentFolder.SUMMARY_HEADER);
        Map<CourseMember, StudentFolder> byName = new TreeMap<>(
                Comparator.comparing((CourseMember it) -> it.user().value()));
        byName.putAll(folders);
        byName.forEach((student, folder) -> {
            folder.compareWith(baseline);
            summary.append(folder.summaryLine(
                    store.progressOf(assignment, student.account()).deadlineOf(assignment)));
        });
        return summary.toString();
    }

    private StudentFolder addStudent(
            ZipWriter zip,
            Assignment assignment,
            WorkCollection collection,
            CourseMember student,
            Optional<ReadAhead.Opened> opened,
            int maxEntries,
            boolean isLast)
            throws IOException, InterruptedException {
        Instant due = store.progressOf(assignment, student.account())
                .extensionOf(assignment)
                .filter(collection.due()::isBefore)
                .orElse(collection.due());
        var request = new StudentFolder.Request(
                assignment.definition().studentFolder(), due, maxEntries, STUDENT_TIMEOUT, isLast);
        Instant start = opened.map(ReadAhead.Opened::time).orElseGet(time::instant);
        StudentFolder folder = new StudentFolder(student, storage.homes().forDeadline(), request, start);
        boolean hadHandout = store.workOf(assignment, student.account()).handedOut();
        if (opened.isPresent()) folder.addTo(zip, opened.get().tree());
        else folder.addTo(zip);
        if (!hadHandout) folder.noteMissingHandout();
        requireActive(assignment);
        return folder;
    }

    private void requireActive(Assignment assignment) throws IOException, InterruptedException {
        // A read that failed because Carrel is stopping must not count as the student's result.
        if (Thread.interrupted()) throw new InterruptedException();
        if (!storage.isActive(assignment)) throw new IOException("the assignment was deleted");
    }
}
