package org.carrel.feature.quotas.disk;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.api.HomeLocator;

/// Finds the sessions on this node that can write to their user's home directory.
public final class HomeWriters {
    private final NodeName node;
    private final Views agent;
    private final AppCatalog catalog;
    private final HomeLocator homes;

    /// @param agent provides only this node's sessions
    public HomeWriters(NodeName node, Views agent, AppCatalog catalog, HomeLocator homes) {
        this.node = node;
        this.agent = agent;
        this.catalog = catalog;
        this.homes = homes;
    }

    public Map<UserId, Set<SessionId>> find() {
        Map<UserId, Set<SessionId>> writers = new HashMap<>();
        for (Session session : agent.current().sessions().values())
            if (session.owner() instanceof UserId user && canWrite(session))
                writers.computeIfAbsent(user, _ -> new HashSet<>()).add(session.id());
        // A home can move away while a session that keeps no files runs here.
        writers.keySet()
                .removeIf(user ->
                        homes.entry(user).filter(it -> !it.node().equals(node)).isPresent());
        return writers;
    }

    private boolean canWrite(Session session) {
        boolean hasProcess = switch (session.state()) {
            case SessionState.Starting _, SessionState.Ready _, SessionState.Draining _ -> true;
            case SessionState.Reserved _, SessionState.Ended _ -> false;
        };
        return hasProcess
                && catalog.definition(session.app())
                        .filter(app -> app.runsOnEngine() || app.storage().isPresent())
                        .isEmpty();
    }
}
