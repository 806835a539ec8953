package org.carrel.cluster.rpc;

import static org.carrel.cluster.rpc.NodeCall.AGENTS;
import static org.carrel.cluster.rpc.NodeCall.ANY;
import static org.carrel.cluster.rpc.NodeCall.GATEWAYS;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.legacy.LegacyCredentials;
import org.carrel.cluster.legacy.LegacyCursor;
import org.carrel.cluster.legacy.LegacyRevokedNodes;
import org.carrel.cluster.legacy.LegacyUsers;
import org.carrel.cluster.rpc.NodeCall.Handler;
import org.carrel.cluster.rpc.Words.Nothing;
import org.carrel.cluster.trust.Role;
import org.carrel.feature.backup.service.BackupWords;
import org.carrel.feature.courses.LegacyCourses;
import org.carrel.feature.fronts.service.ConnectionWords;
import org.carrel.feature.homes.legacy.LegacyHomes;
import org.carrel.feature.homes.service.HomeWords;
import org.carrel.feature.homes.service.ReplicaWords;
import org.carrel.feature.notices.LegacyNotice;
import org.carrel.feature.pools.service.PoolWords;
import org.carrel.feature.publishing.legacy.LegacyApp;
import org.carrel.feature.publishing.legacy.LegacyApps;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.service.PublishWords;
import org.carrel.feature.usage.UsageWords;
import org.carrel.web.api.ClaimInfo;

/// The core's calls between nodes. Features add their own calls to the [NodeProtocol].
///
/// Only gateways may make calls on behalf of a user or an administrator. Agents may make the calls that they need to run
/// sessions. Sign-outs and tokens affect every user, so they are accepted only from gateways. Any node may report its own
/// sessions, because a node that has lost the agent role still runs its remaining sessions until they end.
final class NodeCalls {
    private static final List<NodeCall<?, ?>> ALL = new ArrayList<>();

    // sessions

    static final NodeCall<Words.Admit, Words.Admitted> ADMIT =
            row("/v1/admit", GATEWAYS, ANY, Words.Admit.class, Words.Admitted.class, NodeServer::admit);
    static final NodeCall<Words.Leases, Words.LeasesOver> LEASES =
            row("/v1/leases", GATEWAYS, ANY, Words.Leases.class, Words.LeasesOver.class, NodeServer::leases);
    static final NodeCall<Words.AskSessions, Words.Known> SESSIONS =
            row("/v1/sessions", GATEWAYS, ANY, Words.AskSessions.class, Words.Known.class, NodeServer::sessions);
    static final NodeCall<PlaceWords.Call, PlaceWords.Answer> PLACE =
            row("/v1/place", GATEWAYS, ANY, PlaceWords.Call.class, PlaceWords.Answer.class, NodeServer::place);
    static final NodeCall<Words.Stop, Words.MaybeSession> STOP =
            row("/v1/stop", GATEWAYS, ANY, Words.Stop.class, Words.MaybeSession.class, NodeServer::stop);
    static final NodeCall<Words.Extend, Words.MaybeSession> EXTEND =
            row("/v1/extend", GATEWAYS, ANY, Words.Extend.class, Words.MaybeSession.class, NodeServer::extend);
    static final NodeCall<ShareWords.Call, ShareWords.Answer> SHARE =
            row("/v1/share", GATEWAYS, ANY, ShareWords.Call.class, ShareWords.Answer.class, NodeServer::share);
    /// never asked for: a machine gets tokens of those alone whose sessions it has
    static final NodeCall<Words.AccessToken, Nothing> ACCESS_TOKEN =
            row("/v1/access-token", GATEWAYS, AGENTS, Words.AccessToken.class, Nothing.class, NodeServer::accessToken);
    static final NodeCall<Words.Log, Words.Lines> LOG =
            row("/v1/log", GATEWAYS, ANY, Words.Log.class, Words.Lines.class, NodeServer::log);
    static final NodeCall<RemoteWrittenFiles.ReportsRequest, RemoteWrittenFiles.Reports> WRITTEN_FILES = row(
            "/v1/written-files",
            GATEWAYS,
            ANY,
            RemoteWrittenFiles.ReportsRequest.class,
            RemoteWrittenFiles.Reports.class,
            NodeServer::writtenFiles);
    static final NodeCall<RemoteWrittenFiles.PieceRequest, RemoteWrittenFiles.Piece> WRITTEN_PIECE = row(
            "/v1/written-files/piece",
            GATEWAYS,
            ANY,
            RemoteWrittenFiles.PieceRequest.class,
            RemoteWrittenFiles.Piece.class,
            NodeServer::writtenPiece);

    // the machine

    static final NodeCall<Words.Drain, Nothing> DRAIN =
            row("/v1/drain", GATEWAYS, ANY, Words.Drain.class, Nothing.class, NodeServer::drain);
    static final NodeCall<Nothing, Words.Clock> CLOCK =
            row("/v1/clock", GATEWAYS, ANY, Nothing.class, Words.Clock.class, NodeServer::clock);
    static final NodeCall<Words.ChangeMetadata, Words.MetadataNow> METADATA = row(
            "/v1/metadata", GATEWAYS, ANY, Words.ChangeMetadata.class, Words.MetadataNow.class, NodeServer::metadata);
    static final NodeCall<Words.AskService, Words.ServiceNow> SERVICE =
            row("/v1/service", GATEWAYS, ANY, Words.AskService.class, Words.ServiceNow.class, NodeServer::service);
    static final NodeCall<HistoryWords.Ask, HistoryWords.Found> HISTORY =
            row("/v1/history", GATEWAYS, ANY, HistoryWords.Ask.class, HistoryWords.Found.class, NodeServer::history);
    static final NodeCall<AuditWords.Ask, AuditWords.Found> AUDIT =
            row("/v1/audit", GATEWAYS, ANY, AuditWords.Ask.class, AuditWords.Found.class, NodeServer::audit);

    // shared state
    /// each record type decides which of its records an agent may send and receive
    static final NodeCall<StoreReplication.Request, StoreReplication.Response> STORE = row(
            "/v1/store", ANY, ANY, StoreReplication.Request.class, StoreReplication.Response.class, NodeServer::store);

    // proofs

    static final NodeCall<Words.Promise, Words.MaybeText> PROMISE =
            row("/v1/promise", GATEWAYS, ANY, Words.Promise.class, Words.MaybeText.class, NodeServer::promise);
    static final NodeCall<Words.Redeem, Words.MaybeText> REDEEM =
            row("/v1/redeem", GATEWAYS, ANY, Words.Redeem.class, Words.MaybeText.class, NodeServer::redeem);
    static final NodeCall<LegacyCursor, LegacyCredentials.Response> PROOFS =
            legacy(LegacyCredentials.PATH, GATEWAYS, GATEWAYS, LegacyCursor.class, LegacyCredentials.Response.class);

    /// agents need the users' groups; only gateways also receive their secrets
    static final NodeCall<LegacyCursor, LegacyUsers.Response> USERS =
            legacy(LegacyUsers.PATH, ANY, GATEWAYS, LegacyCursor.class, LegacyUsers.Response.class);

    /// whom its own file names: they aren't told, but should be the same
    static final NodeCall<Words.AskFileUsers, Words.FileUsersNow> FILE_USERS = row(
            "/v1/users/in-file",
            GATEWAYS,
            GATEWAYS,
            Words.AskFileUsers.class,
            Words.FileUsersNow.class,
            NodeServer::fileUsers);

    /// as which account of its machine somebody would work
    static final NodeCall<Words.AskAccount, Words.AccountNow> ACCOUNT = row(
            "/v1/users/account", GATEWAYS, ANY, Words.AskAccount.class, Words.AccountNow.class, NodeServer::account);










    // the cluster itself

    static final NodeCall<LegacyRevokedNodes.Request, LegacyRevokedNodes.Response> SHUT_OUT = legacy(
            LegacyRevokedNodes.PATH, ANY, ANY, LegacyRevokedNodes.Request.class, LegacyRevokedNodes.Response.class);
    /// what a node is in the cluster
    static final NodeCall<ClaimInfo, ClaimInfo> CLAIM =
            row("/v1/claim", ANY, ANY, ClaimInfo.class, ClaimInfo.class, NodeServer::claim);
    /// by nodes that can sign
    static final NodeCall<Words.Renew, Words.Renewed> RENEW =
            row("/v1/renew", ANY, ANY, Words.Renew.class, Words.Renewed.class, NodeServer::renew);

    private NodeCalls() {}

private static <Q, A> NodeCall<Q, A> row(String path, Set<Role> callers, Set<Role> responders, Class<Q> request, Class<A> response, Handler<Q, A> handler) {
return listed(new NodeCall<>(path, callers, responders, request, response, handler));
}

private static <Q, A> NodeCall<Q, A> legacy(String path, Set<Role> callers, Set<Role> responders, Class<Q> request, Class<A> response) {
return listed(NodeCall.legacy(path, callers, responders, request, response));
}

private static <Q, A> NodeCall<Q, A> listed(NodeCall<Q, A> call) { ALL.add(call); return call; }

static List<NodeCall<?, ?>> all() { return List.copyOf(ALL); }
}
