package org.carrel.cluster.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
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

/// All that a node may want of another: the one table of it. Protocol `carrel-api/1`, a POST with JSON both ways.
///
/// A gateway speaks for users, so whatever is done in a user's or an administrator's name is asked by gateways only. An
/// agent asks for what it needs to keep sessions and homes. What is told of sign-outs and tokens is believed of every
/// user, so only gateways are heard; of its own sessions any node may tell: one that runs none any more leads its last
/// ones to their end.
public final class NodeCalls {
    private static final Map<String, NodeCall<?, ?>> BY_PATH = new LinkedHashMap<>();
    private static final Set<Role> GATEWAYS = Set.of(Role.GATEWAY);
    private static final Set<Role> AGENTS = Set.of(Role.AGENT);
    private static final Set<Role> ANY = Role.ALL;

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
    static final NodeCall<Nothing, ConnectionWords.Answer> CONNECTIONS =
            row("/v1/connections", GATEWAYS, ANY, Nothing.class, ConnectionWords.Answer.class, NodeServer::connections);
    static final NodeCall<ConnectionWords.End, ConnectionWords.Ended> END_CONNECTION = row(
            "/v1/end-connection",
            GATEWAYS,
            ANY,
            ConnectionWords.End.class,
            ConnectionWords.Ended.class,
            NodeServer::endConnection);
    static final NodeCall<HistoryWords.Ask, HistoryWords.Found> HISTORY =
            row("/v1/history", GATEWAYS, ANY, HistoryWords.Ask.class, HistoryWords.Found.class, NodeServer::history);
    static final NodeCall<AuditWords.Ask, AuditWords.Found> AUDIT =
            row("/v1/audit", GATEWAYS, ANY, AuditWords.Ask.class, AuditWords.Found.class, NodeServer::audit);
    static final NodeCall<UsageWords.Ask, UsageWords.Lines> USAGE =
            row("/v1/usage", GATEWAYS, ANY, UsageWords.Ask.class, UsageWords.Lines.class, NodeServer::usage);
    static final NodeCall<UsageWords.Know, UsageWords.Facts> RENTED_MACHINES = row(
            "/v1/rented-machines",
            GATEWAYS,
            ANY,
            UsageWords.Know.class,
            UsageWords.Facts.class,
            NodeServer::rentedMachines);
    /// where a pool's machines are decides where users are led
    public static final NodeCall<PoolWords.Ask, JsonNode> POOLS =
            row("/v1/pools", GATEWAYS, GATEWAYS, PoolWords.Ask.class, JsonNode.class, NodeServer::pools);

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

    /// what an administrator announced to all users: shown by gateways
    static final NodeCall<LegacyNotice.Request, LegacyNotice.Response> NOTICE =
            legacy(LegacyNotice.PATH, GATEWAYS, GATEWAYS, LegacyNotice.Request.class, LegacyNotice.Response.class);

    /// planned at gateways; agents make sessions ready for them
    static final NodeCall<LegacyCourses.Request, LegacyCourses.Response> COURSES =
            legacy(LegacyCourses.PATH, ANY, GATEWAYS, LegacyCourses.Request.class, LegacyCourses.Response.class);

    // published apps: gateways say what there is, and any node may have its files
    static final NodeCall<LegacyApps.AskChanges, LegacyApps.Changes> PUBLISHED_CHANGES =
            legacy(LegacyApps.CHANGES, ANY, GATEWAYS, LegacyApps.AskChanges.class, LegacyApps.Changes.class);
    static final NodeCall<LegacyApp, LegacyApps.Received> PUBLISHED_LEARN =
            legacy(LegacyApps.LEARN, GATEWAYS, ANY, LegacyApp.class, LegacyApps.Received.class);
    /// replaced by `PUBLISHED_START_BUILD`
    public static final NodeCall<LegacyApp.Build, PublishWords.Objection> PUBLISHED_BUILD = row(
            "/v1/published/build",
            GATEWAYS,
            AGENTS,
            LegacyApp.Build.class,
            PublishWords.Objection.class,
            PublishWords::legacyBuild);
    public static final NodeCall<PublishWords.Build, PublishWords.Objection> PUBLISHED_START_BUILD = row(
            "/v1/published/start-build",
            GATEWAYS,
            AGENTS,
            PublishWords.Build.class,
            PublishWords.Objection.class,
            PublishWords::build);
    public static final NodeCall<PublishWords.AskStatus, PublishWords.MaybeStatus> PUBLISHED_STATUS = row(
            "/v1/published/status",
            GATEWAYS,
            AGENTS,
            PublishWords.AskStatus.class,
            PublishWords.MaybeStatus.class,
            PublishWords::status);
    public static final NodeCall<PublishWords.AskArchive, PublishWords.MaybePiece> PUBLISHED_PIECE = row(
            "/v1/published/piece",
            ANY,
            ANY,
            PublishWords.AskArchive.class,
            PublishWords.MaybePiece.class,
            PublishWords::piece);
    public static final NodeCall<Release, PublishWords.Held> PUBLISHED_HOLD =
            row("/v1/published/hold", AGENTS, ANY, Release.class, PublishWords.Held.class, PublishWords::hold);

    // users' homes

    static final NodeCall<LegacyHomes.Request, LegacyHomes.Book> HOME_BOOK =
            legacy(LegacyHomes.PATH, ANY, ANY, LegacyHomes.Request.class, LegacyHomes.Book.class);
    public static final NodeCall<Nothing, HomeWords.Book> HOME_LOCATIONS =
            row("/v1/home/locations", ANY, ANY, Nothing.class, HomeWords.Book.class, NodeServer::homeBook);
    public static final NodeCall<HomeWords.Fetch, HomeWords.MaybeMove> HOME_FETCH = row(
            "/v1/home/fetch",
            GATEWAYS,
            AGENTS,
            HomeWords.Fetch.class,
            HomeWords.MaybeMove.class,
            NodeServer::homeFetch);
    public static final NodeCall<HomeWords.OfUser, HomeWords.MaybeMove> HOME_LATEST = row(
            "/v1/home/latest",
            GATEWAYS,
            ANY,
            HomeWords.OfUser.class,
            HomeWords.MaybeMove.class,
            NodeServer::homeLatest);
    /// by the machine that becomes somebody's home, of the one that was it
    public static final NodeCall<HomeWords.Open, HomeWords.Opened> HOME_OPEN =
            row("/v1/home/open", AGENTS, ANY, HomeWords.Open.class, HomeWords.Opened.class, NodeServer::homeOpen);
    public static final NodeCall<HomeWords.AskPiece, HomeWords.Piece> HOME_PIECE =
            row("/v1/home/piece", AGENTS, ANY, HomeWords.AskPiece.class, HomeWords.Piece.class, NodeServer::homePiece);
    public static final NodeCall<HomeWords.Cancel, Nothing> HOME_CANCEL =
            row("/v1/home/cancel", AGENTS, ANY, HomeWords.Cancel.class, Nothing.class, NodeServer::homeCancel);
    public static final NodeCall<HomeWords.Line, Nothing> HOME_ARRIVED =
            row("/v1/home/arrived", AGENTS, ANY, HomeWords.Line.class, Nothing.class, NodeServer::homeArrived);

    // replicas of homes

    public static final NodeCall<Nothing, ReplicaWords.Kept> REPLICAS =
            row("/v1/replica/kept", ANY, ANY, Nothing.class, ReplicaWords.Kept.class, NodeServer::replicas);
    /// by a home's machine, of one that may run sessions of its user too
    public static final NodeCall<ReplicaWords.Receive, ReplicaWords.Receiving> REPLICA_RECEIVE = row(
            "/v1/replica/receive",
            AGENTS,
            AGENTS,
            ReplicaWords.Receive.class,
            ReplicaWords.Receiving.class,
            NodeServer::replicaReceive);
    public static final NodeCall<ReplicaWords.Write, Nothing> REPLICA_WRITE =
            row("/v1/replica/write", AGENTS, AGENTS, ReplicaWords.Write.class, Nothing.class, NodeServer::replicaWrite);
    public static final NodeCall<ReplicaWords.Read, ReplicaWords.Piece> REPLICA_READ = row(
            "/v1/replica/read",
            AGENTS,
            AGENTS,
            ReplicaWords.Read.class,
            ReplicaWords.Piece.class,
            NodeServer::replicaRead);
    public static final NodeCall<HomeWords.OfUser, ReplicaWords.Restored> REPLICA_RESTORE = row(
            "/v1/replica/restore",
            GATEWAYS,
            AGENTS,
            HomeWords.OfUser.class,
            ReplicaWords.Restored.class,
            NodeServer::replicaRestore);
    public static final NodeCall<HomeWords.OfUser, ReplicaWords.Restored> REPLICA_RECOVER = row(
            "/v1/replica/recover",
            AGENTS,
            AGENTS,
            HomeWords.OfUser.class,
            ReplicaWords.Restored.class,
            NodeServer::replicaRecover);

    // backups: a gateway is told everything of this machine but the cluster's key

    public static final NodeCall<Nothing, BackupWords.Content> BACKUP_CONTENT =
            row("/v1/backup/content", GATEWAYS, ANY, Nothing.class, BackupWords.Content.class, NodeServer::backup);
    public static final NodeCall<BackupWords.Open, BackupWords.Opened> BACKUP_OPEN = row(
            "/v1/backup/open", GATEWAYS, ANY, BackupWords.Open.class, BackupWords.Opened.class, NodeServer::backupOpen);
    public static final NodeCall<BackupWords.AskPiece, BackupWords.Piece> BACKUP_PIECE = row(
            "/v1/backup/piece",
            GATEWAYS,
            ANY,
            BackupWords.AskPiece.class,
            BackupWords.Piece.class,
            NodeServer::backupPiece);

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

    private static <Q, A> NodeCall<Q, A> row(
            String path, Set<Role> asks, Set<Role> answers, Class<Q> question, Class<A> answer, Handler<Q, A> handler) {
        NodeCall<Q, A> call = new NodeCall<>(path, asks, answers, question, answer, handler);
        BY_PATH.put(path, call);
        return call;
    }

    /// A call that only earlier versions make. The package `legacy` answers it.
    private static <Q, A> NodeCall<Q, A> legacy(
            String path, Set<Role> asks, Set<Role> answers, Class<Q> question, Class<A> answer) {
        return row(path, asks, answers, question, answer, (here, peer, asked) -> here.legacy(path, peer, asked));
    }

    /// @return empty when there is no such call
    static Optional<NodeCall<?, ?>> of(String path) {
        return Optional.ofNullable(BY_PATH.get(path));
    }

    static Collection<NodeCall<?, ?>> all() {
        return Collections.unmodifiableCollection(BY_PATH.values());
    }
}
