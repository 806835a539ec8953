package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.support.Await;
import org.carrel.support.FakeNode;
import org.carrel.support.Stores;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests moving a home directory between two nodes, with real files and tar but without peer connections.
class HomeMoveTest {
    private static final UserId ADA = new UserId("ada");
    private static final SessionKey NOTEBOOK = new SessionKey(ADA, new AppId("notebook"), "default");

    private final Map<NodeName, Node> nodes = new HashMap<>();
    private Path root;

    private final class Node implements AutoCloseable {
        final NodeName name;
        final Path homesDirectory;
        final LocalHomes homes;
        final LocalHomeService homeService;
        final ProcessLauncher launcher;
        final ViewPublisher board = new ViewPublisher();
        HomeService exposedService;

        Node(String name) throws IOException {
            this.name = new NodeName(name);
            Directories directories = Directories.below(root.resolve(name), root.resolve(name + "r"));
            homesDirectory = directories.homes();
            launcher = ProcessLauncher.ofOneUid(directories);
            homes = new LocalHomes(
                    new HomeRegistry(this.name, Stores.inMemory(InstantSource.system()), Accounts.BY_NAME),
                    key -> Optional.of(key.owner()));
            homeService = new LocalHomeService(
                    homes, launcher.homes(), launcher.copies(), board, HomeMoveTest.this::at, InstantSource.system());
            exposedService = homeService;
            nodes.put(this.name, this);
        }

        Path home() {
            return homesDirectory.resolve("ada");
        }

        @Override
        public void close() throws Exception {
            homeService.close();
            launcher.close();
            board.close();
        }
    }

    private org.carrel.cluster.Node at(NodeName name) {
        return new FakeNode() {
            @Override
            public HomeService homes() {
                return nodes.get(name).exposedService;
            }
        };
    }

    @BeforeEach
    void make() throws IOException {
        root = Files.createTempDirectory("cm");
    }

    @AfterEach
    void leaveNothing() throws Exception {
        for (Node node : nodes.values()) node.close();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path path : all.sorted(java.util.Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }

    private static Move awaitMove(Node at) throws Exception {
        Await.until(
                "the end of the move",
                () -> at.homeService.latest(ADA).orElseThrow().state() != Move.State.COPYING);
        return at.homeService.latest(ADA).orElseThrow();
    }

    @Test
    void the_target_becomes_the_home_node_only_after_the_files_are_copied_and_verified() throws Exception {
        Node n1 = new Node("n1");
        Node n2 = new Node("n2");
        n1.homes.recordStart(NOTEBOOK);
        n2.homes.registry().merge(n1.homes.registry().all());
        byte[] big = new byte[3 * HomeService.MAX_PIECE_BYTES + 17];
        new java.util.Random(1).nextBytes(big);
        Files.createDirectories(n1.home().resolve("a directory/ü"));
        Files.write(n1.home().resolve("a directory/ü/big"), big);
        Files.createSymbolicLink(n1.home().resolve("link"), Path.of("a directory"));
        Files.writeString(n1.home().resolve("run.sh"), "#!/bin/sh\n").toFile().setExecutable(true);
        Files.createDirectories(n2.home());
        Files.writeString(n2.home().resolve("of before"), "kept");

        assertThat(n2.homeService.fetch(ADA, true)).isInstanceOf(Answer.Done.class);
        Move move = awaitMove(n2);
        assertThat(move.reason()).isEmpty();
        assertThat(move.state()).isEqualTo(Move.State.DONE);
        assertThat(move.bytes()).isGreaterThan(big.length);
        assertThat(n2.home().resolve("link/ü/big")).hasBinaryContent(big);
        assertThat(n2.home().resolve("run.sh").toFile().canExecute()).isTrue();
        assertThat(n1.homes.registry().all()).isEqualTo(n2.homes.registry().all());
        assertThat(n1.homes.registry().all().of(ADA)).contains(n2.name);
        assertThat(n1.homes.homeProblem(NOTEBOOK).orElseThrow().text()).contains("is on n2");
        // Neither node deletes any files.
        assertThat(n1.home()).doesNotExist();
        assertThat(aside(n1).resolve("a directory/ü/big")).hasBinaryContent(big);
        assertThat(aside(n2).resolve("of before")).hasContent("kept");
    }

    @Test
    void a_user_without_files_moves_too() throws Exception {
        Node n1 = new Node("n1");
        Node n2 = new Node("n2");
        n1.homes.recordStart(NOTEBOOK);
        n2.homes.registry().merge(n1.homes.registry().all());
        n2.homeService.fetch(ADA, true);
        assertThat(awaitMove(n2).state()).isEqualTo(Move.State.DONE);
        assertThat(n2.homes.homeProblem(NOTEBOOK).map(Message::text)).isEmpty();
    }

    @Test
    void an_interrupted_or_corrupted_transfer_changes_nothing() throws Exception {
        Node n1 = new Node("n1");
        Node n2 = new Node("n2");
        n1.homes.recordStart(NOTEBOOK);
        n2.homes.registry().merge(n1.homes.registry().all());
        Files.createDirectories(n1.home());
        Files.write(n1.home().resolve("big"), new byte[4 * HomeService.MAX_PIECE_BYTES]);
        Files.createDirectories(n2.home());
        Files.writeString(n2.home().resolve("of before"), "kept");

        n1.exposedService = new FaultyHomeService(n1.homeService, piece -> {
            throw new IOException("the cable was pulled");
        });
        n2.homeService.fetch(ADA, true);
        assertThat(awaitMove(n2).reason()).contains("the cable was pulled");
        assertThat(n2.home().resolve("of before")).hasContent("kept");
        assertThat(n1.homes.registry().all().of(ADA)).contains(n1.name);

        assertThat(n1.homes.homeProblem(NOTEBOOK).map(Message::text))
                .as("the user can work again at once")
                .isEmpty();

        n1.exposedService = new FaultyHomeService(n1.homeService, piece -> {
            byte[] spoilt = piece.bytes().clone();
            if (piece.sum().isEmpty()) spoilt[spoilt.length - 1] ^= 1;
            return new HomeService.Piece(spoilt, piece.sum());
        });
        n2.homeService.fetch(ADA, true);
        assertThat(awaitMove(n2).reason()).contains("does not match what was sent");
        assertThat(n2.home().resolve("of before")).hasContent("kept");
        assertThat(n1.home().resolve("big")).hasSize(4L * HomeService.MAX_PIECE_BYTES);
        try (Stream<Path> left = Files.list(n2.homesDirectory)) {
            assertThat(left).filteredOn(path -> !path.endsWith(".labels")).containsExactly(n2.home());
        }
    }

    @Test
    void the_home_stays_if_the_source_times_out_while_the_copy_is_being_installed() throws Exception {
        Node n1 = new Node("n1");
        Node n2 = new Node("n2");
        n1.homes.recordStart(NOTEBOOK);
        n2.homes.registry().merge(n1.homes.registry().all());
        Files.createDirectories(n1.home());
        Files.writeString(n1.home().resolve("note"), "dear");
        AtomicInteger last = new AtomicInteger();
        n1.exposedService = new FaultyHomeService(n1.homeService, piece -> {
            if (piece.sum().isPresent() && last.incrementAndGet() > 1)
                throw new IOException("there is no such parcel here any more");
            return piece;
        });
        n2.homeService.fetch(ADA, true);
        assertThat(awaitMove(n2).reason()).contains("no such parcel");
        assertThat(n2.homes.registry().all().of(ADA)).contains(n1.name);
        assertThat(n1.home().resolve("note")).hasContent("dear");
    }

    @Test
    void nothing_moves_while_a_session_works_with_the_files() throws Exception {
        Node n1 = new Node("n1");
        Node n2 = new Node("n2");
        n1.homes.recordStart(NOTEBOOK);
        n2.homes.registry().merge(n1.homes.registry().all());
        SessionId id = SessionId.of(new byte[10]);
        Session session = new Session(
                id,
                NOTEBOOK,
                new KindId("jupyter"),
                Resources.NONE,
                n1.name,
                Instant.EPOCH,
                new SessionState.Reserved(Instant.EPOCH, 0));
        n1.board.publish(new View(1, Map.of(id, session), Map.of(), List.of()));
        n2.homeService.fetch(ADA, true);
        assertThat(awaitMove(n2).reason())
                .contains("notebook \"default\" on n1")
                .contains("stop them first");
        assertThat(n1.homes.homeProblem(NOTEBOOK).map(Message::text)).isEmpty();
    }

    @Test
    void a_home_on_a_lost_node_is_recreated_only_by_an_explicit_move_without_files() throws Exception {
        Node n2 = new Node("n2");
        n2.homes.registry().merge(HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(new NodeName("n9"), 4)));
        assertThat(n2.homeService.fetch(ADA, true)).isInstanceOf(Answer.Done.class);
        assertThat(awaitMove(n2).state()).isEqualTo(Move.State.FAILED);
        assertThat(n2.homes.homeProblem(NOTEBOOK).map(Message::text)).isPresent();
        // A session on the lost node cannot be stopped.
        OtherNode n9 = TestMembers.unreachable(
                9,
                Instant.EPOCH,
                new OtherNode.SessionHint(SessionId.of(new byte[10]), NOTEBOOK, "ready", Instant.EPOCH));
        n2.board.publish(new View(1, Map.of(), Map.of(), List.of(), Map.of(n9.name(), n9)));
        assertThat(n2.homeService.fetch(ADA, false)).isInstanceOf(Answer.Done.class);
        assertThat(awaitMove(n2).state()).isEqualTo(Move.State.DONE);
        assertThat(n2.homes.registry().all().entry(ADA))
                .contains(new HomeLocations.Entry(n2.name, 5, Optional.of(Accounts.BY_NAME.idOf(ADA))));
    }

    @Test
    void a_move_that_a_sleeper_blocks_says_how_to_stop_the_session() throws Exception {
        Node n1 = new Node("n1");
        Node n2 = new Node("n2");
        n1.homes.recordStart(NOTEBOOK);
        n2.homes.registry().merge(n1.homes.registry().all());
        SessionId id = SessionId.of(new byte[10]);
        var ready = new SessionState.Ready(
                new Workload(new Handle("fake", 1, Map.of()), new Endpoint.Tcp(1), OptionalLong.empty()));
        Session sleeper = new Session(
                        id, NOTEBOOK, new KindId("jupyter"), Resources.NONE, n1.name, Instant.EPOCH, ready)
                .withSleep(Optional.of(Sleep.startingAt(Instant.EPOCH)));
        n1.board.publish(new View(1, Map.of(id, sleeper), Map.of(), List.of()));
        n2.homeService.fetch(ADA, true);
        assertThat(awaitMove(n2).reason()).contains("on n1 (asleep", "carrel stop " + id);
    }

    @Test
    void a_session_that_has_ended_does_not_block_a_move_while_its_node_still_lists_it() throws Exception {
        Node n1 = new Node("n1");
        Node n2 = new Node("n2");
        n1.homes.recordStart(NOTEBOOK);
        Files.createDirectories(n1.home());
        n2.homes.registry().merge(n1.homes.registry().all());
        SessionId id = SessionId.of(new byte[10]);
        var listed = new OtherNode.SessionHint(id, NOTEBOOK, "ready", Instant.EPOCH);
        Map<NodeName, OtherNode> others = Map.of(
                n1.name, TestMembers.unreachable(1, Instant.EPOCH, listed).withState(OtherNode.State.UP));
        n2.board.publish(new View(1, Map.of(), Map.of(), List.of(), others));
        assertThat(n2.homeService.fetch(ADA, true)).isInstanceOf(Answer.Refused.class);

        var stopped = new SessionState.Ended(new End.Stopped("ada"), Instant.EPOCH);
        Session ended =
                new Session(id, NOTEBOOK, new KindId("jupyter"), Resources.NONE, n1.name, Instant.EPOCH, stopped);
        n2.board.publish(new View(2, Map.of(id, ended), Map.of(), List.of(), others));
        assertThat(n2.homeService.fetch(ADA, true)).isInstanceOf(Answer.Done.class);
        assertThat(awaitMove(n2).state()).isEqualTo(Move.State.DONE);
    }

    private static Path aside(Node node) throws IOException {
        try (Stream<Path> all = Files.list(node.homesDirectory)) {
            return all.filter(path -> path.getFileName().toString().startsWith(".aside.ada."))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /// Wraps a [HomeService] to corrupt or fail the transferred chunks.
    private record FaultyHomeService(HomeService delegate, Line line) implements HomeService {
        interface Line {
            Piece carry(Piece piece) throws IOException;
        }

        @Override
        public HomeLocations locations() throws IOException, InterruptedException {
            return delegate.locations();
        }

        @Override
        public Answer<Move> fetch(Owner user, boolean files) throws IOException, InterruptedException {
            return delegate.fetch(user, files);
        }

        @Override
        public Optional<Move> latest(Owner user) throws IOException, InterruptedException {
            return delegate.latest(user);
        }

        @Override
        public Answer<Move> fetch(Owner user, MoveReason reason, Optional<Duration> timeLimit)
                throws IOException, InterruptedException {
            return delegate.fetch(user, reason, timeLimit);
        }

        @Override
        public Answer<Opened> open(Order order) throws IOException, InterruptedException {
            return delegate.open(order);
        }

        @Override
        public Map<Owner, Lineage> homesOnDisk() throws IOException, InterruptedException {
            return delegate.homesOnDisk();
        }

        @Override
        public Progress progress(String id) throws IOException, InterruptedException {
            return delegate.progress(id);
        }

        @Override
        public HomeLocations.Entry commit(String id) throws IOException, InterruptedException {
            return delegate.commit(id);
        }

        @Override
        public Piece piece(String parcel, long number) throws IOException, InterruptedException {
            return line.carry(delegate.piece(parcel, number));
        }

        @Override
        public void cancel(String parcel) throws IOException, InterruptedException {
            delegate.cancel(parcel);
        }

        @Override
        public void arrived(Owner user, HomeLocations.Entry home) throws IOException, InterruptedException {
            delegate.arrived(user, home);
        }
    }
}
