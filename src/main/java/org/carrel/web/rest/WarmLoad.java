package org.carrel.web.rest;

import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Draining;

/// The resources that the warm sessions of one node hold. A node excludes warm sessions from its reported load, because
/// they are stopped when users need the capacity. The values are therefore computed from the session list, which nodes
/// of every version report.
record WarmLoad(int sessions, Resources held) {
    static final WarmLoad NONE = new WarmLoad(0, Resources.NONE);

    /// Returns the warm load of each node. Sessions that are stopping are excluded, because their capacity is
    /// already assigned to a user.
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
