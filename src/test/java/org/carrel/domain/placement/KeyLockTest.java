package org.carrel.domain.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.session.SessionKey;
import org.junit.jupiter.api.Test;

class KeyLockTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");
    private static final SessionKey ADA = KnownNodeFixtures.key("ada");
    private KeyLock keyLock = KeyLock.of(N1, 7);
    private Instant now = KnownNodeFixtures.NOW;

    @Test
    void the_first_caller_gets_the_lock_and_the_second_gets_a_retry_delay() {
        assertThat(take(ADA, "g1", 0)).isEqualTo(yours(1, KeyLock.TOKEN_TTL));
        assertThat(take(ADA, "g2", 0)).isEqualTo(new KeyLockAnswer.HeldByOther(KeyLock.RETRY_INTERVAL));
        assertThat(take(KnownNodeFixtures.key("ben"), "g2", 0)).isEqualTo(yours(2, KeyLock.TOKEN_TTL));
    }

    @Test
    void a_repeated_call_returns_the_same_token_without_extending_it() {
        take(ADA, "g1", 0);
        advance(Duration.ofSeconds(1));
        assertThat(take(ADA, "g1", 0)).isEqualTo(yours(1, Duration.ofSeconds(2)));
    }

    @Test
    void a_new_token_is_higher_than_the_callers_last_token() {
        take(ADA, "g1", 0);
        assertThat(take(ADA, "g1", 40))
                .isInstanceOfSatisfying(
                        KeyLockAnswer.Acquired.class,
                        yours -> assertThat(yours.token().number()).isEqualTo(41));
    }

    @Test
    void the_next_caller_learns_where_the_session_is() {
        FencingToken token = acquire(ADA, "g1");
        release(ADA, token, Optional.of(N2));
        assertThat(take(ADA, "g2", 0))
                .isEqualTo(new KeyLockAnswer.Acquired(
                        new FencingToken(2, N1, 7), KeyLock.TOKEN_TTL, Optional.of(N2), false));
    }

    @Test
    void a_lock_released_without_a_session_leaves_no_state() {
        release(ADA, acquire(ADA, "g1"), Optional.empty());
        assertThat(take(ADA, "g2", 0)).isEqualTo(yours(2, KeyLock.TOKEN_TTL));
    }

    @Test
    void an_expired_lock_marks_the_key_as_unsettled() {
        acquire(ADA, "g1");
        advance(KeyLock.TOKEN_TTL.minusMillis(1));
        assertThat(take(ADA, "g2", 0)).isInstanceOf(KeyLockAnswer.HeldByOther.class);
        advance(Duration.ofMillis(1));
        assertThat(unsettled(take(ADA, "g2", 0))).isTrue();
    }

    @Test
    void a_key_stays_unsettled_until_its_session_is_known() {
        acquire(ADA, "g1");
        advance(KeyLock.TOKEN_TTL);
        release(ADA, acquire(ADA, "g2"), Optional.empty());
        assertThat(unsettled(take(ADA, "g3", 0))).isTrue();
        release(ADA, acquire(ADA, "g3"), Optional.of(N2));
        assertThat(unsettled(take(ADA, "g4", 0))).isFalse();
    }

    @Test
    void ignores_a_late_release_of_an_earlier_token() {
        FencingToken early = acquire(ADA, "g1");
        advance(KeyLock.TOKEN_TTL);
        acquire(ADA, "g2");
        release(ADA, early, Optional.of(N2));
        assertThat(take(ADA, "g3", 0)).isInstanceOf(KeyLockAnswer.HeldByOther.class);
    }

    @Test
    void a_duplicate_call_after_the_release_gets_no_new_token() {
        release(ADA, acquire(ADA, "g1"), Optional.empty());
        assertThat(take(ADA, "g1", 0)).isEqualTo(new KeyLockAnswer.Acknowledged());
        assertThat(take(ADA, "g2", 0)).as("nobody has the turn").isInstanceOf(KeyLockAnswer.Acquired.class);
        release(ADA, new FencingToken(2, N1, 7), Optional.empty());
        assertThat(take(ADA, "g1", 1)).as("who knows its last turn").isInstanceOf(KeyLockAnswer.Acquired.class);
    }

    @Test
    void the_outcome_of_a_lock_expires() {
        release(ADA, acquire(ADA, "g1"), Optional.of(N2));
        advance(KeyLock.OUTCOME_RETENTION);
        assertThat(((KeyLockAnswer.Acquired) take(ADA, "g2", 0)).holder()).isEmpty();
        assertThat(keyLock.size()).isEqualTo(1);
    }

    @Test
    void a_full_table_evicts_outcomes_but_never_active_locks() {
        release(ADA, acquire(ADA, "g"), Optional.of(N2));
        for (int i = 1; i < KeyLock.MAX_KEYS; i++) acquire(KnownNodeFixtures.key("u" + i), "g");
        acquire(KnownNodeFixtures.key("one-more"), "g");
        assertThat(keyLock.size()).isEqualTo(KeyLock.MAX_KEYS);
        assertThat(take(KnownNodeFixtures.key("too-much"), "g", 0)).isInstanceOf(KeyLockAnswer.Overloaded.class);
        advance(KeyLock.TOKEN_TTL.plus(KeyLock.OUTCOME_RETENTION));
        assertThat(take(KnownNodeFixtures.key("too-much"), "g", 0)).isInstanceOf(KeyLockAnswer.Acquired.class);
    }

    private static boolean unsettled(KeyLockAnswer answer) {
        return ((KeyLockAnswer.Acquired) answer).unsettled();
    }

    private static KeyLockAnswer yours(long number, Duration left) {
        return new KeyLockAnswer.Acquired(new FencingToken(number, N1, 7), left, Optional.empty(), false);
    }

    private FencingToken acquire(SessionKey key, String caller) {
        return ((KeyLockAnswer.Acquired) take(key, caller, 0)).token();
    }

    private KeyLockAnswer take(SessionKey key, String caller, long after) {
        return on(new KeyLockCall.Acquire(key, caller, after));
    }

    private void release(SessionKey key, FencingToken token, Optional<NodeName> at) {
        assertThat(on(new KeyLockCall.Release(key, token, at))).isEqualTo(new KeyLockAnswer.Acknowledged());
    }

    private KeyLockAnswer on(KeyLockCall call) {
        KeyLock.Step step = keyLock.on(call, now);
        keyLock = step.next();
        return step.answer();
    }

    private void advance(Duration time) {
        now = now.plus(time);
    }
}
