package org.carrel.web.rest;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.api.HistoryInfo;
import org.carrel.base.http.Answer;
import org.carrel.cluster.History;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.user.Owner;
import org.carrel.web.rest.Route.Parameter.Type;

/// Provides the REST endpoint that lists the sessions that ended in the last month. Users see their own sessions, and
/// administrators see all sessions.
///
/// @param zone the time zone that determines day boundaries
public record HistoryResources(History history, Views views, AppCatalog catalog, SessionMapper mapper, ZoneId zone) {
    private static final int DEFAULT_LIMIT = 50;

    public List<Route> routes() {
        return List.of(Route.get(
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
                .answers(200, HistoryInfo.class, "the sessions")
                .handledBy(this::list));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        DayFilter day = DayFilter.of(apiCall, zone);
        HistoryQuery query = new HistoryQuery(
                owner(apiCall),
                apiCall.value("app", AppId::new),
                Optional.empty(),
                day.from(),
                day.until(),
                apiCall.number("most", DEFAULT_LIMIT, 1, HistoryQuery.MAX_LIMIT));
        boolean onlyFailed = apiCall.flag("failed");
        boolean onlyJobs = apiCall.flag("jobs");
        History.Found found = onlyFailed || onlyJobs
                ? history.search(
                        query, it -> (!onlyFailed || mapper.hasFailed(it)) && (!onlyJobs || it.isJob()), query.limit())
                : history.find(query);
        View view = views.current();
        return ApiCall.json(
                200,
                new HistoryInfo(
                        found.sessions().stream()
                                .filter(session -> maySeeOtherUsers(apiCall) || apiCall.owns(session))
                                .map(session -> mapper.toInfo(session, view, mapper.viewerOf(apiCall)))
                                .toList(),
                        found.unreachable().stream().map(NodeName::value).toList()));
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
