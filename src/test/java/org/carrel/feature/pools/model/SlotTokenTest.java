package org.carrel.feature.pools.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlotTokenTest {
    @Test
    void a_token_is_read_back_from_what_the_engine_lists() {
        SlotToken token = new SlotToken("r-4-3", 12, new Generation(41234, 7));
        assertThat(token.text()).isEqualTo("carrel-r-4-3-12-41234-7");
        assertThat(SlotToken.parse(token.text())).hasValue(token);
    }

    @Test
    void the_longest_is_not_too_long_for_an_engine() {
        assertThat(new SlotToken("a".repeat(31), 1000, new Generation(999_999_999, 999_999)).text())
                .hasSizeLessThanOrEqualTo(64);
    }

    @Test
    void what_others_launched_is_none_of_ours() {
        for (String other : new String[] {"", "carrel-r-0-1-1", "carrel-r-1-1-0", "carrel-r-1001-1-1", "web-r-1-1-1"})
            assertThat(SlotToken.parse(other)).as(other).isEmpty();
    }
}
