package org.carrel.web.rest;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AppTitleInfo;
import org.carrel.api.HistoryInfo;
import org.carrel.base.http.Answer;
import org.carrel.cluster.History;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.TrialSessionKeys;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.web.rest.Route.Parameter.Type;

/// Provides the REST endpoint that lists the sessions that ended in the last month. Users see their own sessions, and
/// administrators see all sessions.
///
/// @param zone the time zone that determines day boundaries
public record HistoryResources(History history, Views views, AppCatalog catalog, SessionMapper mapper, ZoneId zone) {
    private static final int DEFAULT_LIMIT = 50;

    public List<Route> routes() {
        return List.of(
                historyRoute(),
                Route.get(
                                ApiProtocol.APP_TITLES,
                                "listAppTitles",
                                "List the titles of the apps that you can start or manage; administrators get all apps")
                        .requires(AccessRule.USE)
                        .parameter(
                                "history",
                                Type.BOOLEAN,
                                "include other apps of the latest 5,000 ended sessions that you can see")
                        .answersList(AppTitleInfo.class, "the apps, ordered by ID")
                        .handledBy(this::titles));
    }

    private Route historyRoute() {
        return Route.get(
                        ApiProtocol.HISTORY,
                        "history",
                        "List sessions that ended in the last month, starting with the most recent")
                .requires(AccessRule.USE)
                .parameter(
                        "user",
                        Type.TEXT,
                        "return only this user's sessions; only administrators can specify another user")
                .parameter("app", Type.TEXT, "return only sessions of this app")
                .parameter("day", Type.TEXT, "return only sessions that ended on this date. Example: 2026-12-01")
                .parameter(
                        "failed",
                        Type.BOOLEAN,
                        "return only sessions that had an error; the latest 5,000 sessions are searched")
                .parameter("jobs", Type.BOOLEAN, "return only jobs; the latest 5,000 sessions are searched")
                .parameter(
                        "all",
                        Type.BOOLEAN,
                        "include the sessions of all users. Administrators can always use this option. App"
                                + " managers can use it if the `app` parameter names an app that they manage")
                .parameter(
                        "most",
                        Type.INTEGER,
                        "set the maximum number of sessions to return, from 1 to " + HistoryQuery.MAX_LIMIT
                                + "; default: " + DEFAULT_LIMIT)
                .parameter("skip-checks", Type.BOOLEAN, "leave out successful startup checks of new app versions")
                .parameter(
                        "before",
                        Type.TEXT,
                        "continue with the `older` value of the previous response, whose last sessions may be repeated")
                .answers(200, HistoryInfo.class, "the sessions")
                .handledBy(this::list);
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        DayFilter day = DayFilter.of(apiCall, zone);
        HistoryQuery query = new HistoryQuery(
                owner(apiCall),
                apiCall.value("app", AppId::new),
                Optional.empty(),
                day.from(),
                apiCall.value("before", HistoryResources::instant)
                        .filter(day.until()::isAfter)
                        .orElse(day.until()),
                apiCall.number("most", DEFAULT_LIMIT, 1, HistoryQuery.MAX_LIMIT));
        Optional<Predicate<Session>> filter = filter(apiCall);
        History.Found found =
                filter.isPresent() ? history.search(query, filter.get(), query.limit()) : history.find(query);
        boolean seesOthers = maySeeOtherUsers(apiCall);
        List<Session> page = found.sessions().stream()
                .filter(session -> seesOthers || apiCall.owns(session))
                .toList();
        View view = views.current();
        return ApiCall.json(
                200,
                new HistoryInfo(
                        page.stream()
                                .map(session -> mapper.toInfo(session, view, mapper.viewerOf(apiCall)))
                                .toList(),
                        found.unreachable().stream().map(NodeName::value).toList(),
                        page.size() < query.limit()
                                ? null
                                : History.nextPageEnd(page, query.until()).toString()));
    }

    private Optional<Predicate<Session>> filter(ApiCall apiCall) {
        List<Predicate<Session>> filters = new ArrayList<>();
        if (apiCall.flag("failed")) filters.add(mapper::hasFailed);
        if (apiCall.flag("jobs")) filters.add(session -> session.job().isPresent());
        if (apiCall.flag("skip-checks")) filters.add(it -> !TrialSessionKeys.isTrial(it.key()) || mapper.hasFailed(it));
        return filters.stream().reduce(Predicate::and);
    }

    private static Instant instant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException invalid) {
            throw new IllegalArgumentException("expected the `older` value of a previous response", invalid);
        }
    }

    private Answer titles(ApiCall apiCall) throws InterruptedException {
        Principal caller = apiCall.caller();
        Map<String, String> titles = new TreeMap<>();
        catalog.entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> caller.isAdmin()
                        || AccessPolicy.mayStart(caller, app)
                        || app.audience().isManagedBy(caller))
                .forEach(app -> titles.put(app.id().value(), app.title()));
        catalog.machines().stream()
                .filter(app -> caller.isAdmin() || app.audience().includes(caller))
                .forEach(app -> titles.put(app.id().value(), app.title()));
        if (apiCall.flag("history"))
            for (Session session : visibleHistory(apiCall))
                titles.computeIfAbsent(session.app().value(), id -> id);
        return ApiCall.items(titles.entrySet().stream()
                .map(it -> new AppTitleInfo(it.getKey(), it.getValue()))
                .toList());
    }

    private List<Session> visibleHistory(ApiCall apiCall) throws InterruptedException {
        boolean isAdmin = apiCall.caller().isAdmin();
        Optional<Owner> owner =
                isAdmin ? Optional.empty() : Optional.of(apiCall.caller().user());
        HistoryQuery query = new HistoryQuery(
                owner, Optional.empty(), Optional.empty(), Instant.EPOCH, HistoryQuery.LATEST, HistoryQuery.MAX_LIMIT);
        return history.search(query, session -> isAdmin || apiCall.owns(session), Integer.MAX_VALUE)
                .sessions();
    }

    /// Returns the owner to filter by, or empty to include all users.
    private Optional<Owner> owner(ApiCall apiCall) {
        Owner caller = apiCall.caller().user();
        Optional<Owner> requested = apiCall.value("user", Owner::parse);
        if (!maySeeOtherUsers(apiCall)) {
            if (requested.filter(user -> !user.equals(caller)).isPresent())
                throw apiCall.refuse(403, "user: only administrators can view the sessions of other users");
            return Optional.of(caller);
        }
        return requested.isPresent() || apiCall.flag("all") ? requested : Optional.of(caller);
    }

    private boolean maySeeOtherUsers(ApiCall apiCall) {
        return apiCall.caller().isAdmin() || AppResources.isManagedByCaller(apiCall, apiCall.parameter("app"), catalog);
    }
}
