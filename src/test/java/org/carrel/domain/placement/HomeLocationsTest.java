package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

class HomeLocationsTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");

    @Test
    void a_later_move_wins_whichever_arrives_first() {
        Entry first = new Entry(N1, 1);
        Entry moved = new Entry(N2, 2);
        assertThat(first.merge(moved)).isEqualTo(moved.merge(first)).isEqualTo(moved);
    }

    /// Earlier versions of Carrel break the tie in the same way.
    @Test
    void the_node_name_breaks_a_tie_between_two_initial_homes() {
        Entry here = new Entry(N1, 1);
        Entry there = new Entry(N2, 1);
        assertThat(here.merge(there)).isEqualTo(there.merge(here)).isEqualTo(here);
    }

    @Test
    void all_nodes_converge() {
        MergeLaws.check(
                new Entry(N1, 1),
                Entry::merge,
                (entry, _, random) -> new Entry(
                        random.nextBoolean() ? N1 : N2,
                        entry.version() + 1,
                        Optional.of(AccountId.derived(new UserId("ada"), random.nextInt(2)))));
    }

    @Test
    void versions_start_at_one() {
        assertThatThrownBy(() -> new Entry(N1, 0)).isInstanceOf(IllegalArgumentException.class);
    }
}
