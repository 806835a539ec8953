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

/// What a provider says later of people who signed in by it.
class SubjectChecksTest {
    private static final ProviderId UNI = new ProviderId("uni");
    private static final UserId ADA = new UserId("ada");
    private static final Subject SUBJECT = new Subject(UNI, "1");

    private final TestClock clock = new TestClock();
    private UserRegister register;
    private ProviderEnrolments enrolments;
    private SubjectChecks checks;
    private Status answer = active("stats");
    private int asked;
    private Optional<Meanwhile> meanwhile = Optional.empty();

    private interface Meanwhile {
        void happens() throws Exception;
    }

    @BeforeEach
    void open() throws Exception {
        register = new UserRegister(Stores.inMemory(clock), clock);
        enrolments = new ProviderEnrolments(
                register,
                _ -> Optional.empty(),
                NamesElsewhere.NONE,
                Map.of(UNI, new GroupMapping(Map.of("stats", Set.of("stats"), "maths", Set.of("maths")))),
                clock);
        checks = new SubjectChecks(
                UNI,
                (subject, refreshToken) -> {
                    asked++;
                    meanwhile();
                    return subject.equals(SUBJECT) ? answer : new Status.Unreachable("nothing but this one's");
                },
                register,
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

    private void meanwhile() {
        try {
            if (meanwhile.isPresent()) meanwhile.get().happens();
        } catch (Exception unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    private void roundAfter(Duration time) throws Exception {
        clock.advance(time);
        checks.round(_ -> true);
    }

    @Test
    void each_is_asked_about_every_quarter_of_an_hour_and_by_one_node_alone() throws Exception {
        for (int minute = 0; minute < 30; minute++) roundAfter(Duration.ofMinutes(1));
        assertThat(asked).isEqualTo(2);
        clock.advance(SubjectChecks.EVERY);
        checks.round(_ -> false);
        assertThat(asked).isEqualTo(2);
    }

    @Test
    void new_groups_count() throws Exception {
        answer = active("maths");
        roundAfter(Duration.ZERO);
        assertThat(register.find(ADA).orElseThrow().groups()).containsExactly("maths");
    }

    /// A provider may end the sign-in of a refresh token that is used twice.
    @Test
    void nobody_is_asked_about_twice_at_once_and_the_next_refresh_token_is_never_lost() throws Exception {
        meanwhile = Optional.of(() -> {
            assertThat(checks.ask(ADA)).isEmpty();
            new UserDesk(register, _ -> Optional.empty(), NamesElsewhere.NONE, Set.of()).groups(ADA, Set.of("chess"));
        });
        answer = new Status.Active(claims("maths"), Optional.of("next"));
        assertThat(checks.ask(ADA)).contains(answer);
        assertThat(register.user(ADA).orElseThrow().provided().refreshToken()).contains("next");
        assertThat(register.find(ADA).orElseThrow().groups()).containsExactlyInAnyOrder("maths", "chess");
    }

    @Test
    void who_is_disabled_there_is_out_here_until_enabled_again() throws Exception {
        answer = new Status.Disabled("the account is disabled");
        roundAfter(Duration.ZERO);
        assertThat(register.find(ADA)).isEmpty();
        answer = active("stats");
        roundAfter(SubjectChecks.EVERY);
        assertThat(register.find(ADA)).isPresent();
    }

    @Test
    void from_silence_nothing_is_concluded_for_a_day() throws Exception {
        answer = new Status.Unreachable("refused");
        roundAfter(SubjectChecks.EVERY);
        roundAfter(SubjectChecks.PATIENCE.minusMinutes(1));
        assertThat(register.find(ADA)).isPresent();
        assertThat(checks.silence()).isPresent();
        roundAfter(Duration.ofMinutes(1));
        assertThat(register.find(ADA)).isEmpty();
        answer = active("stats");
        roundAfter(Duration.ofMinutes(1));
        assertThat(register.find(ADA)).isPresent();
        assertThat(checks.silence()).isEmpty();
    }

    @Test
    void people_of_whom_it_never_tells_hold_up_nobody_else() throws Exception {
        for (int i = 0; i < 2 * SubjectChecks.MISSES_MOST; i++)
            enrolments.enrol(new Claims(new Subject(UNI, "odd" + i), "odd" + i, Optional.empty()));
        answer = active("maths");
        for (int minute = 0; minute < 3; minute++) roundAfter(Duration.ofMinutes(1));
        assertThat(register.find(ADA).orElseThrow().groups()).containsExactly("maths");
    }

    @Test
    void a_sign_in_that_ended_there_ends_nothing_here() throws Exception {
        answer = new Status.Unknown();
        roundAfter(Duration.ofDays(3));
        assertThat(register.find(ADA)).isPresent();
    }

    @Test
    void an_expired_refresh_token_suspends_the_user_only_until_the_next_sign_in() throws Exception {
        answer = new Status.SignInRequired("expired");
        roundAfter(Duration.ZERO);
        assertThat(register.find(ADA)).isEmpty();
        assertThat(register.user(ADA).orElseThrow().mustSignInAgain()).isTrue();
        enrolments.enrol(claims("stats"));
        assertThat(register.find(ADA)).isPresent();
    }

    @Test
    void repeated_refusals_count_against_the_user() throws Exception {
        answer = new Status.Refused("invalid_request");
        for (int round = 0; round < RefusalCounts.MAX_REFUSALS; round++) {
            assertThat(register.find(ADA)).isPresent();
            roundAfter(Duration.ofMinutes(1));
        }
        assertThat(register.find(ADA)).isEmpty();
        assertThat(checks.silence()).isEmpty();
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
