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
import org.carrel.feature.users.UserInvitations;
import org.carrel.auth.registry.NamesElsewhere;
import org.carrel.auth.registry.UserDesk;
import org.carrel.auth.registry.UserRegister;
import org.carrel.feature.courses.CourseStore;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeAccess;
import org.carrel.base.audit.Audit;
import org.carrel.feature.publishing.service.PublishedAppAccess;
import org.carrel.tools.simulator.state.Model.Carrier;
import org.carrel.tools.simulator.state.Model.Event;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.MemoryDisk;

/// One machine with Carrel's real stores on a disk in memory, and the model's record of what the machine has received.
final class Node {
    private static final NodeId FOLLOWER = new NodeId("0000000000000001");

    final NodeName name;
    final boolean isGateway;
    final InstantSource clock;
    /// Nodes reach each other if they are on the same side.
    int side;
    Duration skew = Duration.ZERO;
    /// The numbers of the events in memory.
    BitSet received = new BitSet();

    String run;
    ReplicatedStore store;
    UserRegister register;
    UserDesk users;
    Auth auth;
    UserInvitations invitations;
    PublishedAppAccess apps;
    CourseStore courses;
    HomeAccess homes;
    final HomeDisk homeDisk = new HomeDisk(this::isFull);
    final Set<Node> askedForLocations = new HashSet<>();
    final Set<Owner> unrecordedHomes = new HashSet<>();
    /// How far this node has followed each other node.
    final Map<Node, Cursor> cursors = new HashMap<>();

    private final Path keyDirectory;
    private MemoryDisk disk;
    private BitSet saved;
    private boolean isFull;

    /// A state directory, as a crash leaves it or a backup contains it.
    record Image(MemoryDisk disk, BitSet events) {
        static final Image EMPTY = new Image(new MemoryDisk(), new BitSet());
    }

    interface Action {
        void run() throws IOException, InterruptedException;
    }

    Node(NodeName name, boolean isGateway, InstantSource trueTime, Path keyDirectory) {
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
        register = new UserRegister(store, clock);
        users = new UserDesk(register, _ -> Optional.empty(), NamesElsewhere.NONE, Set.of());
        auth = Auth.open(
                keyDirectory,
                store,
                register,
                Optional.of(new byte[32]),
                register,
                List.of(),
                Enrolments.NONE,
                ProxyClaims.NONE,
                clock,
                Audit.NONE);
        invitations = new UserInvitations(auth.signer(), users, auth.groupInvitations(), _ -> false, clock);
        apps = new PublishedAppAccess(store, register);
        courses = new CourseStore(store.map(CourseStore.TYPE));
        homes = new HomeAccess(name, store, register, homeDisk, clock);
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
