package org.carrel.domain.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.carrel.domain.app.AppId;
import org.carrel.domain.quota.QuotaAnswer.LimitReached;
import org.carrel.domain.quota.QuotaAnswer.Permitted;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

/// Tests quota decisions, which depend on the known sessions and the outstanding permits.
class QuotaDeciderTest {
    private static final AppId APP = new AppId("desk");
    private static final Limit USER_LIMIT = new Limit(new LimitScope.OfUser(new UserId("ada")), 1);
    private static final Limit APP_LIMIT = new Limit(new LimitScope.OfApp(APP), 2);

    private Instant now = Instant.EPOCH;
    private QuotaDecider quotaDecider = QuotaDecider.NEW;
    private final List<SessionCount.Known> sessions = new ArrayList<>();
    private int ids;

    private static SessionKey key(String user, String name) {
        return new SessionKey(new UserId(user), APP, name);
    }

    private QuotaAnswer on(QuotaCall call) {
        QuotaDecider.Step step = quotaDecider.on(call, new SessionCount(sessions, user -> Optional.of("people")), now);
        quotaDecider = step.next();
        return step.answer();
    }

    private QuotaAnswer ask(SessionKey key, String requestId, Limit... limits) {
        return on(new QuotaCall.Acquire(key, requestId, List.of(limits), true, Duration.ZERO, Duration.ofSeconds(2)));
    }

    private SessionCount.Known session(SessionKey key) {
        byte[] id = new byte[10];
        id[9] = (byte) ids;
        id[8] = (byte) (ids++ >> 8);
        return new SessionCount.Known(SessionId.of(id), key, true, false, Optional.empty());
    }

    private static SessionCount.Known ended(SessionCount.Known session) {
        return new SessionCount.Known(session.id(), session.key(), false, false, Optional.empty());
    }

    private void advance(Duration time) {
        now = now.plus(time);
    }

    @Test
    void a_sleeper_frees_its_group_seat_but_counts_for_its_user() {
        SessionCount.Known awake = session(key("ada", "a"));
        sessions.add(new SessionCount.Known(awake.id(), awake.key(), true, false, Optional.of(Sleep.startingAt(now))));
        Limit group = new Limit(new LimitScope.OfGroup("people"), 1);
        assertThat(ask(key("ada", "b"), "1", USER_LIMIT)).isInstanceOf(LimitReached.class);
        assertThat(ask(key("ben", "a"), "2", group)).isEqualTo(new Permitted());
        assertThat(ask(awake.key(), "3", group)).as("waking").isEqualTo(new Permitted());
    }

    @Test
    void a_permit_counts_before_its_session_is_reported() {
        assertThat(ask(key("ada", "a"), "1", USER_LIMIT)).isEqualTo(new Permitted());
        assertThat(ask(key("ada", "b"), "2", USER_LIMIT)).isEqualTo(new LimitReached(USER_LIMIT, 1, false, 0));
        assertThat(ask(key("ada", "a"), "3", USER_LIMIT)).as("a second click").isEqualTo(new Permitted());
    }

    @Test
    void a_reported_session_replaces_its_permit() {
        ask(key("ada", "a"), "1", USER_LIMIT);
        SessionCount.Known session = session(key("ada", "a"));
        on(new QuotaCall.Started(key("ada", "a"), "1", session.id()));
        assertThat(ask(key("ada", "b"), "2", USER_LIMIT)).isInstanceOf(LimitReached.class);
        sessions.add(session);
        assertThat(ask(key("ada", "b"), "2", USER_LIMIT)).isInstanceOf(LimitReached.class);
        sessions.set(0, new SessionCount.Known(session.id(), session.key(), true, true, Optional.empty()));
        assertThat(ask(key("ada", "b"), "2", USER_LIMIT)).isEqualTo(new LimitReached(USER_LIMIT, 1, true, 0));
        sessions.set(0, ended(session));
        assertThat(ask(key("ada", "b"), "2", USER_LIMIT)).isEqualTo(new Permitted());
    }

    @Test
    void returning_to_an_existing_session_is_always_permitted() {
        sessions.add(session(key("ada", "a")));
        assertThat(ask(key("ada", "a"), "1", USER_LIMIT)).isEqualTo(new Permitted());
        on(new QuotaCall.Release(key("ada", "a"), "1"));
        sessions.set(0, ended(sessions.getFirst()));
        assertThat(ask(key("ada", "b"), "2", USER_LIMIT))
                .as("nothing is left of it")
                .isEqualTo(new Permitted());
    }

    @Test
    void a_permit_ends_when_it_is_released_or_expires() {
        ask(key("ada", "a"), "1", USER_LIMIT);
        ask(key("ada", "a"), "2", USER_LIMIT);
        on(new QuotaCall.Release(key("ada", "a"), "1"));
        assertThat(ask(key("ada", "b"), "3", USER_LIMIT))
                .as("the second click goes on")
                .isInstanceOf(LimitReached.class);
        on(new QuotaCall.Release(key("ada", "a"), "2"));
        assertThat(ask(key("ada", "b"), "3", USER_LIMIT)).isEqualTo(new Permitted());
        advance(QuotaDecider.PERMIT_TTL.minusSeconds(1));
        assertThat(ask(key("ada", "c"), "4", USER_LIMIT)).isInstanceOf(LimitReached.class);
        advance(Duration.ofSeconds(1));
        assertThat(ask(key("ada", "c"), "4", USER_LIMIT)).isEqualTo(new Permitted());
    }

    @Test
    void a_free_slot_goes_to_the_longest_waiting_active_user() {
        sessions.add(session(key("x", "a")));
        sessions.add(session(key("y", "a")));
        assertThat(ask(key("ada", "a"), "1", APP_LIMIT)).isEqualTo(new LimitReached(APP_LIMIT, 2, false, 0));
        advance(Duration.ofSeconds(1));
        assertThat(ask(key("ben", "a"), "2", APP_LIMIT)).isEqualTo(new LimitReached(APP_LIMIT, 2, false, 1));
        sessions.set(0, ended(sessions.getFirst()));
        assertThat(ask(key("ben", "a"), "2", APP_LIMIT))
                .as("ada's place")
                .isEqualTo(new LimitReached(APP_LIMIT, 1, false, 1));
        advance(Duration.ofSeconds(1));
        assertThat(ask(key("ada", "a"), "1", APP_LIMIT)).isEqualTo(new Permitted());
        sessions.set(1, ended(sessions.get(1)));
        assertThat(ask(key("ben", "a"), "2", APP_LIMIT)).isEqualTo(new Permitted());
    }

    @Test
    void an_absent_waiter_blocks_no_one_and_regains_its_position_on_return() {
        sessions.add(session(key("x", "a")));
        sessions.add(session(key("y", "a")));
        ask(key("ada", "a"), "1", APP_LIMIT);
        advance(Duration.ofSeconds(5));
        ask(key("ben", "a"), "2", APP_LIMIT);
        advance(Duration.ofSeconds(1));
        assertThat(((LimitReached) ask(key("cleo", "a"), "3", APP_LIMIT)).waitersAhead())
                .as("ada is away")
                .isEqualTo(1);
        assertThat(((LimitReached) ask(key("ada", "a"), "1", APP_LIMIT)).waitersAhead())
                .isZero();
        on(new QuotaCall.Release(key("ada", "a"), "1"));
        assertThat(((LimitReached) ask(key("ben", "a"), "2", APP_LIMIT)).waitersAhead())
                .isZero();
    }

    @Test
    void a_user_at_their_own_limit_does_not_block_the_queue() {
        sessions.add(session(key("ada", "a")));
        assertThat(ask(key("ada", "b"), "1", USER_LIMIT, APP_LIMIT))
                .isEqualTo(new LimitReached(USER_LIMIT, 1, false, 0));
        advance(Duration.ofSeconds(1));
        assertThat(ask(key("ben", "a"), "2", APP_LIMIT)).isEqualTo(new Permitted());
    }

    /// Sessions start up to several seconds after their permit, and are reported even later. Users stop sessions,
    /// cancel requests or disappear.
    @Test
    void limits_are_never_exceeded_in_any_order_of_events() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            quotaDecider = QuotaDecider.NEW;
            sessions.clear();
            Map<SessionKey, SessionCount.Known> truth = new HashMap<>();
            List<Runnable> later = new ArrayList<>();
            for (int step = 0; step < 200; step++) {
                advance(Duration.ofMillis(random.nextInt(1500)));
                SessionKey key = key(random.nextBoolean() ? "ada" : "u" + random.nextInt(4), "n" + random.nextInt(3));
                switch (random.nextInt(4)) {
                    case 0, 1 -> {
                        Limit own = new Limit(new LimitScope.OfUser(key.owner()), 1);
                        boolean waits = random.nextBoolean();
                        QuotaAnswer answer = on(new QuotaCall.Acquire(
                                key, "r" + step, List.of(own, APP_LIMIT), waits, Duration.ZERO, Duration.ofSeconds(2)));
                        if (answer instanceof Permitted && truth.containsKey(key))
                            on(new QuotaCall.Release(key, "r" + step));
                        else if (answer instanceof Permitted) {
                            SessionCount.Known started = session(key);
                            truth.put(key, started);
                            String requestId = "r" + step;
                            if (random.nextInt(4) > 0)
                                later.add(() -> on(new QuotaCall.Started(key, requestId, started.id())));
                            later.add(() -> sessions.add(started));
                        }
                    }
                    case 2 -> {
                        SessionCount.Known gone = truth.remove(key);
                        if (gone != null)
                            later.add(() -> sessions.replaceAll(it -> it.id().equals(gone.id()) ? ended(it) : it));
                    }
                    default -> {
                        if (!later.isEmpty()) later.removeFirst().run();
                    }
                }
                if (later.size() > 8) later.removeFirst().run();
                assertThat(truth).as("seed " + seed + ", step " + step).hasSizeLessThanOrEqualTo(2);
                assertThat(truth.keySet().stream()
                                .map(SessionKey::owner)
                                .distinct()
                                .count())
                        .as("seed " + seed + ", step " + step)
                        .isEqualTo(truth.size());
            }
        }
    }
}
