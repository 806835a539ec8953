package org.carrel.cluster.rpc;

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
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.session.sharing.SharingWords;
import org.carrel.cluster.rpc.Words.EndWords;
import org.carrel.cluster.rpc.Words.Key;
import org.carrel.cluster.rpc.Words.PollWords;
import org.carrel.cluster.rpc.Words.Rules;
import org.carrel.cluster.rpc.Words.SessionWords;
import org.carrel.cluster.rpc.Words.WorkloadWords;
import org.jspecify.annotations.Nullable;

/// Values of the domain as the words of calls, and back. What comes from another node and makes no sense throws
/// `IllegalArgumentException`.
public final class Wire {
    private Wire() {}

    static SessionWords words(Session session) {
        Instant until = switch (session.state()) {
            case Reserved(var expires, var ahead) -> expires;
            case Starting(var deadline, var workload, var fetched) -> deadline;
            case Ready ready -> null;
            case Draining(var workload, var deadline, var because) -> deadline;
            case Ended(var end, var at) -> at;
        };
        WorkloadWords workload = switch (session.state()) {
            case Starting(var deadline, var some, var fetched) ->
                some.map(Wire::words).orElse(null);
            case Ready(var some) -> words(some);
            case Draining(var some, var deadline, var because) -> words(some);
            case Reserved reserved -> null;
            case Ended ended -> null;
        };
        EndWords end = switch (session.state()) {
            case Draining(var some, var deadline, var because) -> words(because);
            case Ended(var because, var at) -> words(because);
            case Reserved reserved -> null;
            case Starting starting -> null;
            case Ready ready -> null;
        };
        return new SessionWords(
                session.id().value(),
                words(session.key()),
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
                session.sharing().equals(Sharing.NONE) ? null : SharingWords.of(session.sharing()),
                orNull(session.demand().gpus()),
                session.gpus().isEmpty() ? null : session.gpus(),
                words(session.chosen()),
                session.account().map(AccountId::value).orElse(null),
                session.publishedApp().orElse(null),
                session.release().orElse(null));
    }

    static Session session(SessionWords words) {
        return new Session(
                new SessionId(words.id()),
                key(words.key()),
                new KindId(words.kind()),
                new Resources(words.cpuMillis(), words.memoryBytes(), orNone(words.gpus())),
                new NodeName(words.node()),
                words.since(),
                state(words),
                sharing(words.sharing()),
                selection(words.choices()),
                Optional.ofNullable(words.gpuNames()).orElse(List.of()),
                Optional.ofNullable(words.account()).map(AccountId::new),
                Optional.ofNullable(words.publishedApp()),
                Optional.ofNullable(words.release()));
    }

    /// What a newer node says of it and isn't understood here lets nobody in.
    private static Sharing sharing(@Nullable SharingWords words) {
        if (words == null) return Sharing.NONE;
        try {
            return words.sharing();
        } catch (IllegalArgumentException newer) {
            return Sharing.NONE;
        }
    }

    /// Absent where there is nothing to choose, as from an older node.
    static @Nullable Map<String, String> words(Selection selection) {
        return selection.isEmpty() ? null : selection.options();
    }

    static Selection selection(@Nullable Map<String, String> words) {
        if (words == null) return Selection.NONE;
        words.values().forEach(option -> must(option, "an option"));
        return new Selection(words);
    }

    /// Absent where there are none, as from an older node.
    static @Nullable Integer orNull(int count) {
        return count == 0 ? null : (Integer) count;
    }

    static int orNone(@Nullable Integer count) {
        return count == null ? 0 : count;
    }

    private static SessionState state(SessionWords words) {
        return switch (words.state()) {
            case "reserved" ->
                new Reserved(
                        must(words.until(), "until"),
                        Optional.ofNullable(words.ahead()).orElse(0));
            case "starting" ->
                new Starting(
                        must(words.until(), "until"),
                        Optional.ofNullable(words.workload()).map(Wire::workload),
                        words.fetched() == null ? OptionalInt.empty() : OptionalInt.of(words.fetched()));
            case "ready" -> new Ready(workload(must(words.workload(), "workload")));
            case "draining" ->
                new Draining(
                        workload(must(words.workload(), "workload")),
                        must(words.until(), "until"),
                        end(must(words.end(), "end")));
            case "ended" -> new Ended(end(must(words.end(), "end")), must(words.until(), "until"));
            default ->
                throw new IllegalArgumentException(
                        "the session has a state that this version of Carrel does not recognize");
        };
    }

    static Key words(SessionKey key) {
        return new Key(key.owner().value(), key.app().value(), key.name());
    }

    static SessionKey key(Key key) {
        return new SessionKey(Owner.parse(key.owner()), new AppId(key.app()), key.name());
    }

    private static WorkloadWords words(Workload workload) {
        Handle handle = workload.handle();
        Endpoint endpoint = workload.endpoint();
        return new WorkloadWords(
                handle.launcher(),
                handle.version(),
                handle.fields(),
                endpoint instanceof Endpoint.Unix(String path) ? path : null,
                endpoint instanceof Endpoint.Tcp(int port) ? port : null,
                workload.pid().isPresent() ? workload.pid().getAsLong() : null);
    }

    private static Workload workload(WorkloadWords words) {
        String socket = words.socket();
        Endpoint endpoint = socket != null ? new Endpoint.Unix(socket) : new Endpoint.Tcp(must(words.port(), "port"));
        Long pid = words.pid();
        return new Workload(
                new Handle(words.launcher(), words.version(), words.fields()),
                endpoint,
                pid == null ? OptionalLong.empty() : OptionalLong.of(pid));
    }

    static EndWords words(End end) {
        EndParts parts = EndParts.of(end);
        return new EndWords(parts.kind(), parts.text(), parts.status(), parts.lastLines());
    }

    static End end(EndWords words) {
        int status = Optional.ofNullable(words.status()).orElse(0);
        List<String> lines = Optional.ofNullable(words.lastLines()).orElse(List.of());
        return new EndParts(words.kind(), words.text(), status, lines).end();
    }

    static Rules words(ProxyRules rules) {
        return new Rules(
                rules.prefix().name().toLowerCase(Locale.ROOT),
                rules.host().name().toLowerCase(Locale.ROOT),
                rules.marked().map(ProxyRules.Marked::query).orElse(null),
                rules.marked().map(it -> String.valueOf(it.letter())).orElse(null),
                rules.withheld().isEmpty() ? null : List.copyOf(rules.withheld()),
                rules.polls()
                        .map(polls -> new PollWords(List.copyOf(polls.paths()), polls.header(), polls.value()))
                        .orElse(null),
                rules.rootPath().orElse(null),
                rules.signOut().orElse(null));
    }

    static ProxyRules rules(Rules words) {
        String query = words.markedQuery();
        String letter = words.markedLetter();
        Optional<ProxyRules.Marked> marked = query == null || letter == null || letter.length() != 1
                ? Optional.empty()
                : Optional.of(new ProxyRules.Marked(query, letter.charAt(0)));
        return new ProxyRules(
                ProxyRules.Prefix.valueOf(words.prefix().toUpperCase(Locale.ROOT)),
                ProxyRules.Host.valueOf(words.host().toUpperCase(Locale.ROOT)),
                marked,
                Set.copyOf(Optional.ofNullable(words.withheld()).orElse(List.of())),
                Optional.ofNullable(words.polls())
                        .map(polls -> new ProxyRules.Polls(Set.copyOf(polls.paths()), polls.header(), polls.value())),
                Optional.ofNullable(words.rootPath()),
                Optional.ofNullable(words.signOut()));
    }

    /// @throws IllegalArgumentException when it isn't that
    public static <T> T read(byte[] body, Class<T> type) {
        try {
            return Json.readAnswer(body, type);
        } catch (IOException senseless) {
            throw new IllegalArgumentException("the message from the other node has an unexpected format", senseless);
        }
    }

    public static <T> T must(@Nullable T value, String name) {
        if (value == null) throw new IllegalArgumentException(name + " is missing");
        return value;
    }
}
