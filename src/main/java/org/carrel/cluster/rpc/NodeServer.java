package org.carrel.cluster.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.FileUsers;
import org.carrel.cluster.Node;
import org.carrel.cluster.Probes;
import org.carrel.cluster.legacy.LegacyBridge;
import org.carrel.cluster.legacy.LegacyCall;
import org.carrel.cluster.rpc.Words.Admitted;
import org.carrel.cluster.rpc.Words.MaybeText;
import org.carrel.cluster.rpc.Words.Nothing;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.transport.Calls;
import org.carrel.cluster.trust.Issuer;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.carrel.cluster.view.Views;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.ClockReading;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.MembershipClaim;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.service.BackupWords;
import org.carrel.feature.fronts.service.ConnectionWords;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.feature.homes.service.HomeWords;
import org.carrel.feature.homes.service.ReplicaDesk;
import org.carrel.feature.homes.service.ReplicaWords;
import org.carrel.feature.pools.service.PoolWords;
import org.carrel.feature.publishing.service.PublishDesk;
import org.carrel.feature.usage.UsageWords;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.HandOverCodes;
import org.carrel.web.api.ClaimInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers the calls of other nodes, each as its row in `NodeCalls` says. Those that ask for a user are gateways by
/// their certificates: they are believed about who their users are, and about nothing else.
public final class NodeServer implements Calls, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeServer.class);
    private static final int GROUPS_MOST = 64;
    private static final int LOG_MOST = 10_000;

    private final Parts parts;
    private final Node node;
    private final SessionNews news;
    private final RemoteLeases leases = new RemoteLeases();
    private volatile Probes.Answerer claims = asker -> {
        throw new IllegalArgumentException("this node is not a cluster member yet");
    };

    /// @param views, admission and codes of this node, not of the cluster: no node leads on to a third
    public record Parts(
            Trust trust,
            NodeName name,
            Node node,
            Views views,
            Admission admission,
            ReplicatedStore store,
            LegacyBridge legacy,
            HandOverCodes codes, NodeProtocol protocol) {}

    public NodeServer(Parts parts) {
        this.parts = parts;
        this.node = parts.node();
        this.news = new SessionNews(parts.views());
    }

    /// Until then a question for this node's place in the cluster is turned away.
    public void claimsBy(Probes.Answerer answerer) {
        claims = answerer;
    }

    @Override
    public Optional<Call> find(String path) {
        return parts.protocol().find(path).map(call -> call.at(this));
    }

    PlaceWords.Answer place(Peer peer, PlaceWords.Call asked) throws IOException, InterruptedException {
        return PlaceWords.words(node.place(asked.call()));
    }

    Words.MaybeSession stop(Peer peer, Words.Stop asked) throws IOException, InterruptedException {
        return Words.MaybeSession.of(node.stop(new SessionId(asked.session()), Wire.end(asked.because())));
    }

    Words.MaybeSession extend(Peer peer, Words.Extend asked) throws IOException, InterruptedException {
        return Words.MaybeSession.of(node.extend(new SessionId(asked.session()), Owner.parse(asked.by())));
    }

    ShareWords.Answer share(Peer peer, ShareWords.Call asked) throws IOException, InterruptedException {
        return ShareWords.Answer.of(node.share(new SessionId(asked.session()), new UserId(asked.by()), asked.change()));
    }

    Nothing accessToken(Peer peer, Words.AccessToken asked) throws IOException, InterruptedException {
        node.accessToken(new SessionId(asked.session()), asked.token());
        return new Nothing();
    }

    Words.Lines log(Peer peer, Words.Log asked) throws IOException, InterruptedException {
        return new Words.Lines(node.log(new SessionId(asked.session()), Math.clamp(asked.lines(), 0, LOG_MOST)));
    }

    RemoteWrittenFiles.Reports writtenFiles(Peer peer, RemoteWrittenFiles.ReportsRequest asked)
            throws IOException, InterruptedException {
        return new RemoteWrittenFiles.Reports(node.writtenFiles().reports(asked.app(), asked.before()));
    }

    RemoteWrittenFiles.Piece writtenPiece(Peer peer, RemoteWrittenFiles.PieceRequest asked)
            throws IOException, InterruptedException {
        return new RemoteWrittenFiles.Piece(
                node.writtenFiles().piece(asked.app(), new SessionId(asked.session()), asked.offset()));
    }

    Nothing drain(Peer peer, Words.Drain asked) throws IOException, InterruptedException {
        node.drain(asked.on());
        return new Nothing();
    }

    Words.MetadataNow metadata(Peer peer, Words.ChangeMetadata asked) throws IOException, InterruptedException {
        return Words.MetadataNow.after(asked.change(), node);
    }

    Words.ServiceNow service(Peer peer, Words.AskService asked) throws IOException, InterruptedException {
        return Words.ServiceNow.of(node.service(new AppId(asked.app()), asked.from()));
    }

    Words.FileUsersNow fileUsers(Peer peer, Words.AskFileUsers asked) throws IOException, InterruptedException {
        FileUsers now = node.fileUsers(asked.digest());
        return new Words.FileUsersNow(now.digest(), now.users());
    }

    Words.Clock clock(Peer peer, Words.Nothing asked) throws IOException, InterruptedException {
        ClockReading now = node.clock();
        return new Words.Clock(now.system(), now.internal());
    }

    Words.AccountNow account(Peer peer, Words.AskAccount asked) throws IOException, InterruptedException {
        return new Words.AccountNow(node.account(new UserId(asked.user())));
    }

    HistoryWords.Found history(Peer peer, HistoryWords.Ask asked) throws IOException, InterruptedException {
        return HistoryWords.Found.of(node.history(asked.query()));
    }

    AuditWords.Found audit(Peer peer, AuditWords.Ask asked) throws IOException, InterruptedException {
        return AuditWords.Found.of(node.audit(asked.query()));
    }

    Admitted admit(Peer peer, Words.Admit asked) throws InterruptedException {
        if (asked.groups().size() > GROUPS_MOST)
            throw new IllegalArgumentException("the request lists too many groups");
        Principal by = new Principal(Owner.parse(asked.user()), Set.copyOf(asked.groups()), Set.of(Scope.USE));
        Traffic kind = Traffic.valueOf(asked.kind().toUpperCase(Locale.ROOT));
        return switch (parts.admission().admit(new AccessRequest(new SessionId(asked.session()), by, kind))) {
            case Verdict.Open open ->
                new Admitted(
                        "open",
                        leases.hold(peer.node(), open.lease()),
                        Wire.words(open.rules()),
                        open.inject().stream()
                                .map(header -> new Words.Field(header.name(), header.value()))
                                .toList(),
                        open.fresh()
                                .map(fresh -> Math.toIntExact(fresh.toSeconds()))
                                .orElse(null),
                        null,
                        null);
            case Verdict.NotYet(var session) -> Admitted.not("not-yet", Wire.words(session), null);
            case Verdict.Gone(var end) -> Admitted.not("gone", null, Wire.words(end));
            // no agent has rented machines
            case Verdict.Absent _, Verdict.Booting _ -> Admitted.not("absent", null, null);
            case Verdict.Unreachable elsewhere -> Admitted.not("absent", null, null);
        };
    }

    Words.LeasesOver leases(Peer peer, Words.Leases asked) {
        return leases.report(peer.node(), asked.leases());
    }

    Words.Known sessions(Peer peer, Words.AskSessions asked) throws InterruptedException {
        SessionNews.Since since = news.after(asked.after(), patience(asked.waitMillis(), Words.NEWS_PATIENCE));
        return new Words.Known(
                id(),
                parts.name().value(),
                since.mark(),
                since.whole(),
                since.changed().stream().map(Wire::words).toList(),
                since.gone().stream().map(SessionId::value).toList(),
                Boolean.TRUE.equals(asked.samples())
                        ? RemoteSamples.words(parts.views().current().samples())
                        : null);
    }

    String id() {
        return parts.trust().node().value();
    }

    private static Duration patience(long askedMillis, Duration most) {
        return Duration.ofMillis(Math.clamp(askedMillis, 0, most.toMillis()));
    }

    StoreReplication.Response store(Peer peer, StoreReplication.Request asked) throws InterruptedException {
        Batch<Change> batch = parts.store()
                .changesFor(
                        peer.node(),
                        peer.roles().contains(Role.GATEWAY),
                        asked.after(),
                        patience(asked.waitMillis(), StoreReplication.MAX_WAIT));
        return new StoreReplication.Response(id(), batch.next(), batch.changes());
    }

    @SuppressWarnings("unchecked") // the row and the call have the same path, and so the same types
    <Q, A> A legacy(String path, Peer peer, Q asked) throws IOException, InterruptedException {
        LegacyCall<Q, A> call = (LegacyCall<Q, A>) parts.legacy()
                .call(path)
                .orElseThrow(() -> new IllegalArgumentException("this node does not support the call " + path));
        return call.answer(
                new LegacyCall.Caller(
                        peer.node(),
                        peer.roles().contains(Role.GATEWAY),
                        parts.trust().node()),
                asked);
    }

    /// Returns this node's implementation of a feature's interface, for the feature's call handlers.
public <T> T api(Class<T> type) throws IOException { return node.api(type); }

    MaybeText promise(Peer peer, Words.Promise asked) throws IOException, InterruptedException {
        SessionId session = new SessionId(asked.session());
        if (parts.views().current().session(session).isEmpty()) return new MaybeText(null);
        return maybe(parts.codes().promise(session, asked.challenge(), asked.sealed()));
    }

    MaybeText redeem(Peer peer, Words.Redeem asked) throws IOException, InterruptedException {
        return maybe(parts.codes().redeem(new SessionId(asked.session()), asked.code(), asked.challenge()));
    }

    private static MaybeText maybe(Optional<String> text) {
        return new MaybeText(text.orElse(null));
    }

    /// A node speaks for itself only.
    ClaimInfo claim(Peer peer, ClaimInfo said) {
        MembershipClaim asker = said.claim();
        if (!asker.node().equals(peer.node()))
            throw new IllegalArgumentException(
                    "the calling node sent membership information that belongs to a different node");
        return ClaimInfo.of(claims.answer(asker));
    }

    /// Only for itself: whose certificate it becomes is who asks.
    Words.Renewed renew(Peer peer, Words.Renew asked) throws IOException {
        Issuer signs = parts.trust()
                .issuer()
                .orElseThrow(() -> new IllegalArgumentException(
                        "this node cannot sign certificates because it does not have the cluster's private key"));
        Set<Role> roles = asked.roles() == null ? peer.roles() : roles(asked.roles());
        byte[] signed = signs.renew(peer, roles, Base64.getDecoder().decode(asked.request()));
        log.info("renewed a node's certificate peer={} roles=\"{}\"", peer.node(), Role.words(roles));
        return new Words.Renewed(Base64.getEncoder().encodeToString(signed));
    }

    private static Set<Role> roles(List<String> words) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        for (String word : words)
            roles.add(Role.of(word).orElseThrow(() -> new IllegalArgumentException("unknown node role")));
        return roles;
    }

    @Override
    public void close() {
        leases.close();
    }
}
