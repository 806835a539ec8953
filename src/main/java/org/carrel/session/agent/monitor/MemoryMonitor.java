package org.carrel.session.agent.monitor;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.Session;
import org.carrel.launch.Cgroup;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.MemoryKills;
import org.carrel.session.agent.state.SessionRuntime;

/// Notices within a second that the kernel has killed a process of a ready session (docs/adr/0088). Most checks read
/// only the machine's count of kills. This class runs on the thread of `SessionMonitor`.
final class MemoryMonitor {
    private final AgentContext agentContext;
    private long killsOnMachine;
    private boolean hadNewKills;

    MemoryMonitor(AgentContext agentContext) {
        this.agentContext = agentContext;
    }

    /// @param aliveAt when the sessions were last checked for their end
    /// @param readsAll whether to read all counters anyway, so that a later kill has recent readings to compare
    ///     with
    void check(List<Session> ready, Instant aliveAt, boolean readsAll) throws InterruptedException {
        if (ready.isEmpty()) return;
        boolean isDue = mayHaveNewKills() || readsAll;
        for (Session session : ready) {
            SessionRuntime runtime = agentContext.runtimes().get(session.id());
            if (runtime == null) continue;
            runtime.memory().recordAlive(aliveAt);
            if (isDue || !runtime.memory().wasRead()) new MemoryKills(agentContext).update(runtime);
            publish(session);
        }
    }

    /// Adds the latest kill to the session's state, which pages and other nodes follow.
    void publish(Session session) throws InterruptedException {
        Optional<MemoryKill> kill =
                agentContext.runtimeOf(session.id()).flatMap(it -> it.memory().lastKill());
        if (kill.isPresent() && !kill.equals(session.memoryKill()))
            agentContext.send(new NodeEvent.OutOfMemory(session.id(), kill.get()));
    }

    /// Returns true twice for each kill, because the machine counts a kill before the session does.
    private boolean mayHaveNewKills() {
        long before = killsOnMachine;
        boolean isSecondLook = hadNewKills;
        killsOnMachine = Cgroup.killsOnMachine();
        hadNewKills = killsOnMachine != before;
        return hadNewKills || isSecondLook;
    }
}
