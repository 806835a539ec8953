package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;
import static org.carrel.support.Needs.Thing.RSYNC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.api.HomeAdditions;
import org.carrel.feature.homes.service.HomeClusterFixture.Machine;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a home directory belongs to an account rather than to a user name.
@Needs(RSYNC)
class HomeOwnershipTest {
    private static final UserId BEN = new UserId("ben");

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

    private Machine replicatedSecret() throws Exception {
        n1.writeInSession("exam", "draft");
        lab.replicate(n1);
        n1.writeInSession("exam", "answers");
        lab.replicate(n1);
        return lab.replicaNode();
    }

    @Test
    void the_home_the_replica_and_stray_directories_of_a_removed_user_are_set_aside() throws Exception {
        Machine holder = replicatedSecret();
        Machine third = lab.other(n1, holder);
        Files.writeString(Files.createDirectories(third.home()).resolve(".history"), "stray");
        lab.settle();

        lab.users.remove("ada");
        lab.settle();
        assertThat(List.of(n1.home(), third.home(), holder.replicaDirectory())).allMatch(Files::notExists);
        assertThat(n1.registry.of(ADA)).isEmpty();
        assertThat(HomeClusterFixture.files(n1.home().getParent()))
                .anyMatch(file -> file.matches("\\.aside\\.ada\\..*/exam=answers"));
        assertThat(HomeClusterFixture.files(holder.home().getParent()))
                .anyMatch(file -> file.matches("\\.aside\\.ada\\..*/exam=draft"));
        for (Machine machine : lab.nodes()) assertThat(machine.problems()).isEmpty();
    }

    @Test
    void a_newcomer_gets_an_empty_home_and_a_replica_of_their_own() throws Exception {
        replicatedSecret();
        lab.users.replace("ada");
        lab.settle();
        n1.writeInSession("hello", "new");
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("hello=new");
        assertThat(HomeClusterFixture.files(lab.replicaNode().replicaDirectory()))
                .containsExactly("files/hello=new");
    }

    @Test
    void a_newcomer_can_neither_start_nor_restore_before_the_files_are_set_aside() throws Exception {
        Machine holder = replicatedSecret();
        lab.users.replace("ada");
        for (Machine machine : List.of(n1, holder))
            assertThatThrownBy(() -> machine.launcher.awaitHome(ADA)).hasMessageContaining("files of another account");
        assertThat(holder.replica()).isEmpty();
        assertThat(holder.replicas.restore(ADA)).isInstanceOf(Answer.Refused.class);
    }

    /// After a partition, a node can learn the home's new location before it learns that the name has a new account.
    @Test
    void a_return_that_was_queued_before_the_removal_gives_the_newcomer_nothing() throws Exception {
        n1.writeInSession("exam", "answers");
        lab.syncNodes();
        var copies = n1.launcher.copies();
        copies.hold(copies.find(ADA, StoredCopy.Kind.HOME), false);
        StoredCopy queued = copies.all().stream()
                .filter(it -> it.kind() == StoredCopy.Kind.HELD)
                .findFirst()
                .orElseThrow();
        lab.users.replace("ada");
        Machine n2 = lab.node(2);
        n2.writeInSession("hello", "new");
        lab.syncNodes();

        Throwable refusal = catchThrowable(() -> n1.replicator.sendBack(queued, ADA, n2.homes.me()));

        assertThat(lab.filesOf(ADA)).containsExactly("hello=new");
        assertThat(refusal).hasMessageContaining("do not belong");
    }

    /// A home without a label was written by an earlier version.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_node_that_was_off_during_the_removal_gives_the_newcomer_nothing(boolean hasLabel) throws Exception {
        n1.writeInSession("exam", "answers");
        if (!hasLabel) Files.delete(n1.home().resolveSibling(".labels/ada"));
        lab.syncNodes();
        lab.cutOff(n1);
        lab.users.replace("ada");
        lab.node(2).writeInSession("hello", "new");
        lab.settle();

        n1 = n1.restart();
        lab.settle();
        assertThat(n1.home()).doesNotExist();
        assertThat(n1.move(true).reason()).isEmpty();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("hello=new");
    }

    @Test
    void a_restored_backup_gives_the_newcomer_nothing() throws Exception {
        n1.writeInSession("exam", "answers");
        byte[] backup = n1.backUpHome();
        lab.users.replace("ada");
        lab.settle();
        n1.writeInSession("hello", "new");
        lab.settle();

        n1 = n1.replaceDisk();
        n1.restoreHome(backup);
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("hello=new");
    }

    /// The location that wins the merge is that of n1, whichever account loses the name.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void two_accounts_with_one_name_from_a_partition_each_keep_their_own_files(int nodeOfLoser) throws Exception {
        lab.cutOff(n1);
        lab.node(nodeOfLoser).writeInSession("diary", "of the account that loses the name");
        lab.users.rename("ada", "ada-2");
        lab.node(3 - nodeOfLoser).writeInSession("diary", "of the account that keeps the name");

        lab.reconnect(n1);
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("diary=of the account that keeps the name");
        assertThat(lab.filesOf(new UserId("ada-2"))).containsExactly("diary=of the account that loses the name");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ada", "ben"})
    void a_hand_over_makes_the_files_the_home_of_a_user_who_has_none(String heir) throws Exception {
        replicatedSecret();
        lab.users.replace("ada");
        lab.settle();
        lab.users.handOver("ada", heir);
        lab.settle();
        assertThat(lab.filesOf(new UserId(heir))).containsExactly("exam=answers");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void a_hand_over_adds_the_files_once_to_an_existing_home(int node) throws Exception {
        replicatedSecret();
        lab.node(node).writeInSession(BEN, "own", "of ben");
        lab.users.remove("ada");
        lab.settle();
        lab.users.handOver("ada", "ben");
        lab.settle();
        assertThat(lab.filesOf(BEN)).containsExactly("from n1/exam=answers", "own=of ben");
        for (Machine machine : lab.nodes()) {
            assertThat(machine.replicas.returnedFiles()).isEmpty();
            assertThat(machine.replicas.inventory().returned()).isEmpty();
        }
    }

    @Test
    void an_immediate_hand_over_to_a_namesake_sets_the_files_aside_so_that_the_uid_can_change() throws Exception {
        Machine holder = replicatedSecret();
        lab.users.replace("ada");
        lab.users.handOverOwnedOnly("ada");
        holder.caretaker.runRound();
        assertThat(holder.launcher.copies().find(ADA, StoredCopy.Kind.REPLICA).exists())
                .isFalse();
        lab.settle();
        assertThat(lab.filesOf(ADA)).containsExactly("exam=answers");
    }

    @Test
    void the_files_of_an_account_that_no_node_knows_are_set_aside_after_a_while() throws Exception {
        n1.writeInSession("exam", "answers");
        lab.users.forget("ada");
        n1.caretaker.runRound();
        assertThat(n1.home()).as("the account may still arrive").exists();
        lab.clock.advance(Duration.ofMinutes(3));
        n1.caretaker.runRound();
        assertThat(n1.home()).doesNotExist();
    }

    @Test
    void shared_homes_are_set_aside_once_and_handed_over() throws Exception {
        HomeReconciler first = onSharedHomes();
        HomeReconciler second = onSharedHomes();
        Files.writeString(Files.createDirectories(n1.home()).resolve("exam"), "answers");
        first.runRound();
        StoredCopy asSecondSawIt = n1.launcher.copies().find(ADA, StoredCopy.Kind.HOME);

        lab.users.replace("ada");
        first.runRound();
        n1.writeInSession("hello", "new");
        assertThat(n1.launcher.copies().hold(asSecondSawIt, true)).isFalse();
        second.runRound();
        assertThat(HomeClusterFixture.files(n1.home())).containsExactly("hello=new");

        lab.users.handOver("ada");
        second.runRound();
        first.runRound();
        assertThat(HomeClusterFixture.files(n1.home())).containsExactly("from n1/exam=answers", "hello=new");
    }

    private HomeReconciler onSharedHomes() {
        return new HomeReconciler(
                new HomeReconciler.Parts(
                        n1.name,
                        Optional.empty(),
                        Optional.empty(),
                        lab.users,
                        n1.launcher.copies(),
                        n1.board,
                        lab.clock,
                        HomeAdditions.UNWATCHED),
                Duration.ofDays(1));
    }
}
