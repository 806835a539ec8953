package org.carrel.domain.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Quota;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

/// Tests the precedence of limits. The most generous rule among a user's groups applies, and the app's own limits apply
/// in addition.
class GroupRulesTest {
    private static final UserId ADA = new UserId("ada");
    private static final AppId TOOL = new AppId("tool");
    private static final Duration HOUR = Duration.ofHours(1);
    private static final GroupRules RULES = new GroupRules(Map.of(
            "students", rule(HOUR.dividedBy(2), HOUR.multipliedBy(4), 1, 60, HOUR.multipliedBy(10)),
            "tutors", rule(HOUR.multipliedBy(3), HOUR.multipliedBy(8), 3, 10, HOUR.multipliedBy(30)),
            "staff",
                    rule(
                            Quota.UNLIMITED_TIME,
                            Quota.UNLIMITED_TIME,
                            Quota.UNLIMITED_SESSIONS,
                            Quota.UNLIMITED_SESSIONS,
                            Quota.UNLIMITED_TIME)));

    private static GroupRule rule(Duration idle, Duration life, int perUser, int sessions, Duration weekly) {
        return new GroupRule(
                Optional.of(idle),
                Optional.of(life),
                new Quota(Optional.of(perUser), Optional.of(sessions), Optional.of(weekly)));
    }

    private static App app(IdlePolicy idle, Quota quota) {
        return new App(
                        TOOL,
                        new KindId("web"),
                        "Tool",
                        "",
                        Optional.empty(),
                        List.of(),
                        Map.of(),
                        Resources.NONE,
                        Audience.EVERYBODY,
                        idle,
                        App.DEFAULT_START_TIMEOUT)
                .withQuota(quota);
    }

    private static IdlePolicy policy(Optional<Duration> after, Optional<Duration> life) {
        return new IdlePolicy(after, Duration.ofMinutes(5), life);
    }

    private static IdlePolicy idleOf(IdlePolicy own, String... groups) {
        return RULES.of(app(own, Quota.NONE), ADA, Set.of(groups)).idle();
    }

    @Test
    void a_group_without_rules_changes_nothing() {
        assertThat(idleOf(IdlePolicy.DEFAULT, "choir")).isEqualTo(IdlePolicy.DEFAULT);
        assertThat(RULES.of(app(IdlePolicy.DEFAULT, Quota.NONE), ADA, Set.of("choir")))
                .isEqualTo(new Allowance(IdlePolicy.DEFAULT, List.of(), List.of()));
    }

    @Test
    void a_group_rule_can_raise_or_lower_the_default() {
        assertThat(idleOf(IdlePolicy.DEFAULT, "students").after()).contains(HOUR.dividedBy(2));
        assertThat(idleOf(IdlePolicy.DEFAULT, "tutors").after()).contains(HOUR.multipliedBy(3));
        assertThat(idleOf(IdlePolicy.DEFAULT, "staff").after()).isEmpty();
    }

    @Test
    void the_stricter_of_the_app_and_group_rules_applies() {
        IdlePolicy dear = policy(Optional.of(HOUR), Optional.of(HOUR.multipliedBy(6)));
        assertThat(idleOf(dear, "students"))
                .isEqualTo(policy(Optional.of(HOUR.dividedBy(2)), Optional.of(HOUR.multipliedBy(4))));
        assertThat(idleOf(dear, "tutors")).isEqualTo(dear);
        assertThat(idleOf(dear, "staff")).isEqualTo(dear);
        assertThat(idleOf(policy(Optional.empty(), Optional.empty()), "students")
                        .after())
                .contains(HOUR.dividedBy(2));
    }

    @Test
    void the_highest_limit_among_several_groups_applies() {
        assertThat(idleOf(IdlePolicy.DEFAULT, "students", "tutors", "choir").after())
                .contains(HOUR.multipliedBy(3));
        Allowance both = RULES.of(app(IdlePolicy.DEFAULT, Quota.NONE), ADA, Set.of("students", "tutors"));
        assertThat(both.limits())
                .containsExactly(
                        new Limit(new LimitScope.OfUser(ADA), 3), new Limit(new LimitScope.OfGroup("students"), 60));
        assertThat(both.budgets()).containsExactly(new Budget(Optional.empty(), HOUR.multipliedBy(30)));
        assertThat(RULES.of(app(IdlePolicy.DEFAULT, Quota.NONE), ADA, Set.of("students", "staff")))
                .isEqualTo(new Allowance(policy(Optional.empty(), Optional.empty()), List.of(), List.of()));
    }

    @Test
    void app_and_group_limits_both_apply() {
        Quota own = new Quota(Optional.of(2), Optional.of(5), Optional.of(HOUR));
        Allowance allowance = RULES.of(app(IdlePolicy.DEFAULT, own), ADA, Set.of("students"));
        assertThat(allowance.limits())
                .containsExactly(
                        new Limit(new LimitScope.OfUserInApp(ADA, TOOL), 2),
                        new Limit(new LimitScope.OfUser(ADA), 1),
                        new Limit(new LimitScope.OfApp(TOOL), 5),
                        new Limit(new LimitScope.OfGroup("students"), 60));
        assertThat(allowance.budgets())
                .containsExactly(
                        new Budget(Optional.of(TOOL), HOUR), new Budget(Optional.empty(), HOUR.multipliedBy(10)));
    }
}
