package org.carrel.domain.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

class LatestTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    @Test
    void a_burst_of_changes_loses_to_a_change_one_second_later() {
        Latest<String> first = Latest.firstAt(NOW.minusSeconds(60), "first", "a");
        for (Latest<String> shared : List.of(first, first.revokeAt(NOW.minusSeconds(30), "", "a"))) {
            Latest<String> burst = shared;
            for (int i = 0; i < 50; i++) burst = burst.setAt(NOW, "edit " + i, "z");
            Latest<String> later = shared.setAt(NOW.plusSeconds(1), "later", "a");
            assertThat(burst.merged(later).value()).isEqualTo("later");
        }
    }

    @Test
    void a_revocation_wins_over_a_concurrent_change_whatever_the_clocks_say() {
        Latest<String> first = Latest.firstAt(NOW, "first", "a");
        for (Latest<String> shared : List.of(first, first.revokeAt(NOW, "removed", "a"))) {
            Latest<String> revoked = shared.revokeAt(Instant.EPOCH, "", "a");
            Latest<String> ahead = shared.setAt(Instant.MAX, "ahead", "z");
            assertThat(revoked.merged(ahead).value()).isEmpty();
        }
    }

    @Test
    void a_change_wins_over_the_change_that_it_replaced_whoever_wrote_it() {
        Latest<String> first = Latest.initial("").set("first", "z");
        assertThat(first.merged(first.set("second", "a")).value()).isEqualTo("second");
    }

    @Test
    void values_converge_in_any_order() {
        MergeLaws.check(
                Latest.initial(0), Latest::merged, (value, writer, random) -> value.set(random.nextInt(4), writer));
    }
}
