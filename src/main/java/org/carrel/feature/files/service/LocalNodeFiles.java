package org.carrel.feature.files.service;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Closer;
import org.carrel.base.KeyedPermits;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.files.api.DiskWrites;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.storage.FileWorkers;
import org.carrel.launch.storage.FileWorkers.Access;
import org.carrel.launch.storage.HomeFiles;

/// Runs and limits the file operations on this node.
public final class LocalNodeFiles implements NodeFiles, AutoCloseable {
    public static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(10);

    /// @param rank see `NodeFiles.Offer`
    /// @param queueTimeout how long an operation waits if too many are running
    public record Parts(
            FileWorkers workers,
            HomeFiles homes,
            HomeGuard guard,
            HomeLocator locator,
            Accounts accounts,
            GroupFolders folders,
            WriteLimits quotas,
            DiskWrites disk,
            IntSupplier rank,
            Duration queueTimeout) {}

    private final Parts parts;
    private final Map<String, RunningOperation> running = new ConcurrentHashMap<>();
    private final OperationPermits limits = new OperationPermits();

    public LocalNodeFiles(Parts parts) {
        this.parts = parts;
    }

    @Override
    public NodeFiles.Offer offer(AccountId account) {
        Optional<NodeName> home = FileRouter.ownerOf(parts.accounts(), account)
                .flatMap(parts.locator()::entry)
                .map(HomeLocations.Entry::node);
        return new NodeFiles.Offer(
                home.map(NodeName::value).orElse(null), parts.rank().getAsInt());
    }

    @Override
    public NodeFiles.Started start(NodeFiles.Start request) throws InterruptedException {
        return start(request, Optional.empty());
    }

    @Override
    public NodeFiles.Started startInFolder(NodeFiles.Start request, GroupFolder folder) throws InterruptedException {
        return start(request, Optional.of(folder));
    }

    @Override
    public long remainingBytes(AccountId member, GroupFolder folder) throws IOException, InterruptedException {
        if (parts.quotas().limitBytes(storageOf(folder)).isEmpty()) return Long.MAX_VALUE;
        try (Closer uses = new Closer()) {
            parts.folders().open(member, folder, uses);
            return parts.quotas().remainingBytes(storageOf(folder));
        }
    }

    private AccountId storageOf(GroupFolder folder) {
        return parts.accounts().ofHome(folder.owner()).orElseThrow();
    }

    private NodeFiles.Started start(NodeFiles.Start request, Optional<GroupFolder> folder) throws InterruptedException {
        Owner user = FileRouter.ownerOf(parts.accounts(), new AccountId(request.account()))
                .orElse(null);
        if (user == null)
            return NodeFiles.Started.refused("the node does not know this account yet; try again in a moment");
        FileWorkers.Spec spec = new FileWorkers.Spec(
                user,
                parts.accounts().ofHome(user).orElseThrow(),
                request.access(),
                Instant.ofEpochMilli(request.versionMillis()),
                folder);
        KeyedPermits<Owner> permits = limits.of(request);
        if (!permits.tryAcquire(user, parts.queueTimeout()))
            return NodeFiles.Started.refused("too many file operations are running; try again in a moment");
        RunningOperation.Task task;
        String retryOn = null;
        try {
            task = holdingHome(spec, request.isArchive());
        } catch (IOException refused) {
            if (refused instanceof HomeGuard.Moving moving)
                retryOn = moving.node().value();
            task = (_, _) -> {
                throw refused;
            };
        } catch (InterruptedException | RuntimeException failed) {
            permits.release(user);
            throw failed;
        }
        String id = UUID.randomUUID().toString();
        DiskWrites.Write disk = spec.access().changesHome()
                ? parts.disk().startWrite(user, request.isFor(NodeFiles.Purpose.DEADLINE))
                : DiskWrites.Write.UNWATCHED;
        RunningOperation operation = new RunningOperation(disk);
        running.put(id, operation);
        operation.start(user, task, () -> {
            running.remove(id);
            permits.release(user);
            if (folder.isPresent() && spec.access().changesHome())
                parts.quotas().changed(storageOf(folder.get()), operation.receivedBytes());
        });
        return new NodeFiles.Started(id, null, retryOn);
    }

    /// Holds the home before the caller sends any content, so that the caller can still turn to another node.
    /// @return a task that must be run, because its end releases the home
    private RunningOperation.Task holdingHome(FileWorkers.Spec spec, boolean isArchive)
            throws IOException, InterruptedException {
        boolean usesHome =
                isArchive || (spec.folder().isEmpty() && spec.access().usesHome());
        if (!usesHome) return (from, to) -> runWorker(spec, from, to);
        Closeable hold = parts.guard().use(spec.user(), spec.access().changesHome());
        return (from, to) -> {
            try (Closeable _ = hold) {
                return isArchive ? pack(spec, to) : runWorker(spec, from, to);
            }
        };
    }

    private List<String> pack(FileWorkers.Spec spec, OutputStream to) throws IOException, InterruptedException {
        // Starting a worker checks that the directory does not belong to an earlier account with the same name.
        parts.workers().runWorker(spec, InputStream.nullInputStream(), OutputStream.nullOutputStream());
        return parts.homes().packInUse(spec.user(), to);
    }

    private List<String> runWorker(FileWorkers.Spec spec, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        Access access = spec.access();
        try (Closer uses = new Closer()) {
            if (spec.folder().isPresent())
                parts.folders().open(spec.account(), spec.folder().get(), uses);
            if (!parts.workers().runWorker(spec, from, to)) {
                if (access.changesHome())
                    throw new IOException("the home directory does not exist yet; start a session to create it");
                Frame.of(Frame.FAILURE, access == Access.REPLICA ? Reason.UNAVAILABLE : Reason.NOT_FOUND)
                        .writeTo(to);
            }
            return List.of();
        }
    }

    @Override
    public boolean write(String id, byte[] bytes) throws IOException {
        return find(id).write(bytes);
    }

    @Override
    public NodeFiles.Output read(String id) throws IOException {
        return find(id).read();
    }

    @Override
    public void finish(String id) throws IOException, InterruptedException {
        find(id).finish();
    }

    private RunningOperation find(String id) throws IOException {
        return Optional.ofNullable(running.get(id))
                .orElseThrow(() -> new IOException("the file operation has expired"));
    }

    @Override
    public void close() {
        running.values().forEach(RunningOperation::cancel);
    }
}
