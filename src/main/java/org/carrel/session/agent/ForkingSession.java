package org.carrel.session.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.launch.ForkingServers;
import org.carrel.launch.ForkingServers.Child;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.kind.KindDriver;

/// A ready session whose workload forks a process for each connection.
/// @param directories identifies the directories that child processes leave behind; see `ForkingServers.sweep`
public record ForkingSession(Session session, ForkingServers forks, Handle handle, String directories) {
    static List<ForkingSession> findAll(AgentContext agentContext, Views views) {
        List<ForkingSession> all = new ArrayList<>();
        for (Session session : views.current().sessions().values()) {
            KindDriver driver = agentContext.kinds().get(session.kind());
            if (driver == null || !(session.state() instanceof Ready(var workload))) continue;
            Optional<ForkingServers> forks = agentContext.capability(workload.handle(), ForkingServers.class);
            if (forks.isPresent())
                driver.childDirectories()
                        .ifPresent(left -> all.add(new ForkingSession(session, forks.get(), workload.handle(), left)));
        }
        return all;
    }

    public List<Child> children() throws IOException {
        return forks.children(handle);
    }

    public Optional<Child> child(Predicate<Child> wanted) throws IOException {
        return children().stream().filter(wanted).findFirst();
    }
}
