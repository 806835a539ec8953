package org.carrel.feature.courses;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RoundRobinTest {
    @Test
    void a_group_that_joins_later_does_not_wait_for_a_large_one_to_finish() {
        RoundRobin<String, String> letters = new RoundRobin<>(word -> List.of(word.split("")));
        assertThat(letters.nextRound(List.of("abc"))).containsExactly("a");
        assertThat(letters.nextRound(List.of("abc", "x"))).containsExactly("b", "x");
        assertThat(letters.nextRound(List.of("abc", "x"))).containsExactly("c");
        assertThat(letters.nextRound(List.of("abc", "x"))).isEmpty();
    }
}
