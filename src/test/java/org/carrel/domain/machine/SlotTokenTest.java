package org.carrel.domain.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SlotTokenTest {
    @Test
    void a_token_round_trips_through_text() {
        SlotToken token = new SlotToken("r-4-3", 12, new Generation(41234, 7));
        assertThat(token.text()).isEqualTo("carrel-r-4-3-12-41234-7");
        assertThat(SlotToken.parse(token.text())).hasValue(token);
    }

    @Test
    void the_longest_token_fits_the_providers_limit() {
        assertThat(new SlotToken("a".repeat(31), 1000, new Generation(999_999_999, 999_999)).text())
                .hasSizeLessThanOrEqualTo(64);
    }

    @Test
    void does_not_parse_foreign_tokens() {
        for (String other : new String[] {"", "carrel-r-0-1-1", "carrel-r-1-1-0", "carrel-r-1001-1-1", "web-r-1-1-1"})
            assertThat(SlotToken.parse(other)).as(other).isEmpty();
    }
}
