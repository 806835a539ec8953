package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

class KnownPeersTest {
    private static final Candidate CONFIGURED = new Candidate("10.0.0.2", 7443);

    private final ViewPublisher members = new ViewPublisher();
    private final KnownPeers peers = new KnownPeers(List.of(), List.of(CONFIGURED), List.of(), members);

    @Test
    void lists_configured_peers_and_members_without_duplicates() {
        members.publish(view(member("n2", "10.0.0.2", 7443), member("n3", "10.0.0.3", 7443)));
        assertThat(peers.peerAddresses())
                .containsExactlyInAnyOrder(address("10.0.0.2", 7443), address("10.0.0.3", 7443));
    }

    @Test
    void reflects_members_that_join_leave_or_change_their_address() {
        assertThat(peers.peerAddresses()).isEqualTo(List.of(address("10.0.0.2", 7443)));
        members.publish(view(member("n3", "10.0.0.3", 7443)));
        assertThat(peers.peerAddresses()).contains(address("10.0.0.3", 7443));
        members.publish(view(member("n3", "10.0.0.3", 7450)));
        assertThat(peers.peerAddresses()).contains(address("10.0.0.3", 7450)).doesNotContain(address("10.0.0.3", 7443));
        members.publish(view());
        assertThat(peers.peerAddresses()).isEqualTo(List.of(address("10.0.0.2", 7443)));
    }

    @Test
    void reports_a_new_member_to_listeners() throws Exception {
        AtomicInteger changes = new AtomicInteger();
        peers.map(all -> all).onChange(changes::incrementAndGet);
        try (var _ = peers.followMembers()) {
            members.publish(view(member("n3", "10.0.0.3", 7443)));
            Await.until("the change is reported", () -> changes.get() == 1);
        }
    }

    @Test
    void unrelated_view_changes_cause_no_dns_lookup() {
        members.publish(view(member("n3", "10.0.0.3", 7443)));
        List<SocketAddress> before = peers.peerAddresses();
        members.publish(view(member("n3", "10.0.0.3", 7443)));
        assertThat(peers.peerAddresses()).isSameAs(before);
    }

    @Test
    void omits_an_unresolvable_host_name() {
        KnownPeers named = new KnownPeers(
                List.of(), List.of(CONFIGURED, new Candidate("no-such.invalid", 7443)), List.of(), members);
        assertThat(named.peerAddresses()).isEqualTo(List.of(address("10.0.0.2", 7443)));
    }

    @Test
    void uses_the_previous_members_until_current_members_are_known() {
        KnownPeers started = new KnownPeers(List.of(), List.of(), List.of(CONFIGURED), members);
        assertThat(started.peerAddresses()).isEqualTo(List.of(address("10.0.0.2", 7443)));
        members.publish(view(member("n3", "10.0.0.3", 7443)));
        assertThat(started.peerAddresses()).isEqualTo(List.of(address("10.0.0.3", 7443)));
    }

    private static InetSocketAddress address(String host, int port) {
        return new InetSocketAddress(host, port);
    }

    private static View view(OtherNode... nodes) {
        Map<NodeName, OtherNode> others = new HashMap<>();
        for (OtherNode node : nodes) others.put(node.name(), node);
        return new View(1, Map.of(), Map.of(), List.of(), others);
    }

    private static OtherNode member(String name, String host, int port) {
        NodeFacts facts = new NodeFacts(
                new NodeName(name),
                "1",
                Instant.EPOCH,
                new Capacity(new Resources(1000, 1L << 30), 10, 1),
                new Resources(0, 0),
                Optional.empty(),
                SessionCounts.NONE,
                false,
                new MachineReading(1, 1, 1, 1),
                "",
                Metadata.NONE,
                java.util.List.of());
        return new OtherNode(
                new NodeId("0000000000000003"),
                new NodeName(name),
                host + ":7444",
                OtherNode.State.UP,
                Optional.empty(),
                Optional.of(new OtherNode.Hint(
                        facts,
                        new Candidate(host, port),
                        Map.of(),
                        Set.of(),
                        List.of(),
                        0,
                        Map.of(),
                        Set.of(),
                        "",
                        Instant.EPOCH)));
    }
}
