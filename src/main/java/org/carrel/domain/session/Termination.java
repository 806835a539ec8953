package org.carrel.domain.session;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.Excerpts;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The reason why an engine ended a session, or will never start it.
/// @param detail what the engine adds to the cause, written for the user. It may be empty
public record Termination(
        Cause cause, String detail, @Nullable Message detailMessage) {
    private static final int MAX_DETAIL_LENGTH = 1000;

    public Termination(Cause cause, Message detail) {
        this(cause, detail.text(), detail.toField());
    }

    public enum Cause {
        MEMORY,
        /// The session was evicted or preempted.
        EVICTION,
        TIME_LIMIT,
        NODE_LOST,
        /// Someone deleted the pod or canceled the job without Carrel.
        CANCELED,
        CANNOT_START
    }

    /// Returns the session's end, which names the cause and the next step. COMPAT(c597d6f5): Engines add no new type of
    /// `End`, so that earlier Carrel versions can read the result.
    public End toEnd(boolean wasReady, List<String> lastLines) {
        Message message = detail.isBlank()
                ? summary()
                : summary()
                        .then(Message.of(
                                "engine.details",
                                "details: {detail}",
                                Message.read(detail, detailMessage)
                                        .mapText(it -> Excerpts.printable(it, MAX_DETAIL_LENGTH))));
        End failedStart = new End.Failed(message, lastLines);
        return switch (cause) {
            case MEMORY, EVICTION, NODE_LOST -> wasReady ? End.Lost.explainedBy(message) : failedStart;
            case TIME_LIMIT ->
                new End.Idle(Message.of("engine.stopped", "stopped because {what}", message), Optional.empty());
            // A canceled job must not raise an alert about failed starts.
            case CANCELED -> End.Lost.explainedBy(message);
            case CANNOT_START -> failedStart;
        };
    }

    private Message summary() {
        return switch (cause) {
            case MEMORY ->
                Message.of(
                        "engine.out-of-memory",
                        "the session exceeded its memory limit; work with less data, or ask for more memory");
            case EVICTION -> Message.of("engine.evicted", "the cluster evicted the session; start the session again");
            case TIME_LIMIT ->
                Message.of("engine.time-limit", "the session reached its time limit; start a new session to continue");
            case NODE_LOST ->
                Message.of(
                        "engine.node-lost",
                        "the session's machine failed or became unreachable; start the session again");
            case CANCELED ->
                Message.of(
                        "engine.canceled", "the session was canceled outside Carrel; start a new session to continue");
            case CANNOT_START ->
                Message.of(
                        "engine.cannot-start",
                        "the cluster could not start the session; try again, or contact an administrator");
        };
    }
}
