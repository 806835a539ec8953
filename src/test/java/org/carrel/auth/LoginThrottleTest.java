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
        for (int i = 0; i < LoginThrottle.FREE_PER_USER; i++) fail(ADA, here);
        assertThat(loginThrottle.remainingWait(ADA, here)).contains(Duration.ofSeconds(1));
        clock.advance(Duration.ofSeconds(1));
        fail(ADA, here);
        assertThat(loginThrottle.remainingWait(ADA, here)).contains(Duration.ofSeconds(2));
    }

    @Test
    void an_address_that_tries_many_names_waits_too() {
        for (int i = 0; i < LoginThrottle.FREE_PER_ADDRESS; i++) fail("u" + i, here);
        assertThat(loginThrottle.remainingWait(ADA, here)).isPresent();
    }

    @Test
    void an_ipv6_network_counts_as_one_address() throws UnknownHostException {
        for (int i = 0; i < LoginThrottle.FREE_PER_ADDRESS; i++)
            fail("u" + i, InetAddress.getByName("2001:db8::" + Integer.toHexString(i)));
        assertThat(loginThrottle.remainingWait(ADA, InetAddress.getByName("2001:db8::ffff")))
                .isPresent();
        assertThat(loginThrottle.remainingWait(ADA, InetAddress.getByName("2001:db8:0:1::1")))
                .isEmpty();
    }

    @Test
    void a_successful_sign_in_resets_the_count() {
        for (int i = 0; i < LoginThrottle.FREE_PER_USER; i++) fail(ADA, here);
        loginThrottle.resetUser(ADA);
        assertThat(loginThrottle.remainingWait(ADA, here)).isEmpty();
    }

    @Test
    void the_right_password_forgives_only_the_wrong_passwords_for_exactly_that_name() {
        for (String name : new String[] {ADA, ADA, "Ada", "ben"}) fail(name, here);
        loginThrottle.forgive(ADA, here);
        loginThrottle.forgive(ADA, here);
        assertThat(loginThrottle.allowedChecks(here)).isEqualTo(LoginThrottle.FREE_PER_ADDRESS - 2);
    }

    @Test
    void a_user_who_signs_in_often_does_not_clear_the_guesses_from_the_same_address() {
        for (int i = 0; i < LoginThrottle.FREE_PER_USER + LoginThrottle.FREE_PER_ADDRESS; i++) {
            loginThrottle.resetUser(ADA);
            loginThrottle.forgive(ADA, here);
            fail(ADA, here);
        }
        assertThat(loginThrottle.remainingWait(ADA, here)).isPresent();
    }

    @Test
    void a_class_does_not_wait_in_the_queue_for_the_delay_of_a_name() {
        for (int i = 0; i < LoginThrottle.MIN_SIGN_INS_OF_A_CLASS; i++) loginThrottle.signedIn(here);
        for (int i = 0; i < LoginThrottle.FREE_PER_USER; i++) fail(ADA, here);
        assertThat(loginThrottle.isWorthWaiting(ADA, here)).isFalse();
        assertThat(loginThrottle.isWorthWaiting("ben", here)).isTrue();
    }

    @Test
    void failures_expire_after_fifteen_minutes_without_a_wrong_password() {
        for (int i = 0; i < 30; i++) {
            fail(ADA, here);
            clock.advance(LoginThrottle.MAX_WAIT);
        }
        clock.advance(LoginThrottle.RESET_AFTER.plusSeconds(1));
        for (int i = 0; i < LoginThrottle.FREE_PER_USER; i++) fail(ADA, here);
    }

    /// Records a wrong password, which the throttle must have allowed to be checked.
    private void fail(String user, InetAddress from) {
        assertThat(loginThrottle.remainingWait(user, from)).isEmpty();
        loginThrottle.failed(user, from);
    }
}
