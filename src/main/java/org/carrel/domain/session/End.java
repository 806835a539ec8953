package org.carrel.domain.session;

import java.util.List;
import java.util.Optional;

/// The reason why a session ended. The reason is kept for a while, so that the user can see it.
public sealed interface End {
    /// Returns a description for the user.
    String sentence();

    /// Returns whether the session ended because of a failure, and not by request or by policy.
    default boolean isFault() {
        return switch (this) {
            case Exited exited -> exited.status() != 0;
            case Failed _, Lost _ -> true;
            case Stopped _, Idle _ -> false;
        };
    }

    /// Returns what became of the workspace, if Carrel suspended the session.
    default Optional<Workspace> workspace() {
        return Optional.empty();
    }

    /// Adds the result of a suspension. A session that ended in any other way has no such result.
    default End with(Optional<Workspace> workspace) {
        return switch (this) {
            case Stopped stopped -> new Stopped(stopped.by(), workspace);
            case Idle idle -> new Idle(idle.why(), workspace);
            case Exited _, Failed _, Lost _ -> this;
        };
    }

    record Stopped(String by, Optional<Workspace> workspace) implements End {
        private static final String REASON_SEPARATOR = ", who says: ";

        public static final Stopped ACCOUNT_REMOVED =
                withReason("an administrator", "the account was removed or renamed");

        public Stopped(String by) {
            this(by, Optional.empty());
        }

        /// Records who stopped a session and why. Both values go into one string, so that every Carrel version
        /// can store and display them.
        public static Stopped withReason(String who, String reason) {
            return new Stopped(who + REASON_SEPARATOR + reason);
        }

        /// Returns who stopped the session, without the reason.
        public String who() {
            return by.split(REASON_SEPARATOR, 2)[0];
        }

        @Override
        public String sentence() {
            return "stopped by " + by;
        }
    }

    record Idle(String why, Optional<Workspace> workspace) implements End {
        public Idle(String why) {
            this(why, Optional.empty());
        }

        @Override
        public String sentence() {
            return "stopped because " + why;
        }
    }

    /// The program exited by itself.
    /// @param status the exit code, or 128 plus the signal number
    /// @param cause a sentence that explains the exit, or an empty string if only the status is known
    record Exited(int status, List<String> lastLines, String cause) implements End {
        public static final int KILLED = 128 + 9;

        public Exited(int status, List<String> lastLines) {
            this(status, lastLines, "");
        }

        public Exited {
            lastLines = List.copyOf(lastLines);
        }

        @Override
        public String sentence() {
            if (!cause.isEmpty()) return cause;
            return status == 0 ? "the process exited normally" : how(status);
        }

        /// Describes the exit status of a process that Carrel did not stop.
        public static String how(int status) {
            return status == KILLED
                    ? "the process was killed (exit status 137)"
                    : "the process exited with status " + status;
        }
    }

    /// The session never became ready.
    record Failed(String cause, List<String> lastLines) implements End {
        public Failed {
            lastLines = List.copyOf(lastLines);
        }

        @Override
        public String sentence() {
            return cause;
        }
    }

    /// The session was running at the agent's last check, but no longer exists.
    record Lost(String how) implements End {
        @Override
        public String sentence() {
            return "lost: " + how;
        }
    }
}
