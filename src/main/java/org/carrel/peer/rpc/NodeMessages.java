package org.carrel.peer.rpc;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.Node;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.view.JobJson;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.carrel.session.sharing.SharingJson;
import org.jspecify.annotations.Nullable;

/// Defines the JSON messages of the calls in `NodeCalls`. Null fields are omitted and unknown fields are ignored, so
/// that nodes with different versions can communicate.
@RequiredFields
public final class NodeMessages {
    /// The maximum time that a long poll waits for updates.
    static final Duration LONG_POLL_TIMEOUT = Duration.ofSeconds(30);

    private NodeMessages() {}

    public record Nothing() {}

    /// @param request the certificate request, as Base64-encoded DER
    /// @param roles the roles of the new certificate, or null to keep the current roles
    record Renew(String request, @Nullable List<String> roles) {}

    /// @param certificate the new certificate, as Base64-encoded DER
    record Renewed(String certificate) {}

    record Admit(String session, String user, List<String> groups, String kind) {}

    /// @param verdict one of `open`, `not-yet`, `gone` or `absent`
    /// @param lease the lease ID if access was granted; the gateway must report the lease regularly with `Leases`
    record Admitted(
            String verdict,
            @Nullable String lease,
            @Nullable Rules rules,
            @Nullable List<Field> inject,
            @Nullable Integer freshSeconds,
            @Nullable SessionJson session,
            @Nullable EndJson end) {
        /// Creates a response that does not grant access.
        static Admitted denied(String verdict, @Nullable SessionJson session, @Nullable EndJson end) {
            return new Admitted(verdict, null, null, null, null, session, end);
        }
    }

    /// COMPAT(0.10.0): Older nodes omit `keepAliveBytes` and `sharedScripts`.
    record Rules(
            String prefix,
            String host,
            @Nullable String markedQuery,
            @Nullable String markedLetter,
            @Nullable List<String> withheld,
            @Nullable PollJson polls,
            @Nullable String rootPath,
            @Nullable String signOut,
            @Nullable Boolean ignoresWebSocketInput,
            @Nullable Integer keepAliveBytes,
            @Nullable List<String> sharedScripts) {}

    record PollJson(List<String> paths, String header, String value) {}

    record Field(String name, String value) {}

    /// Reports the leases that a gateway holds. Every lease must be reported at least every 30 seconds, and expires
    /// after 60 seconds without a report.
    record Leases(List<LeaseUse> leases) {}

    /// @param input whether the user was active since the last report
    /// @param connections the number of long-lived connections that are currently open
    record LeaseUse(String lease, boolean input, int connections, boolean closed) {}

    /// @param over the leases that are no longer valid
    /// @param unknown the leases in `over` that the responding node lost when it restarted. The gateway may request
    ///     these again. COMPAT(cd1a2a9): Null if the node runs an older Carrel version
    record EndedLeases(List<String> over, @Nullable List<String> unknown) {}

    /// @param after the cursor from the previous response, or null to get the full list
    /// @param waitMillis how long the node may wait for changes before it responds
    /// @param samples whether to include the latest usage samples of the sessions
    record SessionsRequest(
            @Nullable String after,
            long waitMillis,
            @Nullable Boolean samples) {}

    /// COMPAT(0.17.0): Older nodes omit `safeStartFile` and `safeStartOffer`.
    /// @param cpuPercent the CPU usage as a percentage of one core
    /// @param verdict the result of the idle check: `keep`, `warn` or `stop`
    /// @param stopsAt when the session will be stopped if nothing changes, or null if it is stopped now or never
    /// @param anyway true if the session will be stopped even if it is in use
    record SampleJson(
            double cpuPercent,
            long memoryBytes,
            int connections,
            Instant lastInput,
            String verdict,
            String reason,
            @Nullable Instant stopsAt,
            @Nullable String project,
            @Nullable Boolean anyway,
            @Nullable String stopEffect,
            @Nullable Boolean outdated,
            @Nullable String safeStartFile,
            @Nullable Boolean safeStartOffer) {}

    /// @param mark an opaque cursor for the next request
    /// @param whole true if all sessions are listed, false if only the changes since the request's cursor are
    ///     listed
    /// @param gone the IDs of the sessions that the node no longer lists
    /// @param samples the usage samples by session ID, if they were requested
    record SessionsResponse(
            String nodeId,
            String node,
            String mark,
            boolean whole,
            List<SessionJson> sessions,
            List<String> gone,
            @Nullable Map<String, SampleJson> samples) {}

    record Key(String owner, String app, String name) {}

    record Stop(String session, EndJson because) {}

    record Extend(String session, String by) {}

    record MaybeSession(@Nullable SessionJson session) {
        static MaybeSession of(Optional<Session> session) {
            return new MaybeSession(session.map(NodeMessageCodec::toJson).orElse(null));
        }
    }

    record AccessToken(String session, String token) {}

    record Log(String session, int lines) {}

    record Lines(List<String> lines) {}

    record Drain(boolean on) {}

    record ServiceRequest(String app, long from) {}

    /// @param state one of `off`, `installing`, `starting`, `ready`, `failed` or `stopping`
    /// @param copy the session ID of the running replica
    record ServiceResponse(
            String state, String why, @Nullable String copy, List<String> output, long next) {
        static ServiceResponse of(ServiceStatus status) {
            return new ServiceResponse(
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
        static ChangeMetadata of(Metadata.Change change) {
            return new ChangeMetadata(change.set(), List.copyOf(change.remove()));
        }

        Metadata.Change change() {
            return new Metadata.Change(set, Set.copyOf(remove));
        }
    }

    /// @param metadata all metadata entries of the node
    /// @param refused the reason why the change was rejected, or null on success
    record MetadataResponse(
            Map<String, String> metadata, @Nullable String refused) {
        static MetadataResponse after(Metadata.Change change, Node node) throws IOException, InterruptedException {
            try {
                return new MetadataResponse(node.change(change).entries(), null);
            } catch (IllegalArgumentException tooMany) {
                return new MetadataResponse(node.change(Metadata.Change.NOTHING).entries(), tooMany.getMessage());
            }
        }
    }

    /// @param digest the digest of the calling node's users file
    record FileUsersRequest(String digest) {}

    record FileUsersResponse(String digest, Map<String, String> users) {}

    record Promise(String session, String challenge, String sealed) {}

    record Redeem(String session, String code, String challenge) {}

    /// @param text the result, or null if the request was denied
    record MaybeText(@Nullable String text) {}

    record AccountRequest(String user) {}

    record Clock(Instant system, Instant internal) {}

    record AccountResponse(String account) {}

    /// COMPAT(0.10.0): Older nodes omit `workspace` and `message`.
    /// @param kind one of `stopped`, `idle`, `exited`, `failed` or `lost`
    record EndJson(
            String kind,
            String text,
            @Nullable Integer status,
            @Nullable List<String> lastLines,
            @Nullable WorkspaceJson workspace,
            @Nullable Message message) {}

    record WorkspaceJson(boolean saved, long bytes) {}

    /// COMPAT(0.10.0): Older nodes omit `hasSecrets`.
    record WorkloadJson(
            String launcher,
            int version,
            Map<String, String> fields,
            @Nullable String socket,
            @Nullable Integer port,
            @Nullable Long pid,
            @Nullable Boolean hasSecrets) {}

    /// COMPAT(0.10.0): Older nodes omit `unopenedUntil`, `memoryKill`, `sleep` and `job`.
    record SessionJson(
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
            @Nullable WorkloadJson workload,
            @Nullable EndJson end,
            @Nullable SharingJson sharing,
            @Nullable Integer gpus,
            @Nullable List<String> gpuNames,
            @Nullable Map<String, String> choices,
            @Nullable Instant unopenedUntil,
            @Nullable String account,
            @Nullable String publishedApp,
            @Nullable String release,
            @Nullable QueueJson queue,
            @Nullable MemoryKillJson memoryKill,
            @Nullable SleepJson sleep,
            @Nullable JobJson job) {}

    record SleepJson(Instant since, long swapBytes, boolean expendable) {}

    record MemoryKillJson(Instant at, long count, String limit, long limitBytes) {}

    /// COMPAT(0.10.0): Older nodes omit `reasonMessage`.
    record QueueJson(
            String reason,
            @Nullable Integer ahead,
            @Nullable Instant expectedStart,
            @Nullable Message reasonMessage) {}
}
