package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConcurrencyLimiterTest {
    private final ConcurrencyLimiter concurrencyLimiter = new ConcurrencyLimiter(2);
    private final List<String> admitted = new ArrayList<>();

    private ConcurrencyLimiter.Permit pass(String name) {
        return concurrencyLimiter.newPermit(() -> admitted.add(name));
    }

    @Test
    void admits_callers_up_to_the_limit_and_queues_the_rest_in_order() {
        ConcurrencyLimiter.Permit one = pass("one");
        ConcurrencyLimiter.Permit two = pass("two");
        ConcurrencyLimiter.Permit three = pass("three");
        ConcurrencyLimiter.Permit four = pass("four");
        assertThat(one.acquireOrEnqueue()).isTrue();
        assertThat(two.acquireOrEnqueue()).isTrue();
        assertThat(three.acquireOrEnqueue()).isFalse();
        assertThat(four.acquireOrEnqueue()).isFalse();
        assertThat(three.acquireOrEnqueue()).as("asked again").isFalse();
        two.release();
        assertThat(admitted).containsExactly("three");
        assertThat(three.acquireOrEnqueue()).isTrue();
        assertThat(four.isWaiting()).isTrue();
        one.release();
        one.release();
        assertThat(admitted).containsExactly("three", "four");
    }

    @Test
    void a_cancelled_waiter_does_not_block_others() {
        ConcurrencyLimiter.Permit one = pass("one");
        ConcurrencyLimiter.Permit two = pass("two");
        ConcurrencyLimiter.Permit gone = pass("gone");
        ConcurrencyLimiter.Permit last = pass("last");
        one.acquireOrEnqueue();
        two.acquireOrEnqueue();
        gone.acquireOrEnqueue();
        last.acquireOrEnqueue();
        gone.release();
        one.release();
        assertThat(admitted).containsExactly("last");
        two.release();
        last.release();
        assertThat(pass("new").acquireOrEnqueue()).isTrue();
        assertThat(pass("newer").acquireOrEnqueue()).isTrue();
        assertThat(pass("third").acquireOrEnqueue()).isFalse();
    }

    @Test
    void halves_the_limit_after_timeouts_and_raises_it_after_successes() {
        ConcurrencyLimiter wide = new ConcurrencyLimiter(8);
        List<ConcurrencyLimiter.Permit> inside = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            inside.add(wide.newPermit(() -> {}));
            assertThat(inside.get(i).acquireOrEnqueue()).isTrue();
        }
        wide.onTimeout();
        wide.onTimeout();
        assertThat(wide.limit()).as("both of the same time").isEqualTo(4);
        ConcurrencyLimiter.Permit next = wide.newPermit(() -> admitted.add("next"));
        assertThat(next.acquireOrEnqueue()).isFalse();
        for (int i = 0; i < 4; i++) inside.get(i).release();
        assertThat(admitted).as("four are inside yet").isEmpty();
        inside.get(4).release();
        assertThat(admitted).containsExactly("next");
        for (int i = 5; i < 8; i++) inside.get(i).release();
        for (int i = 0; i < 9; i++) wide.onTimeout();
        assertThat(wide.limit()).as("those inside began before").isEqualTo(2);
        next.release();
        for (int i = 0; i < 9; i++) wide.onTimeout();
        assertThat(wide.limit()).as("never nobody").isEqualTo(1);
        for (int i = 0; i < 100; i++) wide.onSuccess();
        assertThat(wide.limit()).as("never more than at first").isEqualTo(8);
    }

    @Test
    void admits_all_waiters_that_fit_after_the_limit_rises() {
        concurrencyLimiter.onTimeout();
        ConcurrencyLimiter.Permit one = pass("one");
        one.acquireOrEnqueue();
        for (String name : List.of("two", "three", "four")) pass(name).acquireOrEnqueue();
        for (int i = 0; i < 9; i++) concurrencyLimiter.onSuccess();
        one.release();
        assertThat(admitted).containsExactly("two", "three");
    }
}
