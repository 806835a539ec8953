package org.carrel.session.agent.steps;

import java.util.HashMap;
import java.util.Map;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.launch.LaunchSpec;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.kind.KindDriver.Site;

/// Adapts the app's limits to the session's purpose and to this node's memory cap.
record LimitsStep(AgentContext agentContext) implements StartupStep {
    @Override
    public Stage stage() {
        return Stage.LIMITS;
    }

    @Override
    public LaunchSpec complete(Launch launch, Site site, LaunchSpec spec) {
        App app = launch.app();
        // A parent process has no hard limits. Memory that a child touches before it moves to its own cgroup is charged
        // to the parent for the child's lifetime, so a limit would kill a parent that has many children.
        ResourceLimits limits = switch (launch.session().purpose()) {
            case Purpose.ForkParent _ -> new ResourceLimits(app.demand().cpuMillis(), 0, 0);
            case Purpose.Interactive _,
                    Purpose.Early _,
                    Job _,
                    Purpose.Warm _,
                    Purpose.Shared _,
                    Purpose.Replica _,
                    Purpose.ApiProcess _ -> spec.limits();
        };
        if (!agentContext.isCapped(app)) return spec.with(limits);
        Map<String, String> environment = new HashMap<>(spec.program().environment());
        launch.driver().environmentForSleep().forEach(environment::putIfAbsent);
        long capBytes = agentContext.settings().capacity().total().memoryBytes();
        long guaranteedBytes = app.guarantees().memory() ? app.demand().memoryBytes() : 0;
        return spec.with(spec.program().withEnvironment(environment)).with(limits.underCap(capBytes, guaranteedBytes));
    }
}
