package org.carrel.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
    private static final String ADA = "ada";
    private final TestClock clock = new TestClock();
    private final LoginThrottle loginThrottle = new LoginThrottle(clock);
    private final InetAddress here = InetAddress.getLoopbackAddress();

    @Test
    void the_wait_after_each_wrong_password_doubles_up_to_a_minute() {
        long[] seconds = new long[9];
        for (int i = 0; i < seconds.length; i++)
            seconds[i] = LoginThrottle.waitAfter(i).toSeconds();
        assertThat(seconds).containsExactly(1, 2, 4, 8, 16, 32, 60, 60, 60);
    }

    @Test
    void a_user_has_five_attempts_and_then_waits() {
        for (int i = 0; i < LoginThrottle.FREE_PER_USER; i++)
            assertThat(loginThrottle.attempt(ADA, here)).isEmpty();
        assertThat(loginThrottle.attempt(ADA, here)).contains(Duration.ofSeconds(1));
        clock.advance(Duration.ofSeconds(1));
        assertThat(loginThrottle.attempt(ADA, here)).isEmpty();
        assertThat(loginThrottle.attempt(ADA, here)).contains(Duration.ofSeconds(2));
    }

    @Test
    void an_address_that_tries_many_names_waits_too() {
        for (int i = 0; i < LoginThrottle.FREE_PER_ADDRESS; i++)
            assertThat(loginThrottle.attempt("u" + i, here)).isEmpty();
        assertThat(loginThrottle.attempt(ADA, here)).isPresent();
    }

    @Test
    void an_ipv6_network_counts_as_one_address() throws UnknownHostException {
        for (int i = 0; i < LoginThrottle.FREE_PER_ADDRESS; i++)
            loginThrottle.attempt("u" + i, InetAddress.getByName("2001:db8::" + Integer.toHexString(i)));
        assertThat(loginThrottle.attempt(ADA, InetAddress.getByName("2001:db8::ffff")))
                .isPresent();
        assertThat(loginThrottle.attempt(ADA, InetAddress.getByName("2001:db8:0:1::1")))
                .isEmpty();
    }

    @Test
    void a_successful_sign_in_resets_the_count() {
        for (int i = 0; i < LoginThrottle.FREE_PER_USER; i++) loginThrottle.attempt(ADA, here);
        loginThrottle.succeeded(ADA, here);
        assertThat(loginThrottle.attempt(ADA, here)).isEmpty();
    }

    @Test
    void failures_expire_after_fifteen_minutes_without_attempts() {
        for (int i = 0; i < 30; i++) {
            loginThrottle.attempt(ADA, here);
            clock.advance(LoginThrottle.MAX_WAIT);
        }
        clock.advance(LoginThrottle.RESET_AFTER.plusSeconds(1));
        for (int i = 0; i < LoginThrottle.FREE_PER_USER; i++)
            assertThat(loginThrottle.attempt(ADA, here)).isEmpty();
    }
}
