package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.homes.service.HomeClusterFixture.ADA;
import static org.carrel.support.Needs.Thing.RSYNC;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.DrainInfo;
import org.carrel.api.DrainItem;
import org.carrel.base.Alert;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.feature.homes.service.HomeClusterFixture.Machine;
import org.carrel.launch.GroupFolder;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what leaves a node that is being evacuated, and when the node counts as removable.
@Needs(RSYNC)
class EvacuationTest {
    /// The fixture's views lack the nodes' reports, which an evacuation needs.
    private final ViewPublisher views = new ViewPublisher();

    private HomeClusterFixture lab;
    private Machine n1;
    private EvacuationMoves moves;
    private boolean isDrained = true;
    private List<GroupFolder> folders = List.of();
    private Optional<String> reasonNotToMove = Optional.empty();

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        lab = new HomeClusterFixture(root);
        n1 = lab.node(1);
        n1.writeInSession("note", "first");
    }

    @AfterEach
    void close() throws IOException {
        lab.close();
        views.close();
    }

    private static OtherNode up(Machine machine) {
        return TestMembers.withVersion(machine.name.value().charAt(1) - '0', "0.18.0");
    }

    private void see(OtherNode... others) {
        Map<NodeName, OtherNode> byName = new HashMap<>();
        for (OtherNode other : others) byName.put(other.name(), other);
        views.publish(new View(1, Map.of(), Map.of(), List.of(), byName));
    }

    /// The service is not started, so the test runs the rounds.
    private LocalDrainService serviceOf(Machine machine) {
        see(lab.nodes().stream()
                .filter(it -> it != machine)
                .map(EvacuationTest::up)
                .toArray(OtherNode[]::new));
        moves = new EvacuationMoves(machine.homes, _ -> Map.of(), views, machine::at, lab.clock);
        var copies = new RemainingCopies(
                machine.homes, Optional.of(machine.replicas), machine.launcher.copies(), views, machine::at);
        var users = new WaitingUsers(machine.homes, () -> reasonNotToMove, _ -> false, views);
        return new LocalDrainService(
                partsOf(machine), Optional.of(new LocalDrainService.Storage(moves, copies, users)));
    }

    private LocalDrainService.Parts partsOf(Machine machine) {
        return new LocalDrainService.Parts(
                machine.name,
                machine.disk.resolve("home/evacuation"),
                () -> isDrained,
                () -> folders,
                views,
                lab.clock);
    }

    private void finishMoves() throws Exception {
        Await.until("the end of the moves", () -> !moves.runRound(Set.of()));
        lab.syncNodes();
    }

    @Test
    void a_node_is_removable_only_after_its_home_and_the_resulting_replica_have_left() throws Exception {
        lab.replicate(n1);
        Machine holder = lab.replicaNode();
        LocalDrainService service = serviceOf(n1);
        assertThat(service.evacuate().homes()).isEqualTo(1);
        finishMoves();
        assertThat(lab.homeNode(ADA)).isSameAs(holder);
        assertThat(service.status())
                .returns(1, DrainInfo::replicas)
                .returns(true, DrainInfo::busy)
                .returns(false, DrainInfo::removable);
        holder.round();
        assertThat(lab.other(n1, holder).replica()).isPresent();
        assertThat(service.status().removable()).isTrue();
        assertThat(lab.filesOf(ADA)).contains("note=first");
    }

    @Test
    void a_home_that_left_no_replica_behind_keeps_its_node_until_it_has_one() throws Exception {
        lab.replicate(n1);
        Machine holder = lab.replicaNode();
        LocalDrainService service = serviceOf(n1);
        service.evacuate();
        assertThat(holder.move(true).state()).isEqualTo(HomeService.Move.State.DONE);
        lab.syncNodes();
        assertThat(n1.replica()).isEmpty();
        assertThat(service.status()).returns(1, DrainInfo::replicas).returns(false, DrainInfo::removable);
        holder.round();
        assertThat(service.status().removable()).isTrue();
    }

    @Test
    void a_former_home_keeps_its_node_while_the_new_home_node_does_not_respond() throws Exception {
        lab.replicate(n1);
        Machine holder = lab.replicaNode();
        LocalDrainService service = serviceOf(n1);
        service.evacuate();
        finishMoves();
        holder.round();
        lab.cutOff(holder);
        assertThat(service.status().removable()).isFalse();
    }

    @Test
    void the_only_replica_keeps_its_node_while_the_home_node_reports_missing_files() throws Exception {
        lab.replicate(n1);
        LocalDrainService service = serviceOf(lab.replicaNode());
        see(up(n1));
        Message missing = Message.of("files.recovery-failed", "the files are missing");
        n1.replicas.start(() -> List.of(new Alert(missing, "Check the disk", Alert.Severity.ERROR, "ada", false)));
        assertThat(service.evacuate().removable()).isFalse();
    }

    @Test
    void the_replica_of_an_idle_home_leaves_in_the_next_round() throws Exception {
        lab.replicate(n1);
        Machine holder = lab.replicaNode();
        LocalDrainService service = serviceOf(holder);
        assertThat(service.evacuate().removable()).isFalse();
        n1.round();
        assertThat(service.status().removable()).isTrue();
    }

    @Test
    void the_only_replica_keeps_its_node_while_the_other_node_lacks_the_home() throws Exception {
        lab.replicate(n1);
        LocalDrainService service = serviceOf(lab.replicaNode());
        see(up(n1));
        Path away = Files.move(n1.home(), n1.disk.resolve("unmounted"));
        assertThat(service.evacuate().removable()).isFalse();
        Files.move(away, n1.home());
        assertThat(service.status().removable()).isTrue();
    }

    @Test
    void with_one_other_node_the_report_warns_that_no_replica_remains() throws Exception {
        lab.replicate(n1);
        LocalDrainService service = serviceOf(lab.replicaNode());
        see(up(n1));
        DrainInfo drain = service.evacuate();
        assertThat(drain.removable()).isTrue();
        assertThat(drain.notes()).anyMatch(note -> note.contains("will have no replica"));
    }

    @Test
    void the_only_replica_of_an_unreachable_home_keeps_its_node() throws Exception {
        lab.replicate(n1);
        LocalDrainService service = serviceOf(lab.replicaNode());
        see(up(n1));
        lab.cutOff(n1);
        DrainInfo drain = service.evacuate();
        assertThat(drain.removable()).isFalse();
        assertThat(drain.left()).extracting(DrainItem::kind).containsExactly("replicas");
    }

    @Test
    void no_home_goes_to_a_draining_node_or_an_older_node() throws Exception {
        LocalDrainService service = serviceOf(n1);
        see(TestMembers.draining(2, 1), TestMembers.withVersion(3, "0.17.0"));
        assertThat(moves.runRound(Set.of())).isFalse();
        assertThat(service.evacuate().left())
                .extracting(DrainItem::reason)
                .containsExactly("no other node can take homes");
    }

    @Test
    void a_home_that_keeps_failing_is_named_with_the_cause() throws Exception {
        lab.replicate(n1);
        LocalDrainService service = serviceOf(n1);
        service.evacuate();
        lab.cutOff(n1);
        moves.runRound(Set.of());
        lab.clock.advance(Duration.ofMinutes(1));
        moves.runRound(Set.of());
        DrainItem item = service.status().left().getFirst();
        assertThat(item.names()).containsExactly("ada");
        assertThat(item.reason()).contains("is not responding");
    }

    @Test
    void a_group_folder_keeps_its_node_even_with_shared_homes() throws Exception {
        LocalDrainService service = new LocalDrainService(partsOf(n1), Optional.empty());
        assertThat(service.evacuate().removable()).isTrue();
        folders = List.of(new GroupFolder("lab", true));
        assertThat(service.status().removable()).isFalse();
        assertThat(service.status().left().getFirst().remedy()).contains("folders.lab.node");
    }

    @Test
    void an_evacuation_survives_a_restart_but_not_an_undrain() throws Exception {
        new LocalDrainService(partsOf(n1), Optional.empty()).evacuate();
        try (LocalDrainService restarted = new LocalDrainService(partsOf(n1), Optional.empty())) {
            restarted.start();
            assertThat(restarted.status().evacuating()).isTrue();
            isDrained = false;
            restarted.end();
        }
        isDrained = true;
        try (LocalDrainService restarted = new LocalDrainService(partsOf(n1), Optional.empty())) {
            restarted.start();
            assertThat(restarted.status().evacuating()).isFalse();
        }
    }

    @Test
    void a_node_that_has_just_started_waits_for_the_other_nodes_before_it_gives_up() throws Exception {
        try (LocalDrainService service = serviceOf(n1)) {
            see(TestMembers.draining(2, 1), TestMembers.withVersion(3, "0.17.0"));
            service.start();
            assertThat(service.evacuate().busy()).isTrue();
            lab.clock.advance(Duration.ofMinutes(1));
            assertThat(service.status()).returns(false, DrainInfo::busy).returns(false, DrainInfo::removable);
        }
    }

    @Test
    void a_plain_drain_warns_against_a_shutdown_only_if_the_node_has_homes() throws Exception {
        LocalDrainService service = serviceOf(n1);
        assertThat(service.status().notes().getFirst()).contains("cannot work while n1 is off", "n1 --evacuate");
        assertThat(service.outlookOf(new NodeName("n2")).notes()).isEmpty();
    }

    @Test
    void a_plain_drain_names_the_waiting_users_only_if_their_homes_stay() throws Exception {
        LocalDrainService service = serviceOf(n1);
        assertThat(service.status().waiting()).isEmpty();
        assertThat(service.status().notes()).anyMatch(note -> note.contains("continue on other nodes"));
        reasonNotToMove = Optional.of("the setting is off");
        DrainItem item = service.status().waiting().getFirst();
        assertThat(item.names()).containsExactly("ada");
        assertThat(item.reason()).isEqualTo("the setting is off");
    }
}
