package org.carrel.session.agent;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.launch.EngineWorkloads;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkloadLog;

/// A launcher whose workloads wait until the test runs them on a [FakeMachine].
final class FakeEngineLauncher implements Launcher, EngineWorkloads {
    static final QueueStatus QUEUE =
            new QueueStatus(Message.plain("All machines are busy."), OptionalInt.of(2), Optional.empty());

    final Map<SessionId, WorkloadStatus> statuses = new ConcurrentHashMap<>();
    final Set<SessionId> disconnected = ConcurrentHashMap.newKeySet();
    final Set<SessionId> cleaned = ConcurrentHashMap.newKeySet();
    final List<Signal> signals = new CopyOnWriteArrayList<>();
    volatile Optional<Instant> timeLimit = Optional.empty();
    private final Map<SessionId, LaunchSpec> specs = new ConcurrentHashMap<>();
    private final FakeMachine machine;

    FakeEngineLauncher(FakeMachine machine) {
        this.machine = machine;
    }

    void run(SessionId id) throws LaunchException {
        machine.launch(specs.get(id));
        statuses.put(id, new WorkloadStatus.Alive());
    }

    @Override
    public String name() {
        return "engine";
    }

    @Override
    public boolean supports(App app) {
        return true;
    }

    @Override
    public Location locate(SessionId id, App app, EndpointType type) {
        return new Location("/elsewhere", machine.socket(id), machine.socket(id));
    }

    @Override
    public Handle launch(LaunchSpec spec) throws LaunchException {
        if (spec.program().argv().contains("unlaunchable")) throw new LaunchException("the quota is full");
        specs.put(spec.id(), spec);
        statuses.put(spec.id(), new WorkloadStatus.Waiting(QUEUE));
        return handleOf(spec.id());
    }

    @Override
    public WorkloadStatus status(Handle handle) {
        return statuses.getOrDefault(idOf(handle), new WorkloadStatus.Vanished());
    }

    /// Finds nothing, like an engine that is unreachable when Carrel starts.
    @Override
    public List<Found> scan() {
        return List.of();
    }

    @Override
    public void signal(Handle handle, Signal signal) {
        signals.add(signal);
        statuses.remove(idOf(handle));
    }

    /// Returns the same figures even while the workload is disconnected.
    @Override
    public Usage usage(Handle handle) {
        return new Usage(1, 1, 1);
    }

    @Override
    public WorkloadLog output(SessionId id) {
        return WorkloadLog.EMPTY;
    }

    @Override
    public void clean(SessionId id, Handle handle) {
        cleaned.add(id);
    }

    @Override
    public void forget(SessionId id) {
        specs.remove(id);
    }

    @Override
    public Handle handleOf(SessionId id) {
        return new Handle(name(), 1, Map.of("id", id.value()));
    }

    @Override
    public boolean isConnected(Handle handle) {
        return status(handle) instanceof WorkloadStatus.Alive && !disconnected.contains(idOf(handle));
    }

    @Override
    public Optional<Instant> timeLimit(Handle handle) {
        return timeLimit;
    }

    @Override
    public Map<String, String> readStateFiles(SessionId id, String pattern) {
        return Map.of();
    }

    private static SessionId idOf(Handle handle) {
        return new SessionId(handle.fields().get("id"));
    }
}
