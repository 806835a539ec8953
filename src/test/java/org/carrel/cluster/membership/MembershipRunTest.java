package org.carrel.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.cluster.membership.PekkoCluster.Seen;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.junit.jupiter.api.Test;

class MembershipRunTest {
    private static final Seen UP = seen(1, "10.0.0.1:7444", false, true);
    private static final Seen SILENT = seen(2, "10.0.0.2:7444", false, false);

    private static Seen seen(int node, String address, boolean leaving, boolean reachable) {
        NodeId id = new NodeId("000000000000000" + node);
        return new Seen(id, new NodeName("n" + node), address, address + "#1", node, false, leaving, reachable);
    }

    @Test
    void who_is_only_silent_stays_in_the_list() {
        assertThat(MembershipRun.over(List.of(UP, SILENT))).isEmpty();
    }

    @Test
    void who_said_goodbye_is_over_once_it_is_silent() {
        Seen gone = seen(3, "10.0.0.3:7444", true, false);
        Seen going = seen(4, "10.0.0.4:7444", true, true);
        assertThat(MembershipRun.over(List.of(UP, SILENT, gone, going))).containsExactly(gone);
    }

    @Test
    void who_is_back_under_another_address_is_over_under_the_first() {
        Seen back = seen(2, "10.0.0.9:7444", false, true);
        assertThat(MembershipRun.over(List.of(UP, SILENT, back))).containsExactly(SILENT);
    }
}
