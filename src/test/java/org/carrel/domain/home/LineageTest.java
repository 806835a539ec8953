package org.carrel.domain.home;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.junit.jupiter.api.Test;

class LineageTest {
    private static final Lineage NEW = Lineage.start(new UUID(1, 2));
    private static final Lineage MONDAY = NEW.next("a");
    private static final Lineage TUESDAY = MONDAY.next("a").next("b");

    @Test
    void a_home_includes_its_earlier_states() {
        assertThat(List.of(NEW, MONDAY, TUESDAY)).allMatch(TUESDAY::includes);
        assertThat(TUESDAY.isNewerThan(MONDAY)).isTrue();
        assertThat(TUESDAY.isNewerThan(TUESDAY)).isFalse();
        assertThat(MONDAY.includes(TUESDAY)).isFalse();
    }

    @Test
    void a_restored_home_stays_diverged_after_any_number_of_changes() {
        Lineage restored = MONDAY;
        for (int i = 0; i < 10; i++) {
            restored = restored.next("c");
            assertThat(restored.divergesFrom(TUESDAY)).isTrue();
        }
    }

    @Test
    void two_homes_diverge_from_the_start() {
        assertThat(NEW.divergesFrom(Lineage.start(new UUID(3, 4)))).isTrue();
    }

    @Test
    void a_state_that_is_too_old_to_be_remembered_is_not_overwritten() {
        Lineage later = MONDAY;
        for (int i = 0; i < Lineage.MAX_RUNS; i++) later = later.next("w" + i);
        assertThat(later.runs()).hasSize(Lineage.MAX_RUNS);
        assertThat(later.divergesFrom(MONDAY)).isTrue();
    }

    @Test
    void a_label_is_read_as_it_was_written_and_unknown_keys_are_ignored() {
        HomeLabel label = HomeLabel.NONE
                .with(new AccountId("ada~0"))
                .with(TUESDAY)
                .with(new HomeLabel.Transfer(new NodeName("n1"), Instant.EPOCH, Instant.EPOCH, "a\naccount eve~0"));
        assertThat(HomeLabel.parse(label.text() + "colour blue\n")).isEqualTo(label);
    }
}
