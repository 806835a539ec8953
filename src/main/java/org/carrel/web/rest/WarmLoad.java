package org.carrel.web.rest;

import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.cluster.view.View;

/// What the warm sessions of one machine hold. It leaves them out of what it says of its load, since they give way to
/// users; so they are counted from its sessions, which machines of every version tell.
record WarmLoad(int sessions, Resources held) {
    static final WarmLoad NONE = new WarmLoad(0, Resources.NONE);

    /// Without those on their way out, whose room is a user's already.
    static Map<NodeName, WarmLoad> byNode(View view) {
        return view.table()
                .warm()
                .filter(it -> it.state().isLive() && !(it.state() instanceof Draining))
                .collect(Collectors.toMap(Session::node, it -> new WarmLoad(1, it.demand()), WarmLoad::plus));
    }

    static WarmLoad of(NodeName node, View view) {
        return byNode(view).getOrDefault(node, NONE);
    }

    private WarmLoad plus(WarmLoad other) {
        return new WarmLoad(sessions + other.sessions, held.plus(other.held));
    }
}
