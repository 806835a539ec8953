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

/// The workloads of seats, by whose handles nothing can be done to the session they are in: they live until the node
/// says that they have ended, use nothing of their own, and no signal goes anywhere.
/// @param records where a session's record is
record SeatLauncher(Function<SessionId, Path> records) implements Launcher {
    @Override
    public String name() {
        return Seats.LAUNCHER;
    }

    @Override
    public boolean takes(App app) {
        return false;
    }

    @Override
    public Handle launch(LaunchSpec spec) {
        throw new IllegalStateException(
                "cannot launch a process for a user who shares an existing session: " + spec.id());
    }

    @Override
    public Path directory(SessionId id) {
        return records.apply(id);
    }

    /// There is none: what the shared session says is about everybody in it.
    @Override
    public Path log(SessionId id) {
        return records.apply(id).resolve("log");
    }

    @Override
    public String isolation() {
        return "the operating system does not isolate the users of a shared session from each other";
    }

    @Override
    public Life look(Handle handle) {
        return new Life.Alive();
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
