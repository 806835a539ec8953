package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @CsvSource({
        "tree/Week%201.ipynb, tree/Week%201.ipynb",
        "Week+1, Week%201",
        "%C3%A9%F0%9F%93%88.ipynb, %C3%A9%F0%9F%93%88.ipynb",
        "100%25%20done, 100%25%20done",
        "C%2B%2B%20notes, C++%20notes",
        "%25C3%25A9%25201%2523.ipynb, %C3%A9%201%23.ipynb"
    })
    void a_path_can_be_encoded_once_or_twice(String path, String expected) {
        for (String name : List.of("to=", "carrel-to="))
            assertThat(DeepLink.of(name + path, false).relativeUrl()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a%20b/../..",
                "%E2%80%A8/../..",
                "%252e%252e/a%20b",
                "/a%20b",
                "%5Ca%20b",
                "a%0D%0Ab",
                "a%09b",
                "a%20%3Fb",
                "%"
            })
    void a_path_that_is_malformed_or_could_leave_the_session_is_dropped(String path) {
        assertThat(DeepLink.of("to=" + path, false).relativeUrl()).isEmpty();
    }
}
