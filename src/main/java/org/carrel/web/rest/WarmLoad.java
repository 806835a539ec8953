package org.carrel.web.rest;

import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Draining;

/// The number of warm (pre-started, unassigned) sessions on one node, and the resources that they hold.
///
/// A node's load report leaves out warm sessions, because they stop when users need the capacity. These values come
/// from the node's session list instead. Every Carrel version reports that list.
record WarmLoad(int sessions, Resources held) {
    static final WarmLoad NONE = new WarmLoad(0, Resources.NONE);

    /// Adds up the warm sessions of each node. A warm session that is stopping does not count, because its capacity
    /// is already assigned to a user.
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
