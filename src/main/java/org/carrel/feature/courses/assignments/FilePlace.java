package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.carrel.domain.Excerpts;
import org.carrel.domain.text.Message;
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
    private static final int MAX_NAME_CHARS = 80;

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

    /// Saves a staff member's folder, and overwrites nothing.
    /// @return the first hidden files, links and unreadable files, which the caller must show
    List<String> saveFolder(AccountFiles files, FolderLimit limit, AccountId to, HomePath target)
            throws IOException, InterruptedException {
        try (FileTree tree = openTree(files)) {
            SelectedEntries entries = limit.select(tree);
            requireComplete(files.addTree(to, target, entries), entries);
            return entries.leftOut();
        }
    }

    /// Adds the files of a saved folder that the target lacks. Fails if a file cannot be added.
    AccountFiles.Added copyFolder(AccountFiles files, FolderLimit limit, AccountId to, HomePath target)
            throws IOException, InterruptedException {
        try (FileTree tree = openTree(files)) {
            SelectedEntries entries = limit.select(tree);
            AccountFiles.Added added = files.addTree(to, target, entries);
            requireComplete(added, entries);
            Optional<String> unreadable = entries.firstUnreadable();
            if (unreadable.isPresent()) throw unreadable(unreadable.get());
            return added;
        }
    }

    /// Like [#copyFolder], for some files of a handout.
    /// @param names the path in the target of each file to copy
    void copyFiles(AccountFiles files, Map<String, HomePath> names, AccountId to, HomePath target)
            throws IOException, InterruptedException {
        try (FileTree tree = openTree(files)) {
            SelectedEntries entries = FolderLimit.HANDOUT.select(tree);
            TreeMap<String, HomePath> unsent = new TreeMap<>(names);
            AccountFiles.Added added = files.addTree(to, target, () -> {
                for (var next = entries.next(); next.isPresent(); next = entries.next()) {
                    HomePath name = unsent.remove(next.get().entry().path().value());
                    if (name != null) return Optional.of(renamed(next.get(), name));
                }
                return Optional.empty();
            });
            requireComplete(added, entries);
            if (!unsent.isEmpty()) throw unreadable(unsent.firstKey());
        }
    }

    private void requireComplete(AccountFiles.Added added, SelectedEntries entries) throws FileFailure {
        if (entries.isOverLimit())
            throw notCopied(Message.of(
                    "work.copy-too-large",
                    "could not copy {path}, because it has grown beyond the limits",
                    excerpt(path.value())));
        if (added.skippedCount() == 0) return;
        String name = added.skipped().stream()
                .map(AccountFiles.Skipped::name)
                .findFirst()
                .orElse(path.value());
        throw notCopied(Message.of(
                "work.copy-blocked",
                "could not copy {path}, because an item of another type is in its place; rename that item",
                excerpt(name)));
    }

    private static FileFailure unreadable(String name) {
        return notCopied(Message.of(
                "work.copy-unreadable", "could not copy {path}, because it is missing or unreadable", excerpt(name)));
    }

    private static FileFailure notCopied(Message message) {
        return new FileFailure(FileFailure.Reason.WRONG_TYPE, message);
    }

    private static String excerpt(String name) {
        return Excerpts.printable(name, MAX_NAME_CHARS);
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
