package org.carrel.feature.courses.assignments;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipInputStream;
import org.carrel.base.Digests;
import org.carrel.base.file.ZipWriter;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;

/// One student's files, either as they are now or as they were collected. Only files that a collection would include
/// can be read.
record OpenedWork(SelectedEntries entries, boolean isReplica, Closeable source) implements Closeable {
    /// @param changed whether the student has added or changed the file
    public record WorkFile(String path, long bytes, boolean changed) {}

    record Listing(List<WorkFile> files, WorkChanges changes) {}

    static OpenedWork current(CourseStorage storage, Assignment assignment, CourseMember student)
            throws IOException, InterruptedException {
        FileTree tree = StudentFolder.open(
                storage.homes().files(), student, assignment.definition().studentFolder(), FileSource.HOME_OR_REPLICA);
        return new OpenedWork(FolderLimit.WORK.select(tree), tree.replicaTime().isPresent(), tree);
    }

    static OpenedWork collected(CourseStorage storage, CourseFile archive, CourseMember student)
            throws IOException, InterruptedException {
        var zip = new ZipInputStream(new BufferedInputStream(
                storage.require(archive).open(storage.homes().files())));
        return new OpenedWork(
                FolderLimit.WORK.select(new ArchivedFolder(zip, StudentFolder.prefixOf(student))), false, zip);
    }

    Listing list(Optional<Baseline> baseline) throws IOException {
        List<WorkFile> files = new ArrayList<>();
        List<Fingerprint> fingerprints = new ArrayList<>();
        for (var next = nextFile(); next.isPresent(); next = nextFile()) {
            MessageDigest digest = Digests.sha256();
            long bytes =
                    new DigestInputStream(next.get().content(), digest).transferTo(OutputStream.nullOutputStream());
            Fingerprint file = Fingerprint.of(next.get().entry(), digest);
            fingerprints.add(file);
            files.add(new WorkFile(
                    next.get().entry().path().value(),
                    bytes,
                    baseline.filter(it -> it.isWork(file)).isPresent()));
        }
        files.sort(Comparator.comparing(WorkFile::path));
        boolean isComplete = entries.remarks().isEmpty() && !isReplica;
        return new Listing(files, WorkChanges.of(baseline, fingerprints, isComplete, entries.leftOut()));
    }

    InputStream skipTo(HomePath file) throws IOException {
        for (var next = nextFile(); next.isPresent(); next = nextFile())
            if (next.get().entry().path().equals(file)) return next.get().content();
        throw new FileFailure(FileFailure.Reason.NOT_FOUND);
    }

    void writeZip(OutputStream out) throws IOException {
        try (ZipWriter zip = new ZipWriter(out)) {
            for (var next = nextFile(); next.isPresent(); next = nextFile())
                zip.addFile(
                        next.get().entry().path().value(),
                        next.get().entry().modified(),
                        next.get().content());
            zip.finish();
        }
    }

    private Optional<FileEntries.Item> nextFile() throws IOException {
        var next = entries.next();
        while (next.isPresent() && next.get().entry().type() != FileEntry.Type.FILE) next = entries.next();
        return next;
    }

    @Override
    public void close() throws IOException {
        source.close();
    }

    /// The files of one folder in an archive, which are stored together. Their sizes are not known in advance.
    private static final class ArchivedFolder implements FileEntries {
        private final ZipInputStream zip;
        private final String prefix;
        private boolean hasStarted;

        ArchivedFolder(ZipInputStream zip, String prefix) {
            this.zip = zip;
            this.prefix = prefix;
        }

        @Override
        public Optional<FileEntries.Item> next() throws IOException {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                boolean isInside = entry.getName().startsWith(prefix);
                if (hasStarted && !isInside) break;
                hasStarted = isInside;
                if (!isInside || entry.isDirectory()) continue;
                try {
                    HomePath path = new HomePath(entry.getName().substring(prefix.length()));
                    Instant modified = Instant.ofEpochMilli(entry.getTime());
                    return Optional.of(
                            new FileEntries.Item(new FileEntry(path, FileEntry.Type.FILE, 0, modified, false), zip));
                } catch (IllegalArgumentException tooLong) {
                    // `ZipWriter` lengthens a name that contains backslashes.
                    throw new IOException("a file name is too long; download the whole archive instead", tooLong);
                }
            }
            return Optional.empty();
        }
    }
}
