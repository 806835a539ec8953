package org.carrel.domain.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

class LatestTest {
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
