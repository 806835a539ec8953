package org.carrel.session.agent;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LocalLauncher;

/// Reports an alert for each orphan. An orphan is a running process or container that is marked as a Carrel session but
/// has no session record. Its owner is unknown, so Carrel neither allows access to the orphan nor stops it.
final class OrphanWorkloads implements AlertSource {
    private final AgentContext agentContext;
    private final Map<SessionId, Handle> found;

    /// @param found the orphaned workloads that were found when the agent started
    OrphanWorkloads(AgentContext agentContext, Map<SessionId, Handle> found) {
        this.agentContext = agentContext;
        this.found = Map.copyOf(found);
    }

    @Override
    public List<Alert> activeAlerts() {
        return found.entrySet().stream()
                .filter(one -> agentContext.inspect(one.getValue()) instanceof WorkloadStatus.Alive)
                .sorted(Map.Entry.comparingByKey())
                .limit(MAX_ALERTS)
                .map(one -> alertFor(one.getKey(), one.getValue()))
                .toList();
    }

    private Alert alertFor(SessionId id, Handle handle) {
        OptionalLong pid = agentContext.pid(handle);
        String logHint = agentContext
                .capability(handle, LocalLauncher.class)
                .map(launcher -> "; its log is " + launcher.log(id))
                .orElse("");
        return new Alert(
                "orphan",
                "a process or container of session " + id + " is running but has no session record"
                        + (pid.isPresent() ? ", pid " + pid.getAsLong() : ""),
                pid.isPresent()
                        ? "inspect the process (ps -fp " + pid.getAsLong() + "), then stop it manually (kill "
                                + pid.getAsLong() + ")" + logHint
                        : "find the process or container by its identifier " + handle + ", then stop it manually");
    }
}
