package org.carrel.domain.quota;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Quota;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.user.Owner;

/// The quota settings of all user groups. Each setting is resolved as follows:
/// * If several of a user's groups specify it, the most generous group value applies.
/// * If the app also specifies it, the stricter of the app's value and the group value applies.
/// * If the app only uses the default, the group value applies.
///
/// @param rules the rules, keyed by group name
public record GroupRules(Map<String, GroupRule> rules) {
    public static final GroupRules NONE = new GroupRules(Map.of());

    public GroupRules {
        rules = Map.copyOf(rules);
    }

    /// @param groups the user's groups
    public Allowance of(App app, Owner user, Set<String> groups) {
        return new Allowance(idle(app.timeouts().idle(), groups), limits(app, user, groups), budgets(app, groups));
    }

    /// Returns the most generous disk quota of these groups, which may be `GroupRule.UNLIMITED_DISK`.
    public Optional<Long> diskBytes(Set<String> groups) {
        return highest(groups, GroupRule::diskBytes);
    }

    private IdlePolicy idle(IdlePolicy own, Set<String> groups) {
        Optional<Duration> after = highest(groups, GroupRule::idle);
        Optional<Duration> life = highest(groups, GroupRule::maxLife);
        if (after.isEmpty() && life.isEmpty()) return own;
        return new IdlePolicy(
                after.isPresent() && own.usual() ? finite(after.get()) : shorter(own.after(), after),
                own.warning(),
                shorter(own.maxLife(), life),
                own.usual() && after.isEmpty(),
                own.terminalIdle(),
                own.sleepAfter());
    }

    private List<Limit> limits(App app, Owner user, Set<String> groups) {
        List<Limit> limits = new ArrayList<>();
        add(limits, new LimitScope.OfUserInApp(user, app.id()), app.quota().perUser());
        add(
                limits,
                new LimitScope.OfUser(user),
                highest(groups, rule -> rule.quota().perUser()));
        add(limits, new LimitScope.OfApp(app.id()), app.quota().sessions());
        accountingGroup(groups).ifPresent(group -> add(limits, new LimitScope.OfGroup(group), sessions(group)));
        return limits;
    }

    private List<Budget> budgets(App app, Set<String> groups) {
        List<Budget> budgets = new ArrayList<>();
        app.quota()
                .weekly()
                .flatMap(GroupRules::finite)
                .ifPresent(weekly -> budgets.add(new Budget(Optional.of(app.id()), weekly)));
        highest(groups, rule -> rule.quota().weekly())
                .flatMap(GroupRules::finite)
                .ifPresent(weekly -> budgets.add(new Budget(Optional.empty(), weekly)));
        return budgets;
    }

    /// Returns the one group against which a user's sessions count. Of the user's groups, this is the group with
    /// the highest total session limit.
    public Optional<String> accountingGroup(Set<String> groups) {
        return groups.stream()
                .filter(group -> sessions(group).isPresent())
                .max(Comparator.comparing((String group) -> sessions(group).orElse(0))
                        .thenComparing(Comparator.reverseOrder()));
    }

    private Optional<Integer> sessions(String group) {
        return Optional.ofNullable(rules.get(group))
                .flatMap(rule -> rule.quota().sessions());
    }

    private static void add(List<Limit> limits, LimitScope limitScope, Optional<Integer> max) {
        max.filter(number -> number != Quota.UNLIMITED_SESSIONS)
                .ifPresent(number -> limits.add(new Limit(limitScope, number)));
    }

    private <T extends Comparable<T>> Optional<T> highest(
            Set<String> groups, Function<GroupRule, Optional<T>> setting) {
        return groups.stream()
                .flatMap(group -> Optional.ofNullable(rules.get(group)).flatMap(setting).stream())
                .max(Comparator.naturalOrder());
    }

    /// @param own the app's timeout, or empty for no timeout, as in an `IdlePolicy`
    private static Optional<Duration> shorter(Optional<Duration> own, Optional<Duration> ofGroups) {
        Optional<Duration> other = ofGroups.flatMap(GroupRules::finite);
        if (own.isEmpty() || other.isEmpty()) return own.or(() -> other);
        return own.get().compareTo(other.get()) <= 0 ? own : other;
    }

    private static Optional<Duration> finite(Duration duration) {
        return Optional.of(duration).filter(some -> !some.equals(Quota.UNLIMITED_TIME));
    }
}
