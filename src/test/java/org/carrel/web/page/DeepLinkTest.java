package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeepLinkTest {
    @ParameterizedTest
    @CsvSource({
        "to=reports/3&a=1, reports/3?a=1",
        "_inputs_&to=5, ?_inputs_&to=5",
        "_inputs_&a=5&to=reports/3, reports/3?_inputs_&a=5",
        "to=2020-01-31&carrel-to=, ?to=2020-01-31"
    })
    void the_to_parameter_selects_a_page_except_in_a_bookmark_or_with_carrel_to(String query, String expected) {
        assertThat(DeepLink.of(query, false).relativeUrl()).isEqualTo(expected);
    }
}
