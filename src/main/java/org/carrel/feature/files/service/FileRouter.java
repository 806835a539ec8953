package org.carrel.feature.files.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.feature.homes.api.ReplicaLocator;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.storage.FileWorkers.Access;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts an operation on the node that has the requested copy of a home.
/// @param sharedHomesNode this node, if it can reach every home through a shared file system
/// @param purpose the purpose of the operations that this router starts
/// @param folder the group folder that takes the place of the home
public record FileRouter(
        Accounts accounts,
        HomeLocator homes,
        ReplicaLocator replicas,
        Views views,
        Nodes nodes,
        Optional<NodeName> sharedHomesNode,
        NodeFiles.Purpose purpose,
        GroupFolders folders,
        Optional<GroupFolder> folder) {
    private static final Logger log = LoggerFactory.getLogger(FileRouter.class);
    private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(3);

    /// How long an operation waits for a home that is moving.
    private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(20);

    /// The wait is shorter if the caller can try again later, or is content with the replica.
    private static final Duration SHORT_MOVE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration MOVE_POLL_INTERVAL = Duration.ofMillis(250);

    FileRouter withPurpose(NodeFiles.Purpose other) {
        return new FileRouter(accounts, homes, replicas, views, nodes, sharedHomesNode, other, folders, folder);
    }

    FileRouter withFolder(Optional<GroupFolder> other) {
        return new FileRouter(accounts, homes, replicas, views, nodes, sharedHomesNode, purpose, folders, other);
    }

    long remainingFolderBytes(AccountId member) throws IOException, InterruptedException {
        NodeName node = homeNode(member);
        try {
            return nodes.at(node).api(NodeFiles.class).remainingBytes(member, folder.orElseThrow());
        } catch (IOException failed) {
            log.warn("could not measure a group folder node={} cause={}", node, failed.toString());
            throw new FileFailure(Reason.UNAVAILABLE);
        }
    }

    /// Returns the home's owner. A removed account has none, because it must not lead to the home of the user who
    /// received its data.
    static Optional<Owner> ownerOf(Accounts accounts, AccountId account) {
        if (account.storageOwner().isPresent()) return account.storageOwner();
        if (accounts.isRemoved(account)) return Optional.empty();
        return accounts.nameOf(account)
                .or(() -> Optional.of(account.originalName())
                        .filter(name -> accounts.idOf(name).equals(account)))
                .map(Owner.class::cast);
    }

    /// Sends the request of an operation that only reads. It must close the worker, unless its result does.
    interface Reading<T> {
        T from(WorkerConnection worker) throws IOException;
    }

    /// Every read from a [FileSource] goes through this method. A node starts an operation even if its homes
    /// are not mounted, so only the response to the request shows that the replica is needed.
    <T> T read(AccountId account, FileSource source, Reading<T> reading) throws IOException, InterruptedException {
        WorkerConnection worker;
        try {
            worker = open(account, source);
        } catch (FileFailure refused) {
            if (!source.usesReplica(FileSource.Fallback.IF_BUSY)) throw refused;
            return readReplicaAfter(refused, account, reading);
        }
        try {
            return readOrClose(worker, reading);
        } catch (FileFailure inHome) {
            if (!source.usesReplica(FileSource.Fallback.IF_UNAVAILABLE)
                    || worker.replicaTime().isPresent()) throw inHome;
            return readReplicaAfter(inHome, account, reading);
        }
    }

    private <T> T readReplicaAfter(FileFailure inHome, AccountId account, Reading<T> reading)
            throws IOException, InterruptedException {
        if (inHome.reason() != Reason.UNAVAILABLE) throw inHome;
        try {
            return readOrClose(startReplica(account).orElseThrow(() -> inHome), reading);
        } catch (FileFailure inReplica) {
            throw inReplica.reason() == Reason.UNAVAILABLE ? inHome : inReplica;
        }
    }

    private static <T> T readOrClose(WorkerConnection worker, Reading<T> reading) throws IOException {
        try {
            return reading.from(worker);
        } catch (IOException failed) {
            worker.close();
            throw failed;
        }
    }

    private WorkerConnection open(AccountId account, FileSource source) throws IOException, InterruptedException {
        return switch (source) {
            case FileSource.Snapshot(var node, var at) ->
                start(
                                node,
                                new NodeFiles.Start(
                                        account.value(), Access.SNAPSHOT, at.toEpochMilli(), false, purpose.name()))
                        .orElseThrow(() -> unreachable(node));
            case FileSource.Current(var fallback) ->
                fallback == FileSource.Fallback.NEVER
                        ? open(account, Access.READ)
                        : openHomeOrReplica(
                                account, fallback == FileSource.Fallback.IF_BUSY ? MOVE_TIMEOUT : SHORT_MOVE_TIMEOUT);
        };
    }

    WorkerConnection open(AccountId account, Access access) throws IOException, InterruptedException {
        return startInHome(account, request(account, access), MOVE_TIMEOUT).orElseThrow();
    }

    WorkerConnection openArchive(AccountId account) throws IOException, InterruptedException {
        NodeFiles.Start request = new NodeFiles.Start(account.value(), Access.READ, 0, true, purpose.name());
        return startInHome(account, request, MOVE_TIMEOUT).orElseThrow();
    }

    /// @param worker empty if the node does not respond
    private record Attempt(NodeName node, Optional<WorkerConnection> worker) {
        WorkerConnection orElseThrow() throws FileFailure {
            return worker.orElseThrow(() -> unreachable(node));
        }
    }

    /// Every operation in a home starts here, and follows the home if it moves. After the timeout, the result is an
    /// operation that fails as unavailable.
    private Attempt startInHome(AccountId account, NodeFiles.Start request, Duration timeout)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        NodeName node = homeNode(account);
        for (boolean isFirst = true; ; isFirst = false) {
            Optional<WorkerConnection> worker = start(node, request);
            Optional<NodeName> next = worker.flatMap(WorkerConnection::retryOn);
            if (next.isEmpty() || System.nanoTime() - deadline > 0) return new Attempt(node, worker);
            worker.orElseThrow().close();
            // Two nodes can name each other until both know the new location.
            if (!isFirst) Thread.sleep(MOVE_POLL_INTERVAL);
            node = next.get();
        }
    }

    WorkerConnection openVersions(AccountId account, NodeFiles node) throws IOException, InterruptedException {
        return connect(node, request(account, Access.VERSIONS));
    }

    private WorkerConnection openHomeOrReplica(AccountId account, Duration moveTimeout)
            throws IOException, InterruptedException {
        Attempt home = startInHome(account, request(account, Access.READ), moveTimeout);
        return home.worker().isPresent()
                ? home.orElseThrow()
                : startReplica(account).orElseThrow(() -> unreachable(home.node()));
    }

    private Optional<WorkerConnection> startReplica(AccountId account) throws IOException, InterruptedException {
        Optional<ReplicaLocator.Location> replica = replicas.newest(user(account));
        if (replica.isEmpty()) return Optional.empty();
        long millis = replica.get().at().toEpochMilli();
        return start(
                replica.get().node(),
                new NodeFiles.Start(account.value(), Access.REPLICA, millis, false, purpose.name()));
    }

    private NodeFiles.Start request(AccountId account, Access access) {
        return new NodeFiles.Start(account.value(), access, 0, false, purpose.name());
    }

    /// @return empty if the node does not respond
    private Optional<WorkerConnection> start(NodeName node, NodeFiles.Start request)
            throws FileFailure, InterruptedException {
        OtherNode other = views.current().others().get(node);
        boolean isThisNode =
                views.current().nodes().stream().anyMatch(it -> it.name().equals(node));
        if (!isThisNode && other != null && other.state() == OtherNode.State.UNREACHABLE) return Optional.empty();
        try {
            return Optional.of(connect(nodes.at(node).api(NodeFiles.class), request));
        } catch (FileFailure refused) {
            throw refused;
        } catch (IOException unreachable) {
            log.warn("could not start a file operation node={} cause={}", node, unreachable.toString());
            return Optional.empty();
        }
    }

    private WorkerConnection connect(NodeFiles node, NodeFiles.Start request) throws IOException, InterruptedException {
        NodeFiles.Started started =
                folder.isPresent() ? node.startInFolder(request, folder.get()) : node.start(request);
        String id = started.id();
        if (id == null) throw new FileFailure(Reason.UNAVAILABLE, String.valueOf(started.refusal()));
        return new WorkerConnection(
                node,
                id,
                request.access() == Access.REPLICA
                        ? Optional.of(Instant.ofEpochMilli(request.versionMillis()))
                        : Optional.empty(),
                Optional.ofNullable(started.retryOn()).map(NodeName::new));
    }

    private static FileFailure unreachable(NodeName node) {
        return new FileFailure(
                Reason.UNAVAILABLE,
                "the files are on " + node + ", which is not responding or runs an earlier version of Carrel");
    }

    private Owner user(AccountId account) throws FileFailure {
        return ownerOf(accounts, account)
                .orElseThrow(() -> new FileFailure(Reason.DENIED, "the account does not exist"));
    }

    private NodeName homeNode(AccountId account) throws FileFailure, InterruptedException {
        Owner user = user(account);
        Optional<NodeName> known = folder.flatMap(folders::nodeOf)
                .or(() -> homes.entry(user).map(HomeLocations.Entry::node))
                .or(() -> sharedHomesNode);
        if (known.isPresent()) return known.get();
        View view = views.current();
        Map<NodeName, NodeFiles.Offer> offers = nodes.all(
                        view, OFFER_TIMEOUT, node -> node.api(NodeFiles.class).offer(account))
                .answers();
        for (NodeFiles.Offer offer : offers.values()) {
            String home = offer.home();
            if (home != null) return new NodeName(home);
        }
        // The hash spreads a class over the nodes, and makes all gateways choose the same node for one account.
        return offers.entrySet().stream()
                .max(Comparator.comparingInt((Map.Entry<NodeName, NodeFiles.Offer> it) ->
                                it.getValue().rank())
                        .thenComparing(it -> UUID.nameUUIDFromBytes(
                                (account.value() + " " + it.getKey()).getBytes(StandardCharsets.UTF_8))))
                .map(Map.Entry::getKey)
                .orElseThrow(() ->
                        new FileFailure(hasOnlyEngines(views.current()) ? Reason.UNSUPPORTED : Reason.UNAVAILABLE));
    }

    private static boolean hasOnlyEngines(View view) {
        Collection<OtherNode> others = view.others().values();
        return (view.nodes().stream().anyMatch(NodeFacts::hasEngine)
                        || others.stream().anyMatch(OtherNode::hasEngine))
                && others.stream().flatMap(it -> it.hint().stream()).noneMatch(OtherNode.Hint::runsLocalSessions);
    }
}
