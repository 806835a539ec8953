package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.cluster.Node;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.homes.model.ReplicaLimits;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.support.Await;
import org.carrel.support.FakeNode;
import org.carrel.support.FakeUsers;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;

/// Simulates three nodes with real files, rsync, tar and replicated stores, but without a network. A node runs a round
/// of background work only when the test requests it.
final class HomeClusterFixture implements AutoCloseable {
    static final UserId ADA = new UserId("ada");
    static final SessionKey NOTEBOOK = notebook(ADA);
    static final ReplicaLimits LIMITS = new ReplicaLimits(Duration.ofMinutes(3), 1 << 30, 20);

    final TestClock clock = new TestClock();
    final FakeUsers users = new FakeUsers();
    private final Path root;
    private final Map<NodeName, Machine> machines = new LinkedHashMap<>();
    private final Map<NodeName, Integer> boots = new HashMap<>();
    private int disks;

    HomeClusterFixture(Path root) throws IOException {
        this.root = root;
        for (String name : List.of("n1", "n2", "n3")) new Machine(new NodeName(name), newDisk(), new MemoryDisk());
        syncNodes();
    }

    static SessionKey notebook(Owner user) {
        return new SessionKey(user, new AppId("notebook"), "default");
    }

    final class Machine implements AutoCloseable {
        final NodeName name;
        final NodeId id;
        final Path disk;
        final MemoryDisk storeDisk;
        final ReplicatedStore store;
        final HomeRegistry registry;
        final LocalHomes homes;
        final ProcessLauncher launcher;
        final LocalReplicaService replicas;
        final Replicator replicator;
        final HomeReconciler caretaker;
        final LocalHomeService homeService;
        final ViewPublisher board = new ViewPublisher();
        /// Whether the node is partitioned from all other nodes.
        boolean isCutOff;
        /// If true, the replicator cannot write labels.
        volatile boolean isDiskFull;
        /// If true, a transfer stops just before the home is flushed.
        volatile boolean skipsFlush;
        /// Runs at the end of a transfer.
        volatile Runnable beforeFlush = () -> {};
        /// Runs during the walk that gives a home its fingerprint.
        volatile Runnable duringWalk = () -> {};
        /// If true, a home that has just changed has no fingerprint, as on a real node.
        volatile boolean seesRecentChanges;
        /// What the other nodes call instead of `homeService`.
        volatile HomeService exposedHomes;
        /// The launcher's replica operations, without the wait that coarse timestamps would need.
        final ReplicaFiles files;

        DiskReserve.Usage freeSpace = () -> 50;
        private Map<SessionId, Session> sessions = Map.of();
        private boolean isShuttingDown;

        private Machine(NodeName name, Path disk, MemoryDisk storeDisk) throws IOException {
            this.name = name;
            this.id = new NodeId("000000000000000" + name.value().charAt(1));
            this.disk = disk;
            this.storeDisk = storeDisk;
            launcher = ProcessLauncher.ofOneUid(Directories.below(disk, disk.resolve("r")));
            launcher.identifyUsersWith(users);
            store = Stores.on(storeDisk, clock);
            registry = new HomeRegistry(name, store, users);
            registry.followRenames(disk.resolve("home"), false);
            homes = new LocalHomes(registry, key -> Optional.of(key.owner()));
            files = failing(ReplicaFiles.class, launcher.replicas(), "", () -> false);
            DiskReserve reserve = new DiskReserve(LIMITS.freePercent(), () -> freeSpace.freePercent());
            replicas = new LocalReplicaService(
                    homes,
                    id,
                    launcher.copies(),
                    files,
                    disk.resolve("home"),
                    LIMITS,
                    reserve,
                    board,
                    clock,
                    HomeAdditions.UNWATCHED);
            replicator = new Replicator(
                    homes,
                    replicas,
                    failing(StoredCopies.class, launcher.copies(), "relabel", () -> isDiskFull),
                    failing(ReplicaFiles.class, files, "flush", () -> skipsFlush),
                    new UnflushedHomes(
                            disk.resolve("home/unflushed"), "boot" + boots.getOrDefault(name, 0), () -> isShuttingDown),
                    id,
                    LIMITS,
                    board,
                    this::at,
                    clock);
            caretaker = new HomeReconciler(
                    new HomeReconciler.Parts(
                            name,
                            Optional.of(homes),
                            Optional.of(replicator),
                            users,
                            launcher.copies(),
                            board,
                            clock,
                            HomeAdditions.UNWATCHED),
                    Duration.ofDays(1));
            homeService = new LocalHomeService(homes, launcher.homes(), launcher.copies(), board, this::at, clock);
            homeService.replicateWith(replicator);
            exposedHomes = homeService;
            machines.put(name, this);
        }

        /// Wraps the target so that one of its methods fails while the condition is true.
        private <T> T failing(Class<T> type, T target, String methodName, BooleanSupplier isFailing) {
            return type.cast(Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                        if (method.getName().equals("flush") && methodName.equals("flush")) beforeFlush.run();
                        if (method.getName().equals("fingerprint") && methodName.isEmpty()) duringWalk.run();
                        if (method.getName().equals("fingerprint") && !seesRecentChanges) arguments[1] = Duration.ZERO;
                        if (isFailing.getAsBoolean() && method.getName().equals(methodName))
                            throw new IOException("No space left on device");
                        try {
                            return method.invoke(target, arguments);
                        } catch (InvocationTargetException failed) {
                            throw failed.getCause();
                        }
                    }));
        }

        Node at(NodeName other) throws IOException {
            Machine there = machines.get(other);
            if (!reaches(there)) throw new IOException(other + " is not responding");
            return new FakeNode() {
                @Override
                public HomeService homes() {
                    return there.exposedHomes;
                }

                @Override
                public ReplicaService replicas() {
                    return there.replicas;
                }
            };
        }

        private boolean reaches(Machine other) {
            return other == this || !isCutOff && !other.isCutOff;
        }

        Path home() {
            return home(ADA);
        }

        Path home(Owner user) {
            return launcher.home(user);
        }

        Path replicaDirectory() {
            return home().resolveSibling(".replica.ada");
        }

        Optional<ReplicaService.Replica> replica() throws IOException {
            return replicas.inventory().of(ADA);
        }

        void writeInSession(String file, String text) throws Exception {
            writeInSession(ADA, file, text);
        }

        /// Simulates a session that starts, writes a file and ends between two rounds.
        void writeInSession(Owner user, String file, String text) throws Exception {
            homes.recordStart(notebook(user));
            launcher.awaitHome(user);
            Files.writeString(home(user).resolve(file), text);
            // Change the modification time, because rsync detects changes by size and time.
            clock.advance(Duration.ofSeconds(2));
            Files.setLastModifiedTime(home(user).resolve(file), FileTime.from(clock.instant()));
        }

        /// Starts a session that stays reserved until `endSession`.
        void startSession() {
            SessionId session = SessionId.of(new byte[10]);
            Instant now = clock.instant();
            sessions = Map.of(
                    session,
                    new Session(
                            session,
                            NOTEBOOK,
                            new KindId("jupyter"),
                            Resources.NONE,
                            name,
                            now,
                            new SessionState.Reserved(now, 0)));
            publishView();
        }

        void endSession() {
            sessions = Map.of();
            publishView();
        }

        private void publishView() {
            Map<NodeName, OtherNode> others = new HashMap<>();
            for (Machine other : machines.values())
                if (other != this) {
                    OtherNode.State state = reaches(other) ? OtherNode.State.UP : OtherNode.State.UNREACHABLE;
                    others.put(
                            other.name,
                            new OtherNode(other.id, other.name, "", state, Optional.empty(), Optional.empty()));
                }
            board.publish(new View(1, sessions, Map.of(), List.of(), others));
        }

        /// Runs one round of the replicator and the caretaker, and waits for their transfers.
        void round() throws Exception {
            replicator.runRound();
            awaitTransfers();
            caretaker.runRound();
            awaitTransfers();
        }

        void awaitTransfers() throws Exception {
            Await.until("the end of the transfers", () -> replicator.queue().isIdle());
        }

        List<String> problems() {
            return Stream.concat(replicator.activeAlerts().stream(), caretaker.activeAlerts().stream())
                    .map(Alert::what)
                    .toList();
        }

        HomeService.Move move(boolean withFiles) throws Exception {
            assertThat(homeService.fetch(ADA, withFiles)).isInstanceOf(Answer.Done.class);
            Await.until(
                    "the end of the move",
                    () -> homeService.latest(ADA).orElseThrow().state() != HomeService.Move.State.COPYING);
            Await.until(
                    "the former home is set aside",
                    () -> machines.values().stream().noneMatch(it -> it.homeService.isLeaving(ADA)));
            return homeService.latest(ADA).orElseThrow();
        }

        byte[] backUpHome() throws Exception {
            ByteArrayOutputStream archive = new ByteArrayOutputStream();
            launcher.homes().packInUse(ADA, archive);
            return archive.toByteArray();
        }

        void restoreHome(byte[] archive) throws Exception {
            launcher.homes().unpack(ADA, new ByteArrayInputStream(archive));
        }

        Machine restart() throws Exception {
            close();
            return new Machine(name, disk, storeDisk);
        }

        Machine reboot() throws Exception {
            isShuttingDown = true;
            boots.merge(name, 1, Integer::sum);
            return restart();
        }

        /// Starts the machine again, without the cleanup of a regular shutdown. No file is damaged.
        Machine cutPower() throws Exception {
            Path records = Files.createDirectories(disk.resolve("home/unflushed"));
            Path saved = Files.move(records, disk.resolve("saved"));
            close();
            Files.move(saved, records);
            boots.merge(name, 1, Integer::sum);
            return new Machine(name, disk, storeDisk);
        }

        Machine replaceDisk() throws Exception {
            close();
            return new Machine(name, newDisk(), new MemoryDisk());
        }

        @Override
        public void close() throws IOException {
            homeService.close();
            replicator.close();
            replicas.close();
            launcher.close();
            board.close();
        }
    }

    private Path newDisk() {
        return root.resolve("d" + ++disks);
    }

    Machine node(int number) {
        return machines.get(new NodeName("n" + number));
    }

    Collection<Machine> nodes() {
        return machines.values();
    }

    /// Updates each node's view of the reachable nodes, and exchanges records among the connected nodes.
    void syncNodes() {
        machines.values().forEach(Machine::publishView);
        Stores.exchange(machines.values().stream()
                .filter(machine -> !machine.isCutOff)
                .map(machine -> machine.store)
                .toArray(ReplicatedStore[]::new));
    }

    void cutOff(Machine machine) {
        machine.isCutOff = true;
        syncNodes();
    }

    void reconnect(Machine machine) {
        machine.isCutOff = false;
        syncNodes();
    }

    /// Lets the replication interval pass, and runs a round on one node.
    void replicate(Machine from) throws Exception {
        syncNodes();
        clock.advance(LIMITS.interval().plusSeconds(1));
        from.round();
    }

    /// Runs enough rounds on all connected nodes to complete any multi-step operation.
    void settle() throws Exception {
        for (int round = 0; round < 3; round++)
            for (Machine machine : List.copyOf(machines.values()))
                if (!machine.isCutOff) {
                    syncNodes();
                    machine.round();
                }
        syncNodes();
    }

    /// The only connected node with a replica of ada's home.
    Machine replicaNode() throws IOException {
        List<Machine> holders = new ArrayList<>();
        for (Machine machine : machines.values())
            if (!machine.isCutOff && machine.replica().isPresent()) holders.add(machine);
        assertThat(holders).as("the nodes with a replica").hasSize(1);
        return holders.getFirst();
    }

    Machine other(Machine... than) {
        return machines.values().stream()
                .filter(machine -> !List.of(than).contains(machine))
                .findFirst()
                .orElseThrow();
    }

    /// The node that has the user's home, according to the connected nodes.
    Machine homeNode(Owner user) {
        Machine asked = machines.values().stream()
                .filter(machine -> !machine.isCutOff)
                .findFirst()
                .orElseThrow();
        return machines.get(asked.registry.of(user).orElseThrow());
    }

    /// Returns the files in the user's home directory, in the format of `files`.
    List<String> filesOf(Owner user) throws IOException {
        return files(homeNode(user).home(user));
    }

    /// Lists each file as `path=content`. Timestamps are removed from the names of returned folders.
    static List<String> files(Path directory) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList())
                found.add(directory.relativize(file).toString().replaceAll("(from n\\d) [^/]*", "$1") + "="
                        + Files.readString(file));
        }
        return found.stream().sorted().toList();
    }

    @Override
    public void close() throws IOException {
        for (Machine machine : machines.values()) machine.close();
    }
}
