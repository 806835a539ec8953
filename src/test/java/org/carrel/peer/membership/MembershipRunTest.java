package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.peer.membership.PekkoCluster.MemberInfo;
import org.junit.jupiter.api.Test;

class MembershipRunTest {
    private static final MemberInfo UP = seen(1, "10.0.0.1:7444", false, true);
    private static final MemberInfo UNREACHABLE = seen(2, "10.0.0.2:7444", false, false);

    private static MemberInfo seen(int node, String address, boolean leaving, boolean reachable) {
        NodeId id = new NodeId("000000000000000" + node);
        return new MemberInfo(id, new NodeName("n" + node), address, address + "#1", node, false, leaving, reachable);
    }

    private static Map<NodeName, OtherNode> other(OtherNode.State state, long silenceMillis) {
        OtherNode.Phi phi = new OtherNode.Phi(0, 8, Duration.ofMillis(silenceMillis));
        return Map.of(
                UP.name(), new OtherNode(UP.id(), UP.name(), UP.address(), state, Optional.of(phi), Optional.empty()));
    }

    @Test
    void a_punctual_heartbeat_causes_no_new_view() {
        assertThat(MembershipRun.needsNewView(other(OtherNode.State.UP, 700), other(OtherNode.State.UP, 800), true))
                .isFalse();
    }

    @Test
    void the_view_shows_a_late_heartbeat_and_the_recovery() {
        var punctual = other(OtherNode.State.UP, 700);
        var late = other(OtherNode.State.UP, 1700);
        assertThat(MembershipRun.needsNewView(punctual, late, true)).isTrue();
        assertThat(MembershipRun.needsNewView(late, punctual, true)).isTrue();
    }

    @Test
    void a_new_state_is_shown_at_once() {
        assertThat(MembershipRun.needsNewView(
                        other(OtherNode.State.UP, 700), other(OtherNode.State.SUSPECT, 700), false))
                .isTrue();
    }

    @Test
    void only_the_node_whose_address_is_listed_twice_joins_again() {
        MemberInfo earlier =
                new MemberInfo(UP.id(), UP.name(), UP.address(), UP.address() + "#0", 0, false, false, true);
        List<MemberInfo> members = List.of(earlier, UP, UNREACHABLE);
        assertThat(MembershipRun.isListedTwice(UP.address(), members)).isTrue();
        assertThat(MembershipRun.isListedTwice(UNREACHABLE.address(), members)).isFalse();
    }

    @Test
    void an_unreachable_node_stays_a_member() {
        assertThat(MembershipRun.departedMembers(List.of(UP, UNREACHABLE))).isEmpty();
    }

    @Test
    void a_leaving_node_is_removed_once_it_is_unreachable() {
        MemberInfo gone = seen(3, "10.0.0.3:7444", true, false);
        MemberInfo going = seen(4, "10.0.0.4:7444", true, true);
        assertThat(MembershipRun.departedMembers(List.of(UP, UNREACHABLE, gone, going)))
                .containsExactly(gone);
    }

    @Test
    void the_old_entry_is_removed_when_a_node_returns_at_a_new_address() {
        MemberInfo back = seen(2, "10.0.0.9:7444", false, true);
        assertThat(MembershipRun.departedMembers(List.of(UP, UNREACHABLE, back)))
                .containsExactly(UNREACHABLE);
    }
}
