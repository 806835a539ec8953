package org.carrel.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import org.carrel.auth.SignInService.Outcome;
import org.carrel.support.Await;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SignInQueueTest {
    private static final int CLASS_SIZE = 300;
    private static final InetAddress CAMPUS = InetAddress.ofLiteral("127.0.1.1");
    private static final InetAddress HOME = InetAddress.ofLiteral("127.0.1.2");
    private static final Outcome RIGHT = new Outcome.Refused("right", "stands for any right password");
    private static final Outcome WRONG = new Outcome.InvalidCredentials();

    private final TestClock clock = new TestClock();
    private final LoginThrottle throttle = new LoginThrottle(clock);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    /// Each permit lets one check end.
    private final Semaphore mayEnd = new Semaphore(0);
    /// The checks that have started, as `name@address`.
    private final List<String> checked = new CopyOnWriteArrayList<>();
    /// The names whose wrong passwords have been counted.
    private final List<String> mistyped = new CopyOnWriteArrayList<>();

    private final AtomicBoolean isAbandoned = new AtomicBoolean();
    private SignInQueue queue = new SignInQueue(throttle, SignInQueue.MAX_WAITING, SignInQueue.TIMEOUT);

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    void all_right_passwords_from_one_address_are_checked() throws Exception {
        assertThat(atOnce(n -> "user" + n, RIGHT)).hasSize(CLASS_SIZE).containsOnly(RIGHT);
    }

    @Test
    void simultaneous_guesses_for_one_name_stop_at_the_limit() throws Exception {
        atOnce(n -> n % 2 == 0 ? "ada" : "ADA", WRONG);
        assertThat(checked).hasSize(LoginThrottle.FREE_PER_USER);
    }

    @Test
    void simultaneous_guesses_from_one_address_stop_at_the_limit() throws Exception {
        atOnce(n -> "user" + n, WRONG);
        assertThat(checked).hasSize(LoginThrottle.FREE_PER_ADDRESS);
    }

    @Test
    void a_class_waits_out_the_delay_for_its_typing_errors() throws Exception {
        for (int n = 0; n < LoginThrottle.MIN_SIGN_INS_OF_A_CLASS; n++) throttle.signedIn(CAMPUS);
        mayEnd.release(2 * CLASS_SIZE);
        List<Future<Outcome>> attempts = new ArrayList<>();
        for (int n = 0; n < CLASS_SIZE; n++) attempts.add(submit("user" + n, CAMPUS, n % 10 == 0 ? WRONG : RIGHT));
        Await.until("the address is delayed", () -> mistyped.size() >= LoginThrottle.FREE_PER_ADDRESS);
        Await.until("all have arrived", () -> arrived() == CLASS_SIZE);
        for (String name : mistyped) attempts.add(enter(name, CAMPUS));
        assertThat(mistyped).hasSize(LoginThrottle.FREE_PER_ADDRESS);
        clock.advance(Duration.ofSeconds(1));
        for (Future<Outcome> attempt : attempts) assertThat(attempt.get()).isIn(RIGHT, WRONG);
    }

    @Test
    void guesses_from_the_address_of_a_class_wait_for_each_delay_and_are_refused_at_a_long_one() throws Exception {
        for (int n = 0; n < LoginThrottle.MIN_SIGN_INS_OF_A_CLASS; n++) throttle.signedIn(CAMPUS);
        for (int n = 0; n < LoginThrottle.FREE_PER_ADDRESS + 4; n++) throttle.failed("user" + n, CAMPUS);
        mayEnd.release(2);
        List<Future<Outcome>> guesses = List.of(submit("ada", CAMPUS, WRONG), submit("ben", CAMPUS, WRONG));
        Await.until("both are waiting", () -> queue.waiting() == 2);
        clock.advance(LoginThrottle.MAX_QUEUED_WAIT);
        assertThat(List.of(guesses.getFirst().get(), guesses.getLast().get()))
                .containsExactlyInAnyOrder(WRONG, new Outcome.Throttled(Duration.ofSeconds(32)));
    }

    @Test
    void addresses_take_turns() throws Exception {
        for (InetAddress from : List.of(CAMPUS, CAMPUS, CAMPUS, HOME, HOME)) enter("ada", from);
        mayEnd.release(5);
        Await.until("all checks have started", () -> checked.size() == 5);
        assertThat(checked)
                .containsExactly("ada@127.0.1.1", "ada@127.0.1.1", "ada@127.0.1.2", "ada@127.0.1.1", "ada@127.0.1.2");
    }

    @Test
    void a_corrected_password_goes_first_in_its_line() throws Exception {
        throttle.failed("ada", CAMPUS);
        for (int n = 0; n <= SignInQueue.MAX_RUNNING_PER_ADDRESS; n++) enter("user" + n, CAMPUS);
        enter("ada", CAMPUS);
        mayEnd.release();
        Await.until("another check has started", () -> checked.size() > SignInQueue.MAX_RUNNING_PER_ADDRESS);
        assertThat(checked.getLast()).isEqualTo("ada@127.0.1.1");
    }

    @Test
    void a_full_queue_refuses_the_end_of_the_longest_line() throws Exception {
        queue = new SignInQueue(throttle, 2, SignInQueue.TIMEOUT);
        enter("ada", CAMPUS);
        enter("ada", CAMPUS);
        Future<Outcome> last = enter("ada", CAMPUS);
        Future<Outcome> other = submit("ada", HOME, RIGHT);
        assertThat(last.get()).isInstanceOf(Outcome.Busy.class);
        mayEnd.release(3);
        assertThat(other.get()).isEqualTo(RIGHT);
    }

    @Test
    void the_password_of_a_client_that_has_disconnected_is_not_checked() throws Exception {
        enter("ada", CAMPUS);
        Future<Outcome> second = enter("ada", CAMPUS);
        isAbandoned.set(true);
        mayEnd.release(2);
        assertThat(second.get()).isInstanceOf(Outcome.Busy.class);
        assertThat(checked).hasSize(1);
    }

    @Test
    void an_attempt_that_waits_too_long_leaves_the_queue() throws Exception {
        queue = new SignInQueue(throttle, SignInQueue.MAX_WAITING, Duration.ZERO);
        enter("ada", CAMPUS);
        assertThat(submit("ada", CAMPUS, RIGHT).get()).isInstanceOf(Outcome.Busy.class);
        assertThat(queue.waiting()).isZero();
    }

    private List<Outcome> atOnce(IntFunction<String> name, Outcome result) throws Exception {
        List<Future<Outcome>> attempts = new ArrayList<>();
        for (int n = 0; n < CLASS_SIZE; n++) attempts.add(submit(name.apply(n), CAMPUS, result));
        Await.until("all have arrived", () -> arrived() == CLASS_SIZE);
        mayEnd.release(CLASS_SIZE);
        List<Outcome> outcomes = new ArrayList<>();
        for (Future<Outcome> attempt : attempts) outcomes.add(attempt.get());
        return outcomes;
    }

    /// Submits a right password, and returns when it is waiting or being checked.
    private Future<Outcome> enter(String name, InetAddress from) throws Exception {
        int before = arrived();
        Future<Outcome> outcome = submit(name, from, RIGHT);
        Await.until(name + " has arrived", () -> arrived() > before);
        return outcome;
    }

    private int arrived() {
        return checked.size() + queue.waiting();
    }

    private Future<Outcome> submit(String name, InetAddress from, Outcome result) {
        SignInQueue.Check check = () -> {
            checked.add(name + "@" + from.getHostAddress());
            mayEnd.acquire();
            if (result.equals(WRONG)) {
                throttle.failed(name, from);
                mistyped.add(name);
            } else {
                throttle.forgive(name, from);
            }
            return result;
        };
        return threads.submit(() -> queue.run(name, from, isAbandoned::get, check));
    }
}
