package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class SecureCookieTest {
    private static final byte[] KEY = "0123456789abcdef0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
    private static final Instant UNTIL = Instant.parse("2026-11-21T23:59:59Z");

    /// The expected value was computed independently with two other libraries.
    @Test
    void matches_the_cookie_that_rserver_creates() {
        assertThat(SecureCookie.of(KEY, "ann", UNTIL))
                .isEqualTo("ann|Sat%2C%2021%20Nov%202026%2023%3A59%3A59%20GMT"
                        + "|XhCEIJrReTdCQka9woHQ6JoAdMADE0CwzIpJv32pUkk%3D");
    }

    @Test
    void escapes_special_characters_in_the_user_name() {
        assertThat(SecureCookie.of(KEY, "LAB\\ann|root;x=\u00e9", UNTIL))
                .startsWith("LAB%5Cann%7Croot%3Bx%3D%C3%A9|Sat%2C%20")
                .doesNotContain(";", "=");
    }

    @Test
    void pads_the_day_to_two_digits_as_http_requires() {
        assertThat(SecureCookie.of(KEY, "ann", Instant.parse("2027-02-03T04:05:06Z")))
                .startsWith("ann|Wed%2C%2003%20Feb%202027%2004%3A05%3A06%20GMT|");
    }
}
