package org.carrel.launch;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;

/// The privileged host operations that a container launcher needs. They create session directories that belong to the
/// sessions' users, and connect to the container engine.
public interface ContainerHost extends UserHomes {
    /// Creates the session's directory and its socket directory. The session's directory contains `tmp` and the
    /// startup files. If the user's home directory is missing, creates that too.
    /// @param keepsFiles whether the session requires the user's home directory
    /// @param files the content of the startup files, by name. The files `passwd` and `group` get an additional
    ///     first line for the session's user, and `passwd` also names the users of a `NamedUsersFile`.
    /// @throws LaunchException if the session was already started
    RunAs createDirectories(SessionId id, Owner user, boolean keepsFiles, Map<String, String> files)
            throws LaunchException, InterruptedException;

    /// Atomically replaces one of the session's startup files; see `StartupFiles.replaceFile`.
    void replaceFile(SessionId id, String name, String text) throws IOException;

    /// Returns the path of the session's directory, which may not exist yet.
    Path directory(SessionId id);

    Path sockets(SessionId id);

    /// Returns whether sessions should see their own temporary directory at `/tmp`.
    boolean hasPrivateTmp();

    /// Returns the path of the session's log, which is initially empty and is written by Carrel.
    Path log(SessionId id);

    /// Deletes all of the session's files except its log. Call this method only after all of the session's
    /// processes have exited.
    void deleteAllButLog(SessionId id) throws IOException;

    /// Deletes all of the session's files, including its log. Does nothing if there are none.
    void forget(SessionId id) throws IOException;

    /// Opens a connection to the container engine for one request. After Carrel has dropped root privileges, the
    /// connection can create only containers that satisfy the rules of `ContainerSpec`.
    SocketChannel engine() throws IOException;

    /// Returns a message that explains why the engine is unreachable and what to do.
    static String unreachableMessage(IOException cause) {
        String reason = String.valueOf(cause.getMessage());
        return reason.contains("Permission denied")
                ? "Carrel has no permission to open the Docker socket; start Carrel"
                        + " as root, or add Carrel's system user to the `docker` group"
                : "the container engine is unreachable (" + reason + "); install the `docker.io` package, or set"
                        + " node.docker.socket to the path of the engine's socket";
    }

    CgroupWriter cgroupWriter();

    /// Returns whether a container's processes include a terminal command; see `TerminalCommands`.
    /// @param pids the IDs of all of the container's processes, as the host sees them
    boolean runsTerminalCommand(List<Long> pids);

    /// The system user that must run the session's program. The session's directories belong to `uid` and `gid`.
    /// @param groups the supplementary groups
    /// @param isPersonalAccount whether this is a person's own system account. The primary group of such an account
    ///     may include other users.
    /// @param home the absolute path of the home directory
    record RunAs(int uid, int gid, List<Integer> groups, boolean isPersonalAccount, String name, String home) {
        public RunAs {
            groups = List.copyOf(groups);
        }
    }
}
