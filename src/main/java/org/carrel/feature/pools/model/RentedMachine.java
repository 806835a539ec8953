package org.carrel.feature.pools.model;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;

/// A machine as the cloud provider lists it. The list may be stale, and some entries may be older than others.
/// @param began when the machine was last started, by the provider's clock
/// @param until when the machine stopped or was terminated after that start
/// @param isOutdated whether the machine was launched with settings that have since changed
public record RentedMachine(
        SlotToken token, Status standing, Instant began, Optional<Instant> until, Notes notes, boolean isOutdated) {
    public enum Status {
        /// The machine is starting, running or stopping.
        RUNNING,
        /// The machine is stopped and can be started again.
        STOPPED,
        /// The machine is being terminated.
        ENDING,
        /// The machine is permanently terminated.
        ENDED
    }

    /// The tags that pool managers write on a machine to inform administrators and other managers. Tags can be
    /// overwritten or stale, so they never decide who gets a machine.
    /// @param ready true if the machine has ever been ready, or if it was deliberately removed while booting. The
    ///     termination of any other machine suggests a broken image
    /// @param holder the user to whom the machine is assigned
    public record Notes(boolean ready, Optional<UserId> holder) {
        public static final Notes NONE = new Notes(false, Optional.empty());
    }

    boolean isThere() {
        return standing != Status.ENDED;
    }
}
