package org.carrel.feature.publishing.runs;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.Digest;
import org.carrel.domain.Excerpts;
import org.carrel.domain.text.Message;

/// How a run ended.
/// @param error why the run failed, without secrets, or empty if it succeeded
/// @param output the archive that a successful run produced, unless an owner has deleted it
/// @param log the stored log
public record RunResult(
        Instant at,
        Optional<String> error,
        Optional<Digest> output,
        Optional<Digest> log,
        Optional<Message> errorMessage) {
    public static final Message CANCELED = Message.of("run.canceled", "the run was canceled");

    private static final int MAX_ERROR_LENGTH = 1000;

    public RunResult {
        error = error.map(RunResult::truncate);
        errorMessage = errorMessage.map(it -> it.mapText(RunResult::truncate));
    }

    public RunResult(Instant at, Optional<String> error, Optional<Digest> output, Optional<Digest> log) {
        this(at, error, output, log, Optional.empty());
    }

    public static RunResult failure(Instant at, Message error) {
        return new RunResult(
                at,
                Optional.of(error.text()),
                Optional.empty(),
                Optional.empty(),
                Optional.ofNullable(error.toField()));
    }

    /// Replaces the error of a failed run.
    public RunResult explainedBy(Message reason) {
        return new RunResult(at, error.map(_ -> reason.text()), output, log, error.map(_ -> reason.toField()));
    }

    public boolean succeeded() {
        return error.isEmpty();
    }

    private static String truncate(String text) {
        return text.length() > MAX_ERROR_LENGTH ? Excerpts.of(text, MAX_ERROR_LENGTH / 2) : text;
    }
}
