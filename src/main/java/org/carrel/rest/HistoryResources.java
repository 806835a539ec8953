package org.carrel.rest;

import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiWords;
import org.carrel.api.HistoryInfo;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.user.Owner;
import org.carrel.http.Answer;
import org.carrel.port.AppCatalog;
import org.carrel.port.History;
import org.carrel.port.View;
import org.carrel.port.Views;
import org.carrel.rest.Route.Parameter.Type;
import org.carrel.rest.Route.Shape;

/// Sessions that ended in the last month: one's own, and everybody's for administrators.
final class HistoryResources {
    private static final int USUAL = 50;

    private final History history;
    private final Views views;
    private final AppCatalog catalogue;
    private final SessionMapper mapper;
    private final ZoneId zone;

    /// @param zone in which days begin
    HistoryResources(History history, Views views, AppCatalog catalogue, SessionMapper mapper, ZoneId zone) {
        this.history = history;
        this.views = views;
        this.catalogue = catalogue;
        this.mapper = mapper;
        this.zone = zone;
    }

    List<Route> routes() {
        return List.of(Route.get(
                        ApiWords.HISTORY, "history", "Sessions that ended in the last month, the newest end first")
                .parameter("user", Type.TEXT, "only this user's; others' for administrators")
                .parameter("app", Type.TEXT, "only of this app")
                .parameter("day", Type.TEXT, "only what ended on this day, such as 2026-12-01")
                .parameter("all", Type.YES_OR_NO, "everybody's, for administrators, and with 'app' for who manages it")
                .parameter("most", Type.WHOLE_NUMBER, "1 to " + HistoryQuery.MOST + " sessions, else " + USUAL)
                .answers(200, new Shape.Record(HistoryInfo.class), "the sessions")
                .by(this::list));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        AskedDay day = AskedDay.of(apiCall, zone);
        History.Found found = history.find(new HistoryQuery(
                owner(apiCall),
                apiCall.value("app", AppId::new),
                Optional.empty(),
                day.from(),
                day.until(),
                apiCall.number("most", USUAL, 1, HistoryQuery.MOST)));
        View view = views.current();
        return ApiCall.json(
                200,
                new HistoryInfo(
                        found.sessions().stream()
                                .map(session -> mapper.fold(session, view, mapper.viewerOf(apiCall)))
                                .toList(),
                        found.silent().stream().map(NodeName::value).toList()));
    }

    /// @return empty for everybody
    private Optional<Owner> owner(ApiCall apiCall) {
        Owner asker = apiCall.asker().user();
        Optional<Owner> wanted = apiCall.value("user", Owner::parse);
        boolean isTheirs =
                apiCall.asker().isAdmin() || AppResources.isManaged(apiCall, apiCall.parameter("app"), catalogue);
        if (!isTheirs) {
            if (wanted.filter(user -> !user.equals(asker)).isPresent())
                throw apiCall.refuse(403, "user: only administrators see others' sessions");
            return Optional.of(asker);
        }
        return wanted.isPresent() || apiCall.flag("all") ? wanted : Optional.of(asker);
    }
}
