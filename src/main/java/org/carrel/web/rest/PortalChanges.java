package org.carrel.web.rest;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.api.SessionGone;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Answer.Event;
import org.carrel.cluster.view.View;
import org.carrel.domain.HashTrie;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.web.rest.SessionMapper.Viewer;

/// Computes the events that one open portal page has not received yet. Events about nodes come first, then those about
/// sessions, banners and removed sessions. The class examines only the sessions that may have changed. It is not
/// thread-safe.
final class PortalChanges {
    private final SessionMapper mapper;
    private final NodeEvents nodes;
    private final Banners banners;
    private final Viewer viewer;
    private final SessionSelection selection;
    private final UserStatuses users;
    private final Map<SessionId, Event> sentSessions = new HashMap<>();
    private List<NodeEvents.Entry> sentNodes = List.of();
    private Event sentNotices = new Event("notices", "");
    private View previousView = View.EMPTY;

    PortalChanges(
            SessionMapper mapper,
            NodeEvents nodes,
            Banners banners,
            Viewer viewer,
            SessionSelection selection,
            UserStatuses users) {
        this.users = users;
        this.mapper = mapper;
        this.nodes = nodes;
        this.banners = banners;
        this.viewer = viewer;
        this.selection = selection;
    }

    List<Event> newEvents(View view) {
        List<Event> events = new ArrayList<>();
        List<Event> gone = new ArrayList<>();
        addNodeEvents(view, events);
        Map<SessionId, Session> shown = visibleSessions(view);
        for (SessionId id : affectedSessions(view, shown)) {
            Session session = shown.get(id);
            if (session != null
                    && (selection != SessionSelection.OWN
                            || AccessPolicy.owns(viewer.principal().user(), session, users))) {
                Event event = EventStreams.event("session", mapper.toInfo(session, view, viewer));
                if (!event.equals(sentSessions.put(id, event))) events.add(event);
            } else if (sentSessions.remove(id) != null)
                gone.add(EventStreams.event("gone", new SessionGone(id.value())));
        }
        Event noticesEvent = EventStreams.event("notices", banners.banners());
        if (!noticesEvent.equals(sentNotices)) events.add(noticesEvent);
        sentNotices = noticesEvent;
        previousView = view;
        events.addAll(gone);
        return events;
    }

    private void addNodeEvents(View view, List<Event> events) {
        List<NodeEvents.Entry> now = previousView == View.EMPTY ? nodes.refresh(view) : nodes.of(view);
        Map<String, Event> sent = new HashMap<>();
        for (NodeEvents.Entry shown : sentNodes) sent.put(shown.node().name(), shown.event());
        for (NodeEvents.Entry shown : now)
            if (!shown.event().equals(sent.get(shown.node().name()))) events.add(shown.event());
        sentNodes = now;
    }

    private Map<SessionId, Session> visibleSessions(View view) {
        return selection.in(view, viewer.principal().user());
    }

    /// Returns the sessions whose state or usage sample has changed since the previous view.
    ///
    /// The result also includes all sessions that have the same session key as a changed session. The changed
    /// session may have replaced them, which sets their `successor` field.
    private Set<SessionId> affectedSessions(View view, Map<SessionId, Session> shown) {
        Set<SessionId> touched = new HashSet<>(
                selection == SessionSelection.ALL
                        ? view.changedSince(previousView)
                        : changedViewerSessions(view, shown));
        if (!view.hasSameNodeStates(previousView)) touched.addAll(shown.keySet());
        Set<SessionKey> keys = new HashSet<>();
        for (SessionId id : touched)
            view.session(id)
                    .or(() -> previousView.session(id))
                    .map(Session::key)
                    .ifPresent(keys::add);
        for (SessionKey key : keys) view.table().ofKey(key).map(Session::id).forEach(touched::add);
        return touched;
    }

    private Set<SessionId> changedViewerSessions(View view, Map<SessionId, Session> shown) {
        Set<SessionId> changed = new HashSet<>(HashTrie.differingKeys(visibleSessions(previousView), shown));
        for (SessionId id : shown.keySet()) if (!view.sample(id).equals(previousView.sample(id))) changed.add(id);
        return changed;
    }
}
