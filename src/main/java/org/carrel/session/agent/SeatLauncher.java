package org.carrel.session.agent;

import java.util.List;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkloadLog;

/// A no-op launcher for seats, which ensures that operations on a seat's handle cannot affect the shared session. A
/// seat counts as alive until the node ends it, uses no resources of its own, and ignores signals.
final class SeatLauncher implements Launcher {
    @Override
    public String name() {
        return Seats.LAUNCHER;
    }

    @Override
    public boolean supports(App app) {
        return false;
    }

    @Override
    public Handle launch(LaunchSpec spec) {
        throw new IllegalStateException(
                "cannot launch a process for a user who shares an existing session: " + spec.id());
    }

    @Override
    public Location locate(SessionId id, App app, EndpointType type) {
        throw new IllegalStateException("a seat has no directory or endpoint of its own: " + id);
    }

    /// A seat has no log, because the shared session's log contains output of all its users.
    @Override
    public WorkloadLog output(SessionId id) {
        return WorkloadLog.EMPTY;
    }

    @Override
    public WorkloadStatus status(Handle handle) {
        return new WorkloadStatus.Alive();
    }

    @Override
    public List<Found> scan() {
        return List.of();
    }

    @Override
    public void signal(Handle handle, Signal signal) {}

    @Override
    public Usage usage(Handle handle) {
        return new Usage(0, 0, 0);
    }

    @Override
    public void clean(SessionId id, Handle handle) {}

    @Override
    public void forget(SessionId id) {}
}
