package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;
import static org.carrel.feature.homes.service.HomeClusterFixture.NOTEBOOK;
import static org.carrel.support.Needs.Thing.RSYNC;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.service.HomeClusterFixture.Machine;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.HomeService.Move;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests moves through the destination's replica, with real files and rsync. The home starts on n1, and its replica
/// is one change behind.
@Needs(RSYNC)
class AutomaticMoveTest {
    private static final String OLD_FILES = """
            echo one > linked; ln linked was-linked; ln -s linked old-symlink
            echo old > same-size; touch -d 2020-01-01 same-size
            echo file > becomes-folder; mkdir becomes-file; echo inside > becomes-file/file
            """;
    private static final String NEW_FILES = """
            cp -p linked copy; mv copy was-linked; rm old-symlink
            echo new > same-size; touch -d 2020-01-01 same-size
            rm -r becomes-folder becomes-file; mkdir becomes-folder
            echo inside > becomes-folder/file; echo file > becomes-file
            echo '- excluded' > .rsync-filter; echo dear > excluded; mkdir .cache; echo dear > .cache/file
            echo two > hard; ln hard hard-too; ln -s hard symlink; mkfifo fifo; truncate -s 8M sparse
            mkdir read-only; echo dear > read-only/file; chmod 555 read-only
            """;
    private static final String LISTING = """
            find . -mindepth 1 -printf '%P %y %m %l\\n' | sort
            find . -type f -exec cksum {} + | sort
            """;

    private HomeClusterFixture lab;
    private Machine n1;
    private Machine holder;
    private volatile String moveId = "";

    private enum Fault {
        LOST_RESPONSE,
        PARTITION_BEFORE_COMMIT,
        PARTITION_AFTER_COMMIT
    }

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        lab = new HomeClusterFixture(root);
        n1 = lab.node(1);
        n1.writeInSession("thesis", "draft");
        lab.replicate(n1);
        holder = lab.replicaNode();
        n1.writeInSession("thesis", "dear");
    }

    @AfterEach
    void close() throws IOException {
        lab.close();
    }

    private static Move move(Machine to) throws Exception {
        return move(to, MoveReason.FULL, Optional.empty());
    }

    private static Move move(Machine to, MoveReason reason, Optional<Duration> timeLimit) throws Exception {
        assertThat(to.homeService.fetch(ADA, reason, timeLimit)).isInstanceOf(Answer.Done.class);
        Await.until(
                "the end of the move",
                () -> to.homeService.latest(ADA).orElseThrow().state() != Move.State.COPYING);
        return to.homeService.latest(ADA).orElseThrow();
    }

    private static String shell(Machine node, String script) throws Exception {
        Process shell = new ProcessBuilder("sh", "-ec", script)
                .directory(node.home().toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }

    /// Returns the nodes that would start a session in the home.
    private List<Machine> writers() {
        return lab.nodes().stream()
                .filter(node -> node.homes.homeProblem(NOTEBOOK).isEmpty())
                .toList();
    }

    private List<Path> asideDirectories() throws IOException {
        List<Path> found = new ArrayList<>();
        for (Machine node : lab.nodes()) {
            if (Files.notExists(node.home().getParent())) continue;
            try (Stream<Path> all = Files.list(node.home().getParent())) {
                all.filter(path -> path.getFileName().toString().startsWith(".aside."))
                        .forEach(found::add);
            }
        }
        return found;
    }

    private void assertNothingChanged(Move move, String reason) throws IOException {
        assertThat(move.reason()).contains(reason);
        assertThat(move.state()).isEqualTo(Move.State.FAILED);
        assertThat(writers()).containsExactly(n1);
        assertThat(HomeClusterFixture.files(n1.home())).containsExactly("thesis=dear");
        assertThat(holder.home()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_move_carries_everything(boolean hasReplica) throws Exception {
        shell(n1, OLD_FILES);
        lab.replicate(n1);
        assertThat(holder.replicaDirectory().resolve("files/was-linked")).exists();
        shell(n1, NEW_FILES);
        String before = shell(n1, LISTING);

        Machine to = hasReplica ? holder : lab.other(n1, holder);
        assertThat(move(to).reason()).isEmpty();
        assertThat(shell(to, LISTING)).isEqualTo(before);
        Path home = to.home();
        assertThat(Files.isSameFile(home.resolve("hard"), home.resolve("hard-too")))
                .isTrue();
        assertThat(Files.isSameFile(home.resolve("linked"), home.resolve("was-linked")))
                .isFalse();
        assertThat(Long.parseLong(shell(to, "du -k sparse | cut -f 1").strip())).isLessThan(1024);
    }

    @Test
    void a_move_sends_only_what_the_replica_lacks() throws Exception {
        byte[] large = new byte[2 << 20];
        new Random(1).nextBytes(large);
        Files.write(n1.home().resolve("large"), large);
        lab.replicate(n1);
        Move move = move(holder);
        assertThat(holder.home().resolve("large")).hasBinaryContent(large);
        assertThat(move.bytes()).isLessThan(large.length / 100);
    }

    @Test
    void the_old_copy_becomes_the_replica_and_nothing_is_set_aside() throws Exception {
        assertThat(move(holder).reason()).isEmpty();
        assertThat(writers()).containsExactly(holder);
        assertThat(n1.home()).doesNotExist();
        assertThat(n1.replicaDirectory().resolve("files/thesis")).hasContent("dear");
        assertThat(holder.registry.history().all().get("ada").reason()).isEqualTo("full");

        lab.settle();
        holder.writeInSession("notes", "new");
        assertThat(move(n1).reason()).isEmpty();
        lab.settle();
        assertThat(writers()).containsExactly(n1);
        assertThat(lab.filesOf(ADA)).containsExactly("notes=new", "thesis=dear");
        assertThat(asideDirectories()).isEmpty();
    }

    @Test
    void the_directory_of_an_app_without_files_is_put_back_when_the_home_leaves() throws Exception {
        leaveDirectory(holder);
        assertThat(move(holder).reason()).isEmpty();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");

        assertThat(move(n1).reason()).isEmpty();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");
        assertThat(HomeClusterFixture.files(holder.home())).containsExactly("scratch=left");
        assertThat(asideDirectories()).isEmpty();
    }

    @Test
    void a_manual_move_sets_the_old_copy_aside() throws Exception {
        assertThat(holder.move(true).reason()).isEmpty();
        assertThat(asideDirectories()).hasSize(1);
        assertThat(asideDirectories().getFirst().resolve("thesis")).hasContent("dear");
    }

    @Test
    void a_session_keeps_the_home() throws Exception {
        n1.startSession();
        assertNothingChanged(move(holder), "in use");
    }

    @ParameterizedTest
    @CsvSource({"false, reading", "true, being written"})
    void a_reader_or_a_writer_keeps_the_home(boolean isChange, String reason) throws Exception {
        try (Closeable _ = n1.homes.use(ADA, isChange)) {
            assertNothingChanged(move(holder), reason);
        }
    }

    @Test
    void a_move_carries_the_changes_of_a_writer_that_it_has_waited_for() throws Exception {
        n1.seesRecentChanges = true;
        try (Closeable _ = n1.homes.use(ADA, true)) {
            holder.homeService.fetch(ADA, MoveReason.FULL, Optional.empty());
            Await.until("the home is closed", () -> n1.homes.isChanging(ADA));
            shell(n1, "printf new > upload");
        }
        Await.until(
                "the end of the move",
                () -> holder.homeService.latest(ADA).orElseThrow().state() != Move.State.COPYING);
        assertThat(holder.homeService.latest(ADA).orElseThrow().reason()).isEmpty();
        assertThat(HomeClusterFixture.files(holder.home())).containsExactly("thesis=dear", "upload=new");
    }

    @Test
    void a_home_stays_if_waiting_is_quicker() throws Exception {
        assertNothingChanged(move(holder, MoveReason.FULL, Optional.of(Duration.ZERO)), "longer than waiting");
    }

    @Test
    void a_home_stays_if_it_does_not_fit_on_the_destination() throws Exception {
        holder.homeService.configure(() -> 0, () -> true);
        assertNothingChanged(move(holder), "does not fit");
    }

    @Test
    void a_home_stays_if_its_node_has_turned_automatic_moves_off() throws Exception {
        n1.homeService.configure(() -> Long.MAX_VALUE, () -> false);
        assertNothingChanged(move(holder), "turned off on n1");
    }

    /// Root can read every file, but only root can create a device.
    @Test
    void a_file_that_cannot_be_carried_keeps_the_home_even_on_a_draining_node() throws Exception {
        shell(n1, "mknod obstacle c 1 3 || { touch obstacle; chmod 0 obstacle; }");
        Path obstacle = n1.home().resolve("obstacle");
        assumeFalse(Files.isRegularFile(obstacle) && Files.isReadable(obstacle));
        Move move = move(holder, MoveReason.DRAINING, Optional.empty());
        Files.delete(obstacle);
        assertNothingChanged(move, "obstacle is unreadable");
    }

    @Test
    void a_change_during_the_transfer_fails_the_move() throws Exception {
        n1.seesRecentChanges = true;
        n1.beforeFlush = () -> {
            try {
                Files.writeString(n1.home().resolve("late"), "kept");
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        };
        assertThat(move(holder).reason()).contains("changed during the move");
        assertThat(writers()).containsExactly(n1);
        assertThat(lab.filesOf(ADA)).containsExactly("late=kept", "thesis=dear");
    }

    /// Moves the home to the node with the replica, and lets the fault happen at the commit.
    private Move moveWith(Fault fault) throws Exception {
        Machine source = n1;
        source.exposedHomes = (HomeService) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {HomeService.class}, (_, method, arguments) -> {
                    boolean isCommit = method.getName().equals("commit");
                    if (isCommit) moveId = (String) arguments[0];
                    if (isCommit && fault == Fault.PARTITION_BEFORE_COMMIT) lab.cutOff(source);
                    if (source.isCutOff) throw new IOException("n1 is not responding");
                    Object response;
                    try {
                        response = method.invoke(source.homeService, arguments);
                    } catch (InvocationTargetException failed) {
                        throw failed.getCause();
                    }
                    if (isCommit && fault == Fault.PARTITION_AFTER_COMMIT) lab.cutOff(source);
                    if (isCommit) throw new IOException("the response was lost");
                    return response;
                });
        Move move = move(holder);
        assertThat(moveId).as(move.reason()).isNotEmpty();
        return move;
    }

    private void reconnectAndAssertOneWriterWith(String... files) throws Exception {
        lab.reconnect(n1);
        lab.settle();
        assertThat(writers()).containsExactly(lab.homeNode(ADA));
        assertThat(lab.filesOf(ADA)).containsExactly(files);
    }

    @Test
    void a_move_succeeds_if_only_the_response_to_its_commit_is_lost() throws Exception {
        assertThat(moveWith(Fault.LOST_RESPONSE).state()).isEqualTo(Move.State.DONE);
        assertThat(writers()).containsExactly(holder);
        reconnectAndAssertOneWriterWith("thesis=dear");
    }

    @Test
    void after_a_partition_before_the_commit_the_user_continues_on_the_source() throws Exception {
        assertThat(moveWith(Fault.PARTITION_BEFORE_COMMIT).state()).isEqualTo(Move.State.FAILED);
        assertThat(writers()).isSubsetOf(List.of(n1));
        // The source does this by itself when it has received no call for a minute.
        n1.homeService.cancel(moveId);
        assertThatThrownBy(() -> n1.homeService.commit(moveId)).isInstanceOf(IOException.class);
        assertThat(writers()).containsExactly(n1);
        n1.writeInSession("notes", "new");
        reconnectAndAssertOneWriterWith("notes=new", "thesis=dear");
    }

    @Test
    void after_a_partition_after_the_commit_the_source_does_not_use_the_home_again() throws Exception {
        moveWith(Fault.PARTITION_AFTER_COMMIT);
        n1.homeService.cancel(moveId);
        assertThat(writers()).isSubsetOf(List.of(holder));
        reconnectAndAssertOneWriterWith("thesis=dear");
        assertThat(writers()).as("the move is finished instead of being undone").containsExactly(holder);
        assertThat(holder.problems()).isEmpty();
    }

    /// Creates the directory that an app without files leaves on a node.
    private static void leaveDirectory(Machine node) throws Exception {
        Files.writeString(Files.createDirectories(node.home()).resolve("scratch"), "left");
        node.caretaker.runRound();
    }

    @Test
    void the_directory_of_an_app_without_files_does_not_become_the_home_after_an_interrupted_move() throws Exception {
        leaveDirectory(holder);
        moveWith(Fault.PARTITION_AFTER_COMMIT);
        holder.registry.merge(n1.registry.all());
        holder.caretaker.runRound();
        holder.replicas.stored().retireObsolete(_ -> Map.of());
        holder.round();
        assertThat(holder.home().resolve("thesis")).hasContent("dear");
    }

    /// The partition stops the move at its commit, and the power cut then erases what the node knew about it.
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void a_power_cut_leaves_one_writer_and_all_files(boolean isCommitted, boolean hitsSource) throws Exception {
        moveWith(isCommitted ? Fault.PARTITION_AFTER_COMMIT : Fault.PARTITION_BEFORE_COMMIT);
        if (hitsSource) n1 = n1.cutPower();
        else holder = holder.cutPower();
        n1.homeService.cancel(moveId);
        assertThat(writers()).isSubsetOf(List.of(isCommitted ? holder : n1));
        reconnectAndAssertOneWriterWith("thesis=dear");
    }

    @Test
    void a_complete_move_keeps_the_origin_of_the_home() throws Exception {
        var before = n1.registry.entry(ADA).orElseThrow();
        assertThat(move(holder).state()).isEqualTo(Move.State.DONE);
        assertThat(holder.registry.origin(ADA)).contains(before);
    }
}
