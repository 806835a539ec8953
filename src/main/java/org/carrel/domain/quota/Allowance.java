package org.carrel.domain.quota;

import java.time.Instant;
import java.util.List;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.user.Owner;

/// The effective quota of one user for one app, after all rules are combined. `GroupRules` describes the precedence.
/// @param idle the policy for stopping sessions automatically
/// @param limits the limits on concurrent sessions, all of which apply
/// @param budgets the limits on session time, all of which apply
public record Allowance(IdlePolicy idle, List<Limit> limits, List<Budget> budgets) {
    public Allowance {
        limits = List.copyOf(limits);
        budgets = List.copyOf(budgets);
    }

    /// Adds a grant to the user's personal limits. Limits that are shared with other users are unchanged.
    public Allowance with(Grant grant) {
        return new Allowance(
                idle,
                limits.stream()
                        .map(limit -> limit.scope().isOneUsers()
                                ? new Limit(limit.scope(), limit.max() + grant.sessions())
                                : limit)
                        .toList(),
                budgets.stream()
                        .map(budget -> new Budget(budget.app(), budget.weekly().plus(grant.time())))
                        .toList());
    }

    /// Adds all of the user's grants that have not expired.
    public Allowance with(List<Grant> grants, Owner user, Instant now) {
        Allowance more = this;
        for (Grant grant : grants) if (grant.user().equals(user) && grant.isValidAt(now)) more = more.with(grant);
        return more;
    }
}
