package org.carrel.feature.files.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.cluster.Nodes;
import org.carrel.domain.Require;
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
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.storage.FileWorkers.Access;

/// Translates the operations of [AccountFiles] into requests to a worker.
public final class ClusterFiles implements AccountFiles {
    private static final Duration VERSIONS_TIMEOUT = Duration.ofSeconds(15);
    private static final String AFTER_FOLDER = "d";
    private static final String AFTER_FILE = "f";

    private final Supplier<WriteLimits> limits;
    private volatile Optional<FileRouter> router = Optional.empty();

    public ClusterFiles(Supplier<WriteLimits> limits) {
        this.limits = limits;
    }

    /// Makes the files available, once the node has started.
    public void start(FileRouter started) {
        router = Optional.of(started);
    }

    @Override
    public AccountFiles forDeadline() {
        ClusterFiles files = new ClusterFiles(limits);
        router.ifPresent(it -> files.start(it.withPurpose(NodeFiles.Purpose.DEADLINE)));
        return files;
    }

    /// Returns the same operations for a group folder, or for the home if `folder` is empty.
    ClusterFiles in(Optional<GroupFolder> folder) throws FileFailure {
        // A group folder does not count toward the member's quota.
        ClusterFiles files = new ClusterFiles(folder.isPresent() ? () -> WriteLimits.NONE : limits);
        files.start(router().withFolder(folder));
        return files;
    }

    long remainingBytes(AccountId account) throws IOException, InterruptedException {
        return router().folder().isPresent()
                ? router().remainingFolderBytes(account)
                : limits.get().remainingBytes(account);
    }

    private FileRouter listingRouter() throws FileFailure {
        return router().purpose() == NodeFiles.Purpose.DEADLINE
                ? router()
                : router().withPurpose(NodeFiles.Purpose.LISTING);
    }

    FileRouter router() throws FileFailure {
        return router.orElseThrow(() -> new FileFailure(Reason.UNAVAILABLE));
    }

    @Override
    public AccountFiles.Page list(AccountId account, HomePath folder, FileSource source, String after, int limit)
            throws IOException, InterruptedException {
        Require.require(
                limit >= 1 && limit <= MAX_PAGE_ENTRIES, "the page size must be between 1 and " + MAX_PAGE_ENTRIES);
        HomePath afterName = new HomePath(after.isEmpty() ? "" : after.substring(1));
        List<FileEntry> entries = new ArrayList<>();
        try {
            entries.addAll(listingRouter().read(account, source, worker -> {
                try (worker) {
                    List<FileEntry> found = new ArrayList<>();
                    collect(worker, found, "list", folder, limit + 1, !after.startsWith(AFTER_FILE), afterName);
                    return found;
                }
            }));
        } catch (FileFailure failure) {
            ignoreMissingHome(failure, folder, source);
        }
        if (entries.size() <= limit) return new AccountFiles.Page(entries, Optional.empty());
        FileEntry last = entries.get(limit - 1);
        return new AccountFiles.Page(
                entries.subList(0, limit),
                Optional.of((last.type() == FileEntry.Type.FOLDER ? AFTER_FOLDER : AFTER_FILE)
                        + last.path().value()));
    }

    /// Makes a request whose response is a list of names, and returns the frame with the result.
    private static Frame collect(WorkerConnection worker, List<FileEntry> entries, Object... request)
            throws IOException {
        Frame frame = worker.request(request);
        for (; frame.type() != Frame.RESULT; frame = worker.receive()) {
            FileEntry entry = frame.entry();
            if (entries.size() > MAX_PAGE_ENTRIES
                    || entry.path().isRoot()
                    || entry.path().value().contains("/")) throw Frame.invalid();
            entries.add(entry);
        }
        return frame;
    }

    /// Throws the failure, unless it only means that the home has not been created yet.
    private static void ignoreMissingHome(FileFailure failure, HomePath path, FileSource source) throws FileFailure {
        if (failure.reason() != Reason.NOT_FOUND || !path.isRoot() || source instanceof FileSource.Snapshot)
            throw failure;
    }

    @Override
    public FileEntry describe(AccountId account, HomePath path, FileSource source)
            throws IOException, InterruptedException {
        try {
            return describeEntry(account, path, source).entry().withPath(path);
        } catch (FileFailure failure) {
            ignoreMissingHome(failure, path, source);
            return new FileEntry(path, FileEntry.Type.FOLDER, 0, Instant.EPOCH, true);
        }
    }

    /// Returns no bytes if the target is unknown.
    byte[] linkTarget(AccountId account, HomePath link, FileSource source) throws IOException, InterruptedException {
        return describeEntry(account, link, source).linkTarget();
    }

    private Frame describeEntry(AccountId account, HomePath path, FileSource source)
            throws IOException, InterruptedException {
        return listingRouter().read(account, source, worker -> {
            try (worker) {
                return worker.request("describe", path).expect(Frame.ENTRY);
            }
        });
    }

    @Override
    public InputStream read(AccountId account, HomePath file, FileSource source)
            throws IOException, InterruptedException {
        FileRouter.Reading<InputStream> reading = worker ->
                new ReceivedContent(worker, worker.request("read", file).entry(), worker::close);
        return router().read(account, source, reading);
    }

    @Override
    public FileTree readTree(AccountId account, HomePath folder, FileSource source)
            throws IOException, InterruptedException {
        return receiveTree(account, folder, source);
    }

    ReceivedTree receiveTree(AccountId account, HomePath folder, FileSource source)
            throws IOException, InterruptedException {
        return router().read(account, source, worker -> requestTree(worker, folder, source));
    }

    private static ReceivedTree requestTree(WorkerConnection worker, HomePath folder, FileSource source)
            throws IOException {
        try {
            Frame response = worker.request("tree", folder).expect(Frame.RESULT);
            return new ReceivedTree(worker, false, response.consistsOf("incomplete"));
        } catch (FileFailure failure) {
            ignoreMissingHome(failure, folder, source);
            worker.close();
            return new ReceivedTree(worker, true, false);
        }
    }

    @Override
    public void write(AccountId account, HomePath file, boolean replace, AccountFiles.Content content)
            throws IOException, InterruptedException {
        writeFile(account, Access.CHANGE, content, "write", file, remainingBytes(account), replace, false);
    }

    /// Writes a new file, in which runs of zeros take no space.
    /// @param model a name in the same folder whose permissions the file gets, or the empty path
    void writeCopy(AccountId account, HomePath file, boolean isExecutable, HomePath model, InputStream content)
            throws IOException, InterruptedException {
        writeFile(
                account,
                Access.RESTORE,
                content::transferTo,
                "write",
                file,
                remainingBytes(account),
                false,
                isExecutable,
                model);
    }

    private void writeFile(AccountId account, Access access, AccountFiles.Content content, Object... request)
            throws IOException, InterruptedException {
        WorkerConnection worker = router().open(account, access);
        try (worker) {
            worker.request(request).expect(Frame.RESULT);
            worker.sendFile(content);
            worker.receive().expect(Frame.RESULT);
        }
        limits.get().changed(account, worker.sentDataBytes());
    }

    @Override
    public AccountFiles.Added addTree(AccountId account, HomePath folder, FileEntries entries)
            throws IOException, InterruptedException {
        return addTree(account, TreeWriter.Mode.MERGE, folder, entries, new SkippedEntries());
    }

    /// @param skipped may also receive entries from the source
    AccountFiles.Added addTree(
            AccountId account, TreeWriter.Mode mode, HomePath folder, FileEntries entries, SkippedEntries skipped)
            throws IOException, InterruptedException {
        long remainingBytes = remainingBytes(account);
        WorkerConnection worker = router().open(account, mode.access());
        try (worker) {
            return new TreeWriter(worker, mode, skipped).write(folder, remainingBytes, entries);
        } finally {
            limits.get().changed(account, worker.sentDataBytes());
        }
    }

    @Override
    public void createFolder(AccountId account, HomePath folder) throws IOException, InterruptedException {
        if (remainingBytes(account) <= 0) throw new FileFailure(Reason.OVER_QUOTA);
        change(account, "folder", folder);
    }

    @Override
    public void rename(AccountId account, HomePath from, HomePath to) throws IOException, InterruptedException {
        requireOutside(from, to.parent());
        change(account, "rename", from, to);
    }

    @Override
    public void delete(AccountId account, HomePath path) throws IOException, InterruptedException {
        try {
            change(account, "delete", path);
        } finally {
            limits.get().changed(account, 0);
        }
    }

    static void requireOutside(HomePath source, HomePath destination) throws FileFailure {
        if (source.contains(destination))
            throw new FileFailure(
                    Reason.WRONG_TYPE,
                    Message.of("files.into-itself", "a folder cannot be moved or copied into itself"));
    }

    void change(AccountId account, Object... request) throws IOException, InterruptedException {
        try (WorkerConnection worker = router().open(account, Access.CHANGE)) {
            worker.request(request).expect(Frame.RESULT);
        }
    }

    @Override
    public AccountFiles.Usage measure(AccountId account, HomePath folder) throws IOException, InterruptedException {
        AccountFiles.Usage usage = new AccountFiles.Usage(0, true, List.of());
        try (WorkerConnection worker = router().open(account, Access.MEASURE)) {
            List<FileEntry> largest = new ArrayList<>();
            Frame result = collect(worker, largest, "measure", folder);
            // COMPAT(0.10.0): Carrel 0.10.0 does not report the size of saved workspaces.
            long workspaces = folder.isRoot() && result.hasField(2) ? result.count(2) : 0;
            long exempt =
                    workspaces == 0 ? 0 : Math.min(workspaces, limits.get().workspaceAllowanceBytes(account));
            usage = new AccountFiles.Usage(Math.max(0, result.count(0) - exempt), result.count(1) == 1, largest);
        } catch (FileFailure failure) {
            ignoreMissingHome(failure, folder, FileSource.HOME);
        }
        if (folder.isRoot()) limits.get().measured(account, usage);
        return usage;
    }

    @Override
    public Versions versions(AccountId account, HomePath path) throws IOException, InterruptedException {
        Nodes.Responses<List<FileEntry>> responses = router().nodes()
                .all(router().views().current(), VERSIONS_TIMEOUT, node -> {
                    List<FileEntry> found = new ArrayList<>();
                    try (WorkerConnection worker = router().openVersions(account, node.api(NodeFiles.class))) {
                        collect(worker, found, "versions", path);
                    } catch (FileFailure failure) {
                        if (failure.reason() != Reason.NOT_FOUND) throw failure;
                    }
                    return found;
                });
        List<AccountFiles.Version> versions = new ArrayList<>();
        for (var response : responses.answers().entrySet())
            for (FileEntry entry : response.getValue()) {
                // The worker names each entry after the time of its snapshot.
                if (!entry.path().value().matches("[0-9]{1,14}")) throw Frame.invalid();
                Instant at = Instant.ofEpochMilli(Long.parseLong(entry.path().value()));
                versions.add(new AccountFiles.Version(
                        new FileSource.Snapshot(response.getKey(), at), at, entry.withPath(path)));
            }
        versions.sort(Comparator.comparing(AccountFiles.Version::at));
        // Of equal versions, the oldest is kept, because the newest may be the replica, which is about to be renamed.
        Set<FileEntry> seen = new HashSet<>();
        List<Version> distinct = versions.stream()
                .filter(it -> it.entry().type() == FileEntry.Type.FOLDER || seen.add(it.entry()))
                .toList()
                .reversed();
        return new Versions(
                distinct, router().nodes().silentWithHomes(router().views().current(), responses, NodeFiles.class));
    }

    @Override
    public List<String> pack(AccountId account, OutputStream to) throws IOException, InterruptedException {
        try (WorkerConnection archive = router().openArchive(account)) {
            archive.transferTo(to);
            return archive.unreadable();
        }
    }
}
