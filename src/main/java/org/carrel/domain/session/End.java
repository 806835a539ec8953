package org.carrel.domain.session;

import java.util.List;

/// Why a session ended; kept for a while, so that its user learns why.
public sealed interface End {
    /// a sentence for people
    String sentence();

    /// Whether something went wrong, which nobody and no rule had asked for.
    default boolean isFault() {
        return switch (this) {
            case Exited exited -> exited.status() != 0;
            case Failed _, Lost _ -> true;
            case Stopped _, Idle _ -> false;
        };
    }

    record Stopped(String by) implements End {
        private static final String SAYS = ", who says: ";

        public static final Stopped ACCOUNT_REMOVED = saying("an administrator", "the account was removed or renamed");

        /// One text, so that nodes of every version keep and show it.
        public static Stopped saying(String who, String reason) {
            return new Stopped(who + SAYS + reason);
        }

        /// without the reason
        public String who() {
            return by.split(SAYS, 2)[0];
        }

        @Override
        public String sentence() {
            return "stopped by " + by;
        }
    }

    record Idle(String why) implements End {
        @Override
        public String sentence() {
            return "stopped because " + why;
        }
    }

    /// The program ended by itself.
    /// @param status exit code, or 128 + signal
    record Exited(int status, List<String> lastLines) implements End {
        private static final int KILLED = 128 + 9;

        public Exited {
            lastLines = List.copyOf(lastLines);
        }

        @Override
        public String sentence() {
            return status == 0 ? "the process exited normally" : how(status);
        }

        /// What Carrel ends it says itself, so what was killed is mostly the kernel's work.
        public static String how(int status) {
            return status == KILLED
                    ? "the process was killed (exit status 137), probably because it exceeded its memory limit"
                    : "the process exited with status " + status;
        }
    }

    /// It never became ready.
    record Failed(String cause, List<String> lastLines) implements End {
        public Failed {
            lastLines = List.copyOf(lastLines);
        }

        @Override
        public String sentence() {
            return cause;
        }
    }

    /// It was running when the agent last looked, and is not any more.
    record Lost(String how) implements End {
        @Override
        public String sentence() {
            return "lost: " + how;
        }
    }
}
