package org.carrel.web.rest;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.QuotaInfo;
import org.carrel.api.QuotaInfo.BudgetInfo;
import org.carrel.api.QuotaInfo.GrantInfo;
import org.carrel.api.QuotaInfo.LimitInfo;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.Budget;
import org.carrel.domain.quota.CalendarWeek;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.session.QuotaUsage;

/// Computes users' limits and current usage from the quota rules, temporary quota increases, sessions and the usage
/// ledger. An instance caches its ledger queries, so each response needs a new instance.
final class QuotaMapper {
    private final AppCatalog appCatalog;
    private final View view;
    private final QuotaUsage usage;
    private final Optional<Owner> userFilter;
    private final Instant now;
    private final CalendarWeek week;
    private final List<Grant> grants;
    /// Caches this week's session time, by app and then by user name. The empty app key holds each user's total
    /// across all apps.
    private final Map<Optional<AppId>, Map<String, Duration>> used = new HashMap<>();
    private final Set<NodeName> unreachableNodes = new HashSet<>();

    /// @param grants all temporary quota increases, including expired ones
    /// @param userFilter the only user whose quota is needed, or empty if the quotas of several users are needed
    QuotaMapper(
            AppCatalog appCatalog,
            View view,
            QuotaUsage usage,
            List<Grant> grants,
            Optional<Owner> userFilter,
            Instant now) {
        this.appCatalog = appCatalog;
        this.view = view;
        this.usage = usage;
        this.userFilter = userFilter;
        this.now = now;
        this.week = CalendarWeek.of(now, ZoneId.systemDefault());
        this.grants = grants.stream().filter(grant -> grant.isValidAt(now)).toList();
    }

    /// Returns the users who have a live session, a temporary quota increase, or recorded usage this week.
    Set<UserId> users() throws IOException, InterruptedException {
        Set<UserId> users = new HashSet<>();
        for (Session session : view.sessions().values())
            if (session.state().isLive() && session.owner() instanceof UserId user) users.add(user);
        grants.forEach(grant -> users.add(grant.user()));
        for (String name : used(Optional.empty()).keySet()) if (UserId.isWellFormed(name)) users.add(new UserId(name));
        return users;
    }

    QuotaInfo of(UserId user) throws IOException, InterruptedException {
        Map<LimitScope, Integer> limits = new LinkedHashMap<>();
        Map<Optional<AppId>, Duration> budgets = new LinkedHashMap<>();
        for (AppCatalog.Entry entry : appCatalog.entries()) {
            if (entry.app().service().isPresent()) continue;
            Allowance allowance = appCatalog.allowance(entry.app(), user).with(grants, user, now);
            for (Limit limit : allowance.limits()) limits.put(limit.scope(), limit.max());
            for (Budget budget : allowance.budgets()) budgets.put(budget.app(), budget.weekly());
        }
        List<LimitInfo> sessions = new ArrayList<>();
        limits.forEach((scope, max) -> sessions.add(toInfo(scope, max)));
        List<BudgetInfo> time = new ArrayList<>();
        for (var budget : budgets.entrySet())
            time.add(new BudgetInfo(
                    budget.getKey().map(AppId::value).orElse(null),
                    used(budget.getKey())
                            .getOrDefault(user.value(), Duration.ZERO)
                            .toSeconds(),
                    budget.getValue().toSeconds(),
                    week.until()));
        boolean limited = limits.keySet().stream()
                        .anyMatch(scope -> scope.isOneUsers() && countSessions(scope) >= limits.getOrDefault(scope, 0))
                || time.stream().anyMatch(budget -> budget.usedSeconds() >= budget.mostSeconds());
        return new QuotaInfo(
                user.value(),
                limited,
                sessions,
                time,
                grants.stream()
                        .filter(grant -> grant.user().equals(user))
                        .map(QuotaMapper::toInfo)
                        .toList(),
                unreachableNodes.stream().map(NodeName::value).sorted().toList());
    }

    private LimitInfo toInfo(LimitScope scope, int max) {
        int sessionCount = countSessions(scope);
        return switch (scope) {
            case LimitScope.OfUser(var user) -> new LimitInfo("user", null, sessionCount, max);
            case LimitScope.OfUserInApp(var user, var app) ->
                new LimitInfo("user-in-app", app.value(), sessionCount, max);
            case LimitScope.OfApp(var app) -> new LimitInfo("app", app.value(), sessionCount, max);
            case LimitScope.OfGroup(var group) -> new LimitInfo("group", group, sessionCount, max);
        };
    }

    private int countSessions(LimitScope scope) {
        return (int) view.reachableSessions()
                .filter(session -> session.state().isLive())
                .filter(session -> session.sleep().map(scope::counts).orElse(true))
                .filter(session -> scope.includes(session.key(), appCatalog::quotaGroup))
                .count();
    }

    static GrantInfo toInfo(Grant grant) {
        return new GrantInfo(grant.id(), grant.time().toSeconds(), grant.sessions(), grant.until(), grant.by());
    }

    private Map<String, Duration> used(Optional<AppId> app) throws IOException, InterruptedException {
        Map<String, Duration> known = used.get(app);
        if (known != null) return known;
        if (!now.isAfter(week.from())) return Map.of();
        QuotaUsage.Totals totals = usage.timeByUser(week.from(), now, userFilter, app);
        unreachableNodes.addAll(totals.unreachable());
        used.put(app, totals.byUser());
        return totals.byUser();
    }
}
