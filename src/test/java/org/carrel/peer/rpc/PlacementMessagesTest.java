package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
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
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.quota.QuotaAnswer;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementMessagesTest {
    private static final SessionKey KEY = new SessionKey(new UserId("ada"), new AppId("desk"), "paper");
    private static final NodeName N2 = new NodeName("n2");
    private static final FencingToken FENCING_TOKEN = new FencingToken(7, N2, 3);
    private static final Session SESSION = new Session(
            SessionId.of(new byte[10]),
            KEY,
            new SessionSpec(
                    Purpose.of(KEY),
                    new KindId("web"),
                    new Resources(500, 1 << 30),
                    Selection.NONE,
                    List.of(),
                    Optional.of("guid"),
                    Optional.of("release-1")),
            N2,
            Instant.parse("2026-11-22T10:00:00Z"),
            new SessionState.Reserved(Instant.parse("2026-11-22T10:01:00Z"), 2),
            Sharing.NONE,
            Optional.empty());

    private static final List<Limit> LIMITS = List.of(
            new Limit(new LimitScope.OfUser(KEY.owner()), 2),
            new Limit(new LimitScope.OfUserInApp(KEY.owner(), KEY.app()), 1),
            new Limit(new LimitScope.OfApp(KEY.app()), 30),
            new Limit(new LimitScope.OfGroup("Students.2026"), 60));

    private static final Selection LARGE = new Selection(Map.of("size", "large"));

    static Stream<PlacementCall> calls() {
        return Stream.of(
                new PlacementCall.ForKeyLock(new KeyLockCall.Acquire(KEY, "n1.ab.1", 6)),
                new PlacementCall.ForKeyLock(new KeyLockCall.Release(KEY, FENCING_TOKEN, Optional.of(N2))),
                new PlacementCall.ForKeyLock(new KeyLockCall.Release(KEY, FENCING_TOKEN, Optional.empty())),
                new PlacementCall.Query(
                        new NodeEvent.Query(
                                KEY,
                                new Resources(1, 2),
                                "once",
                                "n1.ab.1",
                                FENCING_TOKEN,
                                Optional.empty(),
                                Duration.ofMillis(400)),
                        Selection.NONE,
                        Purpose.INTERACTIVE),
                new PlacementCall.Query(
                        new NodeEvent.Query(
                                KEY,
                                new Resources(1, 2, 3),
                                "once",
                                "n1.ab.1",
                                FENCING_TOKEN,
                                Optional.of(Duration.ofMillis(1234)),
                                Duration.ofMillis(400)),
                        LARGE,
                        Purpose.INTERACTIVE),
                new PlacementCall.Reserve(
                        KEY, "once", FENCING_TOKEN, 9, Duration.ofMillis(77), LARGE, Purpose.INTERACTIVE),
                new PlacementCall.ForQuota(new QuotaCall.Acquire(
                        KEY, "once", LIMITS, true, Duration.ofMillis(1234), Duration.ofMillis(2000))),
                new PlacementCall.ForQuota(new QuotaCall.Started(KEY, "once", SESSION.id())),
                new PlacementCall.ForQuota(new QuotaCall.Release(KEY, "once")),
                new PlacementCall.Withdraw(
                        new NodeEvent.Withdraw(KEY, "once", NodeEvent.Extent.UNREADY, new End.Stopped("ada"))));
    }

    static Stream<PlacementReply> replies() {
        NodeLoad load =
                new NodeLoad(new Capacity(new Resources(8000, 1L << 34, 4), 20, 2), new Resources(1, 2, 3), 3, 1, 1);
        return Stream.concat(
                Stream.of(
                                new KeyLockAnswer.Acquired(
                                        FENCING_TOKEN, Duration.ofMillis(3000), Optional.of(N2), true),
                                new KeyLockAnswer.Acquired(
                                        FENCING_TOKEN, Duration.ofMillis(1), Optional.empty(), false),
                                new KeyLockAnswer.HeldByOther(Duration.ofMillis(100)),
                                new KeyLockAnswer.Overloaded(Duration.ofMillis(100)),
                                new KeyLockAnswer.Acknowledged())
                        .map(PlacementReply.OfKeyLock::new),
                Stream.concat(
                        quotaReplies(),
                        Stream.of(
                                        new NodeAnswer.Granted(SESSION),
                                        new NodeAnswer.Existing(SESSION),
                                        new NodeAnswer.Full("no memory", Duration.ofSeconds(5)),
                                        new NodeAnswer.Draining(),
                                        new NodeAnswer.Impossible(Message.plain("the disk is full")),
                                        new NodeAnswer.Superseded(FENCING_TOKEN),
                                        new NodeAnswer.Restarted(4),
                                        new NodeAnswer.Withdrawn(),
                                        new NodeAnswer.Report(
                                                load,
                                                4,
                                                true,
                                                Optional.of(SESSION),
                                                Optional.of(FENCING_TOKEN),
                                                true,
                                                true,
                                                5,
                                                true,
                                                true,
                                                Optional.of(Message.plain("why"))),
                                        new NodeAnswer.Report(
                                                load,
                                                4,
                                                false,
                                                Optional.empty(),
                                                Optional.empty(),
                                                false,
                                                false,
                                                0,
                                                false,
                                                false,
                                                Optional.empty()))
                                .map(PlacementReply.OfAgent::new)));
    }

    private static Stream<PlacementReply> quotaReplies() {
        return Stream.of(
                        new QuotaAnswer.Permitted(),
                        new QuotaAnswer.LimitReached(LIMITS.getFirst(), 2, true, 3),
                        new QuotaAnswer.Overloaded(),
                        new QuotaAnswer.Acknowledged())
                .map(PlacementReply.OfQuota::new);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void a_call_survives_a_json_round_trip(PlacementCall call) throws Exception {
        byte[] json = Json.bytes(PlacementMessages.toJson(call));
        assertThat(Json.readResponse(json, PlacementMessages.Call.class).call()).isEqualTo(call);
    }

    @ParameterizedTest
    @MethodSource("replies")
    void a_reply_survives_a_json_round_trip(PlacementReply reply) throws Exception {
        byte[] json = Json.bytes(PlacementMessages.toJson(reply));
        assertThat(Json.readResponse(json, PlacementMessages.Answer.class).reply())
                .isEqualTo(reply);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "[]",
                "null",
                "{\"call\":\"begin\"}",
                "{\"call\":\"java.lang.Runtime\"}",
                "{\"call\":\"take\"}",
                "{\"call\":\"take\",\"key\":{\"owner\":\"ada\",\"app\":\"desk\",\"name\":\"x\"},\"asker\":\"\"}",
                "{\"call\":\"take\",\"key\":{\"owner\":\"../x\",\"app\":\"desk\",\"name\":\"x\"},\"asker\":\"a\"}",
                "{\"call\":\"end\",\"key\":{\"owner\":\"ada\",\"app\":\"desk\",\"name\":\"x\"}}",
                "{\"call\":\"look\",\"key\":{\"owner\":\"ada\",\"app\":\"desk\",\"name\":\"x\"},\"once\":\"o\","
                        + "\"cpuMillis\":-1,\"memoryBytes\":1,\"turn\":{\"number\":1,\"by\":\"n1\",\"epoch\":1}}",
                "{\"call\":\"reserve\",\"key\":{\"owner\":\"ada\",\"app\":\"desk\",\"name\":\"x\"},\"once\":\"o\","
                        + "\"turn\":{\"number\":1,\"epoch\":1}}",
                "{\"call\":\"withdraw\",\"key\":{\"owner\":\"ada\",\"app\":\"desk\",\"name\":\"x\"},\"once\":\"o\","
                        + "\"extent\":\"everything\"}"
            })
    void rejects_a_malformed_call(String json) {
        assertThatThrownBy(() -> Json.readResponse(json.getBytes(StandardCharsets.UTF_8), PlacementMessages.Call.class)
                        .call())
                .isInstanceOfAny(IOException.class, IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"answer\":\"granted\"}",
                "{\"answer\":\"yours\"}",
                "{\"answer\":\"report\"}",
                "{\"answer\":\"impossible\"}",
                "{\"answer\":\"?\"}"
            })
    void rejects_a_malformed_reply(String json) {
        assertThatThrownBy(
                        () -> Json.readResponse(json.getBytes(StandardCharsets.UTF_8), PlacementMessages.Answer.class)
                                .reply())
                .isInstanceOfAny(IOException.class, IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, Long.MAX_VALUE})
    void clamps_an_out_of_range_duration(long millis) {
        PlacementReply reply = new PlacementMessages.Others(millis).reply();
        assertThat(((KeyLockAnswer.HeldByOther) ((PlacementReply.OfKeyLock) reply).answer()).retryAfter())
                .isBetween(Duration.ZERO, Duration.ofHours(1));
    }

    @Test
    void a_node_of_an_earlier_version_gets_no_session_with_selected_options() {
        NodeLoad load = new NodeLoad(new Capacity(new Resources(8000, 1L << 34), 20, 2), new Resources(1, 2), 3, 1, 1);
        PlacementMessages.Answer older = new PlacementMessages.Report(
                PlacementMessages.LoadJson.of(load),
                4,
                false,
                null,
                null,
                false,
                true,
                0,
                false,
                false,
                null,
                null,
                null,
                null,
                null,
                null,
                null);
        List<PlacementCall> looks =
                calls().filter(PlacementCall.Query.class::isInstance).toList();
        assertThat(looks)
                .extracting(
                        look -> problem(PlacementMessages.reply(look, older)).isPresent())
                .containsExactly(false, true);
        PlacementCall fresh = new PlacementCall.Query(
                ((PlacementCall.Query) looks.getFirst()).query(), Selection.NONE.withFresh(true), Purpose.INTERACTIVE);
        assertThat(problem(PlacementMessages.reply(fresh, older))).isPresent();
        PlacementCall safe = new PlacementCall.Query(
                ((PlacementCall.Query) looks.getFirst()).query(), Selection.NONE.withSafe(true), Purpose.INTERACTIVE);
        assertThat(problem(PlacementMessages.reply(safe, older))).isPresent();
        PlacementCall early = new PlacementCall.Query(
                ((PlacementCall.Query) looks.getFirst()).query(), Selection.NONE, new Purpose.Early(Instant.EPOCH));
        assertThat(problem(PlacementMessages.reply(early, older))).isPresent();
        assertThat(PlacementMessages.toJson(early).call()).isEqualTo(early);
        PlacementCall job = new PlacementCall.Query(
                ((PlacementCall.Query) looks.getFirst()).query(),
                Selection.NONE,
                new Job(List.of("make"), "thesis", Job.DEFAULT_TIME_LIMIT));
        assertThat(problem(PlacementMessages.reply(job, older)).orElseThrow()).contains("without jobs");
        assertThat(PlacementMessages.toJson(job).call()).isEqualTo(job);
    }

    private static Optional<String> problem(PlacementReply reply) {
        return reply instanceof PlacementReply.OfAgent(NodeAnswer.Report report)
                ? report.problem().map(Message::text)
                : Optional.empty();
    }
}
