package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;

/// One copy of a file or folder.
record FilePlace(AccountId account, HomePath path, FileSource source) {
    InputStream open(AccountFiles files) throws IOException, InterruptedException {
        return files.read(account, path, source);
    }

    /// Reads a folder. A single file is read like a folder that contains only this file.
    FileTree openTree(AccountFiles files) throws IOException, InterruptedException {
        try {
            return files.readTree(account, path, source);
        } catch (FileFailure failed) {
            if (failed.reason() != FileFailure.Reason.WRONG_TYPE) throw failed;
            var file = new FileEntries.Item(files.describe(account, path, source), open(files));
            return new SingleFile(new ArrayDeque<>(List.of(renamed(file, new HomePath(path.name())))), file.content());
        }
    }

    /// Adds the files that the target lacks, and overwrites none.
    AccountFiles.Added copyFolder(AccountFiles files, FolderLimit limit, AccountId to, HomePath target)
            throws IOException, InterruptedException {
        try (FileTree tree = openTree(files)) {
            return files.addTree(to, target, limit.select(tree));
        }
    }

    /// Like [#copyFolder], for some files of a handout.
    /// @param names the path in the target of each file to copy
    void copyFiles(AccountFiles files, Map<String, HomePath> names, AccountId to, HomePath target)
            throws IOException, InterruptedException {
        try (FileTree tree = openTree(files)) {
            FileEntries entries = FolderLimit.HANDOUT.select(tree);
            files.addTree(to, target, () -> {
                for (var next = entries.next(); next.isPresent(); next = entries.next()) {
                    HomePath name = names.get(next.get().entry().path().value());
                    if (name != null) return Optional.of(renamed(next.get(), name));
                }
                return Optional.empty();
            });
        }
    }

    private static FileEntries.Item renamed(FileEntries.Item item, HomePath name) {
        FileEntry entry = item.entry();
        return new FileEntries.Item(
                new FileEntry(name, entry.type(), entry.bytes(), entry.modified(), entry.isExecutable()),
                item.content());
    }

    record SingleFile(Deque<FileEntries.Item> unread, InputStream content) implements FileTree {
        @Override
        public Optional<FileEntries.Item> next() {
            return Optional.ofNullable(unread.poll());
        }

        @Override
        public Optional<Instant> replicaTime() {
            return Optional.empty();
        }

        @Override
        public void close() throws IOException {
            content.close();
        }
    }
}
