package org.carrel.domain.session;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.text.Message;

/// The reason why a session ended. The reason is kept for a while, so that the user can see it.
public sealed interface End {
    /// Returns a description for the user.
    Message message();

    default String sentence() {
        return message().text();
    }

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
            case Stopped stopped -> new Stopped(stopped.message(), workspace);
            case Idle idle -> new Idle(idle.message(), workspace);
            case Exited _, Failed _, Lost _ -> this;
        };
    }

    record Stopped(Message message, Optional<Workspace> workspace) implements End {
        static final String PREFIX = "stopped by ";
        private static final String REASON_SEPARATOR = ", who says: ";

        public static final Stopped ACCOUNT_REMOVED =
                withReason("an administrator", "the account was removed or renamed");
        public static final Stopped ACCOUNT_DISABLED = withReason("an administrator", "the account was disabled");

        public Stopped {
            requirePrefix(PREFIX, message);
        }

        public Stopped(Message message) {
            this(message, Optional.empty());
        }

        public Stopped(String who) {
            this(Message.of("end.stopped", "stopped by {who}", who));
        }

        /// Records who stopped a session and why. Both values go into one string, so that every Carrel version
        /// can store and display them.
        public static Stopped withReason(String who, String reason) {
            return new Stopped(
                    Message.of("end.stopped-with-reason", "stopped by {who}, who says: {quote}", who, reason));
        }

        /// Returns who stopped the session, without the reason.
        public String who() {
            return sentence().substring(PREFIX.length()).split(REASON_SEPARATOR, 2)[0];
        }
    }

    record Idle(Message message, Optional<Workspace> workspace) implements End {
        static final String PREFIX = "stopped because ";

        public Idle {
            requirePrefix(PREFIX, message);
        }

        public static Idle because(Message why) {
            return new Idle(
                    why.mapFirst(first -> Message.of("end.because", "stopped because {why}", first)), Optional.empty());
        }
    }

    /// The program exited by itself.
    /// @param status the exit code, or 128 plus the signal number
    /// @param cause a sentence that explains the exit, or an empty message if only the status is known
    record Exited(int status, List<String> lastLines, Message cause) implements End {
        public static final int KILLED = 128 + 9;

        public Exited(int status, List<String> lastLines) {
            this(status, lastLines, Message.EMPTY);
        }

        public Exited {
            lastLines = List.copyOf(lastLines);
        }

        @Override
        public Message message() {
            if (!cause.text().isEmpty()) return cause;
            return status == 0 ? Message.of("end.exited-normally", "the process exited normally") : how(status);
        }

        /// Describes the exit status of a process that Carrel did not stop.
        public static Message how(int status) {
            return status == KILLED
                    ? Message.of("end.killed", "the process was killed (exit status 137)")
                    : Message.of("end.exited", "the process exited with status {status}", status);
        }
    }

    /// The session never became ready.
    record Failed(Message message, List<String> lastLines) implements End {
        public Failed {
            lastLines = List.copyOf(lastLines);
        }
    }

    /// The session was running at the agent's last check, but no longer exists.
    record Lost(Message message) implements End {
        static final String PREFIX = "lost: ";

        public Lost {
            requirePrefix(PREFIX, message);
        }

        public static Lost because(Message why) {
            return new Lost(Message.of("end.lost", "lost: {why}", why));
        }

        /// @param explanation full sentences, which pages show without an introduction
        public static Lost explainedBy(Message explanation) {
            return new Lost(Message.of("engine.lost", "lost: {what}", explanation));
        }
    }

    /// Released formats store a sentence without the first words, which follow from the kind of end.
    private static void requirePrefix(String prefix, Message message) {
        if (!message.text().startsWith(prefix))
            throw new IllegalArgumentException("the message must start with: " + prefix);
    }
}
