package org.carrel.web.rest;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.HashTrie;
import org.carrel.base.http.Answer.Event;
import org.carrel.cluster.view.View;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.feature.notices.NoticeResources;
import org.carrel.feature.notices.Notices;
import org.carrel.web.api.SessionGone;
import org.carrel.web.rest.SessionMapper.Viewer;

/// What one open portal has not been told yet of a view: of nodes, of sessions, of notices, then which sessions are
/// gone. Only those sessions are looked at that may show differently. One thread.
final class PortalChanges {
    private final SessionMapper folding;
    private final NodeEvents nodes;
    private final Notices notices;
    private final Viewer viewer;
    private final boolean everybodys;
    private final UserStatuses users;
    private final Map<SessionId, Event> sessionsTold = new HashMap<>();
    private List<NodeEvents.Shown> nodesTold = List.of();
    private Event noticesTold = new Event("notices", "");
    private View before = View.EMPTY;

    /// @param everybodys else the viewer's own sessions
    PortalChanges(
            SessionMapper folding,
            NodeEvents nodes,
            Notices notices,
            Viewer viewer,
            boolean everybodys,
            UserStatuses users) {
        this.users = users;
        this.folding = folding;
        this.nodes = nodes;
        this.notices = notices;
        this.viewer = viewer;
        this.everybodys = everybodys;
    }

    List<Event> in(View view) {
        List<Event> news = new ArrayList<>();
        List<Event> gone = new ArrayList<>();
        tellNodes(view, news);
        Map<SessionId, Session> shown = shownOf(view);
        for (SessionId id : touched(view)) {
            Session session = shown.get(id);
            if (session != null && (everybodys || AccessPolicy.owns(viewer.who().user(), session, users))) {
                Event event = EventStreams.event("session", folding.fold(session, view, viewer));
                if (!event.equals(sessionsTold.put(id, event))) news.add(event);
            } else if (sessionsTold.remove(id) != null)
                gone.add(EventStreams.event("gone", new SessionGone(id.value())));
        }
        Event told = EventStreams.event("notices", NoticeResources.infos(notices));
        if (!told.equals(noticesTold)) news.add(told);
        noticesTold = told;
        before = view;
        news.addAll(gone);
        return news;
    }

    private void tellNodes(View view, List<Event> news) {
        List<NodeEvents.Shown> now = before == View.EMPTY ? nodes.anew(view) : nodes.of(view);
        Map<String, Event> told = new HashMap<>();
        for (NodeEvents.Shown shown : nodesTold) told.put(shown.node().name(), shown.event());
        for (NodeEvents.Shown shown : now)
            if (!shown.event().equals(told.get(shown.node().name()))) news.add(shown.event());
        nodesTold = now;
    }

    private Map<SessionId, Session> shownOf(View view) {
        return everybodys ? view.sessions() : view.table().ofOwner(viewer.who().user());
    }

    /// Those that have changed or were sampled, and the others of their keys, which may have a successor now.
    private Set<SessionId> touched(View view) {
        Map<SessionId, Session> shown = shownOf(view);
        Set<SessionId> touched = new HashSet<>(everybodys ? view.changedSince(before) : ownChanged(view));
        if (!view.hasMachinesAs(before)) touched.addAll(shown.keySet());
        Set<SessionKey> keys = new HashSet<>();
        for (SessionId id : touched)
            view.session(id).or(() -> before.session(id)).map(Session::key).ifPresent(keys::add);
        for (SessionKey key : keys) view.table().ofKey(key).map(Session::id).forEach(touched::add);
        return touched;
    }

    private Set<SessionId> ownChanged(View view) {
        Set<SessionId> changed = new HashSet<>(HashTrie.differing(shownOf(before), shownOf(view)));
        for (SessionId id : shownOf(view).keySet()) if (!view.sample(id).equals(before.sample(id))) changed.add(id);
        return changed;
    }
}
