package org.carrel.feature.publishing.content;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner.Role;

/// The ready processes of one API, grouped by preference. Responding nodes come first, and then the live release. An
/// earlier release therefore serves the calls until a process of the live release is ready.
record ReadyProcesses(long viewVersion, String liveRelease, List<List<Session>> groups) {
    static final ReadyProcesses NONE = new ReadyProcesses(-1, "", List.of());

    static ReadyProcesses of(View view, String guid, String liveRelease) {
        Map<Integer, List<Session>> byRank = view.sessions().values().stream()
                .filter(session -> session.owner().is(Role.SERVICE)
                        && session.publishedApp().equals(Optional.of(guid))
                        && session.state() instanceof SessionState.Ready)
                .collect(Collectors.groupingBy(
                        session -> rank(session, view, liveRelease), TreeMap::new, Collectors.toList()));
        return new ReadyProcesses(view.version(), liveRelease, List.copyOf(byRank.values()));
    }

    private static int rank(Session process, View view, String liveRelease) {
        return (view.mayBeUnreachable(process.node()) ? 2 : 0)
                + (process.spec().release().equals(Optional.of(liveRelease)) ? 0 : 1);
    }

    boolean isFor(View view, String release) {
        return view.version() == viewVersion && release.equals(liveRelease);
    }

    /// Returns the processes that take calls, from the first group that has any.
    List<Session> preferred(Predicate<Session> takesCalls) {
        for (List<Session> group : groups) {
            List<Session> usable = new ArrayList<>(group.size());
            for (Session process : group) if (takesCalls.test(process)) usable.add(process);
            if (!usable.isEmpty()) return usable;
        }
        return List.of();
    }
}
