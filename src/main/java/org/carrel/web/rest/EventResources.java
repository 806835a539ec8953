package org.carrel.web.rest;

import java.util.List;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.session.Session;
import org.carrel.feature.notices.NoticedViews;
import org.carrel.feature.notices.Notices;
import org.carrel.session.Sessions;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.Route.Shape;
import org.carrel.web.rest.SessionMapper.Viewer;

/// What happens, as it happens: server-sent events.
///
/// - `session`, data `SessionInfo`: first as it is, then whenever it changed
/// - `progress`, data `ProgressInfo`: a stage of a start, the present one first
/// - `node`, data `NodeInfo`: the same for nodes
/// - `gone`, data `SessionGone`: a session left the lists
/// - `notices`, data a list of `NoticeInfo`: what all users are told now
public final class EventResources {
    private final Sessions sessions;
    private final Views views;
    private final SessionMapper folding;
    private final NodeEvents nodes;
    private final Notices notices;
    private final EventStreams eventStreams;

    public EventResources(
            Sessions sessions,
            Views views,
            SessionMapper folding,
            NodeMapper nodes,
            Notices notices,
            EventStreams eventStreams) {
        this.nodes = new NodeEvents(nodes);
        this.notices = notices;
        this.sessions = sessions;
        this.views = views;
        this.folding = folding;
        this.eventStreams = eventStreams;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                                SessionResources.ONE + "/events",
                                "followSession",
                                "Stream the events of a session until the session ends")
                        .to(AccessRule.USE)
                        .answers(200, new Shape.Stream(), "the response is a stream of 'session' and 'progress' events")
                        .fails(404, "the session does not exist or belongs to another user")
                        .fails(429, "too many event streams are open")
                        .by(this::ofOne),
                Route.get(ApiWords.EVENTS, "followAll", "Stream changes to your sessions and to the nodes")
                        .to(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.Stream(),
                                "the response is a stream of 'session', 'gone', 'node' and"
                                        + " 'notices' events. The first events describe the current state")
                        .parameter(
                                "all",
                                Route.Parameter.Type.YES_OR_NO,
                                "include the sessions of all users (administrators only)")
                        .fails(429, "too many event streams are open")
                        .by(this::ofAll));
    }

    private Answer ofOne(ApiCall apiCall) {
        Session session = SessionResources.sessionFor(apiCall, views);
        Viewer viewer = folding.viewerOf(apiCall);
        return eventStreams.open(apiCall, asker -> {
            Event first = EventStreams.event("session", folding.fold(session, views.current(), viewer));
            return new SessionEvents(first, sessions.watch(session.id()), views, session, viewer, folding);
        });
    }

    private Answer ofAll(ApiCall apiCall) {
        boolean all = apiCall.flag("all");
        PortalAddress portal = folding.portalOf(apiCall.request());
        return eventStreams.open(apiCall, asker -> {
            boolean everybodys = all && asker.isAdmin();
            PortalChanges changes =
                    new PortalChanges(folding, nodes, notices, new Viewer(asker, portal), everybodys, apiCall.users());
            Feed<View> followed = asker.isAdmin() ? views.follow() : views.follow(asker.user());
            return new ChangeFeed(new NoticedViews(followed, notices), changes::in, _ -> false);
        });
    }
}
