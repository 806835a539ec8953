package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;
import static org.carrel.feature.homes.service.HomeClusterFixture.NOTEBOOK;
import static org.carrel.support.Needs.Thing.RSYNC;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.cluster.WaitingNodes;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.homes.service.HomeClusterFixture.Machine;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.ReplicaService.HomeState;
import org.carrel.feature.homes.service.ReplicaService.Offer;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.TestJoins;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests when home directories are replicated, and how users continue after a node fails.
@Needs(RSYNC)
class ReplicationTest {
    private HomeClusterFixture lab;
    private Machine n1;

    @BeforeEach
    void open(@TempDir Path root) throws IOException {
        lab = new HomeClusterFixture(root);
        n1 = lab.node(1);
    }

    @AfterEach
    void close() throws IOException {
        lab.close();
    }

    private Machine replicatedNote(String text) throws Exception {
        n1.writeInSession("note", text);
        lab.replicate(n1);
        return lab.replicaNode();
    }

    @Test
    void the_replica_age_grows_until_a_home_is_replicated_again() throws Exception {
        replicatedNote("first");
        n1.round();
        lab.clock.advance(Duration.ofHours(25));
        assertThat(n1.replicator.oldestReplicaSeconds()).isEqualTo(25 * 3600);
        lab.replicate(n1);
        n1.round();
        assertThat(n1.replicator.oldestReplicaSeconds()).isZero();
    }

    @Test
    void the_user_of_a_dead_node_continues_and_loses_nothing_when_it_returns() throws Exception {
        n1.writeInSession("note", "first");
        byte[] large = new byte[3 * ReplicaService.MAX_PIECE_BYTES + 17];
        new Random(1).nextBytes(large);
        Files.write(n1.home().resolve("large"), large);
        lab.replicate(n1);
        Machine second = lab.replicaNode();
        assertThat(second.replica().orElseThrow())
                .extracting(Replica::home, Replica::at, Replica::missing)
                .containsExactly(n1.name, lab.clock.instant(), "");
        assertThat(second.replicas.restore(ADA))
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        no -> assertThat(no.reason().text()).contains("which is reachable"));

        n1.writeInSession("note", "written just before the end");
        lab.cutOff(n1);
        assertThat(second.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
        assertThat(second.home().resolve("large")).hasBinaryContent(large);
        assertThat(second.homes.homeProblem(NOTEBOOK).map(Message::text)).isEmpty();

        lab.reconnect(n1);
        assertThat(n1.registry.of(ADA)).contains(second.name);
        n1.round();
        assertThat(n1.home()).doesNotExist();
        assertThat(second.home().resolve("note")).hasContent("first");
        assertThat(second.replicas.inventory().restored()).isEmpty();
        assertThat(second.replicas.inventoryOf(ADA).returned()).hasSize(1);
        assertThat(second.replicas.inventoryOf(new UserId("ben"))).isEqualTo(ReplicaService.Inventory.EMPTY);
        assertThat(second.replicas.inventory().returned()).singleElement().satisfies(returned -> {
            assertThat(returned.folder()).startsWith("from n1 ");
            assertThat(HomeClusterFixture.files(second.home().resolve(returned.folder())))
                    .containsExactly("note=written just before the end");
        });
    }

    /// The second node either fails too, or its home directory is moved.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_files_of_the_first_node_follow_the_home_to_a_third_node(boolean dies) throws Exception {
        Machine second = replicatedNote("first");
        Machine third = lab.other(n1, second);
        n1.writeInSession("note", "written just before the end");
        lab.cutOff(n1);
        assertThat(second.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
        lab.replicate(second);
        if (dies) {
            lab.cutOff(second);
            assertThat(third.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
        } else assertThat(third.move(true).reason()).isEmpty();

        lab.reconnect(n1);
        n1.round();
        assertThat(n1.home()).doesNotExist();
        assertThat(HomeClusterFixture.files(third.home()))
                .containsExactly("from n1/note=written just before the end", "note=first");
    }

    @Test
    void the_old_files_stay_in_place_while_a_session_works_with_them() throws Exception {
        Machine second = replicatedNote("first");
        n1.startSession();
        lab.cutOff(n1);
        second.replicas.restore(ADA);
        lab.reconnect(n1);
        lab.settle();
        assertThat(n1.problems()).containsExactly("a session on n1 still uses a former home directory of ada");
        n1.writeInSession("note", "written by the old session");
        n1.endSession();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/note=written by the old session", "note=first");
        assertThat(n1.problems()).isEmpty();
    }

    @Test
    void the_work_of_a_session_in_a_former_home_survives_the_loss_of_its_disk() throws Exception {
        Machine second = replicatedNote("first");
        n1.startSession();
        lab.cutOff(n1);
        second.replicas.restore(ADA);
        lab.reconnect(n1);
        for (String text : List.of("draft", "final")) {
            n1.writeInSession("thesis", text);
            lab.replicate(n1);
            lab.settle();
        }
        assertThat(second.replica())
                .as("the former home's replica cannot replace the home")
                .isEmpty();
        assertThat(lab.filesOf(ADA)).containsExactly("note=first");

        n1 = n1.replaceDisk();
        lab.clock.advance(Duration.ofMinutes(20));
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=final", "note=first");
    }

    @Test
    void a_replica_does_not_take_the_place_of_a_former_home_that_is_in_use() throws Exception {
        Machine second = replicatedNote("first");
        Machine third = lab.other(n1, second);
        n1.startSession();
        lab.cutOff(n1);
        second.replicas.restore(ADA);
        lab.reconnect(n1);
        lab.cutOff(third);
        lab.replicate(second);
        lab.cutOff(second);
        assertThat(n1.replica()).isPresent();
        assertThat(n1.replicas.restore(ADA)).isInstanceOf(Answer.Refused.class);
        n1.endSession();
        assertThat(n1.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
    }

    @Test
    void the_replica_of_a_former_home_is_not_returned_after_the_directory_itself() throws Exception {
        Machine second = replicatedNote("first");
        n1.startSession();
        lab.cutOff(n1);
        second.replicas.restore(ADA);
        lab.reconnect(n1);
        n1.writeInSession("thesis", "draft");
        lab.settle();
        n1.writeInSession("thesis", "final");
        n1.endSession();
        lab.settle();
        lab.clock.advance(Duration.ofMinutes(20));
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=final", "note=first");
    }

    @Test
    void a_transfer_that_was_under_way_when_the_node_died_does_not_delay_a_restore() throws Exception {
        Machine second = replicatedNote("dear");
        assertThat(second.replicas.receive(new Offer(ADA, HomeLabel.NONE, false), n1.id))
                .isInstanceOf(Answer.Done.class);
        lab.cutOff(n1);
        assertThat(second.replicas.restore(ADA)).isInstanceOf(Answer.Done.class);
        assertThat(second.home().resolve("note")).hasContent("dear");
    }

    @Test
    void snapshots_are_unshared_from_a_restored_home_as_soon_as_the_disk_has_room() throws Exception {
        // A small file with a recent change time would be sent again instead of being linked.
        n1.writeInSession("old", "kept".repeat(2000));
        Files.setLastModifiedTime(n1.home().resolve("old"), FileTime.from(Instant.EPOCH.plusSeconds(60)));
        replicatedNote("first");
        Machine second = replicatedNote("the second");
        lab.cutOff(n1);
        second.replicas.restore(ADA);
        assertThat(second.replicas.unsharing().isPending(ADA)).isTrue();
        Path file = second.home().resolve("old");
        second.freeSpace = () -> 20.5;
        assertThat(second.replicas.unsharing().runRound()).isFalse();
        assertThat(Files.getAttribute(file, "unix:nlink")).isEqualTo(2);

        second.freeSpace = () -> 50;
        second.replicas.pruneAll();
        Await.until("the unsharing", () -> !second.replicas.unsharing().runRound());
        assertThat(Files.getAttribute(file, "unix:nlink")).isEqualTo(1);
    }

    @Test
    void a_concurrent_second_restore_is_rejected() throws Exception {
        Machine second = replicatedNote("dear");
        lab.cutOff(n1);
        ReplicaFiles files = second.launcher.replicas();
        List<Answer<?>> clicks = new ArrayList<>();
        AtomicReference<LocalReplicaService> service = new AtomicReference<>();
        InvocationHandler clickingAgain = (_, method, arguments) -> {
            if (method.getName().equals("restore")) clicks.add(service.get().restore(ADA));
            return method.invoke(files, arguments);
        };
        ReplicaFiles slow = (ReplicaFiles) Proxy.newProxyInstance(
                ReplicaFiles.class.getClassLoader(), new Class<?>[] {ReplicaFiles.class}, clickingAgain);
        service.set(new LocalReplicaService(
                second.homes,
                second.id,
                second.launcher.copies(),
                slow,
                second.disk.resolve("home"),
                HomeClusterFixture.LIMITS,
                DiskReserve.of(second.disk.resolve("home"), HomeClusterFixture.LIMITS.freePercent()),
                second.board,
                lab.clock,
                HomeAdditions.UNWATCHED));
        clicks.add(service.get().restore(ADA));
        assertThat(clicks).hasExactlyElementsOfTypes(Answer.Refused.class, Answer.Done.class);
        assertThat(second.home().resolve("note")).hasContent("dear");
    }

    @Test
    void a_transfer_that_failed_once_is_retried_in_the_next_round() throws Exception {
        n1.writeInSession("note", "dear");
        // The other nodes refuse the transfer, because they do not know the home yet.
        n1.round();
        assertThat(n1.problems()).singleElement().asString().startsWith("could not replicate the files of ada");
        lab.syncNodes();
        n1.round();
        assertThat(lab.replicaNode().replica()).isPresent();
        assertThat(n1.problems()).isEmpty();
    }

    @Test
    void only_a_first_transfer_waits_for_starting_sessions_for_up_to_a_minute() throws Exception {
        n1.writeInSession("note", "dear");
        n1.startSession();
        lab.replicate(n1);
        lab.clock.advance(Duration.ofSeconds(59));
        n1.round();
        for (Machine machine : lab.nodes()) assertThat(machine.replica()).isEmpty();
        lab.clock.advance(Duration.ofSeconds(1));
        n1.round();
        Machine holder = lab.replicaNode();

        n1.endSession();
        n1.round();
        n1.startSession();
        lab.replicate(n1);
        assertThat(holder.replica().orElseThrow().at()).isEqualTo(lab.clock.instant());
    }

    @Test
    void a_session_that_starts_and_ends_between_two_rounds_is_replicated() throws Exception {
        Machine holder = replicatedNote("one");
        lab.replicate(n1);
        n1.writeInSession("note", "two");
        lab.replicate(n1);
        assertThat(holder.replicaDirectory().resolve("files/note")).hasContent("two");
    }

    @Test
    void an_idle_home_is_sent_once_a_day() throws Exception {
        Machine holder = replicatedNote("one");
        Instant first = holder.replica().orElseThrow().at();
        lab.replicate(n1);
        assertThat(holder.replica().orElseThrow().at()).isEqualTo(first);
        lab.clock.advance(Duration.ofDays(1));
        n1.round();
        assertThat(holder.replica().orElseThrow().at()).isEqualTo(lab.clock.instant());
    }

    @Test
    void an_unchanged_home_is_confirmed_instead_of_copied_even_after_restarts() throws Exception {
        Machine holder = replicatedNote("one");
        HomeLabel copied = holder.replica().orElseThrow().label();
        n1.startSession();
        lab.replicate(n1);
        holder.round();
        assertConfirmed(holder, copied);

        n1 = n1.restart();
        lab.replicate(n1);
        assertConfirmed(holder, copied);

        n1.round();
        holder = holder.restart();
        lab.replicate(n1);
        assertConfirmed(holder, copied);
    }

    @Test
    void a_confirmation_has_the_time_at_which_the_walk_started() throws Exception {
        Machine holder = replicatedNote("one");
        HomeLabel copied = holder.replica().orElseThrow().label();
        n1.startSession();
        n1.duringWalk = () -> lab.clock.advance(Duration.ofSeconds(90));
        lab.replicate(n1);
        assertThat(holder.replica().orElseThrow())
                .extracting(Replica::label, Replica::at)
                .containsExactly(copied, lab.clock.instant().minusSeconds(90));
    }

    @Test
    void the_age_of_a_walk_is_sent_to_the_other_node() {
        HomeState state = new HomeState(ADA, HomeLabel.NONE, "", false, Duration.ofSeconds(90));
        assertThat(ReplicaMessages.Confirm.of(state).home().age()).isEqualTo(state.age());
    }

    private void assertConfirmed(Machine holder, HomeLabel copied) throws IOException {
        assertThat(holder.replica().orElseThrow().label()).isEqualTo(copied);
        assertThat(holder.replica().orElseThrow().at()).isEqualTo(lab.clock.instant());
        assertThat(holder.replicaDirectory().resolve("snapshots")).doesNotExist();
    }

    @Test
    void a_replica_confirms_only_its_own_generation_and_fingerprint_to_the_home_node() throws Exception {
        Machine holder = replicatedNote("one");
        HomeLabel label = holder.replica().orElseThrow().label();
        HomeLabel later = label.with(label.lineage().orElseThrow().next("a"));
        String fingerprint = label.transfer().orElseThrow().fingerprint();
        HomeState same = new HomeState(ADA, label, fingerprint, false, Duration.ZERO);
        assertThat(holder.replicas.confirm(same, n1.id)).isTrue();
        assertThat(holder.replicas.confirm(same, lab.other(n1, holder).id)).isFalse();
        for (HomeState other : List.of(
                new HomeState(ADA, later, fingerprint, false, Duration.ZERO),
                new HomeState(ADA, label, "0".repeat(fingerprint.length()), false, Duration.ZERO),
                new HomeState(ADA, label, "", false, Duration.ZERO),
                new HomeState(ADA, label, fingerprint, false, Duration.ofSeconds(-1)),
                new HomeState(ADA, label, fingerprint, true, Duration.ZERO)))
            assertThat(holder.replicas.confirm(other, n1.id)).isFalse();
    }

    @Test
    void an_unchanged_home_is_copied_again_if_it_was_not_flushed() throws Exception {
        n1.skipsFlush = true;
        Machine holder = replicatedNote("one");
        n1.skipsFlush = false;
        lab.replicate(n1);
        assertThat(holder.replicaDirectory().resolve("snapshots")).exists();
    }

    @Test
    void an_idle_home_gets_a_new_replica_when_the_replica_was_lost_with_a_disk() throws Exception {
        replicatedNote("dear").replaceDisk();
        lab.syncNodes();
        n1.round();
        assertThat(lab.replicaNode().replicaDirectory().resolve("files/note")).hasContent("dear");
    }

    @Test
    void a_list_from_a_backup_does_not_make_a_node_report_replicas_that_it_lacks() throws Exception {
        Machine holder = replicatedNote("dear");
        byte[] list = Files.readAllBytes(holder.disk.resolve("home/replicas"));
        assertThat(new String(list, StandardCharsets.UTF_8)).startsWith("replica ada n1 ");
        holder = holder.replaceDisk();
        Files.write(holder.disk.resolve("home/replicas"), list);
        assertThat(holder.restart().replica()).isEmpty();
    }

    @Test
    void a_replica_is_found_again_when_the_list_was_lost() throws Exception {
        Machine holder = replicatedNote("dear");
        Replica before = holder.replica().orElseThrow();
        Files.delete(holder.disk.resolve("home/replicas"));
        assertThat(holder.restart().replica()).contains(before);
    }

    @Test
    void a_replica_that_was_emptied_is_sent_again() throws Exception {
        Machine holder = replicatedNote("dear");
        Files.delete(holder.replicaDirectory().resolve("files/note"));
        holder.round();
        lab.replicate(n1);
        assertThat(holder.replicaDirectory().resolve("files/note")).hasContent("dear");
    }

    @Test
    void the_weekly_verification_repairs_a_replica_that_was_damaged_silently() throws Exception {
        Path copy = replicatedNote("dear").replicaDirectory().resolve("files/note");
        FileTime time = Files.getLastModifiedTime(copy);
        Files.setLastModifiedTime(Files.writeString(copy, "dead"), time);
        lab.clock.advance(Duration.ofDays(2));
        n1.round();
        assertThat(copy).as("size and time are the same").hasContent("dead");
        lab.clock.advance(Duration.ofDays(5));
        n1.round();
        assertThat(copy).hasContent("dear");
    }

    @Test
    void a_good_file_survives_being_damaged_twice_within_minutes() throws Exception {
        Machine holder = replicatedNote("good");
        replicatedNote("damaged");
        replicatedNote("damaged again");
        assertThat(HomeClusterFixture.files(holder.replicaDirectory().resolve("snapshots")))
                .map(file -> file.substring(file.indexOf('/') + 1))
                .containsExactly("note=good", "note=damaged");
        lab.clock.advance(Duration.ofDays(6));
        n1.round();
        assertThat(HomeClusterFixture.files(holder.replicaDirectory())).anyMatch(file -> file.endsWith("note=good"));
        lab.clock.advance(Duration.ofDays(3));
        holder.replicas.stored().pruneAll();
        assertThat(HomeClusterFixture.files(holder.replicaDirectory()))
                .allMatch(file -> file.endsWith("note=damaged again"));
    }

    @Test
    void a_home_that_does_not_fit_leaves_nothing_behind_and_does_not_stop_the_others() throws Exception {
        UserId ben = new UserId("ben");
        Machine holder = replicatedNote("small");
        for (Machine machine : lab.nodes()) machine.freeSpace = () -> 20.5;
        Files.write(n1.home().resolve("large"), new byte[(int) (2 * DiskReserve.LARGE_TRANSFER_BYTES)]);
        n1.writeInSession("note", "changed");
        n1.writeInSession(ben, "note", "of ben");
        lab.replicate(n1);
        assertThat(n1.problems()).singleElement().asString().contains("the files of ada to", "do not fit");
        Await.until("the cleanup", () -> holder.replicas.stored().tryLock(ADA));
        holder.replicas.stored().unlock(ADA);
        assertThat(HomeClusterFixture.files(holder.replicaDirectory())).containsExactly("files/note=small");
        int replicasOfBen = 0;
        for (Machine machine : lab.nodes())
            if (machine.replicas.inventory().of(ben).isPresent()) replicasOfBen++;
        assertThat(replicasOfBen).isOne();

        Files.delete(n1.home().resolve("large"));
        lab.replicate(n1);
        assertThat(holder.replicaDirectory().resolve("files/note")).hasContent("changed");
        assertThat(n1.problems()).isEmpty();
    }

    @Test
    void a_home_that_no_node_takes_is_reported() throws Exception {
        n1.writeInSession("note", "dear");
        lab.cutOff(n1);
        n1.round();
        assertThat(n1.problems())
                .containsExactly("could not replicate the files of ada to a second node: could not reach any"
                        + " other node that stores replicas");
    }

    @Test
    void an_idle_home_whose_replica_is_unreachable_is_reported_and_later_replicated_elsewhere() throws Exception {
        Machine holder = replicatedNote("dear");
        n1.round();
        lab.cutOff(holder);
        n1.round();
        assertThat(n1.problems()).as("a reboot is no problem").isEmpty();
        lab.clock.advance(Duration.ofMinutes(6));
        n1.round();
        assertThat(n1.problems())
                .containsExactly("the files of ada on n1 have no replica on any node that is responding");
        lab.clock.advance(Duration.ofMinutes(10));
        lab.settle();
        assertThat(lab.replicaNode()).isNotSameAs(holder);
        assertThat(n1.problems()).isEmpty();
    }

    @Test
    void the_alerts_do_not_wait_for_a_joining_node() {
        Machine n2 = lab.node(2);
        TestJoins joins = new TestJoins();
        joins.connections.put(new NodeId("00000000000000ff"), Duration.ZERO);
        joins.afterWait(joins.connections::clear);
        var nodes = new WaitingNodes(n2::at, n2.board::current, joins.joinWait(n2.board::current, lab.clock));
        new OtherNodesHomeProblems(n2.registry, n2.board, nodes).activeAlerts();
        assertThat(joins.hasWaited()).isFalse();
    }

    @Test
    void every_node_shows_the_problems_of_the_others() throws Exception {
        Machine n2 = lab.node(2);
        AlertSource atN2 = new OtherNodesHomeProblems(n2.registry, n2.board, n2::at);
        n1.replicas.start(n1.replicator);
        n1.writeInSession("note", "dear");
        for (Machine machine : lab.nodes()) machine.freeSpace = () -> 10;
        lab.replicate(n1);
        assertThat(atN2.activeAlerts())
                .singleElement()
                .extracting(Alert::what)
                .asString()
                .contains("ada", "n3: less than 20%");
        lab.cutOff(n1);
        assertThat(atN2.activeAlerts())
                .extracting(Alert::what)
                .containsExactly(
                        "the files of ada are on n1, which is not responding, and no other node has a replica");
    }

    @Test
    void only_the_node_with_the_home_can_replace_or_recover_the_replica() throws Exception {
        Machine holder = replicatedNote("dear");
        Machine third = lab.other(n1, holder);
        assertThat(holder.replicas.receive(new Offer(ADA, HomeLabel.NONE, false), third.id))
                .isInstanceOf(Answer.Refused.class);
        assertThat(holder.replicas.recover(ADA, third.id)).isInstanceOf(Answer.Refused.class);
        assertThat(holder.replicas.receive(new Offer(ADA, HomeLabel.NONE, true), n1.id))
                .isInstanceOf(Answer.Refused.class);
        assertThat(n1.replicas.receive(new Offer(ADA, HomeLabel.NONE, true), third.id))
                .isInstanceOf(Answer.Refused.class);
        assertThat(holder.replicas.receive(new Offer(ADA, HomeLabel.NONE, false), n1.id))
                .isInstanceOf(Answer.Done.class);
    }

    @Test
    void a_home_that_moved_to_the_node_with_its_replica_gets_another_replica() throws Exception {
        Machine second = replicatedNote("dear");
        assertThat(second.move(true).reason()).isEmpty();
        lab.settle();
        assertThat(lab.replicaNode()).isNotSameAs(second);
        assertThat(lab.filesOf(ADA)).containsExactly("note=dear");
    }
}
