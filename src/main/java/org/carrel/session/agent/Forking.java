package org.carrel.session.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.session.kind.KindDriver;
import org.carrel.launch.Forks;
import org.carrel.launch.Forks.Child;
import org.carrel.launch.Launcher;
import org.carrel.cluster.view.Views;

/// A ready session whose workload forks a process for each connection.
/// @param directories as in `Forks.sweep`
record Forking(Session session, Forks forks, Handle handle, String directories) {
    static List<Forking> all(AgentParts agentParts, Views views) {
        List<Forking> all = new ArrayList<>();
        for (Session session : views.current().sessions().values()) {
            KindDriver driver = agentParts.kinds().get(session.kind());
            if (driver == null || !(session.state() instanceof Ready(var workload))) continue;
            Optional<Forks> forks = agentParts.launcher(workload.handle()).flatMap(Launcher::forks);
            if (forks.isPresent())
                driver.childDirectories()
                        .ifPresent(left -> all.add(new Forking(session, forks.get(), workload.handle(), left)));
        }
        return all;
    }

    List<Child> children() throws IOException {
        return forks.children(handle);
    }

    Optional<Child> child(Predicate<Child> wanted) throws IOException {
        return children().stream().filter(wanted).findFirst();
    }
}
