package org.carrel.session.agent.monitor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner.Role;
import org.carrel.session.agent.state.AgentContext;

/// Reports sessions that lost a process although they were within their own limit, and sessions whose limit the kernel
/// does not enforce.
public record MemoryAlerts(AgentContext agentContext, Views views, AppCatalog appCatalog) implements AlertSource {
    private static final AlertType EXHAUSTED = AlertType.warning(
            "memory.exhausted",
            "a session ran out of memory in the last 24 hours, because {cause}",
            "give the sessions more memory, or lower `node.capacity.memory` or the"
                    + " apps' `memory-limit`. Carrel's log names the sessions");
    private static final AlertType NO_LIMIT = AlertType.warning(
            "memory.no-limit",
            "sessions of these apps are running without their memory limit: {apps}",
            "find the cause with `carrel check` or in Carrel's log, then restart the"
                    + " sessions. If this is intended, set `memory-limit: unlimited`");

    /// A kill at night is still shown in the morning.
    private static final Duration KILL_RETENTION = Duration.ofDays(1);

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> alerts = new ArrayList<>();
        for (MemoryKill kill : agentContext.lastMemoryKills().values())
            if (kill.limit() != MemoryKill.Limit.SESSION
                    && agentContext.now().isBefore(kill.at().plus(KILL_RETENTION)))
                alerts.add(EXHAUSTED.with("cause", kill.cause()));
        String apps = views.current().sessions().values().stream()
                .filter(this::lacksItsLimit)
                .map(it -> it.app().value())
                .distinct()
                .sorted()
                .limit(MAX_ALERTS)
                .collect(Collectors.joining(", "));
        if (!apps.isEmpty()) alerts.add(NO_LIMIT.with("apps", apps));
        return alerts;
    }

    /// The parent of forked sessions has no limit by design.
    private boolean lacksItsLimit(Session session) {
        return session.state() instanceof SessionState.Ready
                && !session.owner().is(Role.ITSELF)
                && agentContext
                        .runtimeOf(session.id())
                        .filter(it -> it.memory().isUnlimited())
                        .isPresent()
                && appCatalog
                        .find(session.app())
                        .filter(it -> it.app().limits().memoryBytes() > 0)
                        .isPresent();
    }
}
