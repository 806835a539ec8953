package org.carrel.peer.rpc;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.PurposeJson;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.EndParts;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.session.Workload;
import org.carrel.domain.session.Workspace;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.peer.rpc.NodeMessages.EndJson;
import org.carrel.peer.rpc.NodeMessages.Key;
import org.carrel.peer.rpc.NodeMessages.MemoryKillJson;
import org.carrel.peer.rpc.NodeMessages.PollJson;
import org.carrel.peer.rpc.NodeMessages.QueueJson;
import org.carrel.peer.rpc.NodeMessages.Rules;
import org.carrel.peer.rpc.NodeMessages.SessionJson;
import org.carrel.peer.rpc.NodeMessages.SleepJson;
import org.carrel.peer.rpc.NodeMessages.WorkloadJson;
import org.carrel.peer.rpc.NodeMessages.WorkspaceJson;
import org.carrel.session.sharing.SharingJson;
import org.jspecify.annotations.Nullable;

/// Converts domain values to and from the JSON records that nodes exchange. Decoding an invalid value from another node
/// throws `IllegalArgumentException`.
public final class NodeMessageCodec {
    private NodeMessageCodec() {}

    static SessionJson toJson(Session session) {
        Instant until = switch (session.state()) {
            case Reserved(var expires, var ahead) -> expires;
            case Starting(var deadline, var workload, var fetched, var _) -> deadline;
            case Ready ready -> null;
            case Draining(var workload, var deadline, var because) -> deadline;
            case Ended(var end, var at) -> at;
        };
        WorkloadJson workload = switch (session.state()) {
            case Starting(var deadline, var some, var fetched, var _) ->
                some.map(NodeMessageCodec::toJson).orElse(null);
            case Ready(var some) -> toJson(some);
            case Draining(var some, var deadline, var because) -> toJson(some);
            case Reserved _, Ended _ -> null;
        };
        EndJson end = switch (session.state()) {
            case Draining(var some, var deadline, var because) -> toJson(because);
            case Ended(var because, var at) -> toJson(because);
            case Reserved _, Starting _, Ready _ -> null;
        };
        return new SessionJson(
                session.id().value(),
                toJson(session.key()),
                session.kind().value(),
                session.demand().cpuMillis(),
                session.demand().memoryBytes(),
                session.node().value(),
                session.since(),
                session.state().word(),
                until,
                session.state() instanceof Reserved reserved ? reserved.ahead() : null,
                session.state() instanceof Starting starting
                                && starting.fetched().isPresent()
                        ? (Integer) starting.fetched().getAsInt()
                        : null,
                workload,
                end,
                session.sharing().equals(Sharing.NONE) ? null : SharingJson.of(session.sharing()),
                zeroToNull(session.demand().gpus()),
                session.spec().gpus().isEmpty() ? null : session.spec().gpus(),
                toJson(session.spec().chosen()),
                PurposeJson.of(session.purpose()).unopenedUntil(),
                session.account().map(AccountId::value).orElse(null),
                session.publishedApp().orElse(null),
                session.spec().release().orElse(null),
                session.state().queue().map(NodeMessageCodec::toJson).orElse(null),
                session.memoryKill().map(NodeMessageCodec::toJson).orElse(null),
                session.sleep()
                        .map(it -> new SleepJson(it.since(), it.swapBytes(), it.isExpendable()))
                        .orElse(null),
                PurposeJson.of(session.purpose()).job());
    }

    private static MemoryKillJson toJson(MemoryKill kill) {
        return new MemoryKillJson(kill.at(), kill.count(), kill.limit().word(), kill.limitBytes());
    }

    /// Ignores a kind of limit that only a newer version knows.
    private static Optional<MemoryKill> memoryKill(MemoryKillJson json) {
        return MemoryKill.Limit.of(json.limit())
                .map(limit -> new MemoryKill(json.at(), json.count(), limit, json.limitBytes()));
    }

    private static QueueJson toJson(QueueStatus queue) {
        return new QueueJson(
                queue.reason().text(),
                queue.ahead().isPresent() ? (Integer) queue.ahead().getAsInt() : null,
                queue.expectedStart().orElse(null),
                queue.reason().toField());
    }

    private static QueueStatus queue(QueueJson json) {
        return new QueueStatus(
                Message.read(json.reason(), json.reasonMessage()),
                json.ahead() == null ? OptionalInt.empty() : OptionalInt.of(json.ahead()),
                Optional.ofNullable(json.expectedStart()));
    }

    static Session session(SessionJson json) {
        SessionKey key = key(json.key());
        return new Session(
                new SessionId(json.id()),
                key,
                new SessionSpec(
                        new PurposeJson(json.unopenedUntil(), json.job()).toPurpose(key),
                        new KindId(json.kind()),
                        new Resources(json.cpuMillis(), json.memoryBytes(), nullToZero(json.gpus())),
                        selection(json.choices()),
                        Optional.ofNullable(json.gpuNames()).orElse(List.of()),
                        Optional.ofNullable(json.publishedApp()),
                        Optional.ofNullable(json.release())),
                new NodeName(json.node()),
                json.since(),
                state(json),
                sharing(json.sharing()),
                Optional.ofNullable(json.account()).map(AccountId::new),
                Optional.ofNullable(json.memoryKill()).flatMap(NodeMessageCodec::memoryKill),
                Optional.ofNullable(json.sleep()).map(it -> new Sleep(it.since(), it.swapBytes(), it.expendable())));
    }

    /// Decodes the sharing state. If a newer node sends a state that this version does not understand, the session
    /// is treated as not shared.
    private static Sharing sharing(@Nullable SharingJson json) {
        if (json == null) return Sharing.NONE;
        try {
            return json.sharing();
        } catch (IllegalArgumentException newer) {
            return Sharing.NONE;
        }
    }

    /// COMPAT(cd1a2a9): Encodes an empty selection as null, which matches what older nodes send.
    static @Nullable Map<String, String> toJson(Selection selection) {
        return selection.isEmpty() ? null : selection.options();
    }

    static Selection selection(@Nullable Map<String, String> json) {
        if (json == null) return Selection.NONE;
        json.values().forEach(option -> requireField(option, "an option"));
        return new Selection(json);
    }

    /// COMPAT(cd1a2a9): Encodes zero as null, which matches what older nodes send.
    static @Nullable Integer zeroToNull(int count) {
        return count == 0 ? null : (Integer) count;
    }

    static int nullToZero(@Nullable Integer count) {
        return count == null ? 0 : count;
    }

    private static SessionState state(SessionJson json) {
        return switch (json.state()) {
            case "reserved" ->
                new Reserved(
                        requireField(json.until(), "until"),
                        Optional.ofNullable(json.ahead()).orElse(0));
            case "starting" ->
                new Starting(
                        requireField(json.until(), "until"),
                        Optional.ofNullable(json.workload()).map(NodeMessageCodec::workload),
                        json.fetched() == null ? OptionalInt.empty() : OptionalInt.of(json.fetched()),
                        Optional.ofNullable(json.queue()).map(NodeMessageCodec::queue));
            case "ready" -> new Ready(workload(requireField(json.workload(), "workload")));
            case "draining" ->
                new Draining(
                        workload(requireField(json.workload(), "workload")),
                        requireField(json.until(), "until"),
                        end(requireField(json.end(), "end")));
            case "ended" -> new Ended(end(requireField(json.end(), "end")), requireField(json.until(), "until"));
            default ->
                throw new IllegalArgumentException(
                        "the session has a state that this version of Carrel does not recognize");
        };
    }

    static Key toJson(SessionKey key) {
        return new Key(key.owner().value(), key.app().value(), key.name());
    }

    static SessionKey key(Key key) {
        return new SessionKey(Owner.parse(key.owner()), new AppId(key.app()), key.name());
    }

    private static WorkloadJson toJson(Workload workload) {
        Handle handle = workload.handle();
        Endpoint endpoint = workload.endpoint();
        return new WorkloadJson(
                handle.launcher(),
                handle.version(),
                handle.fields(),
                endpoint instanceof Endpoint.Unix(String path) ? path : null,
                endpoint instanceof Endpoint.Tcp(int port) ? port : null,
                workload.pid().isPresent() ? workload.pid().getAsLong() : null,
                workload.hasSecrets() ? true : null);
    }

    private static Workload workload(WorkloadJson json) {
        String socket = json.socket();
        Endpoint endpoint =
                socket != null ? new Endpoint.Unix(socket) : new Endpoint.Tcp(requireField(json.port(), "port"));
        Long pid = json.pid();
        return new Workload(
                new Handle(json.launcher(), json.version(), json.fields()),
                endpoint,
                pid == null ? OptionalLong.empty() : OptionalLong.of(pid),
                Boolean.TRUE.equals(json.hasSecrets()));
    }

    static EndJson toJson(End end) {
        EndParts parts = EndParts.of(end);
        return new EndJson(
                parts.kind(),
                parts.text(),
                parts.status(),
                parts.lastLines(),
                end.workspace()
                        .map(it -> new WorkspaceJson(it.saved(), it.bytes()))
                        .orElse(null),
                parts.message());
    }

    static End end(EndJson json) {
        int status = Optional.ofNullable(json.status()).orElse(0);
        List<String> lines = Optional.ofNullable(json.lastLines()).orElse(List.of());
        return new EndParts(json.kind(), json.text(), status, lines, json.message())
                .end()
                .with(Optional.ofNullable(json.workspace()).map(it -> new Workspace(it.saved(), it.bytes())));
    }

    static Rules toJson(ProxyRules rules) {
        return new Rules(
                rules.prefix().name().toLowerCase(Locale.ROOT),
                rules.host().name().toLowerCase(Locale.ROOT),
                rules.marked().map(ProxyRules.InputMarker::query).orElse(null),
                rules.marked().map(it -> String.valueOf(it.letter())).orElse(null),
                rules.withheld().isEmpty() ? null : List.copyOf(rules.withheld()),
                rules.polls()
                        .map(polls -> new PollJson(List.copyOf(polls.paths()), polls.header(), polls.value()))
                        .orElse(null),
                rules.rootPath().orElse(null),
                rules.signOut().orElse(null),
                rules.ignoresWebSocketInput() ? true : null,
                rules.keepAliveBytes() > 0 ? rules.keepAliveBytes() : null,
                rules.sharedScripts().isEmpty() ? null : List.copyOf(rules.sharedScripts()));
    }

    static ProxyRules rules(Rules json) {
        String query = json.markedQuery();
        String letter = json.markedLetter();
        Optional<ProxyRules.InputMarker> marked = query == null || letter == null || letter.length() != 1
                ? Optional.empty()
                : Optional.of(new ProxyRules.InputMarker(query, letter.charAt(0)));
        return new ProxyRules(
                ProxyRules.Prefix.valueOf(json.prefix().toUpperCase(Locale.ROOT)),
                ProxyRules.Host.valueOf(json.host().toUpperCase(Locale.ROOT)),
                marked,
                Set.copyOf(Optional.ofNullable(json.withheld()).orElse(List.of())),
                Optional.ofNullable(json.polls())
                        .map(polls -> new ProxyRules.Polls(Set.copyOf(polls.paths()), polls.header(), polls.value())),
                Optional.ofNullable(json.rootPath()),
                Optional.ofNullable(json.signOut()),
                Boolean.TRUE.equals(json.ignoresWebSocketInput()),
                Optional.ofNullable(json.keepAliveBytes()).orElse(0),
                Set.copyOf(Optional.ofNullable(json.sharedScripts()).orElse(List.of())));
    }

    /// @throws IllegalArgumentException if the body is not valid JSON for the given type
    public static <T> T read(byte[] body, Class<T> type) {
        try {
            return Json.readResponse(body, type);
        } catch (IOException invalid) {
            throw new IllegalArgumentException("the message from the other node has an unexpected format", invalid);
        }
    }

    public static <T> T requireField(@Nullable T value, String name) {
        if (value == null) throw new IllegalArgumentException(name + " is missing");
        return value;
    }
}
