package org.carrel.session.agent;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.node.NodeState.Adopted;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.Life;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How an agent starts, always: reads the journal, scans for workloads with our marker, looks at each handle, and goes
/// on from what is true. Nothing is killed by what stands in a record alone.
final class Adoption {
    private static final Logger log = LoggerFactory.getLogger(Adoption.class);
    private static final Duration STOP_AGAIN = Duration.ofSeconds(60);

    private final AgentParts agentParts;
    private final Instant now;
    private final Map<SessionId, Handle> orphans = new HashMap<>();

    Adoption(AgentParts agentParts) {
        this.agentParts = agentParts;
        this.now = agentParts.time().instant();
    }

    List<Adopted> adopt() throws IOException {
        Map<SessionId, Handle> found = scan();
        Journal.Contents contents = agentParts.journal().read();
        List<Adopted> adopted = new ArrayList<>();
        Set<SessionId> known = new HashSet<>();
        for (SessionRecord record : contents.records()) {
            known.add(record.id());
            adopted.add(adopt(record, Optional.ofNullable(found.get(record.id()))));
        }
        found.forEach((id, handle) -> {
            if (known.contains(id)) return;
            orphans.put(id, handle);
            log.warn(
                    "found a running process or container that belongs to no known session; Carrel did"
                            + " not stop it session={} handle={} next=\"inspect it, then stop it manually\"",
                    id,
                    handle);
        });
        for (SessionId id : contents.unreadable())
            if (!found.containsKey(id))
                log.warn(
                        "a session has an unreadable record, and its process or container was not found session={}",
                        id);
        for (SessionId id : contents.unwritten()) if (!found.containsKey(id)) forget(id);
        return adopted;
    }

    private void forget(SessionId id) {
        try {
            agentParts.journal().forget(id);
            log.info("removed the record of a session that never started session={}", id);
        } catch (IOException e) {
            log.warn(
                    "could not remove the record of a session that never started session={} cause={}",
                    id,
                    e.toString());
        }
    }

    /// What was found without a record, after `adopt`.
    Map<SessionId, Handle> orphans() {
        return orphans;
    }

    private Map<SessionId, Handle> scan() throws IOException {
        Map<SessionId, Handle> found = new HashMap<>();
        for (Launcher launcher : agentParts.launchers())
            for (Launcher.Found one : launcher.scan()) found.put(one.id(), one.handle());
        return found;
    }

    private Adopted adopt(SessionRecord stored, Optional<Handle> scanned) {
        SessionRecord found =
                stored.handle().isEmpty() && scanned.isPresent() ? stored.launched(scanned.get()) : stored;
        // Earlier versions recorded only the owner's name.
        SessionRecord record =
                found.boundTo(agentParts.users().accountOf(found.key().owner()));
        SessionRuntime sessionRuntime = new SessionRuntime(
                record, now, LastUseFile.read(agentParts.journal().directory(record.id())));
        agentParts.runtimes().put(record.id(), sessionRuntime);
        if (record != stored) agentParts.keep(sessionRuntime, known -> known);
        SessionState state = state(record);
        if (record.endedAt().isEmpty())
            log.info(
                    "session adopted session={} app={} owner={} state={}",
                    record.id(),
                    record.key().app(),
                    record.key().owner(),
                    state.word());
        return new Adopted(record.in(state).shared(sharing(record.id())), record.startTimeout());
    }

    private Sharing sharing(SessionId id) {
        Path directory = agentParts.journal().directory(id);
        Sharing stored = SharingFile.read(directory);
        Sharing bound = stored.boundTo(agentParts.users()::accountOf);
        try {
            if (!bound.equals(stored)) SharingFile.write(directory, bound);
        } catch (IOException e) {
            log.warn(
                    "could not save the account IDs of a session's participants session={} cause={}", id, e.toString());
        }
        return bound;
    }

    private SessionState state(SessionRecord record) {
        if (record.endedAt().isPresent())
            return new Ended(
                    record.end().orElse(new End.Lost("the cause is unknown")),
                    record.endedAt().get());
        Optional<Handle> handle = record.handle();
        if (handle.isEmpty())
            return ended(
                    record,
                    new End.Failed(
                            "Carrel stopped while the session was starting; start the session again", List.of()));
        return switch (agentParts.look(handle.get())) {
            case Life.Alive(), Life.Resting() -> running(record, agentParts.workload(handle.get(), record.endpoint()));
            case Life.Exited exited
            when record.readyAt().isEmpty() -> ended(record, agentParts.diedStarting(record.id(), exited));
            case Life.Exited(var status) -> ended(record, new End.Exited(status, agentParts.lastLines(record.id())));
            case Life.Vanished vanished ->
                ended(
                        record,
                        new End.Lost(
                                "the session's process was gone after Carrel restarted; the server may have rebooted"));
        };
    }

    private SessionState running(SessionRecord record, Workload workload) {
        if (record.end().isPresent())
            return new Draining(workload, now.plus(STOP_AGAIN), record.end().get());
        if (record.readyAt().isPresent()) return new Ready(workload);
        return new Starting(now.plus(record.startTimeout()), Optional.of(workload));
    }

    private Ended ended(SessionRecord record, End otherwise) {
        return new Ended(record.end().orElse(otherwise), now);
    }
}
