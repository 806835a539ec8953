package org.carrel.tools.simulator.state;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Auth;
import org.carrel.auth.Enrolments;
import org.carrel.auth.ProxyClaims;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.auth.registry.UserService;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.courses.CourseStore;
import org.carrel.feature.homes.service.HomeAccess;
import org.carrel.feature.publishing.service.PublishedAppAccess;
import org.carrel.feature.users.UserInvitations;
import org.carrel.support.MemoryDisk;
import org.carrel.tools.simulator.state.StateReferenceModel.Carrier;
import org.carrel.tools.simulator.state.StateReferenceModel.Event;

/// A simulated machine that runs Carrel's real stores on an in-memory disk, and tracks which model events it has
/// received.
final class StateSimulationNode {
    private static final NodeId FOLLOWER = new NodeId("0000000000000001");

    final NodeName name;
    final boolean isGateway;
    final InstantSource clock;
    /// The network partition of this node. Nodes can reach each other only within the same partition.
    int partition;
    Duration skew = Duration.ZERO;
    /// The numbers of the model events that this node has in memory.
    BitSet received = new BitSet();

    String run;
    ReplicatedStore store;
    UserRegistry registry;
    UserService users;
    Auth auth;
    UserInvitations invitations;
    PublishedAppAccess apps;
    CourseStore courses;
    HomeAccess homes;
    final HomeDisk homeDisk = new HomeDisk(this::isFull);
    final Set<StateSimulationNode> askedForLocations = new HashSet<>();
    final Set<Owner> unrecordedHomes = new HashSet<>();
    /// This node's replication cursor for each other node.
    final Map<StateSimulationNode, Cursor> cursors = new HashMap<>();

    private final Path keyDirectory;
    private MemoryDisk disk;
    private BitSet saved;
    private boolean isFull;

    /// A snapshot of a state directory, as left by a crash or stored in a backup.
    record Image(MemoryDisk disk, BitSet events) {
        static final Image EMPTY = new Image(new MemoryDisk(), new BitSet());
    }

    interface Action {
        void run() throws IOException, InterruptedException;
    }

    StateSimulationNode(NodeName name, boolean isGateway, InstantSource trueTime, Path keyDirectory) {
        this.name = name;
        this.isGateway = isGateway;
        this.clock = () -> trueTime.instant().plus(skew);
        this.keyDirectory = keyDirectory;
    }

    void start(Image image, String run) throws IOException {
        this.run = run;
        disk = image.disk.copy();
        disk.setFull(isFull);
        saved = (BitSet) image.events.clone();
        received = (BitSet) saved.clone();
        cursors.clear();
        askedForLocations.clear();
        unrecordedHomes.clear();
        store = new ReplicatedStore(disk, clock, run, Duration.ZERO);
        // A closed store starts no thread to retry failed writes. `setFull` retries them instead.
        store.close();
        store.joinCluster(() -> isGateway);
        registry = new UserRegistry(store, clock);
        users = new UserService(registry, _ -> Optional.empty(), RemoteUserNames.NONE, Set.of(), Set.of());
        auth = new Auth(
                keyDirectory,
                store,
                registry,
                Optional.of(new byte[32]),
                registry,
                new Auth.SignInMethods(List.of(), Enrolments.NONE, ProxyClaims.NONE),
                clock,
                Audit.NONE);
        invitations = new UserInvitations(
                auth.signer(),
                users,
                auth.groupInvitations(),
                _ -> false,
                _ -> false,
                _ -> Optional.empty(),
                (_, _) -> false,
                clock);
        apps = new PublishedAppAccess(store, registry);
        courses = new CourseStore(store.map(CourseStore.TYPE));
        homes = new HomeAccess(name, store, registry, homeDisk, clock);
    }

    Image image() {
        return new Image(disk.copy(), (BitSet) (isFull ? saved : received).clone());
    }

    boolean isFull() {
        return isFull;
    }

    void setFull(boolean full) {
        if (!isFull) saved = (BitSet) received.clone();
        isFull = full;
        disk.setFull(full);
        store.save();
    }

    boolean has(Event event) {
        return received.get(event.number());
    }

    Batch<Change> changes(boolean toGateway, Cursor after) throws InterruptedException {
        return store.changesFor(FOLLOWER, toGateway, after, Duration.ZERO);
    }

    /// Runs an action, and returns the records that it has changed.
    List<Carrier> changedBy(Action action) throws IOException, InterruptedException {
        Cursor before =
                store.changedKeys(List.of(), Cursor.START, 1, Duration.ZERO).next();
        action.run();
        return changes(true, before).changes().stream()
                .map(it -> new Carrier(it.type(), it.key()))
                .toList();
    }

    @Override
    public String toString() {
        return name.value();
    }
}
