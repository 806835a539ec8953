package org.carrel.session.agent.monitor;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LocalLauncher;
import org.carrel.session.agent.state.AgentContext;

/// Reports an alert for each orphan. An orphan is a running process or container that is marked as a Carrel session but
/// has no session record. Its owner is unknown, so Carrel neither allows access to the orphan nor stops it.
public final class OrphanWorkloads implements AlertSource {
    private static final AlertType PROCESS = AlertType.warning(
                    "orphan.process",
                    "a process or container of session {session} is running but has no session record, pid {pid}",
                    "inspect the process (ps -fp {pid}), then stop it manually (kill {pid}); its log is {log}")
            .per("session");
    private static final AlertType WORKLOAD = AlertType.warning(
                    "orphan.workload",
                    "a process or container of session {session} is running but has no session record",
                    "find the process or container by its identifier {handle}, then stop it manually")
            .per("session");

    private final AgentContext agentContext;
    private final Map<SessionId, Handle> found;

    /// @param found the orphaned workloads that were found when the agent started
    public OrphanWorkloads(AgentContext agentContext, Map<SessionId, Handle> found) {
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
        Optional<Path> log =
                agentContext.capability(handle, LocalLauncher.class).map(launcher -> launcher.log(id));
        return pid.isPresent() && log.isPresent()
                ? PROCESS.with("session", id, "pid", pid.getAsLong(), "log", log.get())
                : WORKLOAD.with("session", id, "handle", handle);
    }
}
