package org.carrel.session;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.session.SessionId;

/// How a service stands on one machine.
/// @param why    a sentence, where it failed
/// @param copy   its live session
/// @param output of its installation, at most 2,000 lines
/// @param next   to be asked for next
public record ServiceStatus(State state, String why, Optional<SessionId> copy, List<String> output, long next) {
    public ServiceStatus {
        output = List.copyOf(output);
    }

    public enum State {
        /// it isn't to run there, and doesn't
        OFF,
        INSTALLING,
        STARTING,
        READY,
        /// it ended, or could not be started, and is tried again after a while
        FAILED,
        STOPPING;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
