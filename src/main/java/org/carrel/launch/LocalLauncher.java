package org.carrel.launch;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;

/// A launcher whose sessions' files are on this machine, under the same paths for the app and for Carrel.
public interface LocalLauncher extends Launcher, StartupFiles {
    /// Returns the session's directory; see `Location.directory`.
    Path directory(SessionId id);

    /// Returns the private directory that contains the session's socket.
    Path sockets(SessionId id);

    /// Returns the file to which the session's standard output and standard error are appended. The agent may read
    /// and truncate the file, but the session's user may not.
    Path log(SessionId id);

    /// Returns the file that holds the session's changes to its working copy of the app's files. `clean` writes
    /// this file in the format of `collect.pl`. The agent may read and truncate the file.
    default Optional<Path> writtenFiles(SessionId id) {
        return Optional.empty();
    }

    /// Returns some of the app's files that have changed since the running session made its working copy. The paths are
    /// relative, and the session can forge them.
    default List<String> changedOriginals(Handle handle) throws IOException {
        return List.of();
    }

    default Endpoint socket(SessionId id) {
        return new Endpoint.Unix(sockets(id).resolve("s").toString());
    }

    @Override
    default Location locate(SessionId id, App app, EndpointType type) throws IOException {
        Endpoint endpoint = switch (type) {
            case SOCKET -> socket(id);
            case PORT -> new Endpoint.Tcp(freePort());
        };
        return new Location(directory(id).toString(), endpoint, endpoint);
    }

    @Override
    default WorkloadLog output(SessionId id) {
        return new LogFile(log(id));
    }

    @Override
    default boolean hasFile(SessionId id, String name) {
        return Files.exists(directory(id).resolve(name));
    }

    /// Returns a port that is currently free. Another process could take the port before the session binds it. The
    /// readiness check therefore verifies the listening process before Carrel sends any traffic.
    private static int freePort() throws IOException {
        try (ServerSocket trial = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return trial.getLocalPort();
        }
    }
}
