package org.carrel.auth.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the periodic checks of users' status at their identity provider.
class ProviderUserChecksTest {
    private static final ProviderId UNI = new ProviderId("uni");
    private static final UserId ADA = new UserId("ada");
    private static final Subject SUBJECT = new Subject(UNI, "1");

    private final TestClock clock = new TestClock();
    private UserRegistry registry;
    private ProviderEnrolments enrolments;
    private ProviderUserChecks checks;
    private Status answer = active("stats");
    private int lookupCount;
    private Optional<LookupHook> lookupHook = Optional.empty();

    private interface LookupHook {
        void run() throws Exception;
    }

    @BeforeEach
    void open() throws Exception {
        registry = new UserRegistry(Stores.inMemory(clock), clock);
        enrolments = new ProviderEnrolments(
                registry,
                _ -> Optional.empty(),
                RemoteUserNames.NONE,
                Map.of(UNI, new GroupMapping(Map.of("stats", Set.of("stats"), "maths", Set.of("maths")))),
                clock);
        checks = new ProviderUserChecks(
                UNI,
                (subject, refreshToken) -> {
                    lookupCount++;
                    runLookupHook();
                    return subject.equals(SUBJECT) ? answer : new Status.Unreachable("nothing but this one's");
                },
                registry,
                enrolments,
                clock);
        enrolments.enrol(claims("stats"));
    }

    private static Claims claims(String group) {
        return new Claims(SUBJECT, "ada", Optional.of(Set.of(group)));
    }

    private static Status active(String group) {
        return new Status.Active(claims(group), Optional.empty());
    }

    private void runLookupHook() {
        try {
            if (lookupHook.isPresent()) lookupHook.get().run();
        } catch (Exception unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    private void checkAfter(Duration time) throws Exception {
        clock.advance(time);
        checks.checkDueUsers(_ -> true);
    }

    @Test
    void each_user_is_checked_every_fifteen_minutes_by_one_node() throws Exception {
        for (int minute = 0; minute < 30; minute++) checkAfter(Duration.ofMinutes(1));
        assertThat(lookupCount).isEqualTo(2);
        clock.advance(ProviderUserChecks.CHECK_INTERVAL);
        checks.checkDueUsers(_ -> false);
        assertThat(lookupCount).isEqualTo(2);
    }

    @Test
    void applies_changed_groups() throws Exception {
        answer = active("maths");
        checkAfter(Duration.ZERO);
        assertThat(registry.find(ADA).orElseThrow().groups()).containsExactly("maths");
    }

    /// A provider may end a sign-in if its refresh token is used twice.
    @Test
    void checks_of_a_user_never_overlap_and_the_new_refresh_token_is_kept() throws Exception {
        lookupHook = Optional.of(() -> {
            assertThat(checks.check(ADA)).isEmpty();
            new UserService(registry, _ -> Optional.empty(), RemoteUserNames.NONE, Set.of(), Set.of())
                    .setGroups(ADA, Set.of("chess"));
        });
        answer = new Status.Active(claims("maths"), Optional.of("next"));
        assertThat(checks.check(ADA)).contains(answer);
        assertThat(registry.user(ADA).orElseThrow().provided().refreshToken()).contains("next");
        assertThat(registry.find(ADA).orElseThrow().groups()).containsExactlyInAnyOrder("maths", "chess");
    }

    @Test
    void a_user_disabled_at_the_provider_has_no_access_until_enabled_again() throws Exception {
        answer = new Status.Disabled("the account is disabled");
        checkAfter(Duration.ZERO);
        assertThat(registry.find(ADA)).isEmpty();
        answer = active("stats");
        checkAfter(ProviderUserChecks.CHECK_INTERVAL);
        assertThat(registry.find(ADA)).isPresent();
    }

    @Test
    void users_keep_access_for_a_day_while_the_provider_is_unreachable() throws Exception {
        answer = new Status.Unreachable("refused");
        checkAfter(ProviderUserChecks.CHECK_INTERVAL);
        checkAfter(ProviderUserChecks.MAX_OUTAGE.minusMinutes(1));
        assertThat(registry.find(ADA)).isPresent();
        assertThat(checks.outage()).isPresent();
        checkAfter(Duration.ofMinutes(1));
        assertThat(registry.find(ADA)).isEmpty();
        answer = active("stats");
        checkAfter(Duration.ofMinutes(1));
        assertThat(registry.find(ADA)).isPresent();
        assertThat(checks.outage()).isEmpty();
    }

    @Test
    void users_whose_checks_always_fail_do_not_block_other_checks() throws Exception {
        for (int i = 0; i < 2 * ProviderUserChecks.MAX_CONSECUTIVE_FAILURES; i++)
            enrolments.enrol(new Claims(new Subject(UNI, "odd" + i), "odd" + i, Optional.empty()));
        answer = active("maths");
        for (int minute = 0; minute < 3; minute++) checkAfter(Duration.ofMinutes(1));
        assertThat(registry.find(ADA).orElseThrow().groups()).containsExactly("maths");
    }

    @Test
    void an_ended_provider_session_does_not_disable_the_user() throws Exception {
        answer = new Status.Unknown();
        checkAfter(Duration.ofDays(3));
        assertThat(registry.find(ADA)).isPresent();
    }

    @Test
    void an_expired_refresh_token_suspends_the_user_only_until_the_next_sign_in() throws Exception {
        answer = new Status.SignInRequired("expired");
        checkAfter(Duration.ZERO);
        assertThat(registry.find(ADA)).isEmpty();
        assertThat(registry.user(ADA).orElseThrow().mustSignInAgain()).isTrue();
        enrolments.enrol(claims("stats"));
        assertThat(registry.find(ADA)).isPresent();
    }

    @Test
    void repeated_refusals_count_against_the_user() throws Exception {
        answer = new Status.Refused("invalid_request");
        for (int round = 0; round < RefusalCounts.MAX_REFUSALS; round++) {
            assertThat(registry.find(ADA)).isPresent();
            checkAfter(Duration.ofMinutes(1));
        }
        assertThat(registry.find(ADA)).isEmpty();
        assertThat(checks.outage()).isEmpty();
    }

    @Test
    void refusals_for_several_users_are_an_outage_until_the_provider_confirms_somebody() {
        RefusalCounts counts = new RefusalCounts();
        Status refused = new Status.Refused("invalid_request");
        UserId ben = new UserId("ben");
        counts.interpret(ben, refused);
        for (int round = 0; round < RefusalCounts.MAX_REFUSALS; round++)
            assertThat(counts.interpret(ADA, refused)).isInstanceOf(Status.Unreachable.class);
        counts.interpret(ben, active("stats"));
        assertThat(counts.interpret(ADA, refused)).isInstanceOf(Status.SignInRequired.class);
    }
}
