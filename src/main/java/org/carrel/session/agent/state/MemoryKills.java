package org.carrel.session.agent.state;

import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LogFile;
import org.carrel.launch.MemoryAccounting;
import org.carrel.session.agent.storage.MemoryKillFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a session's memory counters, and records each new kill for the user and for administrators.
public record MemoryKills(AgentContext agentContext) {
    private static final Logger log = LoggerFactory.getLogger(MemoryKills.class);

    /// Returns the kill that ended a workload, if there was one. Call this method before the workload is cleaned.
    Optional<MemoryKill> causeOfEnd(SessionId id) {
        Optional<SessionRuntime> runtime = agentContext.runtimeOf(id);
        runtime.ifPresent(this::update);
        return runtime.flatMap(it -> it.memory().possiblyFatalKill());
    }

    public void update(SessionRuntime runtime) {
        SessionId id = runtime.record().id();
        Optional<Handle> handle = runtime.record().handle();
        Optional<MemoryAccounting> accounting =
                handle.flatMap(it -> agentContext.capability(it, MemoryAccounting.class));
        if (accounting.isEmpty()) return;
        try {
            runtime.memory()
                    .add(accounting.get().memoryCounters(handle.orElseThrow()), agentContext.now())
                    .ifPresent(kill -> record(id, kill));
            accounting.get().enforceMemoryLimit(handle.orElseThrow());
        } catch (IOException e) {
            log.debug("could not check memory counters session={} cause={}", id, e.toString());
        }
    }

    private void record(SessionId id, MemoryKill kill) {
        log.warn(
                "session ran out of memory session={} limit={} limit_bytes={} kills={}",
                id,
                kill.limit().word(),
                kill.limitBytes(),
                kill.count());
        agentContext.lastMemoryKills().put(kill.limit(), kill);
        try {
            if (agentContext.launcherOf(id).output(id) instanceof LogFile file)
                file.append("carrel: the kernel killed a process at " + kill.at() + ", because " + kill.sentence());
            MemoryKillFile.write(agentContext.journal().directory(id), kill);
        } catch (IOException e) {
            log.warn("could not save a session's memory kill session={} cause={}", id, e.toString());
        }
    }
}
