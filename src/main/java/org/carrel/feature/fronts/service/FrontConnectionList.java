package org.carrel.feature.fronts.service;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.session.access.FrontClient;

/// The TCP front connections that one node knows about. Each connection has two halves. `AtFront` describes the half at
/// the client's gateway, and `AtReplica` describes the half at the service replica.
public record FrontConnectionList(List<AtFront> fronts, List<AtReplica> copies) {
    /// The maximum number of entries in `fronts` and in `copies`. If there are more connections, only the oldest
    /// are listed.
    public static final int MAX_LISTED = 5_000;

    public FrontConnectionList {
        fronts = List.copyOf(fronts);
        copies = List.copyOf(copies);
    }

    public enum State {
        /// The connection is waiting for a replica with free capacity.
        WAITING,
        /// No request is in progress.
        IDLE,
        /// The client is waiting for a response.
        BUSY,
        /// The client has disconnected, but the process that served the client is still running.
        LEFT;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// @param session the replica that serves the connection
    /// @param received the number of bytes received from the client
    /// @param sent the number of bytes sent to the client
    public record AtFront(
            FrontClient client,
            AppId app,
            Duration age,
            State state,
            Optional<SessionId> session,
            long received,
            long sent) {}

    /// The child process that serves one connection at a service replica.
    /// @param age the age of the process
    /// @param cpuPercent the current CPU usage of the process and its descendants, as a percentage of one core;
    ///     empty if unknown
    /// @param client empty if the client did not use a TCP front, or if it connected before Carrel last started
    /// @param left whether the client has disconnected
    public record AtReplica(
            SessionId session,
            AppId app,
            long pid,
            Duration age,
            OptionalDouble cpuPercent,
            long memoryBytes,
            int processes,
            Optional<FrontClient> client,
            boolean left) {}
}
