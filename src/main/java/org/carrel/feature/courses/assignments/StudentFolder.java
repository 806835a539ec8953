package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.BulkInputStream;
import org.carrel.base.Digests;
import org.carrel.base.file.ZipWriter;
import org.carrel.domain.text.Csv;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;
import org.jspecify.annotations.Nullable;

/// Adds one student's folder to an archive. A failure to read the folder only becomes a remark, whereas a failure to
/// write the archive is thrown.
final class StudentFolder {
    static final String SUMMARY_HEADER =
            "user,name,outcome,files,bytes,collected,replica_time,replica_age_seconds,remarks,"
                    + "status,changed_files,last_change,deadline,left_out\r\n";
    /// Receipts are kept in the memory of every gateway, so they list only the first names.
    private static final int MAX_NAMES = 20;

    private static final int MAX_NAMES_LENGTH = 1000;

    /// @param due files that were changed after this time get a remark
    /// @param isLastAttempt whether a home that is still unavailable must be replaced by its replica
    record Request(HomePath folder, Instant due, int maxEntries, Duration timeout, boolean isLastAttempt) {}

    private final CourseMember student;
    private final HomeInspector homes;
    private final Request request;
    private final Instant time;
    private final TimeBudget budget;
    private final FileSource source;
    private final List<String> names = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();
    private final List<String> leftOut = new ArrayList<>();
    private final List<Fingerprint> fingerprints = new ArrayList<>();
    private WorkChanges changes = WorkChanges.UNKNOWN;
    private String outcome = WorkReceipt.INCOMPLETE;
    private @Nullable Instant replicaTime;
    private FileFailure.@Nullable Reason refusal;
    private int entryCount;
    private int fileCount;
    private int lateCount;
    private boolean hadFailover;
    private long bytes;
    private boolean hasFailed;

    StudentFolder(CourseMember student, HomeInspector homes, Request request, Instant time) {
        budget = new TimeBudget(request.timeout());
        this.homes = homes;
        this.request = request;
        source = sourceOf(request.isLastAttempt());
        this.student = student;
        this.time = time.truncatedTo(ChronoUnit.SECONDS);
    }

    static FileSource sourceOf(boolean isLastAttempt) {
        return new FileSource.Current(isLastAttempt ? FileSource.Fallback.IF_BUSY : FileSource.Fallback.IF_UNREACHABLE);
    }

    /// Returns the student's folder in an archive.
    static String prefixOf(CourseMember student) {
        return "students/" + student.user().externalName() + "/";
    }

    void addTo(ZipWriter zip) throws IOException {
        FileTree tree;
        try {
            tree = budget.run(this::openWork);
        } catch (IOException failed) {
            if (failed instanceof FileFailure known) refusal = known.reason();
            outcome = refusal == FileFailure.Reason.NOT_FOUND ? WorkReceipt.MISSING : WorkReceipt.FAILED;
            remarks.add(String.valueOf(failed.getMessage()));
            return;
        }
        addTo(zip, tree);
    }

    /// Adds a folder that is already open, and closes it.
    void addTo(ZipWriter zip, FileTree tree) throws IOException {
        SelectedEntries work;
        try (tree) {
            replicaTime = tree.replicaTime()
                    .map(it -> it.truncatedTo(ChronoUnit.SECONDS))
                    .orElse(null);
            String prefix = prefixOf(student);
            zip.addFolder(prefix, time);
            work = addTree(zip, prefix, tree);
        }
        noteLeftOut("", work);
        if (work.hasSkippedPackages() && !hasFailed) addLibraries(zip);
        if (remarks.isEmpty()) outcome = WorkReceipt.COMPLETE;
        if (lateCount > 0)
            remarks.add("files changed after " + request.due().truncatedTo(ChronoUnit.SECONDS) + ": " + lateCount);
    }

    /// Installed packages are read last, so that they get only the space that the student's work has left.
    private void addLibraries(ZipWriter zip) throws IOException {
        FileTree tree;
        try {
            tree = budget.run(this::openWork);
        } catch (IOException failed) {
            remarks.add("could not read the package library: " + failed.getMessage());
            return;
        }
        try (tree) {
            int earlierRemarks = remarks.size();
            SelectedEntries entries = FolderLimit.WORK.selectLibraries(tree, request.maxEntries() - entryCount, bytes);
            for (var next = next(entries); next.isPresent(); next = next(entries))
                add(zip, prefixOf(student), next.get());
            if (entries.isOverLimit()) remarks.add("over the limit: the package library");
            if (remarks.size() == earlierRemarks && entries.leftOut().isEmpty())
                leftOut.removeIf(SelectedEntries::isInLibrary);
        }
    }

    /// Without this remark, the student would seem to have deleted the files.
    void noteMissingHandout() {
        remarks.add("the student had not received the handout");
    }

    /// Adds the work that a failed node has returned, and notes the work that may still be on such a node.
    void addFormerHomes(ZipWriter zip, Optional<Delivery> delivery) throws IOException {
        if (outcome.equals(WorkReceipt.FAILED)) return;
        if (delivery.filter(Delivery::wasRepeated).isPresent())
            noteFailover("the handout was sent again after the home had moved, so earlier work may be missing");
        HomeVersion first = delivery.map(Delivery::first).orElse(HomeVersion.NONE);
        // In this order, one of the two steps notices files that arrive in the meantime.
        for (var failover : inspect(() -> homes.unreturnedSince(student, first)).orElse(List.of()))
            noteFailover("work that was saved on " + failover.from() + " after "
                    + failover.replicaTime().truncatedTo(ChronoUnit.SECONDS)
                    + " may be missing, because that node failed");
        for (HomePath copy : inspect(() -> homes.returnedCopies(student.account(), request.folder(), source))
                .orElse(List.of())) {
            String prefix = "recovered/" + student.user().externalName() + "/"
                    + copy.value().split("/", 2)[0] + "/";

            Optional<FileTree> opened = inspect(() -> homes.files().readTree(student.account(), copy, source));
            if (opened.isEmpty()) return;
            int before = fileCount + remarks.size();
            try (FileTree tree = opened.get()) {
                noteLeftOut(prefix, addTree(zip, prefix, tree));
            }
            // Often only hidden files differ, such as an editor's history.
            if (fileCount + remarks.size() == before) continue;
            // A student can create such a folder, so its name alone does not prove a failure.
            if (homes.versionOf(student.account()).replaces(first))
                noteFailover("the home has moved, and other versions of files are in " + prefix);
            else remarks.add("other versions of files, of unknown origin, are in " + prefix);
        }
    }

    private void noteLeftOut(String prefix, SelectedEntries entries) {
        for (String name : entries.leftOut())
            if (leftOut.size() < MAX_NAMES) leftOut.add(prefix + name);
            else if (leftOut.size() == MAX_NAMES) leftOut.add("…");
    }

    private <T> Optional<T> inspect(Callable<T> step) {
        try {
            return Optional.of(budget.run(step));
        } catch (IOException failed) {
            remarks.add("could not check for work from a failed node: " + failed.getMessage());
            return Optional.empty();
        }
    }

    private void noteFailover(String remark) {
        remarks.add(remark);
        hadFailover = true;
        outcome = WorkReceipt.INCOMPLETE;
    }

    private SelectedEntries addTree(ZipWriter zip, String prefix, FileTree tree) throws IOException {
        SelectedEntries entries = FolderLimit.WORK.selectRest(tree, request.maxEntries() - entryCount, bytes);
        for (var next = next(entries); next.isPresent(); next = next(entries)) add(zip, prefix, next.get());
        remarks.addAll(entries.remarks());
        return entries;
    }

    private FileTree openWork() throws IOException, InterruptedException {
        return open(homes.files(), student, request.folder(), source);
    }

    static FileTree open(AccountFiles files, CourseMember student, HomePath folder, FileSource source)
            throws IOException, InterruptedException {
        try {
            return files.readTree(student.account(), folder, source);
        } catch (FileFailure failed) {
            if (failed.reason() != FileFailure.Reason.NOT_FOUND) throw failed;
            // A replica may be older than the folder, so only the home can show that the folder is missing.
            return files.readTree(student.account(), folder, FileSource.HOME);
        }
    }

    private Optional<FileEntries.Item> next(SelectedEntries entries) {
        try {
            return hasFailed ? Optional.empty() : budget.run(entries::next);
        } catch (IOException failed) {
            remarks.add("could not read the rest of the folder: " + failed.getMessage());
            return Optional.empty();
        }
    }

    private void add(ZipWriter zip, String prefix, FileEntries.Item item) throws IOException {
        FileEntry entry = item.entry();
        entryCount++;
        if (entry.type() == FileEntry.Type.FOLDER) {
            zip.addFolder(prefix + entry.path().value(), entry.modified());
            return;
        }
        if (entry.modified().isAfter(request.due())) lateCount++;
        if (++fileCount <= MAX_NAMES
                && String.join("", names).length() + entry.path().value().length() <= MAX_NAMES_LENGTH)
            names.add(entry.path().value());
        MessageDigest digest = Digests.sha256();
        zip.addFile(prefix + entry.path().value(), entry.modified(), new BulkInputStream() {
            @Override
            public int read(byte[] buffer, int offset, int length) {
                try {
                    int count = budget.run(() -> item.content().read(buffer, offset, length));
                    bytes += Math.max(count, 0);
                    digest.update(buffer, offset, Math.max(count, 0));
                    return count;
                } catch (IOException _) {
                    hasFailed = true;
                    remarks.add("reading was interrupted in " + entry.path().value());
                    return -1;
                }
            }
        });
        if (!hasFailed && !SelectedEntries.isInLibrary(entry.path().value()))
            fingerprints.add(Fingerprint.of(entry, digest));
    }

    /// Returns whether nothing was read, for a reason that may soon pass.
    boolean wasUnavailable() {
        return refusal == FileFailure.Reason.UNAVAILABLE;
    }

    WorkReceipt receipt() {
        return new WorkReceipt(
                time, outcome, replicaTime, fileCount, bytes, List.copyOf(names), hadFailover ? true : null);
    }

    /// A replica may lack the student's last changes, so it cannot show that the folder is untouched.
    void compareWith(Optional<Baseline> baseline) {
        boolean isComplete = outcome.equals(WorkReceipt.COMPLETE) && replicaTime == null;
        changes = WorkChanges.of(baseline, fingerprints, isComplete, List.copyOf(leftOut));
    }

    WorkChanges changes() {
        return changes;
    }

    String summaryLine(@Nullable Instant deadline) {
        String age = replicaTime == null
                ? ""
                : Long.toString(Math.max(0, Duration.between(replicaTime, time).toSeconds()));
        return Stream.of(
                        student.user().externalName(),
                        student.name(),
                        outcome,
                        Integer.toString(fileCount),
                        Long.toString(bytes),
                        time.toString(),
                        Objects.toString(replicaTime, ""),
                        age,
                        String.join("; ", remarks),
                        changes.status(deadline),
                        Integer.toString(changes.files()),
                        Objects.toString(changes.lastChange(), ""),
                        Objects.toString(deadline, ""),
                        String.join("; ", leftOut))
                .map(Csv::cell)
                .collect(Collectors.joining(",", "", "\r\n"));
    }
}
