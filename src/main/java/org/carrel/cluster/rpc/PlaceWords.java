package org.carrel.cluster.rpc;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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
import org.carrel.domain.session.SessionKey;
import org.carrel.cluster.rpc.Words.EndWords;
import org.carrel.cluster.rpc.Words.Key;
import org.carrel.cluster.rpc.Words.SessionWords;
import org.jspecify.annotations.Nullable;

/// The calls of placements and their answers as JSON; a word in each says which it is. What makes no sense throws
/// `IllegalArgumentException`.
final class PlaceWords {
    /// longest a name of a request or an asker may be
    private static final int NAME_MOST = 200;

    private static final String KNOWS_NO_CHOICES = "the server runs an older version of Carrel that does not"
            + " support the selected options; upgrade that server";

    private PlaceWords() {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "call")
    @JsonSubTypes({
        @JsonSubTypes.Type(name = "take", value = Take.class),
        @JsonSubTypes.Type(name = "end", value = EndOfTurn.class),
        @JsonSubTypes.Type(name = "look", value = Look.class),
        @JsonSubTypes.Type(name = "reserve", value = Reserve.class),
        @JsonSubTypes.Type(name = "withdraw", value = Withdraw.class),
        @JsonSubTypes.Type(name = "permit", value = QuotaWords.Permit.class),
        @JsonSubTypes.Type(name = "begun", value = QuotaWords.Begun.class),
        @JsonSubTypes.Type(name = "give-back", value = QuotaWords.GiveBack.class)
    })
    sealed interface Call
            permits Take, EndOfTurn, Look, Reserve, Withdraw, QuotaWords.Permit, QuotaWords.Begun, QuotaWords.GiveBack {
        PlacementCall call();
    }

    record Take(Key key, String asker, long after) implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.ForKeyLock(new KeyLockCall.Take(keyOf(key), name(asker), after));
        }
    }

    /// @param at where the session is; absent: nothing came of it
    record EndOfTurn(Key key, TurnWords turn, @Nullable String at) implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.ForKeyLock(new KeyLockCall.End(
                    keyOf(key), turnOf(turn), Optional.ofNullable(at).map(NodeName::new)));
        }
    }

    /// @param waitedMillis absent: it does not stand in line
    record Look(
            Key key,
            int cpuMillis,
            long memoryBytes,
            String once,
            String asker,
            TurnWords turn,
            @Nullable Long waitedMillis,
            long againMillis,
            @Nullable Integer gpus,
            @Nullable Map<String, String> choices)
            implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.Look(
                    new NodeEvent.Ask(
                            keyOf(key),
                            new Resources(cpuMillis, memoryBytes, Wire.orNone(gpus)),
                            name(once),
                            name(asker),
                            turnOf(turn),
                            Optional.ofNullable(waitedMillis).map(PlaceWords::span),
                            span(againMillis)),
                    Wire.selection(choices));
        }
    }

    record Reserve(
            Key key,
            String once,
            TurnWords turn,
            long epoch,
            long waitedMillis,
            @Nullable Map<String, String> choices) implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.Reserve(
                    keyOf(key), name(once), turnOf(turn), epoch, span(waitedMillis), Wire.selection(choices));
        }
    }

    /// @param extent `line`, `served`, `unready`, `all`
    record Withdraw(Key key, String once, String extent, EndWords because) implements Call {
        @Override
        public PlacementCall call() {
            return new PlacementCall.Withdraw(new NodeEvent.Withdraw(
                    keyOf(key),
                    name(once),
                    NodeEvent.Extent.valueOf(Wire.must(extent, "extent").toUpperCase(Locale.ROOT)),
                    Wire.end(Wire.must(because, "because"))));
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
        @JsonSubTypes.Type(name = "permitted", value = QuotaWords.Permitted.class),
        @JsonSubTypes.Type(name = "reached", value = QuotaWords.Reached.class),
        @JsonSubTypes.Type(name = "too-many", value = QuotaWords.TooMany.class),
        @JsonSubTypes.Type(name = "given-back", value = QuotaWords.GivenBack.class)
    })
    sealed interface Answer permits OfKeyLock, OfAgent, QuotaWords.OfQuota {
        PlacementReply reply();
    }

    sealed interface OfKeyLock extends Answer {
        KeyLockAnswer turnAnswer();

        @Override
        default PlacementReply reply() {
            return new PlacementReply.OfKeyLock(turnAnswer());
        }
    }

    record Yours(TurnWords turn, long leftMillis, @Nullable String holder, boolean unsettled) implements OfKeyLock {
        @Override
        public KeyLockAnswer turnAnswer() {
            return new KeyLockAnswer.Yours(
                    turnOf(turn), span(leftMillis), Optional.ofNullable(holder).map(NodeName::new), unsettled);
        }
    }

    record Others(long againMillis) implements OfKeyLock {
        @Override
        public KeyLockAnswer turnAnswer() {
            return new KeyLockAnswer.Others(span(againMillis));
        }
    }

    record Crowded(long againMillis) implements OfKeyLock {
        @Override
        public KeyLockAnswer turnAnswer() {
            return new KeyLockAnswer.Crowded(span(againMillis));
        }
    }

    record Noted() implements OfKeyLock {
        @Override
        public KeyLockAnswer turnAnswer() {
            return new KeyLockAnswer.Noted();
        }
    }

    sealed interface OfAgent extends Answer {
        NodeAnswer nodeAnswer();

        @Override
        default PlacementReply reply() {
            return new PlacementReply.OfAgent(nodeAnswer());
        }
    }

    record Granted(SessionWords session) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Granted(Wire.session(Wire.must(session, "session")));
        }
    }

    record Existing(SessionWords session) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Existing(Wire.session(Wire.must(session, "session")));
        }
    }

    record Full(String shortage, long againMillis) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Full(Wire.must(shortage, "shortage"), span(againMillis));
        }
    }

    record Draining() implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Draining();
        }
    }

    record Impossible(String why) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Impossible(Wire.must(why, "why"));
        }
    }

    record Superseded(TurnWords by) implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Superseded(turnOf(by));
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

    /// @param warm    absent: an older node, which has none
    /// @param choices absent: an older node, which has read nothing of what was chosen
    record Report(
            LoadWords load,
            long epoch,
            boolean draining,
            @Nullable SessionWords holds,
            @Nullable TurnWords later,
            boolean contested,
            boolean room,
            int before,
            boolean calledOff,
            @Nullable Boolean warm,
            @Nullable String obstacle,
            @Nullable Boolean choices)
            implements OfAgent {
        @Override
        public NodeAnswer nodeAnswer() {
            return new NodeAnswer.Report(
                    Wire.must(load, "load").load(),
                    epoch,
                    draining,
                    Optional.ofNullable(holds).map(Wire::session),
                    Optional.ofNullable(later).map(TurnWords::turn),
                    contested,
                    room,
                    Math.max(0, before),
                    calledOff,
                    Boolean.TRUE.equals(warm),
                    Optional.ofNullable(obstacle));
        }
    }

    record TurnWords(long number, String by, long epoch) {
        static TurnWords of(FencingToken turn) {
            return new TurnWords(turn.number(), turn.by().value(), turn.epoch());
        }

        FencingToken turn() {
            return new FencingToken(number, new NodeName(Wire.must(by, "by")), epoch);
        }
    }

    record LoadWords(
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
            @Nullable Integer committedGpus) {
        static LoadWords of(NodeLoad load) {
            return new LoadWords(
                    load.capacity().total().cpuMillis(),
                    load.capacity().total().memoryBytes(),
                    load.capacity().sessions(),
                    load.capacity().starts(),
                    load.committed().cpuMillis(),
                    load.committed().memoryBytes(),
                    load.live(),
                    load.starting(),
                    load.queued(),
                    Wire.orNull(load.capacity().total().gpus()),
                    Wire.orNull(load.committed().gpus()));
        }

        NodeLoad load() {
            return new NodeLoad(
                    new Capacity(new Resources(cpuMillis, memoryBytes, Wire.orNone(gpus)), places, starts),
                    new Resources(committedCpuMillis, committedMemoryBytes, Wire.orNone(committedGpus)),
                    live,
                    starting,
                    queued);
        }
    }

    static Call words(PlacementCall call) {
        return switch (call) {
            case PlacementCall.ForKeyLock(KeyLockCall.Take(var key, var asker, var after)) ->
                new Take(Wire.words(key), asker, after);
            case PlacementCall.ForKeyLock(KeyLockCall.End(var key, var turn, var at)) ->
                new EndOfTurn(
                        Wire.words(key),
                        TurnWords.of(turn),
                        at.map(NodeName::value).orElse(null));
            case PlacementCall.ForQuota(var quota) -> QuotaWords.words(quota);
            case PlacementCall.Look(
                    NodeEvent.Ask(var key, var demand, var once, var asker, var turn, var waited, var again),
                    var selection) ->
                new Look(
                        Wire.words(key),
                        demand.cpuMillis(),
                        demand.memoryBytes(),
                        once,
                        asker,
                        TurnWords.of(turn),
                        waited.map(Duration::toMillis).orElse(null),
                        again.toMillis(),
                        Wire.orNull(demand.gpus()),
                        Wire.words(selection));
            case PlacementCall.Reserve(var key, var once, var turn, var epoch, var waited, var selection) ->
                new Reserve(Wire.words(key), once, TurnWords.of(turn), epoch, waited.toMillis(), Wire.words(selection));
            case PlacementCall.Withdraw(NodeEvent.Withdraw(var key, var once, var extent, var because)) ->
                new Withdraw(Wire.words(key), once, extent.name().toLowerCase(Locale.ROOT), Wire.words(because));
        };
    }

    /// What this answer to that call means: on a node that has read nothing of what was chosen the session would begin
    /// without it.
    static PlacementReply reply(PlacementCall call, Answer answer) {
        boolean unread = call instanceof PlacementCall.Look(var ask, var selection)
                && !selection.isEmpty()
                && answer instanceof Report report
                && report.choices() == null;
        return unread && answer.reply() instanceof PlacementReply.OfAgent(NodeAnswer.Report report)
                ? new PlacementReply.OfAgent(report.hinderedBy(Optional.of(KNOWS_NO_CHOICES)))
                : answer.reply();
    }

    static Answer words(PlacementReply reply) {
        return switch (reply) {
            case PlacementReply.OfKeyLock(KeyLockAnswer.Yours(var turn, var left, var holder, var unsettled)) ->
                new Yours(
                        TurnWords.of(turn),
                        left.toMillis(),
                        holder.map(NodeName::value).orElse(null),
                        unsettled);
            case PlacementReply.OfKeyLock(KeyLockAnswer.Others(var again)) -> new Others(again.toMillis());
            case PlacementReply.OfKeyLock(KeyLockAnswer.Crowded(var again)) -> new Crowded(again.toMillis());
            case PlacementReply.OfKeyLock(KeyLockAnswer.Noted()) -> new Noted();
            case PlacementReply.OfQuota(var answer) -> QuotaWords.words(answer);
            case PlacementReply.OfAgent(var answer) -> words(answer);
        };
    }

    private static Answer words(NodeAnswer answer) {
        return switch (answer) {
            case NodeAnswer.Granted(var session) -> new Granted(Wire.words(session));
            case NodeAnswer.Existing(var session) -> new Existing(Wire.words(session));
            case NodeAnswer.Full(var shortage, var again) -> new Full(shortage, again.toMillis());
            case NodeAnswer.Draining() -> new Draining();
            case NodeAnswer.Impossible(var why) -> new Impossible(why);
            case NodeAnswer.Superseded(var by) -> new Superseded(TurnWords.of(by));
            case NodeAnswer.Restarted(var epoch) -> new Restarted(epoch);
            case NodeAnswer.Withdrawn() -> new Withdrawn();
            case NodeAnswer.Report report ->
                new Report(
                        LoadWords.of(report.load()),
                        report.epoch(),
                        report.draining(),
                        report.holds().map(Wire::words).orElse(null),
                        report.later().map(TurnWords::of).orElse(null),
                        report.contested(),
                        report.room(),
                        report.before(),
                        report.calledOff(),
                        report.warm(),
                        report.obstacle().orElse(null),
                        true);
            case NodeAnswer.Now now ->
                throw new IllegalStateException("unexpected response to a placement request: " + now);
            case NodeAnswer.Nothing nothing ->
                throw new IllegalStateException("unexpected response to a placement request");
        };
    }

    private static FencingToken turnOf(@Nullable TurnWords words) {
        return Wire.must(words, "turn").turn();
    }

    static SessionKey keyOf(@Nullable Key key) {
        return Wire.key(Wire.must(key, "key"));
    }

    /// An hour at most, whatever is said.
    static Duration span(long millis) {
        return Duration.ofMillis(Math.clamp(millis, 0, Duration.ofHours(1).toMillis()));
    }

    static String name(@Nullable String name) {
        String text = Wire.must(name, "name");
        if (text.isEmpty() || text.length() > NAME_MOST)
            throw new IllegalArgumentException("a name must have 1 to " + NAME_MOST + " characters");
        return text;
    }
}
