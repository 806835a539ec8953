package org.carrel.peer.rpc;

import static org.carrel.peer.rpc.NodeCall.AGENTS;
import static org.carrel.peer.rpc.NodeCall.ANY;
import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.carrel.api.ClaimInfo;
import org.carrel.cluster.trust.Role;
import org.carrel.peer.legacy.LegacyCredentials;
import org.carrel.peer.legacy.LegacyCursor;
import org.carrel.peer.legacy.LegacyRevokedNodes;
import org.carrel.peer.legacy.LegacyUsers;
import org.carrel.peer.rpc.NodeCall.Handler;
import org.carrel.peer.rpc.NodeMessages.Nothing;

/// Declares the calls between nodes that Carrel's core uses. Features add their own calls to the [NodeProtocol].
///
/// - Only gateways may make calls on behalf of a user or an administrator.
/// - Only gateways may supply sign-outs and tokens, because these affect every user.
/// - Agents may make the calls that they need to run sessions.
/// - Any node may report its own sessions, because sessions keep running after a node loses the agent role.
final class NodeCalls {
    private static final List<NodeCall<?, ?>> ALL = new ArrayList<>();

    // Sessions

    static final NodeCall<NodeMessages.Admit, NodeMessages.Admitted> ADMIT =
            fromGateways("/v1/admit", NodeMessages.Admit.class, NodeMessages.Admitted.class, NodeServer::admit);
    static final NodeCall<NodeMessages.Leases, NodeMessages.EndedLeases> LEASES =
            fromGateways("/v1/leases", NodeMessages.Leases.class, NodeMessages.EndedLeases.class, NodeServer::leases);
    static final NodeCall<NodeMessages.SessionsRequest, NodeMessages.SessionsResponse> SESSIONS = fromGateways(
            "/v1/sessions",
            NodeMessages.SessionsRequest.class,
            NodeMessages.SessionsResponse.class,
            NodeServer::sessions);
    static final NodeCall<PlacementMessages.Call, PlacementMessages.Answer> PLACE =
            fromGateways("/v1/place", PlacementMessages.Call.class, PlacementMessages.Answer.class, NodeServer::place);
    static final NodeCall<NodeMessages.Stop, NodeMessages.MaybeSession> STOP =
            fromGateways("/v1/stop", NodeMessages.Stop.class, NodeMessages.MaybeSession.class, NodeServer::stop);
    static final NodeCall<NodeMessages.Extend, NodeMessages.MaybeSession> EXTEND =
            fromGateways("/v1/extend", NodeMessages.Extend.class, NodeMessages.MaybeSession.class, NodeServer::extend);
    static final NodeCall<ShareMessages.Call, ShareMessages.Answer> SHARE =
            fromGateways("/v1/share", ShareMessages.Call.class, ShareMessages.Answer.class, NodeServer::share);
    /// Pushes an access token to a session's node. Nodes cannot request tokens, so a node receives tokens only for
    /// the users whose sessions it runs.
    static final NodeCall<NodeMessages.AccessToken, Nothing> ACCESS_TOKEN = register(
            "/v1/access-token",
            GATEWAYS,
            AGENTS,
            NodeMessages.AccessToken.class,
            Nothing.class,
            NodeServer::accessToken);
    static final NodeCall<NodeMessages.Log, NodeMessages.Lines> LOG =
            fromGateways("/v1/log", NodeMessages.Log.class, NodeMessages.Lines.class, NodeServer::log);
    static final NodeCall<RemoteWrittenFiles.ReportsRequest, RemoteWrittenFiles.Reports> WRITTEN_FILES = fromGateways(
            "/v1/written-files",
            RemoteWrittenFiles.ReportsRequest.class,
            RemoteWrittenFiles.Reports.class,
            NodeServer::writtenFiles);
    static final NodeCall<RemoteWrittenFiles.PieceRequest, RemoteWrittenFiles.Piece> WRITTEN_PIECE = fromGateways(
            "/v1/written-files/piece",
            RemoteWrittenFiles.PieceRequest.class,
            RemoteWrittenFiles.Piece.class,
            NodeServer::writtenPiece);
    static final NodeCall<RemoteWrittenFiles.ChangesRequest, RemoteWrittenFiles.Changes> CHANGED_ORIGINALS =
            fromGateways(
                    "/v1/changed-originals",
                    RemoteWrittenFiles.ChangesRequest.class,
                    RemoteWrittenFiles.Changes.class,
                    NodeServer::changedOriginals);

    // Node administration

    static final NodeCall<NodeMessages.Drain, Nothing> DRAIN =
            fromGateways("/v1/drain", NodeMessages.Drain.class, Nothing.class, NodeServer::drain);
    static final NodeCall<Nothing, NodeMessages.Clock> CLOCK =
            fromGateways("/v1/clock", Nothing.class, NodeMessages.Clock.class, NodeServer::clock);
    static final NodeCall<NodeMessages.ChangeMetadata, NodeMessages.MetadataResponse> METADATA = fromGateways(
            "/v1/metadata",
            NodeMessages.ChangeMetadata.class,
            NodeMessages.MetadataResponse.class,
            NodeServer::metadata);
    static final NodeCall<NodeMessages.ServiceRequest, NodeMessages.ServiceResponse> SERVICE = fromGateways(
            "/v1/service", NodeMessages.ServiceRequest.class, NodeMessages.ServiceResponse.class, NodeServer::service);
    static final NodeCall<HistoryMessages.Query, HistoryMessages.Found> HISTORY =
            fromGateways("/v1/history", HistoryMessages.Query.class, HistoryMessages.Found.class, NodeServer::history);
    static final NodeCall<AuditMessages.Query, AuditMessages.Found> AUDIT =
            fromGateways("/v1/audit", AuditMessages.Query.class, AuditMessages.Found.class, NodeServer::audit);

    // Shared state
    /// Fetches changes to the replicated store. Each record type decides which of its records an agent may send and
    /// receive.
    static final NodeCall<StoreReplication.Request, StoreReplication.Response> STORE = register(
            "/v1/store", ANY, ANY, StoreReplication.Request.class, StoreReplication.Response.class, NodeServer::store);

    // Credentials

    static final NodeCall<NodeMessages.Promise, NodeMessages.MaybeText> PROMISE =
            fromGateways("/v1/promise", NodeMessages.Promise.class, NodeMessages.MaybeText.class, NodeServer::promise);
    static final NodeCall<NodeMessages.Redeem, NodeMessages.MaybeText> REDEEM =
            fromGateways("/v1/redeem", NodeMessages.Redeem.class, NodeMessages.MaybeText.class, NodeServer::redeem);
    static final NodeCall<LegacyCursor, LegacyCredentials.Response> LEGACY_CREDENTIALS = registerLegacy(
            LegacyCredentials.PATH, GATEWAYS, GATEWAYS, LegacyCursor.class, LegacyCredentials.Response.class);

    /// Fetches the users. Agents receive the users' groups, but only gateways also receive the users' secrets.
    static final NodeCall<LegacyCursor, LegacyUsers.Response> USERS =
            registerLegacy(LegacyUsers.PATH, ANY, GATEWAYS, LegacyCursor.class, LegacyUsers.Response.class);

    /// Fetches the users in another gateway's users file. These files are not replicated, but they should be
    /// identical.
    static final NodeCall<NodeMessages.FileUsersRequest, NodeMessages.FileUsersResponse> FILE_USERS = register(
            "/v1/users/in-file",
            GATEWAYS,
            GATEWAYS,
            NodeMessages.FileUsersRequest.class,
            NodeMessages.FileUsersResponse.class,
            NodeServer::fileUsers);

    /// Looks up the system account that would run a user's sessions on the responding node.
    static final NodeCall<NodeMessages.AccountRequest, NodeMessages.AccountResponse> ACCOUNT = fromGateways(
            "/v1/users/account",
            NodeMessages.AccountRequest.class,
            NodeMessages.AccountResponse.class,
            NodeServer::account);

    // Cluster membership

    static final NodeCall<LegacyRevokedNodes.Request, LegacyRevokedNodes.Response> REVOKED_NODES = registerLegacy(
            LegacyRevokedNodes.PATH, ANY, ANY, LegacyRevokedNodes.Request.class, LegacyRevokedNodes.Response.class);
    /// Exchanges the membership information of two nodes.
    static final NodeCall<ClaimInfo, ClaimInfo> CLAIM =
            register("/v1/claim", ANY, ANY, ClaimInfo.class, ClaimInfo.class, NodeServer::claim);
    /// Renews the caller's certificate. Only nodes that can sign certificates accept this call.
    static final NodeCall<NodeMessages.Renew, NodeMessages.Renewed> RENEW =
            register("/v1/renew", ANY, ANY, NodeMessages.Renew.class, NodeMessages.Renewed.class, NodeServer::renew);

    private NodeCalls() {}

    /// Registers a call that only gateways may make, and that any node answers.
    private static <Q, A> NodeCall<Q, A> fromGateways(
            String path, Class<Q> request, Class<A> response, Handler<Q, A> handler) {
        return register(path, GATEWAYS, ANY, request, response, handler);
    }

    private static <Q, A> NodeCall<Q, A> register(
            String path,
            Set<Role> callers,
            Set<Role> responders,
            Class<Q> request,
            Class<A> response,
            Handler<Q, A> handler) {
        return listed(new NodeCall<>(path, callers, responders, request, response, handler));
    }

    private static <Q, A> NodeCall<Q, A> registerLegacy(
            String path, Set<Role> callers, Set<Role> responders, Class<Q> request, Class<A> response) {
        return listed(NodeCall.legacy(path, callers, responders, request, response));
    }

    private static <Q, A> NodeCall<Q, A> listed(NodeCall<Q, A> call) {
        ALL.add(call);
        return call;
    }

    static List<NodeCall<?, ?>> all() {
        return List.copyOf(ALL);
    }
}
