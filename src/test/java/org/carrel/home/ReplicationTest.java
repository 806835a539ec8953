package org.carrel.home;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.Needs.Thing.RSYNC;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.ReplicaLimits;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.port.HomeDesk.Answer;
import org.carrel.port.OtherNode;
import org.carrel.port.ReplicaDesk;
import org.carrel.port.ReplicaFiles;
import org.carrel.port.View;
import org.carrel.port.ViewBoard;
import org.carrel.support.Await;
import org.carrel.support.FakeNode;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three nodes with the real rsync; only the doors between them are left out.
@Needs(RSYNC)
class ReplicationTest {
    private static final UserId ADA = new UserId("ada");
    private static final SessionKey NOTEBOOK = new SessionKey(ADA, new AppId("notebook"), "default");
    private static final ReplicaLimits LIMITS = new ReplicaLimits(Duration.ofMinutes(3), 1 << 30, 0);

    @TempDir
    Path root;

    private final Map<NodeName, Machine> machines = new LinkedHashMap<>();
    private Instant now = Instant.parse("2026-01-02T10:00:00Z");

    private final class Machine implements AutoCloseable {
        final NodeName name;
        final NodeId id;
        final Path directory;
        final LocalHomes homes;
        final ProcessLauncher launcher;
        final OwnReplicas replicas;
        final Replicator replicator;
        final ViewBoard board = new ViewBoard();
        boolean dead;

        Machine(String name) throws IOException {
            this.name = new NodeName(name);
            id = new NodeId("000000000000000" + name.charAt(1));
            launcher = ProcessLauncher.ofOneUid(Directories.below(root.resolve(name), root.resolve(name + "r")));
            directory = root.resolve(name + "h");
            homes = LocalHomes.open(directory, this.name, false, app -> true);
            replicas = new OwnReplicas(homes, launcher.replicas().orElseThrow(), directory, LIMITS, board, () -> now);
            replicator = new Replicator(
                    homes,
                    replicas,
                    launcher.homes().orElseThrow(),
                    launcher.replicas().orElseThrow(),
                    id,
                    LIMITS,
                    board,
                    ReplicationTest.this::at,
                    () -> now);
            machines.put(this.name, this);
        }

        Path home() {
            return launcher.home(ADA).orElseThrow();
        }

        Optional<ReplicaDesk.Replica> replica() {
            return replicas.kept().of(ADA);
        }

        @Override
        public void close() throws Exception {
            replicator.close();
            replicas.close();
            launcher.close();
            board.close();
        }
    }

    private org.carrel.port.Node at(NodeName name) {
        return new FakeNode() {
            @Override
            public ReplicaDesk replicas() throws IOException {
                if (machines.get(name).dead) throw new IOException("silent");
                return machines.get(name).replicas;
            }
        };
    }

    /// Each knows who is up, and where homes are.
    private void meet() {
        for (Machine machine : machines.values()) {
            Map<NodeName, OtherNode> others = machines.values().stream()
                    .filter(other -> other != machine)
                    .collect(Collectors.toMap(other -> other.name, ReplicationTest::seen));
            machine.board.publish(new View(1, Map.of(), Map.of(), List.of(), others));
            for (Machine other : machines.values()) if (!other.dead) machine.homes.learn(other.homes.book());
        }
    }

    private static OtherNode seen(Machine other) {
        return new OtherNode(
                other.id,
                other.name,
                "",
                other.dead ? OtherNode.State.UNREACHABLE : OtherNode.State.UP,
                Optional.empty(),
                Optional.empty());
    }

    @BeforeEach
    void open() throws IOException {
        for (String name : List.of("n1", "n2", "n3")) new Machine(name);
        machines.get(new NodeName("n1")).homes.began(NOTEBOOK);
        meet();
    }

    @AfterEach
    void close() throws Exception {
        for (Machine machine : machines.values()) machine.close();
    }

    private Machine machine(String name) {
        return machines.get(new NodeName(name));
    }

    private Machine holder() throws Exception {
        Await.until(
                "a replica",
                () -> machines.values().stream()
                        .anyMatch(machine -> machine.replica().isPresent()));
        awaitCopied();
        return machines.values().stream()
                .filter(machine -> machine.replica().isPresent())
                .findFirst()
                .orElseThrow();
    }

    /// A replica is there before its sender is done, and until then a look passes its user over.
    private void awaitCopied() throws Exception {
        Await.until(
                "the copy is over",
                () -> machines.values().stream().noneMatch(machine -> machine.replicator.isUnderWay(ADA)));
    }

    @Test
    void the_user_of_a_dead_machine_goes_on_and_nothing_of_it_is_lost_when_it_returns() throws Exception {
        Machine n1 = machine("n1");
        Files.createDirectories(n1.home());
        byte[] large = new byte[3 * ReplicaDesk.PIECE + 17];
        new java.util.Random(1).nextBytes(large);
        Files.write(n1.home().resolve("large"), large);
        Files.writeString(n1.home().resolve("note"), "first");
        n1.replicator.look();
        Machine second = holder();
        assertThat(second.replica().orElseThrow()).isEqualTo(new ReplicaDesk.Replica(ADA, n1.name, now, ""));
        assertThat(second.replicas.restore(ADA))
                .as("its machine answers")
                .isInstanceOfSatisfying(
                        Answer.Refused.class, no -> assertThat(no.why()).contains("which is reachable"));

        // written too late to be copied
        Files.writeString(n1.home().resolve("note"), "written just before the end");
        n1.dead = true;
        meet();
        assertThat(second.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
        assertThat(second.home().resolve("large")).hasBinaryContent(large);
        assertThat(second.home().resolve("note")).hasContent("first");
        assertThat(second.homes.obstacle(NOTEBOOK)).isEmpty();

        n1.dead = false;
        now = now.plus(LIMITS.every()).plusSeconds(1);
        meet();
        assertThat(n1.homes.book().of(ADA)).contains(second.name);
        n1.replicator.look();
        Await.until("the old home is set aside", () -> Files.notExists(n1.home()));
        assertThat(second.home().resolve("note")).hasContent("first");
        try (Stream<Path> beside = Files.list(second.home())) {
            Path old = beside.filter(path -> path.getFileName().toString().startsWith("from n1 "))
                    .findFirst()
                    .orElseThrow();
            assertThat(old.resolve("note")).hasContent("written just before the end");
            assertThat(old.resolve("large")).doesNotExist();
        }
        assertThat(second.replicas.kept().restored()).isEmpty();
        assertThat(second.replicas.kept().returned())
                .as("told to its user")
                .singleElement()
                .satisfies(it -> assertThat(second.home().resolve(it.folder())).isDirectory());
    }

    /// The second machine dies as well, or hands the home on.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void what_only_the_first_machine_has_comes_to_where_the_home_is_by_then(boolean dies) throws Exception {
        Machine n1 = machine("n1");
        Files.createDirectories(n1.home());
        Files.writeString(n1.home().resolve("note"), "first");
        n1.replicator.look();
        Machine second = holder();
        Machine third = second == machine("n2") ? machine("n3") : machine("n2");
        Files.writeString(n1.home().resolve("note"), "written just before the end");
        n1.dead = true;
        meet();
        assertThat(second.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
        meet();
        second.replicator.look();
        Await.until("its next replica", () -> third.replica().isPresent());
        awaitCopied();
        third.replicator.look();
        if (dies) {
            second.dead = true;
            meet();
            assertThat(third.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
        } else {
            third.homes.settleAnew(ADA);
            Files.createDirectories(third.home());
        }
        meet();

        n1.dead = false;
        now = now.plus(LIMITS.every()).plusSeconds(1);
        meet();
        n1.replicator.look();
        Await.until("the old home is set aside", () -> Files.notExists(n1.home()));
        assertThat(third.replicas.kept().returned())
                .singleElement()
                .satisfies(it -> assertThat(third.home().resolve(it.folder()).resolve("note"))
                        .hasContent("written just before the end"));
    }

    @Test
    void a_transfer_that_was_under_way_when_the_machine_died_holds_up_nobody() throws Exception {
        Machine n1 = machine("n1");
        Files.createDirectories(n1.home());
        Files.writeString(n1.home().resolve("note"), "dear");
        n1.replicator.look();
        Machine second = holder();
        // the first one ends when its sender has read so
        Await.until("another begins", () -> second.replicas.receive(ADA, n1.id, false) instanceof Answer.Done);
        n1.dead = true;
        meet();
        assertThat(second.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
        assertThat(second.home().resolve("note")).hasContent("dear");
    }

    @Test
    void a_missing_home_is_recovered_from_its_replica() throws Exception {
        Machine n1 = machine("n1");
        Files.createDirectories(n1.home());
        Files.writeString(n1.home().resolve("note"), "dear");
        n1.replicator.look();
        Machine second = holder();
        Files.move(n1.home(), root.resolve("the broken disk"));
        now = now.plus(Duration.ofDays(2));
        n1.replicator.look();
        assertThat(second.homes.book().of(ADA)).contains(second.name);
        assertThat(second.home().resolve("note")).hasContent("dear");
    }

    @Test
    void a_second_click_changes_nothing() throws Exception {
        Machine n1 = machine("n1");
        Files.createDirectories(n1.home());
        Files.writeString(n1.home().resolve("note"), "dear");
        n1.replicator.look();
        Machine second = holder();
        n1.dead = true;
        meet();
        ReplicaFiles files = second.launcher.replicas().orElseThrow();
        List<Answer<?>> clicks = new ArrayList<>();
        AtomicReference<OwnReplicas> desk = new AtomicReference<>();
        InvocationHandler clickingAgain = (_, method, words) -> {
            if (method.getName().equals("restore")) clicks.add(desk.get().restore(ADA));
            return method.invoke(files, words);
        };
        ReplicaFiles slow = (ReplicaFiles) Proxy.newProxyInstance(
                ReplicaFiles.class.getClassLoader(), new Class<?>[] {ReplicaFiles.class}, clickingAgain);
        desk.set(new OwnReplicas(second.homes, slow, second.directory, LIMITS, second.board, () -> now));
        clicks.add(desk.get().restore(ADA));
        assertThat(clicks).hasExactlyElementsOfTypes(Answer.Refused.class, Answer.Done.class);
        assertThat(second.home().resolve("note")).hasContent("dear");
    }

    @Test
    void a_copy_that_failed_once_is_tried_again_in_the_next_round() throws Exception {
        Machine n2 = machine("n2");
        Files.createDirectories(n2.home());
        // the others refuse it, since they haven't heard of this yet
        n2.homes.settleAnew(ADA);
        n2.replicator.look();
        Await.until("it has failed", () -> !n2.replicator.present().isEmpty());
        meet();
        Await.until("it is made, though no time has passed", () -> {
            n2.replicator.look();
            return machines.values().stream().anyMatch(other -> other.replica().isPresent());
        });
    }

    @Test
    void a_first_copy_waits_a_minute_at_most_for_sessions_that_start_and_later_ones_never() throws Exception {
        Machine n1 = machine("n1");
        Files.createDirectories(n1.home());
        beginsToStart(n1);
        n1.replicator.look();
        now = now.plusSeconds(59);
        n1.replicator.look();
        assertThat(n1.replicator.isUnderWay(ADA)).isFalse();
        assertThat(machines.values()).allMatch(machine -> machine.replica().isEmpty());
        now = now.plusSeconds(1);
        n1.replicator.look();
        Machine holder = holder();

        meet();
        n1.replicator.look();
        beginsToStart(n1);
        now = now.plus(LIMITS.every()).plusSeconds(1);
        n1.replicator.look();
        Await.until("the next copy", () -> holder.replica().orElseThrow().at().equals(now));
    }

    private void beginsToStart(Machine machine) {
        SessionId id = SessionId.of(new byte[10]);
        Session session = new Session(
                id,
                NOTEBOOK,
                new KindId("jupyter"),
                Resources.NONE,
                machine.name,
                now,
                new SessionState.Reserved(now, 0));
        machine.board.publish(new View(
                2,
                Map.of(id, session),
                Map.of(),
                List.of(),
                machine.board.current().others()));
    }

    @Test
    void a_home_that_nobody_takes_is_told() throws Exception {
        Machine n1 = machine("n1");
        machine("n2").dead = true;
        machine("n3").dead = true;
        n1.replicator.look();
        assertThat(n1.replicator.present())
                .singleElement()
                .satisfies(trouble -> assertThat(trouble.what())
                        .isEqualTo("could not replicate the files of ada to a second node: none of the other nodes"
                                + " that store replicas is responding"));
    }

    @Test
    void files_are_taken_from_the_home_alone() {
        Machine n2 = machine("n2");
        assertThat(n2.replicas.receive(ADA, machine("n3").id, false)).isInstanceOf(Answer.Refused.class);
        assertThat(n2.replicas.receive(ADA, machine("n1").id, true)).isInstanceOf(Answer.Refused.class);
        assertThat(n2.replicas.receive(ADA, machine("n1").id, false)).isInstanceOf(Answer.Done.class);
    }

    @Test
    void a_home_that_moved_beside_its_replica_gets_another() throws Exception {
        Files.createDirectories(machine("n1").home());
        machine("n1").replicator.look();
        Machine second = holder();
        second.homes.learn(HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(second.name, 7)));
        meet();
        second.replicator.look();
        assertThat(second.replica()).isEmpty();
        assertThat(holder()).isNotEqualTo(second);
    }
}
