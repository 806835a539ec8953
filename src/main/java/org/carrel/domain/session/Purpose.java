package org.carrel.domain.session;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.Owner;

/// What a session is for (docs/adr/0161).
///
/// Code that treats purposes differently calls one of the methods here, or uses a switch without `default`. The
/// compiler then finds every decision that a new purpose needs.
public sealed interface Purpose
        permits Purpose.Interactive,
                Purpose.Early,
                Job,
                Purpose.Warm,
                Purpose.Shared,
                Purpose.ForkParent,
                Purpose.Replica,
                Purpose.ApiProcess {
    Purpose INTERACTIVE = new Interactive();

    /// A user or a visitor works in the app. This includes a seat in a shared process.
    record Interactive() implements Purpose {}

    /// A course has started an editor for a student, who has not opened it yet (docs/adr/0102).
    /// @param until the time at which the session ends unless it was opened
    record Early(Instant until) implements Purpose {}

    /// The app is loaded, and waits for any user.
    record Warm() implements Purpose {}

    /// One process serves the seats of several users.
    record Shared() implements Purpose {}

    /// The app's sessions are forked from this process (docs/adr/0030).
    record ForkParent() implements Purpose {}

    /// A replica of a service from the settings.
    record Replica() implements Purpose {}

    /// A process of a published API (docs/adr/0076).
    record ApiProcess() implements Purpose {}

    /// Returns the purpose of a session whose request names none. The key of an app's own session implies its purpose.
    static Purpose of(SessionKey key) {
        if (!(key.owner() instanceof Owner.OfApp owner)) return INTERACTIVE;
        return switch (owner.role()) {
            case WARM -> new Warm();
            case SHARED -> new Shared();
            case ITSELF -> new ForkParent();
            case SERVICE -> ServiceKeys.isApiProcess(key) ? new ApiProcess() : new Replica();
            // These roles own no sessions, and the node refuses their requests.
            case STORAGE, CONTENT -> INTERACTIVE;
        };
    }

    /// Returns whether the session runs its app and answers requests. Otherwise, nobody can open or share it.
    default boolean servesApp() {
        return switch (this) {
            case Interactive _, Early _, Warm _, Shared _, ForkParent _, Replica _, ApiProcess _ -> true;
            case Job _ -> false;
        };
    }

    /// Returns whether a second start could do harm. The session's key is then used only once, and its request is
    /// stored until the launch (docs/adr/0122).
    default boolean runsAtMostOnce() {
        return switch (this) {
            case Job _ -> true;
            case Interactive _, Early _, Warm _, Shared _, ForkParent _, Replica _, ApiProcess _ -> false;
        };
    }

    /// Returns whether the session counts as attendance by its owner.
    default boolean isAttended() {
        return switch (this) {
            case Interactive _ -> true;
            case Early _, Job _, Warm _, Shared _, ForkParent _, Replica _, ApiProcess _ -> false;
        };
    }

    /// Returns whether the session holds nobody's work. It uses only spare capacity, and gives way to any user.
    default boolean isUnclaimed() {
        return switch (this) {
            case Early _, Warm _ -> true;
            case Interactive _, Job _, Shared _, ForkParent _, Replica _, ApiProcess _ -> false;
        };
    }

    /// Returns whether a warm session or a seat can fulfill the request.
    default boolean mayUseWarmProcess() {
        return switch (this) {
            case Interactive _, Shared _, Replica _, ApiProcess _ -> true;
            case Early _, Job _, Warm _, ForkParent _ -> false;
        };
    }

    /// Returns whether the session's start time and memory predict those of the app's next session.
    default boolean isTypicalOfApp() {
        return switch (this) {
            case Interactive _, Early _, Warm _, Shared _, Replica _, ApiProcess _ -> true;
            case Job _, ForkParent _ -> false;
        };
    }

    /// Returns whether the session is listed after it has ended.
    default boolean isKeptInHistory() {
        return switch (this) {
            case Interactive _, Early _, Job _, Replica _, ApiProcess _ -> true;
            case Warm _, Shared _, ForkParent _ -> false;
        };
    }

    /// Returns whether the session's log holds its owner's results.
    default boolean hasPrivateLog() {
        return switch (this) {
            case Job _ -> true;
            case Interactive _, Early _, Warm _, Shared _, ForkParent _, Replica _, ApiProcess _ -> false;
        };
    }

    /// Returns the job, for the code that lists or reports jobs.
    default Optional<Job> asJob() {
        return this instanceof Job job ? Optional.of(job) : Optional.empty();
    }
}
