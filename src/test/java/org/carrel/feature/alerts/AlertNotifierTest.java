package org.carrel.feature.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

/// Runs the notifiers of several nodes on replicated stores, with a manually advanced clock. Of the senders,
/// n2 ranks first.
class AlertNotifierTest {
    private static final AlertType DISK = AlertType.error("disk.full", "{free} MiB free", "free up space");
    private static final AlertType APP = AlertType.warning("starts.failed", "{app} failed", "read the log")
            .per("app")
            .clusterWide();
    private static final Alert FULL = DISK.with("free", 1);

    private final TestClock clock = new TestClock();
    private final List<Notification> sent = new ArrayList<>();
    /// The sender, the event and the subject of each message about an outage.
    private final List<String> outages = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    private final class Node {
        final int number = nodes.size() + 1;
        final NodeName name = new NodeName("n" + number);
        final MemoryDisk disk = new MemoryDisk();
        List<Alert> alerts = List.of();
        boolean hasChecked = true;
        boolean isGateway = true;
        boolean isUp = true;
        boolean wantsAlerts = true;
        String version = "test";
        Instant lastSeen = clock.instant();
        Instant startedAt = clock.instant();
        boolean canSend = true;
        ReplicatedStore store;
        Recipient recipient;
        AlertNotifier notifier;

        Node(Alert... initial) throws IOException {
            alerts = List.of(initial);
            nodes.add(this);
            restart();
        }

        void restart() throws IOException {
            startedAt = clock.instant();
            store = Stores.on(disk, clock);
            recipient = new Recipient("ada", "ada@lab.example", wantsAlerts, notification -> {
                if (!canSend) throw new IOException("refused");
                if (notification.event().startsWith("node-"))
                    outages.add(name + " " + notification.event() + " " + notification.node());
                else sent.add(notification);
            });
            notifier = new AlertNotifier(
                    name, URI.create("https://lab.example"), store, List.of(recipient), clock.instant());
            store.joinCluster(() -> isGateway);
        }

        OtherNode asMember() {
            OtherNode up = TestMembers.withVersion(number, version);
            var hint = up.hint()
                    .map(it -> new OtherNode.Hint(
                            NodeFacts.empty(name, version, startedAt, it.facts().capacity()),
                            it.peerAddress(),
                            it.labels(),
                            it.apps(),
                            List.of(),
                            0,
                            it.watches(),
                            Set.of(isGateway ? "gateway" : "agent"),
                            it.homes(),
                            lastSeen));
            return new OtherNode(
                    up.id(), name, up.address(), isUp ? up.state() : OtherNode.State.UNREACHABLE, up.phi(), hint);
        }

        void update() throws Exception {
            Map<NodeName, OtherNode> others = new HashMap<>();
            for (Node other : nodes) if (other != this) others.put(other.name, other.asMember());
            lastSeen = clock.instant();
            List<Alert> all = Stream.concat(alerts.stream(), recipient.activeAlerts().stream())
                    .toList();
            notifier.update(
                    new AlertPoller.Result(all, hasChecked),
                    new View(0, Map.of(), Map.of(), List.of(), others),
                    clock.instant());
        }
    }

    /// All nodes act at the same moment, without knowing what the others do in that round.
    private void runMinutes(int minutes) throws Exception {
        List<Node> up = nodes.stream().filter(it -> it.isUp).toList();
        for (int round = 0; round < 4 * minutes; round++) {
            for (Node from : up)
                for (Node to : up) if (from != to) Stores.send(from.store, from.isGateway, to.store, to.isGateway);
            for (Node node : up) node.update();
            clock.advance(Duration.ofSeconds(15));
        }
    }

    private List<String> subjects() {
        return sent.stream().map(Notification::subject).toList();
    }

    private void interrupt(Node node) throws Exception {
        runMinutes(1);
        node.isUp = false;
        runMinutes(3);
        node.isUp = true;
        runMinutes(3);
    }

    @Test
    void the_sender_of_alerts_reports_an_outage_and_the_recovery_once_each() throws Exception {
        new Node();
        new Node();
        interrupt(new Node());
        assertThat(outages).containsExactly("n2 node-silent n3", "n2 node-back n3");
    }

    @Test
    void an_agent_reports_only_if_no_gateway_can() throws Exception {
        new Node().isGateway = false;
        new Node().isGateway = false;
        interrupt(new Node());
        interrupt(nodes.getFirst());
        assertThat(outages)
                .containsExactly("n2 node-silent n3", "n2 node-back n3", "n3 node-silent n1", "n3 node-back n1");
    }

    @Test
    void an_agent_reports_an_outage_that_started_while_the_gateway_was_off() throws Exception {
        new Node().isGateway = false;
        Node gateway = new Node();
        Node lost = new Node();
        runMinutes(1);
        gateway.isUp = false;
        lost.isUp = false;
        runMinutes(3);
        gateway.restart();
        gateway.isUp = true;
        runMinutes(3);
        lost.isUp = true;
        runMinutes(3);
        assertThat(outages).filteredOn(it -> it.endsWith("n3")).containsExactly("n1 node-silent n3", "n1 node-back n3");
    }

    @Test
    void beside_an_older_node_the_first_name_reports_an_outage() throws Exception {
        new Node();
        new Node();
        new Node().version = "0.17.0";
        interrupt(nodes.getLast());
        assertThat(outages).containsExactly("n1 node-silent n3", "n1 node-back n3");
    }

    @Test
    void undelivered_outages_raise_an_alert_and_arrive_in_order() throws Exception {
        Node sender = new Node();
        sender.canSend = false;
        interrupt(new Node());
        assertThat(sender.recipient.activeAlerts()).hasSize(1);
        sender.canSend = true;
        runMinutes(15);
        assertThat(outages).containsExactly("n1 node-silent n2", "n1 node-back n2");
    }

    @Test
    void a_recipient_of_outages_gets_no_alerts() throws Exception {
        Node node = new Node(FULL);
        node.wantsAlerts = false;
        node.restart();
        runMinutes(5);
        assertThat(sent).isEmpty();
    }

    @Test
    void an_alert_whose_values_change_is_sent_once_and_again_when_it_clears_or_returns() throws Exception {
        Node node = new Node(FULL);
        runMinutes(2);
        node.alerts = List.of(DISK.with("free", 2));
        runMinutes(10);
        node.alerts = List.of();
        runMinutes(2);
        node.alerts = List.of(DISK.with("free", 3));
        runMinutes(2);
        assertThat(subjects())
                .containsExactly("Carrel: 1 MiB free", "Carrel: resolved: 1 MiB free", "Carrel: 3 MiB free");
    }

    @Test
    void changes_that_last_less_than_a_minute_are_not_sent() throws Exception {
        Node node = new Node(FULL);
        runMinutes(2);
        for (int i = 0; i < 10; i++) {
            node.alerts = List.of(i % 2 == 0 ? APP.with("app", "a") : FULL);
            runMinutes(1);
        }
        assertThat(sent).hasSize(1);
    }

    @Test
    void a_restart_neither_repeats_nor_resolves_a_problem_that_is_found_again_later() throws Exception {
        Node node = new Node(FULL);
        runMinutes(2);
        for (boolean isSlow : List.of(false, true)) {
            node.restart();
            node.alerts = List.of();
            node.hasChecked = !isSlow;
            runMinutes(isSlow ? 60 : 5);
            node.alerts = List.of(FULL);
            runMinutes(5);
        }
        assertThat(sent).hasSize(1);
    }

    @Test
    void a_problem_that_a_restart_fixed_is_resolved() throws Exception {
        Node node = new Node(FULL);
        runMinutes(2);
        node.restart();
        node.alerts = List.of();
        runMinutes(7);
        assertThat(sent).extracting(Notification::event).containsExactly("alerts", "alerts-resolved");
    }

    @Test
    void a_problem_that_three_nodes_see_is_sent_once_and_ends_when_none_sees_it() throws Exception {
        for (int i = 0; i < 3; i++) new Node(APP.with("app", "a"));
        runMinutes(3);
        for (Node node : nodes) {
            assertThat(subjects()).containsExactly("Carrel: a failed");
            node.alerts = List.of();
            runMinutes(3);
        }
        assertThat(sent).hasSize(2);
    }

    @Test
    void a_gateway_sends_the_problems_of_all_nodes_in_one_message() throws Exception {
        Node agent = new Node(FULL);
        agent.isGateway = false;
        new Node(FULL, FULL.reportedBy(agent.name));
        new Node(FULL);
        runMinutes(5);
        assertThat(subjects()).containsExactly("Carrel: 3 new problems");
        assertThat(sent.getFirst().node()).isEqualTo("n2");
    }

    @Test
    void a_flood_of_one_kind_makes_one_short_message_that_starts_with_the_errors() throws Exception {
        new Node(IntStream.range(0, 300)
                .mapToObj(i -> i == 299 ? FULL : APP.with("app", i + "x".repeat(900)))
                .toArray(Alert[]::new));
        runMinutes(3);
        assertThat(sent).hasSize(1);
        assertThat(sent.getFirst().text())
                .contains("problems.\n\nError on n1: 1 MiB free", " more.")
                .hasSizeLessThan(8000);
    }

    @Test
    void the_problems_of_a_failed_sender_stay_open_until_it_has_left_the_cluster() throws Exception {
        new Node();
        Node first = new Node(FULL);
        runMinutes(3);
        first.isUp = false;
        runMinutes(30);
        nodes.remove(first);
        runMinutes(14);
        assertThat(sent).hasSize(1);
        runMinutes(2);
        assertThat(sent).extracting(Notification::node).containsExactly("n2", "n1");
    }

    @Test
    void another_gateway_sends_if_the_first_cannot() throws Exception {
        new Node();
        new Node(FULL).canSend = false;
        runMinutes(20);
        assertThat(sent).extracting(Notification::node).containsExactly("n1");
    }

    @Test
    void an_undelivered_message_raises_an_alert_and_is_sent_after_a_restart() throws Exception {
        Node node = new Node(FULL);
        node.canSend = false;
        runMinutes(60);
        assertThat(node.recipient.activeAlerts()).hasSize(1);
        node.restart();
        node.canSend = true;
        runMinutes(20);
        assertThat(subjects()).containsExactly("Carrel: 1 MiB free");
    }

    @Test
    void quoted_text_is_not_markup_in_a_chat() throws Exception {
        new Node(APP.with("app", "<!channel> @all [a](b) {app} $1\nx@y"));
        runMinutes(2);
        Object body = new Webhook(URI.create("https://chat.lab.example"), WebhookFormat.TEXT).body(sent.getFirst());
        assertThat(body).asString().contains("‹!channel› @ all [a] (b) {app} $1 x@y failed");
    }
}
