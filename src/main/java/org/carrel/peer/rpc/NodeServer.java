package org.carrel.peer.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ClaimInfo;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.cluster.FileUsers;
import org.carrel.cluster.Node;
import org.carrel.cluster.Probes;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.KnownRecords;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.store.StoreSummary;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.NodeCertificateIssuer;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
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
import org.carrel.peer.legacy.LegacyBridge;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.peer.rpc.NodeMessages.Admitted;
import org.carrel.peer.rpc.NodeMessages.MaybeText;
import org.carrel.peer.rpc.NodeMessages.Nothing;
import org.carrel.peer.transport.PeerCallRegistry;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles incoming calls from other nodes (see `NodeCalls`). To call on behalf of a user, a node must have the gateway
/// role in its certificate. This server trusts a gateway only to say who the user is.
public final class NodeServer implements PeerCallRegistry, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeServer.class);
    private static final int MAX_GROUPS = 64;
    private static final int MAX_LOG_LINES = 10_000;

    private final Parts parts;
    private final Node node;
    private final SessionUpdates sessionUpdates;
    private final RemoteLeases leases = new RemoteLeases();
    private volatile Probes.Responder probeHandler = caller -> {
        throw new IllegalArgumentException("this node is not a cluster member yet");
    };

    /// The dependencies of a `NodeServer`. A node never forwards an incoming call, so `views`, `admission` and
    /// `codes` cover only the local node.
    public record Parts(
            ClusterTrust trust,
            NodeName name,
            Node node,
            Views views,
            Admission admission,
            ReplicatedStore store,
            LegacyBridge legacy,
            HandOverCodes codes,
            NodeProtocol protocol) {}

    public NodeServer(Parts parts) {
        this.parts = parts;
        this.node = parts.node();
        this.sessionUpdates = new SessionUpdates(parts.views());
    }

    /// Sets the handler for membership probes. Probes are rejected until the handler is set.
    public void setProbeHandler(Probes.Responder answerer) {
        probeHandler = answerer;
    }

    @Override
    public Optional<Call> find(String path) {
        return parts.protocol().find(path).map(call -> call.bindTo(this));
    }

    PlacementMessages.Answer place(Peer peer, PlacementMessages.Call request) throws IOException, InterruptedException {
        return PlacementMessages.toJson(node.place(request.call()));
    }

    NodeMessages.MaybeSession stop(Peer peer, NodeMessages.Stop request) throws IOException, InterruptedException {
        return NodeMessages.MaybeSession.of(
                node.stop(new SessionId(request.session()), NodeMessageCodec.end(request.because())));
    }

    NodeMessages.MaybeSession extend(Peer peer, NodeMessages.Extend request) throws IOException, InterruptedException {
        return NodeMessages.MaybeSession.of(node.extend(new SessionId(request.session()), Owner.parse(request.by())));
    }

    ShareMessages.Answer share(Peer peer, ShareMessages.Call request) throws IOException, InterruptedException {
        return ShareMessages.Answer.of(
                node.share(new SessionId(request.session()), new UserId(request.by()), request.change()));
    }

    Nothing accessToken(Peer peer, NodeMessages.AccessToken request) throws IOException, InterruptedException {
        node.accessToken(new SessionId(request.session()), request.token());
        return new Nothing();
    }

    NodeMessages.Lines log(Peer peer, NodeMessages.Log request) throws IOException, InterruptedException {
        return new NodeMessages.Lines(
                node.log(new SessionId(request.session()), Math.clamp(request.lines(), 0, MAX_LOG_LINES)));
    }

    RemoteWrittenFiles.Reports writtenFiles(Peer peer, RemoteWrittenFiles.ReportsRequest request)
            throws IOException, InterruptedException {
        return new RemoteWrittenFiles.Reports(node.writtenFiles().reports(request.app(), request.before()));
    }

    RemoteWrittenFiles.Changes changedOriginals(Peer peer, RemoteWrittenFiles.ChangesRequest request)
            throws IOException, InterruptedException {
        return new RemoteWrittenFiles.Changes(node.changedOriginals(new AppId(request.app())));
    }

    RemoteWrittenFiles.Piece writtenPiece(Peer peer, RemoteWrittenFiles.PieceRequest request)
            throws IOException, InterruptedException {
        return new RemoteWrittenFiles.Piece(
                node.writtenFiles().piece(request.app(), new SessionId(request.session()), request.offset()));
    }

    Nothing drain(Peer peer, NodeMessages.Drain request) throws IOException, InterruptedException {
        node.drain(request.on());
        return new Nothing();
    }

    NodeMessages.MetadataResponse metadata(Peer peer, NodeMessages.ChangeMetadata request)
            throws IOException, InterruptedException {
        return NodeMessages.MetadataResponse.after(request.change(), node);
    }

    NodeMessages.ServiceResponse service(Peer peer, NodeMessages.ServiceRequest request)
            throws IOException, InterruptedException {
        return NodeMessages.ServiceResponse.of(node.service(new AppId(request.app()), request.from()));
    }

    NodeMessages.FileUsersResponse fileUsers(Peer peer, NodeMessages.FileUsersRequest request)
            throws IOException, InterruptedException {
        FileUsers now = node.fileUsers(request.digest());
        return new NodeMessages.FileUsersResponse(now.digest(), now.users());
    }

    NodeMessages.Clock clock(Peer peer, NodeMessages.Nothing request) throws IOException, InterruptedException {
        ClockReading now = node.clock();
        return new NodeMessages.Clock(now.system(), now.internal());
    }

    NodeMessages.AccountResponse account(Peer peer, NodeMessages.AccountRequest request)
            throws IOException, InterruptedException {
        return new NodeMessages.AccountResponse(node.account(new UserId(request.user())));
    }

    HistoryMessages.Found history(Peer peer, HistoryMessages.Query request) throws IOException, InterruptedException {
        return HistoryMessages.Found.of(node.history(request.query()));
    }

    AuditMessages.Found audit(Peer peer, AuditMessages.Query request) throws IOException, InterruptedException {
        return AuditMessages.Found.of(node.audit(request.query()));
    }

    Admitted admit(Peer peer, NodeMessages.Admit request) throws InterruptedException {
        if (request.groups().size() > MAX_GROUPS)
            throw new IllegalArgumentException("the request lists too many groups");
        Principal by = new Principal(Owner.parse(request.user()), Set.copyOf(request.groups()), Set.of(Scope.USE));
        Traffic kind = Traffic.valueOf(request.kind().toUpperCase(Locale.ROOT));
        return switch (parts.admission().admit(new AccessRequest(new SessionId(request.session()), by, kind))) {
            case Verdict.Open open ->
                new Admitted(
                        "open",
                        leases.register(peer.node(), open.lease()),
                        NodeMessageCodec.toJson(open.rules()),
                        open.inject().stream()
                                .map(header -> new NodeMessages.Field(header.name(), header.value()))
                                .toList(),
                        open.validFor()
                                .map(fresh -> Math.toIntExact(fresh.toSeconds()))
                                .orElse(null),
                        null,
                        null);
            case Verdict.NotYet(var session) -> Admitted.denied("not-yet", NodeMessageCodec.toJson(session), null);
            case Verdict.Gone(var end) -> Admitted.denied("gone", null, NodeMessageCodec.toJson(end));
            // An agent has no cloud machines, so it never reports that a machine is booting.
            case Verdict.Absent _, Verdict.Booting _ -> Admitted.denied("absent", null, null);
            case Verdict.Unreachable elsewhere -> Admitted.denied("absent", null, null);
        };
    }

    NodeMessages.EndedLeases leases(Peer peer, NodeMessages.Leases request) {
        return leases.report(peer.node(), request.leases());
    }

    NodeMessages.SessionsResponse sessions(Peer peer, NodeMessages.SessionsRequest request)
            throws InterruptedException {
        SessionUpdates.Update since = sessionUpdates.awaitChanges(
                request.after(), clampTimeout(request.waitMillis(), NodeMessages.LONG_POLL_TIMEOUT));
        return new NodeMessages.SessionsResponse(
                id(),
                parts.name().value(),
                since.cursor(),
                since.isFullList(),
                since.changed().stream().map(NodeMessageCodec::toJson).toList(),
                since.removed().stream().map(SessionId::value).toList(),
                Boolean.TRUE.equals(request.samples())
                        ? RemoteSamples.toJson(parts.views().current().samples())
                        : null);
    }

    String id() {
        return parts.trust().node().value();
    }

    private static Duration clampTimeout(long requestedMillis, Duration max) {
        return Duration.ofMillis(Math.clamp(requestedMillis, 0, max.toMillis()));
    }

    StoreReplication.Response store(Peer peer, StoreReplication.Request request) throws InterruptedException {
        boolean isGateway = peer.roles().contains(Role.GATEWAY);
        KnownRecords known = request.known();
        Optional<StoreSummary> summary =
                known == null ? Optional.empty() : parts.store().summaryFor(peer.node(), isGateway, request.after());
        if (summary.isPresent())
            return new StoreReplication.Response(id(), summary.get().start(), List.of(), summary.get());
        Batch<Change> batch = parts.store()
                .changesFor(
                        peer.node(),
                        isGateway,
                        request.after(),
                        known == null ? KnownRecords.NONE : known,
                        clampTimeout(request.waitMillis(), StoreReplication.MAX_WAIT));
        return new StoreReplication.Response(id(), batch.next(), batch.changes(), null);
    }

    @SuppressWarnings("unchecked") // Calls with the same path have the same types.
    <Q, A> A legacy(String path, Peer peer, Q request) throws IOException, InterruptedException {
        LegacyCall<Q, A> call = (LegacyCall<Q, A>) parts.legacy()
                .call(path)
                .orElseThrow(() -> new IllegalArgumentException("this node does not support the call " + path));
        boolean isGateway = peer.roles().contains(Role.GATEWAY);
        return call.handle(
                new LegacyCall.Caller(peer.node(), isGateway, parts.trust().node()), request);
    }

    /// Returns this node's implementation of a feature's interface, for the feature's call handlers.
    public <T> T api(Class<T> type) throws IOException {
        return node.api(type);
    }

    MaybeText promise(Peer peer, NodeMessages.Promise request) throws IOException, InterruptedException {
        SessionId session = new SessionId(request.session());
        if (parts.views().current().session(session).isEmpty()) return new MaybeText(null);
        return maybe(parts.codes().issue(session, request.challenge(), request.sealed()));
    }

    MaybeText redeem(Peer peer, NodeMessages.Redeem request) throws IOException, InterruptedException {
        return maybe(parts.codes().redeem(new SessionId(request.session()), request.code(), request.challenge()));
    }

    private static MaybeText maybe(Optional<String> text) {
        return new MaybeText(text.orElse(null));
    }

    /// Responds to a membership probe. The caller may send only its own membership information.
    ClaimInfo claim(Peer peer, ClaimInfo request) {
        MembershipClaim caller = request.claim();
        if (!caller.node().equals(peer.node()))
            throw new IllegalArgumentException(
                    "the calling node sent membership information that belongs to a different node");
        return ClaimInfo.of(probeHandler.answer(caller));
    }

    /// Renews the certificate of the calling node. A node cannot request a certificate for another node.
    NodeMessages.Renewed renew(Peer peer, NodeMessages.Renew request) throws IOException {
        NodeCertificateIssuer issuer = parts.trust()
                .issuer()
                .orElseThrow(() -> new IllegalArgumentException(
                        "this node cannot sign certificates because it does not have the cluster's private key"));
        Set<Role> roles = request.roles() == null ? peer.roles() : roles(request.roles());
        byte[] signed = issuer.renew(peer, roles, Base64.getDecoder().decode(request.request()));
        log.info("renewed a node's certificate peer={} roles=\"{}\"", peer.node(), Role.describe(roles));
        return new NodeMessages.Renewed(Base64.getEncoder().encodeToString(signed));
    }

    private static Set<Role> roles(List<String> roleNames) {
        Set<Role> roles = EnumSet.noneOf(Role.class);
        for (String roleName : roleNames)
            roles.add(Role.of(roleName).orElseThrow(() -> new IllegalArgumentException("unknown node role")));
        return roles;
    }

    @Override
    public void close() {
        leases.close();
    }
}
