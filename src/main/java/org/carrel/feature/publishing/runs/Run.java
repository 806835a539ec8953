package org.carrel.feature.publishing.runs;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.domain.Digest;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;

/// One run of a published document or script.
/// @param id identifies the run within its app. It is derived from `due`, so all gateways choose the same ID
/// @param sequence orders the app's runs, so that a wrong clock cannot make an old output look like the newest
/// @param due the scheduled time, or the time at which a user requested the run
/// @param requestedBy the user who requested the run, for display only, or empty for a scheduled run
/// @param version the ID of the version that runs
/// @param result empty while the run is in progress
/// @param stopReason why a run in progress must stop, which becomes its error. Use [#whyStopped] to read it
/// @param parameters empty if the run uses the report's defaults
public record Run(
        String id,
        long sequence,
        Instant due,
        Optional<UserId> requestedBy,
        int version,
        Claim claim,
        Optional<RunResult> result,
        Optional<String> stopReason,
        Optional<Message> stopMessage,
        Optional<RunParameters> parameters) {
    /// COMPAT(0.10.0): Version 0.10.0 drops the parameters from the record, but keeps a reason to stop. A run with
    /// parameters therefore has this reason, which applies only where the parameters are missing (ADR 116). The
    /// capital letter makes every other reason win a merge.
    private static final String PARAMETERS_LOST =
            "Carrel 0.10.0 cannot pass on the parameters of this run; upgrade all gateways";

    /// Of two records of one run, the greater one is kept. A success wins, because its output may be in use. The
    /// last comparison only makes all nodes choose the same record.
    private static final Comparator<Run> PRECEDENCE = Comparator.comparing(Run::succeeded)
            // A deleted output must not come back.
            .thenComparing(run -> run.output().isEmpty())
            .thenComparing(run -> !run.isRunning())
            .thenComparingInt(run -> run.claim.number())
            .thenComparing(run -> Json.tree(run).toString());

    public Run {
        if (result.isPresent()) stopReason = Optional.empty();
        if (stopReason.isEmpty()) stopMessage = Optional.empty();
    }

    public Optional<Message> whyStopped() {
        return storedReason()
                .filter(reason -> parameters.isEmpty() || !reason.text().equals(PARAMETERS_LOST));
    }

    private Optional<Message> storedReason() {
        return stopReason.map(text -> Message.read(text, stopMessage.orElse(null)));
    }

    /// Assigns a run to a node. A gateway replicates the claim before it asks the node to start.
    /// @param number starts at 1, and increases whenever the run moves to another node or gateway
    /// @param gateway the gateway that follows the run and records its result
    /// @param node the node that executes the run, or empty until the gateway has chosen one
    /// @param interruptions how often the run has lost its node
    public record Claim(int number, NodeName gateway, Optional<NodeName> node, Instant at, int interruptions) {
        public static Claim by(NodeName gateway, Instant at) {
            return new Claim(1, gateway, Optional.empty(), at, 0);
        }

        public Claim takenOverBy(NodeName other) {
            return new Claim(number + 1, other, node, at, interruptions);
        }

        public Claim on(Optional<NodeName> other) {
            return new Claim(number + 1, gateway, other, at, interruptions);
        }

        public Claim interrupted() {
            return new Claim(number + 1, gateway, Optional.empty(), at, interruptions + 1);
        }
    }

    public static Run of(Instant due, Optional<UserId> requestedBy, int version, Claim claim) {
        String id = requestedBy.isPresent() ? "m" + due.toEpochMilli() : "s" + due.getEpochSecond();
        return new Run(
                id,
                0,
                due,
                requestedBy,
                version,
                claim,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public boolean isRunning() {
        return result.isEmpty();
    }

    public boolean succeeded() {
        return result.filter(RunResult::succeeded).isPresent();
    }

    public Optional<Digest> output() {
        return result.flatMap(RunResult::output);
    }

    public Run with(Claim next) {
        return new Run(id, sequence, due, requestedBy, version, next, result, stopReason, stopMessage, parameters);
    }

    public Run with(RunResult ended) {
        return new Run(
                id,
                sequence,
                due,
                requestedBy,
                version,
                claim,
                Optional.of(ended),
                stopReason,
                stopMessage,
                parameters);
    }

    public Run withParameters(Optional<RunParameters> next) {
        Optional<String> reason = stopReason.or(() -> next.map(_ -> PARAMETERS_LOST));
        return new Run(id, sequence, due, requestedBy, version, claim, result, reason, stopMessage, next);
    }

    Run withoutOutput() {
        return result.map(it -> with(new RunResult(it.at(), it.error(), Optional.empty(), it.log(), it.errorMessage())))
                .orElse(this);
    }

    Run withSequence(long next) {
        return new Run(id, next, due, requestedBy, version, claim, result, stopReason, stopMessage, parameters);
    }

    Run withStopReason(Optional<Message> reason) {
        return new Run(
                id,
                sequence,
                due,
                requestedBy,
                version,
                claim,
                result,
                reason.map(Message::text),
                reason.map(Message::toField),
                parameters);
    }

    /// The parameters and a request to stop are kept whichever claim wins.
    Run merged(Run other) {
        if (equals(other)) return this;
        Optional<Message> reason = Stream.concat(storedReason().stream(), other.storedReason().stream())
                .max(Comparator.comparing(Message::text).thenComparing(Message::key));
        Optional<RunParameters> known = Stream.concat(parameters.stream(), other.parameters.stream())
                .max(Comparator.comparing(RunParameters::json));
        return Stream.of(this, other)
                .map(run -> run.withStopReason(reason).withParameters(known))
                .max(PRECEDENCE)
                .orElseThrow();
    }
}
