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
import org.carrel.web.api.QuotaInfo;
import org.carrel.web.api.QuotaInfo.BudgetInfo;
import org.carrel.web.api.QuotaInfo.GrantInfo;
import org.carrel.web.api.QuotaInfo.LimitInfo;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.Budget;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.session.Session;
import org.carrel.domain.quota.CalendarWeek;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageQuery.By;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.cluster.view.View;

/// Folds rules, grants, sessions and the ledger into what users may have and have. For one answer: what the ledger says
/// is asked once.
final class QuotaMapper {
    private final AppCatalog appCatalog;
    private final View view;
    private final UsageReports usage;
    private final Optional<Owner> only;
    private final Instant now;
    private final CalendarWeek week;
    private final List<Grant> grants;
    /// by app; of all under empty
    private final Map<Optional<AppId>, Map<String, Duration>> used = new HashMap<>();
    private final Set<NodeName> silent = new HashSet<>();

    /// @param grants over or not
    /// @param only   whom all questions will be about; empty: several users
    QuotaMapper(
            AppCatalog appCatalog,
            View view,
            UsageReports usage,
            List<Grant> grants,
            Optional<Owner> only,
            Instant now) {
        this.appCatalog = appCatalog;
        this.view = view;
        this.usage = usage;
        this.only = only;
        this.now = now;
        this.week = CalendarWeek.of(now, ZoneId.systemDefault());
        this.grants = grants.stream().filter(grant -> grant.holds(now)).toList();
    }

    /// Who has something of what may be limited.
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
            for (Limit limit : allowance.limits()) limits.put(limit.counted(), limit.most());
            for (Budget budget : allowance.budgets()) budgets.put(budget.app(), budget.weekly());
        }
        List<LimitInfo> sessions = new ArrayList<>();
        limits.forEach((counted, most) -> sessions.add(fold(counted, most)));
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
                        .anyMatch(counted -> counted.isOneUsers() && taken(counted) >= limits.getOrDefault(counted, 0))
                || time.stream().anyMatch(budget -> budget.usedSeconds() >= budget.mostSeconds());
        return new QuotaInfo(
                user.value(),
                limited,
                sessions,
                time,
                grants.stream()
                        .filter(grant -> grant.user().equals(user))
                        .map(QuotaMapper::fold)
                        .toList(),
                silent.stream().map(NodeName::value).sorted().toList());
    }

    private LimitInfo fold(LimitScope counted, int most) {
        int taken = taken(counted);
        return switch (counted) {
            case LimitScope.OfUser(var user) -> new LimitInfo("user", null, taken, most);
            case LimitScope.OfUserInApp(var user, var app) -> new LimitInfo("user-in-app", app.value(), taken, most);
            case LimitScope.OfApp(var app) -> new LimitInfo("app", app.value(), taken, most);
            case LimitScope.OfGroup(var group) -> new LimitInfo("group", group, taken, most);
        };
    }

    private int taken(LimitScope counted) {
        return (int) view.withinReach()
                .filter(session -> session.state().isLive())
                .filter(session -> counted.includes(session.key(), appCatalog::countedWith))
                .count();
    }

    static GrantInfo fold(Grant grant) {
        return new GrantInfo(grant.id(), grant.time().toSeconds(), grant.sessions(), grant.until(), grant.by());
    }

    private Map<String, Duration> used(Optional<AppId> app) throws IOException, InterruptedException {
        Map<String, Duration> known = used.get(app);
        if (known != null) return known;
        if (!now.isAfter(week.from())) return Map.of();
        UsageReports.Report report = usage.report(new UsageQuery(By.USER, List.of(week.from(), now), false, only, app));
        silent.addAll(report.silent());
        Map<String, Duration> byUser = new HashMap<>();
        for (Tally.Line line : report.lines())
            byUser.merge(line.name(), line.sums().somebodys(), Duration::plus);
        used.put(app, byUser);
        return byUser;
    }
}
