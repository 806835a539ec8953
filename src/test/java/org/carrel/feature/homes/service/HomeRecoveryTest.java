package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;
import static org.carrel.feature.homes.service.HomeClusterFixture.NOTEBOOK;
import static org.carrel.support.Needs.Thing.RSYNC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeClusterFixture.Machine;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a missing, empty or older home directory never replaces a newer replica, and that no files are lost when
/// two copies diverge.
@Needs(RSYNC)
class HomeRecoveryTest {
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

    private Machine replicated(String file, String text) throws Exception {
        n1.writeInSession(file, text);
        lab.replicate(n1);
        return lab.replicaNode();
    }

    @Test
    void a_node_with_a_new_disk_starts_no_session_until_the_replica_has_become_the_home() throws Exception {
        Machine holder = replicated("thesis", "dear");
        n1 = n1.replaceDisk();
        lab.cutOff(n1);
        n1.isCutOff = false;
        n1.endSession();
        assertThat(n1.registry.of(ADA)).as("the store has not caught up").isEmpty();
        assertThat(n1.homes.awaitChecked(NOTEBOOK)).isFalse();

        lab.syncNodes();
        n1.round();
        assertThat(n1.homes.awaitChecked(NOTEBOOK)).isTrue();
        assertThat(n1.homes.homeProblem(NOTEBOOK).orElseThrow().text()).contains("is on " + holder.name);
        assertThat(n1.problems()).singleElement().asString().contains("ada", "recovered from the replica");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");
        assertThat(lab.replicaNode().replicaDirectory().resolve("files/thesis")).hasContent("dear");
    }

    @Test
    void a_home_that_was_emptied_is_recovered() throws Exception {
        replicated("thesis", "dear");
        Files.delete(n1.home().resolve("thesis"));
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");
    }

    @Test
    void an_empty_home_in_use_does_not_replace_its_replica() throws Exception {
        Machine holder = replicated("thesis", "dear");
        n1.startSession();
        Files.delete(n1.home().resolve("thesis"));
        lab.replicate(n1);
        assertThat(n1.registry.isHere(ADA)).isTrue();
        assertThat(holder.replicaDirectory().resolve("files/thesis")).hasContent("dear");
    }

    @Test
    void a_directory_that_a_session_created_in_place_of_a_lost_home_does_not_replace_the_replica() throws Exception {
        replicated("thesis", "dear");
        Files.move(n1.home(), n1.disk.resolve("lost"));
        n1.startSession();
        n1.writeInSession("new", "written since");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear", "new=written since");
    }

    /// Version 0.5.0 ran a published app with storage on any node, so several nodes can have some of its files.
    @Test
    void unrecorded_storage_is_collected_on_one_node() throws Exception {
        Owner storage = Owner.Role.STORAGE.of("survey");
        for (int number : List.of(1, 2)) {
            Machine node = lab.node(number);
            node.launcher.awaitHome(storage);
            Files.writeString(node.home(storage).resolve("answers"), "x".repeat(number));
        }
        lab.settle();
        assertThat(lab.filesOf(storage)).extracting(file -> file.split("=")[1]).containsExactlyInAnyOrder("x", "xx");
    }

    /// A backup of an earlier version has no label.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_replica_replaces_a_home_from_an_older_backup_whose_files_are_returned(boolean hasLabel) throws Exception {
        n1.writeInSession("deleted on tuesday", "only in the backup");
        replicated("thesis", "monday");
        byte[] backup = n1.backUpHome();
        Files.delete(n1.home().resolve("deleted on tuesday"));
        n1.writeInSession("chapter2", "new");
        replicated("thesis", "tuesday");

        n1 = n1.replaceDisk();
        n1.restoreHome(hasLabel ? backup : Arrays.copyOfRange(backup, 1024, backup.length));
        lab.settle();
        assertThat(lab.filesOf(ADA))
                .containsExactly(
                        "chapter2=new",
                        "from n1/deleted on tuesday=only in the backup",
                        "from n1/thesis=monday",
                        "thesis=tuesday");
    }

    @Test
    void a_backup_does_not_overwrite_files_that_were_replicated_from_a_full_disk() throws Exception {
        replicated("thesis", "monday");
        byte[] backup = n1.backUpHome();
        n1.isDiskFull = true;
        replicated("chapter2", "new");

        n1 = n1.replaceDisk();
        n1.restoreHome(backup);
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/chapter2=new", "thesis=monday");
    }

    @Test
    void replication_continues_normally_when_a_full_disk_has_room_again() throws Exception {
        replicated("thesis", "monday");
        n1.isDiskFull = true;
        replicated("thesis", "tuesday");
        replicated("thesis", "wednesday");
        n1.isDiskFull = false;
        Machine holder = replicated("thesis", "thursday");
        lab.settle();
        assertThat(HomeClusterFixture.files(n1.home())).containsExactly("thesis=thursday");
        assertThat(holder.replicaDirectory().resolve("files/thesis")).hasContent("thursday");
    }

    @Test
    void a_home_from_a_backup_that_is_newer_than_the_replica_stays_the_home() throws Exception {
        Machine holder = replicated("thesis", "monday");
        n1.writeInSession("thesis", "tuesday");
        byte[] backup = n1.backUpHome();
        n1 = n1.replaceDisk();
        n1.restoreHome(backup);
        lab.settle();
        assertThat(HomeClusterFixture.files(n1.home())).containsExactly("thesis=tuesday");
        assertThat(holder.replicaDirectory().resolve("files/thesis")).hasContent("tuesday");
    }

    @Test
    void a_newer_unreachable_replica_is_returned_even_after_the_home_passes_its_generation() throws Exception {
        replicated("thesis", "monday");
        byte[] backup = n1.backUpHome();
        Machine holder = replicated("thesis", "tuesday");
        lab.cutOff(holder);
        n1 = n1.replaceDisk();
        n1.restoreHome(backup);
        for (String day : List.of("wednesday", "thursday", "friday")) replicated("notes", day);

        lab.reconnect(holder);
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=tuesday", "notes=friday", "thesis=monday");
    }

    @Test
    void the_node_with_the_replica_refuses_an_older_home_by_itself() throws Exception {
        replicated("thesis", "monday");
        HomeLabel monday = n1.launcher.copies().find(ADA, Kind.HOME).label();
        Machine holder = replicated("thesis", "tuesday");
        assertThat(holder.replicas.receive(new ReplicaService.Offer(ADA, monday, false), n1.id))
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        no -> assertThat(no.reason().text()).contains("is newer"));
    }

    @Test
    void a_missing_home_waits_for_a_node_that_may_have_the_replica() throws Exception {
        Machine holder = replicated("thesis", "dear");
        n1 = n1.replaceDisk();
        lab.cutOff(holder);
        lab.settle();
        assertThat(n1.homes.homeProblem(NOTEBOOK).orElseThrow().text()).contains("is missing on n1");
        assertThat(n1.problems()).singleElement().asString().contains("ada", "not responding");
        assertThat(lab.other(n1, holder).move(true).reason()).contains("is missing on n1");

        lab.reconnect(holder);
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");
    }

    @Test
    void an_administrator_can_end_the_wait_and_the_files_still_come_back() throws Exception {
        Machine holder = replicated("thesis", "dear");
        n1 = n1.replaceDisk();
        lab.cutOff(holder);
        lab.settle();
        assertThat(n1.move(false).reason()).isEmpty();
        lab.settle();
        assertThat(n1.homes.homeProblem(NOTEBOOK).map(Message::text)).isEmpty();
        n1.writeInSession("new", "meanwhile");
        lab.settle();

        lab.reconnect(holder);
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear", "new=meanwhile");
    }

    @Test
    void a_missing_home_without_a_replica_is_reported_and_blocks_nobody() throws Exception {
        n1.writeInSession("thesis", "never replicated");
        lab.syncNodes();
        n1 = n1.replaceDisk();
        lab.settle();
        assertThat(n1.problems()).containsExactly("the files of ada are missing on n1 and have no replica");
        assertThat(n1.homes.homeProblem(NOTEBOOK).map(Message::text)).isEmpty();

        assertThat(n1.move(false).reason()).isEmpty();
        lab.settle();
        assertThat(n1.problems()).isEmpty();
        assertThat(n1.home()).isDirectory();
    }

    @Test
    void a_first_home_that_is_about_to_be_created_is_not_taken_for_a_missing_home() throws Exception {
        lab.cutOff(lab.node(3));
        n1.homes.recordStart(NOTEBOOK);
        lab.settle();
        assertThat(n1.problems()).isEmpty();
        assertThat(n1.homes.homeProblem(NOTEBOOK).map(Message::text)).isEmpty();
    }

    @Test
    void the_user_keeps_both_homes_created_during_a_partition_and_administrators_are_alerted() throws Exception {
        Machine n2 = lab.node(2);
        lab.cutOff(n1);
        n1.writeInSession("left", "written on n1");
        n2.writeInSession("right", "written on n2");
        lab.replicate(n2);
        n2.writeInSession("right", "written on n2 and never replicated");

        lab.reconnect(n1);
        lab.settle();
        assertThat(lab.filesOf(ADA)).contains("from n2/right=written on n2 and never replicated", "left=written on n1");
        assertThat(n1.problems()).singleElement().asString().startsWith("the files of ada differed between n2 and n1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void after_a_move_without_files_the_old_node_returns_its_files(boolean hasReplica) throws Exception {
        n1.writeInSession("thesis", "dear");
        if (hasReplica) lab.replicate(n1);
        lab.syncNodes();
        lab.cutOff(n1);
        Machine n3 = lab.node(3);
        assertThat(n3.move(false).reason()).isEmpty();
        n3.writeInSession("new", "meanwhile");
        lab.settle();

        n1 = n1.restart();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear", "new=meanwhile");
        assertThat(n1.home()).doesNotExist();
    }

    @Test
    void a_home_of_an_earlier_version_is_returned_too() throws Exception {
        Files.writeString(Files.createDirectories(n1.home()).resolve("thesis"), "dear");
        n1.registry.merge(HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(n1.name, 1)));
        lab.syncNodes();
        lab.cutOff(n1);
        lab.node(3).move(false);
        n1 = n1.restart();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear");
    }

    @Test
    void a_directory_that_never_was_the_home_is_left_alone() throws Exception {
        replicated("thesis", "dear");
        Path stray = Files.createDirectories(lab.node(2).home());
        Files.writeString(stray.resolve(".cache"), "of an app without files");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");
        assertThat(stray.resolve(".cache")).exists();
    }

    @Test
    void a_move_takes_the_files_of_a_home_that_the_target_does_not_know_yet() throws Exception {
        Machine n3 = lab.node(3);
        n3.round();
        n3.writeInSession("thesis", "dear");
        assertThat(n1.move(true).state()).isEqualTo(HomeService.Move.State.DONE);
        assertThat(HomeClusterFixture.files(n1.home())).containsExactly("thesis=dear");
    }

    @Test
    void a_move_is_refused_if_an_unreachable_node_may_have_the_home() throws Exception {
        lab.cutOff(lab.node(3));
        lab.node(3).writeInSession("thesis", "dear");
        assertThat(n1.homeService.fetch(ADA, true))
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        no -> assertThat(no.reason().text()).contains("n3, which is not responding"));
        assertThat(n1.registry.of(ADA)).isEmpty();
    }

    @Test
    void a_move_of_a_home_that_has_just_gone_missing_fails() throws Exception {
        replicated("thesis", "dear");
        Files.move(n1.home(), n1.disk.resolve("lost"));
        assertThat(lab.node(3).move(true).reason()).contains("is missing on n1");
        assertThat(n1.registry.isHere(ADA)).isTrue();
    }

    @Test
    void files_that_cannot_be_returned_are_reported_and_returned_later() throws Exception {
        n1.writeInSession("thesis", "dear");
        lab.syncNodes();
        Machine n3 = lab.node(3);
        n3.move(false);
        n3.freeSpace = () -> 1;
        lab.settle();
        assertThat(n1.problems()).isEmpty();
        lab.clock.advance(Duration.ofMinutes(2));
        n1.round();
        assertThat(n1.problems()).singleElement().asString().startsWith("could not return the files of ada");

        n3.freeSpace = () -> 50;
        lab.clock.advance(Duration.ofMinutes(2));
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("from n1/thesis=dear");
        assertThat(n1.problems()).isEmpty();
    }

    @Test
    void a_home_is_not_replicated_while_it_is_being_moved() throws Exception {
        Machine holder = replicated("thesis", "monday");
        n1.writeInSession("thesis", "tuesday");
        HomeLabel before = holder.replica().orElseThrow().label();
        assertThat(n1.homeService.open(HomeService.Order.ofArchive(ADA, lab.other(n1, holder).name)))
                .isInstanceOf(Answer.Done.class);
        lab.replicate(n1);
        assertThat(holder.replica().orElseThrow().label())
                .as("a newer replica would undo the move")
                .isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_later_directory_on_the_former_node_of_a_recovered_home_is_left_alone(boolean restarts) throws Exception {
        replicated("thesis", "dear");
        n1 = n1.replaceDisk();
        lab.settle();
        Path stray = directoryOfAnAppWithoutFiles();
        if (restarts) n1 = n1.restart();
        lab.settle();
        assertThat(stray).exists();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");
    }

    @Test
    void a_home_survives_the_loss_of_the_disk_just_after_it_has_moved_to_its_replica() throws Exception {
        Machine holder = replicated("thesis", "dear");
        assertThat(holder.move(true).reason()).isEmpty();

        holder.replaceDisk();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");
    }

    @Test
    void a_later_directory_on_the_former_node_of_a_moved_home_is_left_alone() throws Exception {
        replicated("thesis", "dear");
        n1 = n1.restart();
        lab.settle();
        assertThat(lab.node(3).move(true).reason()).isEmpty();
        Path stray = directoryOfAnAppWithoutFiles();
        lab.settle();
        assertThat(stray).exists();
        assertThat(lab.filesOf(ADA)).containsExactly("thesis=dear");
    }

    private Path directoryOfAnAppWithoutFiles() throws IOException {
        Path file = Files.writeString(Files.createDirectory(n1.home()).resolve(".cache"), "scratch");
        StoredCopies copies = n1.launcher.copies();
        copies.relabel(copies.find(ADA, Kind.HOME), HomeLabel.NONE.with(lab.users.idOf(ADA)));
        return file;
    }
}
