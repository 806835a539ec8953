package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;
import static org.carrel.feature.homes.service.HomeClusterFixture.LIMITS;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.base.Alert;
import org.carrel.cluster.view.View;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.UserId;
import org.carrel.launch.storage.ReplicaFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the earlier versions that a single machine keeps.
class LocalSnapshotsTest {
    private HomeClusterFixture cluster;
    private HomeClusterFixture.Machine node;
    private LocalSnapshots snapshots;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        cluster = new HomeClusterFixture(root);
        node = cluster.node(1);
        node.board.publish(new View(1, Map.of(), Map.of(), List.of(), Map.of()));
        createSnapshots();
        node.homes.onUse(snapshots::schedule);
    }

    private void restart() {
        snapshots.close();
        createSnapshots();
        snapshots.resume();
    }

    private void createSnapshots() {
        createSnapshots(node.files);
    }

    private void createSnapshots(ReplicaFiles files) {
        DiskReserve reserve = new DiskReserve(20, () -> node.freeSpace.freePercent());
        snapshots = new LocalSnapshots(
                new LocalSnapshots.Parts(
                        node.homes, node.launcher.copies(), files, LIMITS, reserve, node.board, cluster.clock),
                Optional.of(node.replicas),
                node.disk);
    }

    @AfterEach
    void close() throws IOException {
        snapshots.close();
        cluster.close();
    }

    @Test
    void a_pending_snapshot_and_its_alert_survive_a_restart() throws Exception {
        node.writeInSession("note", "first");
        node.freeSpace = () -> 10;
        assertThat(snapshots.isPaused(ADA)).isTrue();
        round();
        restart();
        assertThat(snapshots.activeAlerts()).hasSize(1);
        node.freeSpace = () -> 50;
        round();
        assertThat(savedTexts()).containsExactly("first");
        assertThat(snapshots.isPaused(ADA)).isFalse();
        node.freeSpace = () -> 10;
        restart();
        assertThat(snapshots.activeAlerts()).isEmpty();
    }

    @Test
    void versions_are_saved_only_after_use_and_remain_when_other_nodes_join() throws Exception {
        for (String text : List.of("first", "second")) {
            node.writeInSession("note", text);
            round();
        }
        round();
        assertThat(savedTexts()).containsExactly("second", "first");
        cluster.settle();
        assertThat(cluster.replicaNode()).isNotSameAs(node);
        assertThat(savedTexts()).containsExactly("first", "second");
        assertThat(cluster.filesOf(ADA)).containsExactly("note=second");
    }

    @Test
    void a_change_that_keeps_the_size_and_time_of_a_file_is_saved() throws Exception {
        node.writeInSession("note", "one");
        round();
        Path note = node.home(ADA).resolve("note");
        FileTime time = Files.getLastModifiedTime(note);
        node.writeInSession("note", "two");
        Files.setLastModifiedTime(note, time);
        snapshots.schedule(ADA);
        round();
        assertThat(savedTexts()).containsExactlyInAnyOrder("one", "two");
    }

    @Test
    void an_unchanged_home_gets_no_snapshot_even_after_a_restart() throws Exception {
        node.writeInSession("note", "first");
        round();
        snapshots.schedule(ADA);
        restart();
        round();
        assertThat(savedTexts()).containsExactly("first");
    }

    @Test
    void a_confirmed_copy_has_the_time_at_which_the_walk_started() throws Exception {
        node.writeInSession("note", "first");
        round();
        snapshots.schedule(ADA);
        node.duringWalk = () -> cluster.clock.advance(Duration.ofSeconds(90));
        round();
        assertThat(node.replica().orElseThrow().at())
                .isEqualTo(cluster.clock.instant().minusSeconds(90));
    }

    @Test
    void a_copy_stops_at_the_disk_reserve_and_is_retried() throws Exception {
        node.writeInSession("note", "x".repeat(4 << 20));
        AtomicInteger free = new AtomicInteger(20);
        node.freeSpace = free::getAndDecrement;
        round();
        assertThat(savedTexts()).isEmpty();
        assertThat(snapshots.activeAlerts().getFirst().what()).contains("less than 20%");
        node.freeSpace = () -> 50;
        round();
        assertThat(savedTexts()).hasSize(1);
        assertThat(snapshots.activeAlerts()).isEmpty();
    }

    @Test
    void a_small_change_to_a_large_file_stops_at_the_disk_reserve() throws Exception {
        node.writeInSession("note", "x".repeat(4 << 20));
        round();
        node.writeInSession("note", "x".repeat(4 << 20) + "y");
        node.freeSpace = new AtomicInteger(20)::getAndDecrement;
        round();
        assertThat(snapshots.activeAlerts()).hasSize(1);
        assertThat(savedTexts()).hasSize(1);
    }

    @Test
    void a_hand_over_does_not_include_earlier_versions() throws Exception {
        node.writeInSession("note", "first");
        round();
        node.writeInSession("note", "second");
        cluster.users.replace("ada");
        node.caretaker.runRound();
        cluster.users.handOver("ada", "ben");
        cluster.settle();
        assertThat(cluster.filesOf(new UserId("ben"))).containsExactly("note=second");
    }

    @Test
    void an_alert_reports_unreadable_files_until_a_copy_is_complete() throws Exception {
        snapshots.close();
        createSnapshots(reportingUnreadableFiles());
        node.writeInSession("note", "first");
        snapshots.schedule(ADA);
        round();
        restart();
        assertThat(snapshots.activeAlerts()).extracting(Alert::key).containsExactly("files.snapshot-incomplete");
        assertThat(snapshots.isPaused(ADA)).isFalse();
        snapshots.schedule(ADA);
        round();
        assertThat(snapshots.activeAlerts()).isEmpty();
    }

    /// The tests may run as root, who can read every file.
    private ReplicaFiles reportingUnreadableFiles() {
        return (ReplicaFiles) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicaFiles.class}, (_, method, arguments) -> {
                    Object result = method.invoke(node.launcher.replicas(), arguments);
                    if (method.getName().equals("receive")) {
                        StoredCopy copy = node.launcher.copies().find(ADA, StoredCopy.Kind.REPLICA);
                        var transfer = copy.label().transfer().orElseThrow().withMissing("secret");
                        node.launcher.copies().relabel(copy, copy.label().with(transfer));
                    }
                    return result;
                });
    }

    private void round() throws Exception {
        cluster.clock.advance(LIMITS.interval().multipliedBy(10));
        snapshots.runRound();
    }

    private List<String> savedTexts() throws IOException {
        return HomeClusterFixture.files(node.replicaDirectory()).stream()
                .map(it -> it.substring(it.indexOf('=') + 1))
                .toList();
    }
}
