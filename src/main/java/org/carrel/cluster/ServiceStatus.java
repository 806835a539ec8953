package org.carrel.cluster;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.session.SessionId;

/// The status of a service on one node.
/// @param why the reason for a failure
/// @param copy the session of the running replica
/// @param output at most 2,000 lines of installation output
/// @param next the line number at which the next request for output should begin
public record ServiceStatus(State state, String why, Optional<SessionId> copy, List<String> output, long next) {
    public ServiceStatus {
        output = List.copyOf(output);
    }

    public enum State {
        /// The service is not supposed to run on the node, and is not running.
        OFF,
        INSTALLING,
        STARTING,
        READY,
        /// The service exited or could not be started, and will be retried after a delay.
        FAILED,
        STOPPING;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
