package org.carrel.domain.user;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SystemAccountMappingTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        *             | ada       | ada
        *             | anna.b    | Anna.B
        *             | _20261234 | 20261234
        jupyter-*     | ada       | jupyter-ada
        jupyter-*     | _20261234 | jupyter-20261234
        *@lab.example | ada       | ada@lab.example
        """)
    void a_pattern_maps_in_both_directions(String pattern, String user, String account) {
        var mapping = new SystemAccountMapping(Map.of("*", pattern));
        assertThat(mapping.assigns(new UserId(user), account)).isTrue();
        assertThat(mapping.userOf(account)).contains(new UserId(user));
    }

    @Test
    void a_listed_user_does_not_get_the_account_of_the_pattern() {
        var mapping = new SystemAccountMapping(Map.of("ada", "alovelace", "*", "jupyter-*"));
        assertThat(mapping.userOf("alovelace")).contains(new UserId("ada"));
        assertThat(mapping.userOf("jupyter-ada")).isEmpty();
        assertThat(mapping.userOf("ben")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "**", "*-*", "-*", "../*"})
    void refuses_a_malformed_pattern(String pattern) {
        assertThat(SystemAccountMapping.isAccount(pattern)).isFalse();
    }
}
