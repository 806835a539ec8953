package org.carrel.feature.files.service;

import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.base.KeyedPermits;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;
import org.carrel.launch.storage.FileWorkers.Access;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Combines the operations of [ClusterFiles]. One worker reads while another writes, so the source and the
/// destination can be on different nodes (ADR 120).
public final class ClusterFileManager implements FileManager {
    private static final Logger log = LoggerFactory.getLogger(ClusterFileManager.class);

    private final ClusterFiles homes;
    /// Two copies by one user could each use up the rest of the quota. In total, copies and searches need fewer
    /// workers than a node allows, so they cannot all be waiting for their second worker.
    private final KeyedPermits<AccountId> copies = new KeyedPermits<>(1, 12);

    private final KeyedPermits<AccountId> searches = new KeyedPermits<>(1, 4);

    public ClusterFileManager(ClusterFiles homes) {
        this.homes = homes;
    }

    @Override
    public ClusterFiles filesAt(Place place) throws FileFailure {
        return homes.in(place.folder());
    }

    @Override
    public Created copy(Place source, Place intoFolder) throws IOException, InterruptedException {
        if (source.folder().equals(intoFolder.folder())) ClusterFiles.requireOutside(source.path(), intoFolder.path());
        try (Closeable _ = acquire(copies, source.account())) {
            FileEntry entry = filesAt(source).describe(source.account(), source.path(), FileSource.HOME);
            return entry.type() == FileEntry.Type.FOLDER
                    ? copyFolder(source, intoFolder)
                    : copyFile(source, entry, intoFolder);
        }
    }

    private Created copyFile(Place source, FileEntry entry, Place into) throws IOException, InterruptedException {
        HomePath created = FreeName.ofFile(into.path(), source.path().name()).claim("", target -> {
            try (InputStream content = filesAt(source).read(source.account(), source.path(), FileSource.HOME)) {
                filesAt(into).writeCopy(into.account(), target, entry.isExecutable(), HomePath.ROOT, content);
            }
        });
        return new Created(created, 1, 0, List.of());
    }

    private Created copyFolder(Place source, Place into) throws IOException, InterruptedException {
        long remainingBytes = filesAt(into).remainingBytes(into.account());
        TreeSize size = new TreeSize();
        try (FileTree tree = filesAt(source).readTree(source.account(), source.path(), FileSource.HOME)) {
            return createFolder(into, source.path().name(), new SkippedEntries(), () -> {
                Optional<FileEntries.Item> item = tree.next();
                if (item.isPresent()) count(item.get().entry(), size);
                size.requireAtMost(remainingBytes);
                return item;
            });
        }
    }

    private static void count(FileEntry entry, TreeSize size) throws FileFailure {
        if (entry.type() == FileEntry.Type.FOLDER) size.addFolder();
        else size.addFile(entry.bytes());
    }

    @Override
    public Created unpack(Place archive, Place intoFolder, Locale language) throws IOException, InterruptedException {
        try (Closeable _ = acquire(copies, archive.account());
                WorkerConnection worker = filesAt(archive).router().open(archive.account(), Access.READ);
                ZipReader zip = new ZipReader(SeekableFile.open(worker, archive.path()), language)) {
            ZipTree tree = new ZipTree(zip);
            tree.size().requireAtMost(filesAt(intoFolder).remainingBytes(intoFolder.account()));
            String name = tree.onlyFolder().orElse(archive.path().name().replaceFirst("(?i)(?<=[^.])\\.zip\\z", ""));
            SkippedEntries skipped = new SkippedEntries();
            return createFolder(intoFolder, name, skipped, tree.entries(skipped));
        }
    }

    /// The folder gets its name only when it is complete. After a crash, its name says that it is incomplete.
    private Created createFolder(Place parent, String name, SkippedEntries skipped, FileEntries entries)
            throws IOException, InterruptedException {
        ClusterFiles files = filesAt(parent);
        AccountId account = parent.account();
        FreeName free = FreeName.ofFolder(parent.path(), name);
        HomePath incomplete = free.claim("incomplete", path -> files.createFolder(account, path));
        try {
            AccountFiles.Added added = files.addTree(account, TreeWriter.Mode.NEW_FOLDER, incomplete, entries, skipped);
            return new Created(free.claim("", path -> files.rename(account, incomplete, path)), added);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            undo(account, incomplete, it -> files.delete(account, it));
            throw failed;
        }
    }

    private interface UndoStep {
        void applyTo(HomePath path) throws IOException, InterruptedException;
    }

    private static void undo(AccountId account, HomePath path, UndoStep step) throws InterruptedException {
        // A canceled request must still clean up.
        boolean wasInterrupted = Thread.interrupted();
        try {
            step.applyTo(path);
        } catch (IOException failed) {
            log.warn("could not undo a failed file operation account={} cause={}", account, failed.toString());
        } finally {
            if (wasInterrupted) Thread.currentThread().interrupt();
        }
    }

    @Override
    public void share(Place entry) throws IOException, InterruptedException {
        if (entry.folder().isEmpty()) throw new FileFailure(Reason.WRONG_TYPE);
        try {
            filesAt(entry).change(entry.account(), "share", entry.path());
        } catch (FileFailure failure) {
            // COMPAT(0.17.0): The worker of an older node denies every operation that it does not know.
            if (failure.reason() != Reason.DENIED
                    || !MinimumVersion.V0_18.isMetByAll(homes.router().views().current())) throw failure;
            throw new FileFailure(
                    Reason.DENIED, Message.of("files.not-owner", "only the owner of a file or folder can share it"));
        }
    }

    @Override
    public Restored restore(AccountId account, HomePath path, FileSource.Snapshot version)
            throws IOException, InterruptedException {
        FileEntry entry = homes.describe(account, path, version);
        return switch (entry.type()) {
            case FOLDER -> restoreFolder(account, path, version);
            case LINK -> new Restored(new Created(path, restoreLink(account, entry, version)), Optional.empty(), false);
            case FILE, OTHER, UNREADABLE ->
                new Restored(new Created(path, 1, 0, List.of()), restoreFile(account, entry, version), false);
        };
    }

    private Restored restoreFolder(AccountId account, HomePath folder, FileSource.Snapshot version)
            throws IOException, InterruptedException {
        try (ReceivedTree tree = homes.receiveTree(account, folder, version)) {
            AccountFiles.Added added =
                    homes.addTree(account, TreeWriter.Mode.RESTORE, folder, tree, new SkippedEntries());
            return new Restored(new Created(folder, added), Optional.empty(), tree.isOfIncompleteVersion());
        }
    }

    private AccountFiles.Added restoreLink(AccountId account, FileEntry entry, FileSource.Snapshot version)
            throws IOException, InterruptedException {
        HomePath path = entry.path();
        Deque<FileEntries.Item> unsent = new ArrayDeque<>();
        unsent.add(new FileEntries.Item(
                entry.withPath(new HomePath(path.name())),
                new ByteArrayInputStream(homes.linkTarget(account, path, version))));
        FileEntries link = () -> Optional.ofNullable(unsent.poll());
        AccountFiles.Added added =
                homes.addTree(account, TreeWriter.Mode.RESTORE, path.parent(), link, new SkippedEntries());
        // COMPAT(0.17.0): A node of 0.17.0 cannot restore a link.
        if (added.skipped().stream().anyMatch(it -> it.cause() == AccountFiles.Skipped.Cause.LINK))
            throw new FileFailure(Reason.WRONG_TYPE);
        if (added.files() == 0) throw new FileFailure(Reason.EXISTS);
        return added;
    }

    /// The current file is renamed, not copied, so it also keeps what a session writes in the meantime.
    private Optional<HomePath> restoreFile(AccountId account, FileEntry entry, FileSource.Snapshot version)
            throws IOException, InterruptedException {
        HomePath path = entry.path();
        FreeName.Attempt write = target -> {
            try (InputStream content = homes.read(account, path, version)) {
                homes.writeCopy(account, target, entry.isExecutable(), new HomePath(path.name()), content);
            }
        };
        try {
            write.create(path);
            return Optional.empty();
        } catch (FileFailure failure) {
            if (failure.reason() != Reason.EXISTS) throw failure;
        }
        if (homes.describe(account, path, FileSource.HOME).type() != FileEntry.Type.FILE)
            throw new FileFailure(Reason.WRONG_TYPE);
        FreeName free = FreeName.ofFile(path.parent(), path.name());
        HomePath restored = free.claim("restored", write);
        Optional<HomePath> kept = Optional.empty();
        try {
            kept = Optional.of(free.claim("before restore", target -> homes.rename(account, path, target)));
            homes.rename(account, restored, path);
            return kept;
        } catch (IOException | InterruptedException | RuntimeException failed) {
            undo(account, restored, it -> homes.delete(account, it));
            if (kept.isPresent()) undo(account, kept.get(), it -> homes.rename(account, it, path));
            throw failed;
        }
    }

    @Override
    public Deleted deleted(AccountId account, HomePath folder) throws IOException, InterruptedException {
        try (Closeable _ = acquire(searches, account)) {
            // An unavailable home must be an error, not an empty list.
            homes.describe(account, HomePath.ROOT, FileSource.HOME);
            var before = homes.versions(account, HomePath.ROOT);
            Deleted found = DeletedSearch.run(homes.router(), account, folder);
            // A new snapshot renames the replica during the search, which then misses a file's last version.
            return homes.versions(account, HomePath.ROOT).equals(before)
                    ? found
                    : DeletedSearch.run(homes.router(), account, folder);
        }
    }

    private static Closeable acquire(KeyedPermits<AccountId> permits, AccountId account)
            throws FileFailure, InterruptedException {
        if (!permits.tryAcquire(account, LocalNodeFiles.QUEUE_TIMEOUT))
            throw new FileFailure(
                    Reason.UNAVAILABLE,
                    Message.of("files.busy", "other file operations are still running; try again in a moment"));
        return () -> permits.release(account);
    }
}
