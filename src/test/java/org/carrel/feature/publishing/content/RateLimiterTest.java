package org.carrel.feature.publishing.content;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class RateLimiterTest {
    private final RateLimiter limiter = new RateLimiter();

    /// The clock overflows during each test, as `System.nanoTime` may.
    private Duration call(String api, int limit, String client, int second) {
        return limiter.charge(api, limit, client, Long.MAX_VALUE + TimeUnit.SECONDS.toNanos(second));
    }

    @Test
    void a_client_can_use_the_calls_of_one_minute_at_once_and_regains_them_evenly() {
        for (int start : List.of(0, 3600)) {
            for (int i = 0; i < 3; i++)
                assertThat(call("tides", 3, "ada", start)).isZero();
            assertThat(call("tides", 3, "ada", start)).hasSeconds(20);
            assertThat(call("tides", 3, "ada", start + 19)).hasSeconds(1);
            assertThat(call("tides", 3, "ada", start + 20)).isZero();
            assertThat(call("tides", 3, "ada", start + 20)).hasSeconds(20);
        }
    }

    @Test
    void another_client_api_or_limit_is_counted_separately() {
        call("tides", 1, "ada", 0);
        assertThat(call("tides", 1, "ben", 0)).isZero();
        assertThat(call("winds", 1, "ada", 0)).isZero();
        assertThat(call("tides", 2, "ada", 0)).isZero();
    }

    @Test
    void too_many_clients_displace_only_those_that_stopped_calling() {
        call("tides", 1, "ada", 0);
        call("tides", 1, "ben", 0);
        call("tides", 1, "ada", 0);
        for (int i = 1; i < RateLimiter.MAX_BUCKETS; i++) call("tides", 1, "client" + i, 0);
        assertThat(call("tides", 1, "ada", 0)).isPositive();
        assertThat(call("tides", 1, "ben", 0)).isZero();
    }

    @Test
    void a_client_is_the_holder_of_a_key_or_a_network() {
        Principal ada = new Principal(new UserId("ada"), Set.of(), Set.of());
        Principal anybody = Known.ANYBODY.principal();
        assertThat(client(ada, "192.0.2.1"))
                .isEqualTo(client(ada, "192.0.2.2"))
                .isNotEqualTo(client(anybody, "192.0.2.1"));
        assertThat(client(Principal.ofItem("a", 1), "::1"))
                .isEqualTo(client(Principal.ofItem("a", 2), "::1"))
                .isNotEqualTo(client(Principal.ofItem("b", 1), "::1"));
        assertThat(client(anybody, "2001:db8::1"))
                .isEqualTo(client(anybody, "2001:db8::2"))
                .isNotEqualTo(client(anybody, "2001:db8:0:1::1"));
    }

    private static String client(Principal caller, String address) {
        return RateLimiter.clientOf(caller, InetAddress.ofLiteral(address));
    }
}
