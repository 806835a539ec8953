package org.carrel.domain.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.junit.jupiter.api.Test;

class AbsentMembersTest {
    private static final NodeName N2 = new NodeName("n2");
    private static final NodeName N3 = new NodeName("n3");

    @Test
    void in_a_newly_formed_cluster_a_member_stays_absent_until_it_is_seen() {
        assertThat(AbsentMembers.remaining(Set.of(N2, N3), Set.of(N2), List.of(), false))
                .containsExactly(N3);
    }

    @Test
    void the_member_list_of_a_cluster_that_kept_running_is_complete() {
        assertThat(AbsentMembers.remaining(Set.of(N2, N3), Set.of(N2), List.of(), true))
                .isEmpty();
    }

    @Test
    void a_member_without_a_stored_name_is_recognized_by_its_address() {
        Candidate address = new Candidate("10.0.0.2", 7443);
        assertThat(AbsentMembers.remaining(Set.of(AbsentMembers.nameAt(address)), Set.of(N2), List.of(address), false))
                .isEmpty();
    }
}
