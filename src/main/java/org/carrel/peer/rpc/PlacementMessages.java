package org.carrel.peer.rpc;

import static org.carrel.peer.rpc.NodeMessageCodec.requireField;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.JobJson;
import org.carrel.cluster.view.OvercommitJson;
import org.carrel.cluster.view.PurposeJson;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.KeyLockAnswer;
import org.carrel.domain.placement.KeyLockCall;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.peer.rpc.NodeMessages.EndJson;
import org.carrel.peer.rpc.NodeMessages.Key;
import org.carrel.peer.rpc.NodeMessages.SessionJson;
import org.jspecify.annotations.Nullable;

/// Defines the JSON requests and responses for session placement. A discriminator field identifies the type of each
/// message. Decoding an invalid message throws `IllegalArgumentException`.
final class PlacementMessages {
    /// The maximum length of the name of a request or a caller.
    private static final int MAX_NAME_LENGTH = 200;

    private static final Message CHOICES_UNSUPPORTED =
            Message.plain("the server runs an older version of Carrel that does not"
                    + " support the selected options; upgrade that server");

    private static final Message JOBS_UNSUPPORTED = Message.of(
            "start.job-old-server",
            "the server runs an older version of Carrel without jobs; ask an administrator to upgrade it");

    private PlacementMessages() {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "call")
    @JsonSubTypes({
        @JsonSubTypes.Type(name = "take", value = Take.class),
        @JsonSubTypes.Type(name = "end", value = ReleaseLock.class),
        @JsonSubTypes.Type(name = "look", value = Look.class),
        @JsonSubTypes.Type(name = "reserve", value = Reserve.class),
        @JsonSubTypes.Type(name = "withdraw", value = Withdraw.class),
        @JsonSubTypes.Type(name = "permit", value = QuotaMessages.Permit.class),
        @JsonSubTypes.Type(name = "begun", value = QuotaMessages.Started.class),
        @JsonSubTypes.Type(name = "give-back", value = QuotaMessages.GiveBack.class)
    })
    sealed interface Call
            permits Take,
                    ReleaseLock,
                    Look,
                    Reserve,
                    Withdraw,
                    QuotaMessages.Permit,
                    QuotaMessages.Started,
                    QuotaMessages.GiveBack {
        PlacementCall call();
    }

    record Take(Key key, String asker, long after) implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.ForKeyLock(new KeyLockCall.Acquire(keyOf(key), requireValidName(asker), after));
        }
    }

    /// Releases the lock on a session key.
    /// @param at the node that runs the session, or null if no session was placed
    record ReleaseLock(
            Key key, FencingTokenJson turn, @Nullable String at) implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.ForKeyLock(new KeyLockCall.Release(
                    keyOf(key), fencingTokenOf(turn), Optional.ofNullable(at).map(NodeName::new)));
        }
    }

    /// Asks a node whether it can run a session.
    /// COMPAT(0.10.0): Older nodes omit `unopenedUntil` and `job`.
    /// @param waitedMillis how long the request has waited, or null if the request is not queued
    record Look(
            Key key,
            int cpuMillis,
            long memoryBytes,
            String once,
            String asker,
            FencingTokenJson turn,
            @Nullable Long waitedMillis,
            long againMillis,
            @Nullable Integer gpus,
            @Nullable Map<String, String> choices,
            @Nullable Instant unopenedUntil,
            @Nullable JobJson job)
            implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.Query(
                    new NodeEvent.Query(
                            keyOf(key),
                            new Resources(cpuMillis, memoryBytes, NodeMessageCodec.nullToZero(gpus)),
                            requireValidName(once),
                            requireValidName(asker),
                            fencingTokenOf(turn),
                            Optional.ofNullable(waitedMillis).map(PlacementMessages::clampDuration),
                            clampDuration(againMillis)),
                    NodeMessageCodec.selection(choices),
                    new PurposeJson(unopenedUntil, job).toPurpose(keyOf(key)));
        }
    }

    /// COMPAT(0.17.0): Older nodes omit `safe`.
    record Reserve(
            Key key,
            String once,
            FencingTokenJson turn,
            long epoch,
            long waitedMillis,
            @Nullable Map<String, String> choices,
            @Nullable Boolean fresh,
            @Nullable Boolean safe,
            @Nullable Instant unopenedUntil,
            @Nullable JobJson job)
            implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.Reserve(
                    keyOf(key),
                    requireValidName(once),
                    fencingTokenOf(turn),
                    epoch,
                    clampDuration(waitedMillis),
                    NodeMessageCodec.selection(choices)
                            .withFresh(Boolean.TRUE.equals(fresh))
                            .withSafe(Boolean.TRUE.equals(safe)),
                    new PurposeJson(unopenedUntil, job).toPurpose(keyOf(key)));
        }
    }

    /// Withdraws a placement request.
    /// @param extent one of `line`, `served`, `unready` or `all`
    record Withdraw(Key key, String once, String extent, EndJson because) implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.Withdraw(new NodeEvent.Withdraw(
                    keyOf(key),
                    requireValidName(once),
                    NodeEvent.Extent.valueOf(requireField(extent, "extent").toUpperCase(Locale.ROOT)),
                    NodeMessageCodec.end(requireField(because, "because"))));
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "answer")
    @JsonSubTypes({
        @JsonSubTypes.Type(name = "yours", value = Yours.class),
        @JsonSubTypes.Type(name = "others", value = Others.class),
        @JsonSubTypes.Type(name = "crowded", value = Crowded.class),
        @JsonSubTypes.Type(name = "noted", value = Noted.class),
        @JsonSubTypes.Type(name = "granted", value = Granted.class),
        @JsonSubTypes.Type(name = "existing", value = Existing.class),
        @JsonSubTypes.Type(name = "full", value = Full.class),
        @JsonSubTypes.Type(name = "draining", value = Draining.class),
        @JsonSubTypes.Type(name = "impossible", value = Impossible.class),
        @JsonSubTypes.Type(name = "report", value = Report.class),
        @JsonSubTypes.Type(name = "superseded", value = Superseded.class),
        @JsonSubTypes.Type(name = "restarted", value = Restarted.class),
        @JsonSubTypes.Type(name = "withdrawn", value = Withdrawn.class),
        @JsonSubTypes.Type(name = "permitted", value = QuotaMessages.Permitted.class),
        @JsonSubTypes.Type(name = "reached", value = QuotaMessages.Reached.class),
        @JsonSubTypes.Type(name = "too-many", value = QuotaMessages.TooMany.class),
        @JsonSubTypes.Type(name = "given-back", value = QuotaMessages.GivenBack.class)
    })
    sealed interface Answer permits OfKeyLock, OfAgent, QuotaMessages.OfQuota {
        PlacementReply reply();
    }

    sealed interface OfKeyLock extends Answer {
        KeyLockAnswer lockAnswer();

        @Override
        default PlacementReply reply() {
            return new PlacementReply.OfKeyLock(lockAnswer());
        }
    }

    record Yours(
            FencingTokenJson turn,
            long leftMillis,
            @Nullable String holder,
            boolean unsettled) implements OfKeyLock {
        @Override
        public KeyLockAnswer lockAnswer() {
            return new KeyLockAnswer.Acquired(
                    fencingTokenOf(turn),
                    clampDuration(leftMillis),
                    Optional.ofNullable(holder).map(NodeName::new),
                    unsettled);
        }
    }

    record Others(long againMillis) implements OfKeyLock {
        @Override
        public KeyLockAnswer lockAnswer() {
            return new KeyLockAnswer.HeldByOther(clampDuration(againMillis));
        }
    }

    record Crowded(long againMillis) implements OfKeyLock {
        @Override
        public KeyLockAnswer lockAnswer() {
            return new KeyLockAnswer.Overloaded(clampDuration(againMillis));
        }
    }

    record Noted() implements OfKeyLock {
        @Override
        public KeyLockAnswer lockAnswer() {
            return new KeyLockAnswer.Acknowledged();
        }
    }

    sealed interface OfAgent extends Answer {
        NodeAnswer nodeAnswer();

        @Override
        default PlacementReply reply() {
            return new PlacementReply.OfAgent(nodeAnswer());
        }
    }

    record Granted(SessionJson session) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Granted(NodeMessageCodec.session(requireField(session, "session")));
        }
    }

    record Existing(SessionJson session) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Existing(NodeMessageCodec.session(requireField(session, "session")));
        }
    }

    record Full(String shortage, long againMillis) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Full(requireField(shortage, "shortage"), clampDuration(againMillis));
        }
    }

    record Draining() implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Draining();
        }
    }

    /// COMPAT(0.10.0): Older nodes omit `whyMessage`.
    record Impossible(String why, @Nullable Message whyMessage) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Impossible(Message.read(requireField(why, "why"), whyMessage));
        }
    }

    record Superseded(FencingTokenJson by) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Superseded(fencingTokenOf(by));
        }
    }

    record Restarted(long epoch) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Restarted(epoch);
        }
    }

    record Withdrawn() implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Withdrawn();
        }
    }

    /// A node's report on whether it can run a session.
    /// @param warm null if the node runs an older version without warm sessions. COMPAT(cd1a2a9)
    /// @param choices null if the node runs an older version that ignores the selected options. COMPAT(cd1a2a9)
    /// @param fresh null if the node runs an older version that always restores the saved workspace. COMPAT(0.10.0)
    /// @param safe null if the node runs an older version that always loads the user's settings. COMPAT(0.17.0)
    /// @param earlyStarts null if the node runs an older version that would treat an early start as the user's own.
    ///     COMPAT(0.10.0)
    /// @param jobs null if the node runs an older version that would start the editor in place of a job.
    ///     COMPAT(0.10.0)
    record Report(
            LoadJson load,
            long epoch,
            boolean draining,
            @Nullable SessionJson holds,
            @Nullable FencingTokenJson later,
            boolean contested,
            boolean room,
            int before,
            boolean calledOff,
            @Nullable Boolean warm,
            @Nullable String obstacle,
            @Nullable Boolean choices,
            @Nullable Boolean fresh,
            @Nullable Boolean safe,
            @Nullable Boolean earlyStarts,
            @Nullable Boolean jobs,
            @Nullable Message obstacleMessage)
            implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Report(
                    requireField(load, "load").load(),
                    epoch,
                    draining,
                    Optional.ofNullable(holds).map(NodeMessageCodec::session),
                    Optional.ofNullable(later).map(FencingTokenJson::turn),
                    contested,
                    room,
                    Math.max(0, before),
                    calledOff,
                    Boolean.TRUE.equals(warm),
                    Optional.ofNullable(obstacle).map(text -> Message.read(text, obstacleMessage)));
        }
    }

    record FencingTokenJson(long number, String by, long epoch) {
        static FencingTokenJson of(FencingToken turn) {
            return new FencingTokenJson(turn.number(), turn.by().value(), turn.epoch());
        }

        FencingToken turn() {
            return new FencingToken(number, new NodeName(requireField(by, "by")), epoch);
        }
    }

    /// COMPAT(0.10.0): Older nodes omit `overcommit` and `overcommits`.
    record LoadJson(
            int cpuMillis,
            long memoryBytes,
            int places,
            int starts,
            int committedCpuMillis,
            long committedMemoryBytes,
            int live,
            int starting,
            int queued,
            @Nullable Integer gpus,
            @Nullable Integer committedGpus,
            @Nullable String engine,
            @Nullable OvercommitJson overcommit,
            @Nullable Boolean overcommits) {
        static LoadJson of(NodeLoad load) {
            return new LoadJson(
                    load.capacity().total().cpuMillis(),
                    load.capacity().total().memoryBytes(),
                    load.capacity().sessions(),
                    load.capacity().starts(),
                    load.committed().cpuMillis(),
                    load.committed().memoryBytes(),
                    load.live(),
                    load.starting(),
                    load.queued(),
                    NodeMessageCodec.zeroToNull(load.capacity().total().gpus()),
                    NodeMessageCodec.zeroToNull(load.committed().gpus()),
                    load.capacity().engine().orElse(null),
                    OvercommitJson.of(load.overcommit()),
                    load.capacity().overcommits() ? true : null);
        }

        NodeLoad load() {
            return new NodeLoad(
                    new Capacity(
                            new Resources(cpuMillis, memoryBytes, NodeMessageCodec.nullToZero(gpus)),
                            places,
                            starts,
                            Optional.ofNullable(engine),
                            Boolean.TRUE.equals(overcommits)),
                    new Resources(committedCpuMillis, committedMemoryBytes, NodeMessageCodec.nullToZero(committedGpus)),
                    live,
                    starting,
                    queued,
                    OvercommitJson.read(overcommit));
        }
    }

    static Call toJson(PlacementCall call) {
        return switch (call) {
            case PlacementCall.ForKeyLock(KeyLockCall.Acquire(var key, var asker, var after)) ->
                new Take(NodeMessageCodec.toJson(key), asker, after);
            case PlacementCall.ForKeyLock(KeyLockCall.Release(var key, var turn, var at)) ->
                new ReleaseLock(
                        NodeMessageCodec.toJson(key),
                        FencingTokenJson.of(turn),
                        at.map(NodeName::value).orElse(null));
            case PlacementCall.ForQuota(var quota) -> QuotaMessages.toJson(quota);
            case PlacementCall.Query(
                    NodeEvent.Query(var key, var demand, var once, var asker, var turn, var waited, var again, var _),
                    var selection,
                    var purpose) ->
                new Look(
                        NodeMessageCodec.toJson(key),
                        demand.cpuMillis(),
                        demand.memoryBytes(),
                        once,
                        asker,
                        FencingTokenJson.of(turn),
                        waited.map(Duration::toMillis).orElse(null),
                        again.toMillis(),
                        NodeMessageCodec.zeroToNull(demand.gpus()),
                        NodeMessageCodec.toJson(selection),
                        PurposeJson.of(purpose).unopenedUntil(),
                        PurposeJson.of(purpose).job());
            case PlacementCall.Reserve(
                    var key,
                    var once,
                    var turn,
                    var epoch,
                    var waited,
                    var selection,
                    var purpose) ->
                new Reserve(
                        NodeMessageCodec.toJson(key),
                        once,
                        FencingTokenJson.of(turn),
                        epoch,
                        waited.toMillis(),
                        NodeMessageCodec.toJson(selection),
                        selection.fresh() ? true : null,
                        selection.safe() ? true : null,
                        PurposeJson.of(purpose).unopenedUntil(),
                        PurposeJson.of(purpose).job());
            case PlacementCall.Withdraw(NodeEvent.Withdraw(var key, var once, var extent, var because)) ->
                new Withdraw(
                        NodeMessageCodec.toJson(key),
                        once,
                        extent.name().toLowerCase(Locale.ROOT),
                        NodeMessageCodec.toJson(because));
        };
    }

    /// Decodes a node's response to a placement call. Older nodes ignore the options that a user selects for a
    /// session, such as the memory size. If the call includes such options, an older node is marked as unsuitable.
    static PlacementReply reply(PlacementCall call, Answer answer) {
        Optional<Message> problem = call instanceof PlacementCall.Query query && answer instanceof Report json
                ? findUnsupported(query.purpose(), json).or(() -> findUnsupported(query.selection(), json))
                : Optional.empty();
        return problem.isPresent() && answer.reply() instanceof PlacementReply.OfAgent(NodeAnswer.Report report)
                ? new PlacementReply.OfAgent(report.withProblem(problem))
                : answer.reply();
    }

    /// A node that does not know a purpose would start an interactive session in its place.
    private static Optional<Message> findUnsupported(Purpose purpose, Report report) {
        return switch (purpose) {
            case Job _ -> report.jobs() == null ? Optional.of(JOBS_UNSUPPORTED) : Optional.empty();
            case Purpose.Early _ -> report.earlyStarts() == null ? Optional.of(CHOICES_UNSUPPORTED) : Optional.empty();
            case Purpose.Interactive _,
                    Purpose.Warm _,
                    Purpose.Shared _,
                    Purpose.ForkParent _,
                    Purpose.Replica _,
                    Purpose.ApiProcess _ -> Optional.empty();
        };
    }

    private static Optional<Message> findUnsupported(Selection selection, Report report) {

        boolean isIgnored = !selection.isEmpty() && report.choices() == null
                || selection.fresh() && report.fresh() == null
                || selection.safe() && report.safe() == null;
        return isIgnored ? Optional.of(CHOICES_UNSUPPORTED) : Optional.empty();
    }

    static Answer toJson(PlacementReply reply) {
        return switch (reply) {
            case PlacementReply.OfKeyLock(KeyLockAnswer.Acquired(var turn, var left, var holder, var unsettled)) ->
                new Yours(
                        FencingTokenJson.of(turn),
                        left.toMillis(),
                        holder.map(NodeName::value).orElse(null),
                        unsettled);
            case PlacementReply.OfKeyLock(KeyLockAnswer.HeldByOther(var again)) -> new Others(again.toMillis());
            case PlacementReply.OfKeyLock(KeyLockAnswer.Overloaded(var again)) -> new Crowded(again.toMillis());
            case PlacementReply.OfKeyLock(KeyLockAnswer.Acknowledged()) -> new Noted();
            case PlacementReply.OfQuota(var answer) -> QuotaMessages.toJson(answer);
            case PlacementReply.OfAgent(var answer) -> toJson(answer);
        };
    }

    private static Answer toJson(NodeAnswer answer) {
        return switch (answer) {
            case NodeAnswer.Granted(var session) -> new Granted(NodeMessageCodec.toJson(session));
            case NodeAnswer.Existing(var session) -> new Existing(NodeMessageCodec.toJson(session));
            case NodeAnswer.Full(var shortage, var again) -> new Full(shortage, again.toMillis());
            case NodeAnswer.Draining() -> new Draining();
            case NodeAnswer.Impossible(var why) -> new Impossible(why.text(), why.toField());
            case NodeAnswer.Superseded(var by) -> new Superseded(FencingTokenJson.of(by));
            case NodeAnswer.Restarted(var epoch) -> new Restarted(epoch);
            case NodeAnswer.Withdrawn() -> new Withdrawn();
            case NodeAnswer.Report report ->
                new Report(
                        LoadJson.of(report.load()),
                        report.epoch(),
                        report.draining(),
                        report.existingSession().map(NodeMessageCodec::toJson).orElse(null),
                        report.laterToken().map(FencingTokenJson::of).orElse(null),
                        report.contested(),
                        report.hasRoom(),
                        report.waitersAhead(),
                        report.canceled(),
                        report.warm(),
                        report.problem().map(Message::text).orElse(null),
                        true,
                        true,
                        true,
                        true,
                        true,
                        report.problem().map(Message::toField).orElse(null));
            case NodeAnswer.Current now ->
                throw new IllegalStateException("unexpected response to a placement request: " + now);
            case NodeAnswer.Nothing nothing ->
                throw new IllegalStateException("unexpected response to a placement request");
        };
    }

    private static FencingToken fencingTokenOf(@Nullable FencingTokenJson json) {
        return requireField(json, "turn").turn();
    }

    static SessionKey keyOf(@Nullable Key key) {
        return NodeMessageCodec.key(requireField(key, "key"));
    }

    /// Converts milliseconds to a duration, limited to the range from zero to one hour.
    static Duration clampDuration(long millis) {
        return Duration.ofMillis(Math.clamp(millis, 0, Duration.ofHours(1).toMillis()));
    }

    static String requireValidName(@Nullable String name) {
        String text = requireField(name, "name");
        if (text.isEmpty() || text.length() > MAX_NAME_LENGTH)
            throw new IllegalArgumentException("a name must have 1 to " + MAX_NAME_LENGTH + " characters");
        return text;
    }
}
