package org.carrel.session.agent;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.carrel.domain.app.App;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;

/// A no-op launcher for seats, which ensures that operations on a seat's handle cannot affect the shared session. A
/// seat counts as alive until the node ends it, uses no resources of its own, and ignores signals.
/// @param recordDirectory returns the directory that contains a session's record
record SeatLauncher(Function<SessionId, Path> recordDirectory) implements Launcher {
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
    public Path directory(SessionId id) {
        return recordDirectory.apply(id);
    }

    /// Returns a path that does not exist. A seat has no log, because the shared session's log contains output of
    /// all its users.
    @Override
    public Path log(SessionId id) {
        return recordDirectory.apply(id).resolve("log");
    }

    @Override
    public String isolation() {
        return "the operating system does not isolate the users of a shared session from each other";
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

    @Override
    public void close() {}
}
