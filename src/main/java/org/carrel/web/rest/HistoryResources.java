package org.carrel.web.rest;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.HistoryInfo;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.user.Owner;
import org.carrel.base.http.Answer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.cluster.History;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;

/// Sessions that ended in the last month: one's own, and everybody's for administrators.
public final class HistoryResources {
    private static final int USUAL = 50;

    private final History history;
    private final Views views;
    private final AppCatalog catalogue;
    private final SessionMapper mapper;
    private final ZoneId zone;

    /// @param zone in which days begin
    public HistoryResources(History history, Views views, AppCatalog catalogue, SessionMapper mapper, ZoneId zone) {
        this.history = history;
        this.views = views;
        this.catalogue = catalogue;
        this.mapper = mapper;
        this.zone = zone;
    }

    public List<Route> routes() {
        return List.of(Route.get(
                        ApiWords.HISTORY,
                        "history",
                        "List sessions that ended in the last month, starting with the most recent")
                .to(AccessRule.USE)
                .parameter(
                        "user",
                        Type.TEXT,
                        "return only this user's sessions; only administrators can specify another user")
                .parameter("app", Type.TEXT, "return only sessions of this app")
                .parameter("day", Type.TEXT, "return only sessions that ended on this date. Example: 2026-12-01")
                .parameter(
                        "failed",
                        Type.YES_OR_NO,
                        "return only sessions that had an error; the latest 5,000 sessions are searched")
                .parameter(
                        "all",
                        Type.YES_OR_NO,
                        "include the sessions of all users. Administrators can always use this option. App"
                                + " managers can use it if the `app` parameter names an app that they manage")
                .parameter(
                        "most",
                        Type.WHOLE_NUMBER,
                        "set the maximum number of sessions to return, from 1 to " + HistoryQuery.MOST + "; default: "
                                + USUAL)
                .answers(200, new Shape.Record(HistoryInfo.class), "the sessions")
                .by(this::list));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        AskedDay day = AskedDay.of(apiCall, zone);
        HistoryQuery query = new HistoryQuery(
                owner(apiCall),
                apiCall.value("app", AppId::new),
                Optional.empty(),
                day.from(),
                day.until(),
                apiCall.number("most", USUAL, 1, HistoryQuery.MOST));
        History.Found found =
                apiCall.flag("failed") ? history.search(query, mapper::hasFailed, query.most()) : history.find(query);
        View view = views.current();
        return ApiCall.json(
                200,
                new HistoryInfo(
                        found.sessions().stream()
                                .filter(session -> seesOthers(apiCall) || apiCall.owns(session))
                                .map(session -> mapper.fold(session, view, mapper.viewerOf(apiCall)))
                                .toList(),
                        found.silent().stream().map(NodeName::value).toList()));
    }

    /// @return empty for everybody
    private Optional<Owner> owner(ApiCall apiCall) {
        Owner asker = apiCall.asker().user();
        Optional<Owner> wanted = apiCall.value("user", Owner::parse);
        if (!seesOthers(apiCall)) {
            if (wanted.filter(user -> !user.equals(asker)).isPresent())
                throw apiCall.refuse(403, "user: only administrators can view the sessions of other users");
            return Optional.of(asker);
        }
        return wanted.isPresent() || apiCall.flag("all") ? wanted : Optional.of(asker);
    }

    private boolean seesOthers(ApiCall apiCall) {
        return apiCall.asker().isAdmin() || AppResources.isManaged(apiCall, apiCall.parameter("app"), catalogue);
    }
}
