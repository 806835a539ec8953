package org.carrel.cluster.rpc;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.cluster.Node;
import org.carrel.session.ServiceStatus;
import org.carrel.session.sharing.SharingWords;
import org.jspecify.annotations.Nullable;

/// The JSON of calls between nodes, see `NodeCalls`. Absent fields are left out, unknown ones skipped, so that nodes of
/// two versions understand each other.
public final class Words {
    /// longest a call for news may wait for them
    static final Duration NEWS_PATIENCE = Duration.ofSeconds(30);

    private Words() {}

    public record Nothing() {}

    /// @param request DER in Base64
    /// @param roles   of the new certificate; the present ones when left out
    record Renew(String request, @Nullable List<String> roles) {
        Renew {
            Wire.must(request, "request");
        }
    }

    /// @param certificate DER in Base64
    record Renewed(String certificate) {
        Renewed {
            Wire.must(certificate, "certificate");
        }
    }

    record Admit(String session, String user, List<String> groups, String kind) {
        Admit {
            Wire.must(session, "session");
            Wire.must(user, "user");
            Wire.must(groups, "groups");
            Wire.must(kind, "kind");
        }
    }

    /// @param verdict `open`, `not-yet`, `gone`, `absent`
    /// @param lease   of an open one: to be reported, see `Leases`
    record Admitted(
            String verdict,
            @Nullable String lease,
            @Nullable Rules rules,
            @Nullable List<Field> inject,
            @Nullable Integer freshSeconds,
            @Nullable SessionWords session,
            @Nullable EndWords end) {
        /// not open
        static Admitted not(String verdict, @Nullable SessionWords session, @Nullable EndWords end) {
            return new Admitted(verdict, null, null, null, null, session, end);
        }

        Admitted {
            Wire.must(verdict, "verdict");
        }
    }

    record Rules(
            String prefix,
            String host,
            @Nullable String markedQuery,
            @Nullable String markedLetter,
            @Nullable List<String> withheld,
            @Nullable PollWords polls,
            @Nullable String rootPath,
            @Nullable String signOut) {
        Rules {
            Wire.must(prefix, "prefix");
            Wire.must(host, "host");
        }
    }

    record PollWords(List<String> paths, String header, String value) {
        PollWords {
            Wire.must(paths, "paths");
            Wire.must(header, "header");
            Wire.must(value, "value");
        }
    }

    record Field(String name, String value) {
        Field {
            Wire.must(name, "name");
            Wire.must(value, "value");
        }
    }

    /// To be sent for every lease that is held, at least every 30 s; a lease nobody reports for 60 s ends.
    record Leases(List<LeaseUse> leases) {
        Leases {
            Wire.must(leases, "leases");
        }
    }

    /// @param input       whether the user did something since the last report
    /// @param connections long-lived ones open now
    record LeaseUse(String lease, boolean input, int connections, boolean closed) {
        LeaseUse {
            Wire.must(lease, "lease");
        }
    }

    /// @param over    those that no longer hold
    /// @param unknown of these, the ones given by a program that ran there before: they may be asked for again;
    ///                null from an older version
    record LeasesOver(List<String> over, @Nullable List<String> unknown) {
        LeasesOver {
            Wire.must(over, "over");
        }
    }

    /// @param after the mark of the last answer, which tells what changed since; null for the whole list
    /// @param waitMillis how long the answer may wait for news
    /// @param samples whether to tell what was last observed of them
    record AskSessions(
            @Nullable String after,
            long waitMillis,
            @Nullable Boolean samples) {}

    /// @param cpuPercent of one core
    /// @param verdict    `keep | warn | stop`
    /// @param stopsAt    when it would be stopped if nothing changes; null: never, or now
    /// @param anyway     true: also when it is used
    record SampleWords(
            double cpuPercent,
            long memoryBytes,
            int connections,
            Instant lastInput,
            String verdict,
            String reason,
            @Nullable Instant stopsAt,
            @Nullable String project,
            @Nullable Boolean anyway) {
        SampleWords {
            Wire.must(lastInput, "lastInput");
            Wire.must(verdict, "verdict");
            Wire.must(reason, "reason");
        }
    }

    /// @param mark opaque; to ask with next
    /// @param whole whether these are all sessions there are; else only what changed since the mark asked with
    /// @param gone sessions that the node doesn't tell of any more
    /// @param samples by session, where they were asked for
    record Known(
            String nodeId,
            String node,
            String mark,
            boolean whole,
            List<SessionWords> sessions,
            List<String> gone,
            @Nullable Map<String, SampleWords> samples) {
        Known {
            Wire.must(nodeId, "nodeId");
            Wire.must(node, "node");
            Wire.must(mark, "mark");
            Wire.must(sessions, "sessions");
            Wire.must(gone, "gone");
        }
    }

    record Key(String owner, String app, String name) {
        Key {
            Wire.must(owner, "owner");
            Wire.must(app, "app");
            Wire.must(name, "name");
        }
    }

    record Stop(String session, EndWords because) {
        Stop {
            Wire.must(session, "session");
            Wire.must(because, "because");
        }
    }

    record Extend(String session, String by) {
        Extend {
            Wire.must(session, "session");
            Wire.must(by, "by");
        }
    }

    record MaybeSession(@Nullable SessionWords session) {
        static MaybeSession of(Optional<Session> session) {
            return new MaybeSession(session.map(Wire::words).orElse(null));
        }
    }

    record AccessToken(String session, String token) {
        AccessToken {
            Wire.must(session, "session");
            Wire.must(token, "token");
        }
    }

    record Log(String session, int lines) {
        Log {
            Wire.must(session, "session");
        }
    }

    record Lines(List<String> lines) {
        Lines {
            Wire.must(lines, "lines");
        }
    }

    record Drain(boolean on) {}

    record AskService(String app, long from) {
        AskService {
            Wire.must(app, "app");
        }
    }

    /// @param state `off`, `installing`, `starting`, `ready`, `failed`, `stopping`
    /// @param copy  id of its live session
    record ServiceNow(String state, String why, @Nullable String copy, List<String> output, long next) {
        ServiceNow {
            Wire.must(state, "state");
            Wire.must(why, "why");
            Wire.must(output, "output");
        }

        static ServiceNow of(ServiceStatus status) {
            return new ServiceNow(
                    status.state().word(),
                    status.why(),
                    status.copy().map(SessionId::value).orElse(null),
                    status.output(),
                    status.next());
        }

        ServiceStatus status() {
            return new ServiceStatus(
                    ServiceStatus.State.valueOf(state.toUpperCase(Locale.ROOT)),
                    why,
                    Optional.ofNullable(copy).map(SessionId::new),
                    output,
                    next);
        }
    }

    record ChangeMetadata(Map<String, String> set, List<String> remove) {
        ChangeMetadata {
            Wire.must(set, "set");
            Wire.must(remove, "remove");
        }

        static ChangeMetadata of(Metadata.Change change) {
            return new ChangeMetadata(change.set(), List.copyOf(change.remove()));
        }

        Metadata.Change change() {
            return new Metadata.Change(set, Set.copyOf(remove));
        }
    }

    /// @param metadata all of it
    /// @param refused  why nothing was changed
    record MetadataNow(
            Map<String, String> metadata, @Nullable String refused) {
        MetadataNow {
            Wire.must(metadata, "metadata");
        }

        static MetadataNow after(Metadata.Change change, Node node) throws IOException, InterruptedException {
            try {
                return new MetadataNow(node.change(change).entries(), null);
            } catch (IllegalArgumentException tooMany) {
                return new MetadataNow(node.change(Metadata.Change.NOTHING).entries(), tooMany.getMessage());
            }
        }
    }

    /// @param digest of the asker's own
    record AskFileUsers(String digest) {
        AskFileUsers {
            Wire.must(digest, "digest");
        }
    }

    record FileUsersNow(String digest, Map<String, String> users) {
        FileUsersNow {
            Wire.must(digest, "digest");
            Wire.must(users, "users");
        }
    }

    record Promise(String session, String challenge, String sealed) {
        Promise {
            Wire.must(session, "session");
            Wire.must(challenge, "challenge");
            Wire.must(sealed, "sealed");
        }
    }

    record Redeem(String session, String code, String challenge) {
        Redeem {
            Wire.must(session, "session");
            Wire.must(code, "code");
            Wire.must(challenge, "challenge");
        }
    }

    /// @param text absent: no
    record MaybeText(@Nullable String text) {}

    record AskAccount(String user) {
        AskAccount {
            Wire.must(user, "user");
        }
    }

    record Clock(Instant system, Instant internal) {
        Clock {
            Wire.must(system, "system");
            Wire.must(internal, "internal");
        }
    }

    record AccountNow(String account) {
        AccountNow {
            Wire.must(account, "account");
        }
    }

    /// @param kind `stopped`, `idle`, `exited`, `failed`, `lost`
    record EndWords(
            String kind,
            String text,
            @Nullable Integer status,
            @Nullable List<String> lastLines) {
        EndWords {
            Wire.must(kind, "kind");
            Wire.must(text, "text");
        }
    }

    record WorkloadWords(
            String launcher,
            int version,
            Map<String, String> fields,
            @Nullable String socket,
            @Nullable Integer port,
            @Nullable Long pid) {
        WorkloadWords {
            Wire.must(launcher, "launcher");
            Wire.must(fields, "fields");
        }
    }

    record SessionWords(
            String id,
            Key key,
            String kind,
            int cpuMillis,
            long memoryBytes,
            String node,
            Instant since,
            String state,
            @Nullable Instant until,
            @Nullable Integer ahead,
            @Nullable Integer fetched,
            @Nullable WorkloadWords workload,
            @Nullable EndWords end,
            @Nullable SharingWords sharing,
            @Nullable Integer gpus,
            @Nullable List<String> gpuNames,
            @Nullable Map<String, String> choices,
            @Nullable String account,
            @Nullable String publishedApp,
            @Nullable String release) {
        SessionWords {
            Wire.must(id, "id");
            Wire.must(key, "key");
            Wire.must(kind, "kind");
            Wire.must(node, "node");
            Wire.must(since, "since");
            Wire.must(state, "state");
        }
    }
}
