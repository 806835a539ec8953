package org.carrel.launch;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Launcher.Usage;

/// Inspects and stops the child processes of workloads that fork one process per connection, as Rserve does. All
/// information comes from the kernel, so no state has to survive a restart.
public interface ForkingServers {
    /// Returns the open connections of all sessions that use Unix sockets. This call is cheap.
    /// @throws IOException if the kernel does not provide the information. The message says what is missing
    List<Connection> connections() throws IOException;

    /// Returns the child processes that serve a connection, with their resource usage.
    List<Child> children(Handle handle) throws IOException;

    /// Stops the processes that serve the connection, including their descendants, gracefully at first. Returns
    /// when they have exited, or after a few seconds. Does nothing if they have already exited.
    void end(Handle handle, long connection) throws IOException;

    /// Deletes the working directories that exited processes have left behind.
    /// @param directories the path prefix below the session's `tmp` to which each process appends its pid, such as
    ///     `rserve/conn`
    void sweep(Handle handle, String directories) throws IOException;

    /// @param inode the inode of the workload's end of the connection
    /// @param peerInode the inode of the client's end, or 0 if that end is closed
    record Connection(SessionId session, long inode, long peerInode) {
        public boolean isClosedByClient() {
            return peerInode == 0;
        }
    }

    /// @param connection the inode of the workload's end of the connection
    /// @param peerInode the inode of the client's end, or 0 if that end is closed
    /// @param pid the process that was forked for the connection, or its oldest surviving descendant
    /// @param age the age of that process
    /// @param usage the resource usage of the process and its descendants
    record Child(long connection, long peerInode, long pid, Duration age, Usage usage) {}
}
