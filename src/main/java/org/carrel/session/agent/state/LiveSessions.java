package org.carrel.session.agent.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.view.SessionTable;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.launch.Launcher;

/// What the checks that run every second need to know about the live sessions. The monitor builds a new instance only
/// when a session has changed, so that these checks skip idle sessions.
public final class LiveSessions {
    private final SessionTable table;
    private final List<Session> ready = new ArrayList<>();
    private final List<Session> jobs = new ArrayList<>();
    private final Map<AppKey, Session> onePerApp = new HashMap<>();
    private final List<Session> withParticipants = new ArrayList<>();
    private final Map<Handle, List<Session>> readyByHandle = new HashMap<>();
    private final Map<String, Set<Handle>> handlesByLauncher = new HashMap<>();

    /// Identifies an app. Sessions of different apps have the same address if one app has replaced another.
    public record AppKey(AppId address, Optional<String> publishedApp) {}

    public LiveSessions(SessionTable table) {
        this.table = table;
        for (Session session : table.values()) if (session.state().isLive()) add(session);
    }

    private void add(Session session) {
        onePerApp.putIfAbsent(new AppKey(session.app(), session.publishedApp()), session);
        if (!session.sharing().participants().isEmpty()) withParticipants.add(session);
        if (!session.purpose().servesApp()) jobs.add(session);
        if (session.state() instanceof SessionState.Ready(var workload)) {
            ready.add(session);
            Handle handle = workload.handle();
            readyByHandle.computeIfAbsent(handle, _ -> new ArrayList<>(1)).add(session);
            handlesByLauncher
                    .computeIfAbsent(handle.launcher(), _ -> new HashSet<>())
                    .add(handle);
        }
    }

    public LiveSessions updatedTo(SessionTable current) {
        return current == table ? this : new LiveSessions(current);
    }

    public Map<AppKey, Session> onePerApp() {
        return onePerApp;
    }

    public List<Session> ready() {
        return ready;
    }

    public List<Session> jobs() {
        return jobs;
    }

    public List<Session> withParticipants() {
        return withParticipants;
    }

    /// Returns the ready sessions, except those that their launcher knows to be alive.
    public List<Session> possiblyEnded(List<Launcher> launchers) {
        Map<String, Collection<Handle>> handles = new HashMap<>(handlesByLauncher);
        for (Launcher launcher : launchers)
            handles.put(
                    launcher.name(), launcher.possiblyEnded(handlesByLauncher.getOrDefault(launcher.name(), Set.of())));
        List<Session> sessions = new ArrayList<>();
        for (Collection<Handle> ofLauncher : handles.values())
            for (Handle handle : ofLauncher) sessions.addAll(readyByHandle.getOrDefault(handle, List.of()));
        return sessions;
    }
}
