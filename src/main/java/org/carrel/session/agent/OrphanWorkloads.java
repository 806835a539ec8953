package org.carrel.session.agent;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Launcher.Life;
import org.carrel.base.Troubles;

/// Workloads with our marker that no record explains. Whose they are isn't known, so nobody is let in and nothing is
/// stopped; they are told of while they live.
final class OrphanWorkloads implements Troubles {
    private final AgentParts agentParts;
    private final Map<SessionId, Handle> found;

    /// @param found when the agent began
    OrphanWorkloads(AgentParts agentParts, Map<SessionId, Handle> found) {
        this.agentParts = agentParts;
        this.found = Map.copyOf(found);
    }

    @Override
    public List<Trouble> present() {
        return found.entrySet().stream()
                .filter(one -> agentParts.look(one.getValue()) instanceof Life.Alive)
                .sorted(Map.Entry.comparingByKey())
                .limit(MOST)
                .map(one -> trouble(one.getKey(), one.getValue()))
                .toList();
    }

    private Trouble trouble(SessionId id, Handle handle) {
        OptionalLong pid = agentParts
                .launcher(handle)
                .map(launcher -> launcher.pid(handle))
                .orElseGet(OptionalLong::empty);
        return new Trouble(
                "orphan",
                "a process or container of session " + id + " is running but has no session record"
                        + (pid.isPresent() ? ", pid " + pid.getAsLong() : ""),
                pid.isPresent()
                        ? "inspect the process (ps -fp " + pid.getAsLong() + "), then stop it manually (kill "
                                + pid.getAsLong() + "); its log is " + agentParts.logPath(handle, id)
                        : "find the process or container by its identifier " + handle + ", then stop it manually");
    }
}
