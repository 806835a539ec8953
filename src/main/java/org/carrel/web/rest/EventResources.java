package org.carrel.web.rest;

import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.session.Session;
import org.carrel.session.Sessions;
import org.carrel.web.rest.Route.Shape;
import org.carrel.web.rest.SessionMapper.Viewer;

/// Provides the REST endpoints that stream live updates as server-sent events. The event types are:
///
/// - `session` (`SessionInfo`): the current state of a session, then every change
/// - `progress` (`ProgressInfo`): the current startup stage, then every later stage
/// - `node` (`NodeInfo`): the current state of a node, then every change
/// - `gone` (`SessionGone`): a session is no longer listed
/// - `notices` (a list): the banners that are currently shown to the caller
public final class EventResources {
    private final Sessions sessions;
    private final Views views;
    private final SessionMapper mapper;
    private final DocumentSessions documents;
    private final NodeEvents nodes;
    private final Banners banners;
    private final EventStreams eventStreams;

    public EventResources(
            Sessions sessions,
            Views views,
            SessionMapper mapper,
            DocumentSessions documents,
            NodeMapper nodes,
            Banners banners,
            EventStreams eventStreams) {
        this.nodes = new NodeEvents(nodes);
        this.banners = banners;
        this.sessions = sessions;
        this.views = views;
        this.mapper = mapper;
        this.documents = documents;
        this.eventStreams = eventStreams;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                                SessionResources.SESSION_PATH + "/events",
                                "followSession",
                                "Stream the events of a session until the session ends")
                        .requires(AccessRule.USE)
                        .answers(200, new Shape.Stream(), "the response is a stream of 'session' and 'progress' events")
                        .fails(404, "the session does not exist or belongs to another user")
                        .fails(429, "too many event streams are open")
                        .handledBy(this::streamSession),
                Route.get(ApiProtocol.EVENTS, "followAll", "Stream changes to your sessions and to the nodes")
                        .requires(AccessRule.USE)
                        .answers(
                                200,
                                new Shape.Stream(),
                                "the response is a stream of 'session', 'gone', 'node' and"
                                        + " 'notices' events. The first events describe the current state")
                        .parameter(
                                "all",
                                Route.Parameter.Type.BOOLEAN,
                                "include the sessions of all users (administrators only)")
                        .parameter("newest", Route.Parameter.Type.BOOLEAN, SessionSelection.NEWEST_HELP)
                        .fails(429, "too many event streams are open")
                        .handledBy(this::streamAll));
    }

    private Answer streamSession(ApiCall apiCall) {
        Optional<Answer> document = documents.events(apiCall);
        if (document.isPresent()) return document.get();
        Session session = SessionResources.sessionFor(apiCall, views);
        Viewer viewer = mapper.viewerOf(apiCall);
        return eventStreams.open(apiCall, caller -> {
            Event first = EventStreams.event("session", mapper.toInfo(session, views.current(), viewer));
            return new SessionEvents(first, sessions.watch(session.id()), views, session, viewer, mapper);
        });
    }

    private Answer streamAll(ApiCall apiCall) {
        boolean all = apiCall.flag("all");
        boolean onlyNewest = apiCall.flag("newest");
        PortalAddress portal = mapper.portalOf(apiCall.request());
        return eventStreams.open(apiCall, caller -> {
            SessionSelection selection = SessionSelection.of(all && caller.isAdmin(), onlyNewest);
            Banners shown = banners.forUser(caller.user());
            PortalChanges changes =
                    new PortalChanges(mapper, nodes, shown, new Viewer(caller, portal), selection, apiCall.users());
            Feed<View> followed = caller.isAdmin() ? views.follow() : views.follow(caller.user());
            return new ChangeFeed(new BannerAwareViewFeed(followed, shown), changes::newEvents, _ -> false);
        });
    }
}
