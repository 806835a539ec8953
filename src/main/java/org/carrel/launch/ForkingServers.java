package org.carrel.launch;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;

/// Inspects and stops the child processes of workloads that fork one process per connection, as Rserve does. All
/// information comes from the kernel, so Carrel does not have to keep any state when it restarts.
public interface ForkingServers {
    /// Returns the open connections of all sessions that use Unix sockets. This call is cheap.
    /// @throws IOException if the kernel does not provide the information. The message says what is missing
    List<Connection> connections() throws IOException;

    /// Returns the child processes that serve a connection, with their resource usage.
    List<Child> children(Handle handle) throws IOException;

    /// Stops the processes that serve the connection, and their descendants. The method tries a graceful stop
    /// first, and waits at most a few seconds for the processes to exit. If they have already exited, nothing
    /// happens.
    void end(Handle handle, long connection) throws IOException;

    /// Deletes the working directories that exited child processes have left behind.
    /// @param directories the path prefix of the working directories, relative to the session's `tmp`. With the
    ///     prefix `rserve/conn`, process 123 uses `rserve/conn123`.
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
    /// @param pid the process that was forked for the connection. If that process has exited, this is its oldest
    ///     surviving descendant.
    /// @param age the age of process `pid`
    /// @param usage the resource usage of process `pid` and its descendants
    record Child(long connection, long peerInode, long pid, Duration age, Usage usage) {}
}
