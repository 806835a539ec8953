package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.cluster.FileUsers;
import org.carrel.cluster.Node;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.WrittenFiles;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.ClockReading;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.session.End;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.peer.transport.PeerCalls;

/// A client that calls another node through its peer port.
public final class RemoteNode implements Node {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// The timeout of a placement call. The placement logic retries an unanswered call before this timeout expires.
    private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(3);
    /// A node's status normally reaches the other nodes within three seconds.
    private static final Duration GOSSIP_TIMEOUT = Duration.ofSeconds(6);
    private static final Duration USERS_FILE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration LEDGER_TIMEOUT = Duration.ofSeconds(10);

    private final NodeProtocol protocol;
    private final PeerCalls calls;
    private final PeerSessionViews neighbours;
    private final SocketAddress peerAddress;

    /// @param neighbours is notified of the sessions that appear in responses
    public RemoteNode(NodeProtocol protocol, PeerCalls calls, PeerSessionViews neighbours, SocketAddress peerAddress) {
        this.protocol = protocol;
        this.calls = calls;
        this.neighbours = neighbours;
        this.peerAddress = peerAddress;
    }

    public SocketAddress address() {
        return peerAddress;
    }

    public <Q, A> A call(NodeCall<Q, A> call, Q request, Duration timeout) throws IOException, InterruptedException {
        return call.send(calls, peerAddress, request, timeout);
    }

    /// @param decoder decodes the response, and throws `IllegalArgumentException` if the response is invalid
    public <Q, A, T> T callAndDecode(NodeCall<Q, A> call, Q request, Duration timeout, Function<A, T> decoder)
            throws IOException, InterruptedException {
        return decode(call(call, request, timeout), decoder);
    }

    /// Makes a call about one session. The call is retried while the node is restarting, because no other node can
    /// respond for that session.
    private <Q, A, T> T callWithRetry(NodeCall<Q, A> call, Q request, Function<A, T> decoder)
            throws IOException, InterruptedException {
        return decode(call.sendWithRetry(calls, peerAddress, request, TIMEOUT), decoder);
    }

    private <A, T> T decode(A answer, Function<A, T> decoder) throws IOException {
        try {
            return decoder.apply(answer);
        } catch (IllegalArgumentException invalid) {
            throw new IOException("the node at " + peerAddress + " sent an invalid response", invalid);
        }
    }

    @Override
    public PlacementReply place(PlacementCall call) throws IOException, InterruptedException {
        PlacementReply reply = callAndDecode(
                NodeCalls.PLACE,
                PlacementMessages.toJson(call),
                PLACEMENT_TIMEOUT,
                (PlacementMessages.Answer answer) -> PlacementMessages.reply(call, answer));
        session(reply).ifPresent(session -> neighbours.learn(peerAddress, session));
        return reply;
    }

    private static Optional<Session> session(PlacementReply reply) {
        if (!(reply instanceof PlacementReply.OfAgent(var answer))) return Optional.empty();
        return switch (answer) {
            case NodeAnswer.Granted(var session) -> Optional.of(session);
            case NodeAnswer.Existing(var session) -> Optional.of(session);
            case NodeAnswer.Report report -> report.existingSession();
            default -> Optional.empty();
        };
    }

    @Override
    public Optional<Session> stop(SessionId id, End because) throws IOException, InterruptedException {
        Optional<Session> stopped = callWithRetry(
                NodeCalls.STOP,
                new NodeMessages.Stop(id.value(), NodeMessageCodec.toJson(because)),
                RemoteNode::decodeSession);
        stopped.ifPresent(session -> neighbours.learn(peerAddress, session));
        return stopped;
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws IOException, InterruptedException {
        return callWithRetry(
                NodeCalls.EXTEND, new NodeMessages.Extend(id.value(), by.value()), RemoteNode::decodeSession);
    }

    private static Optional<Session> decodeSession(NodeMessages.MaybeSession response) {
        return Optional.ofNullable(response.session()).map(NodeMessageCodec::session);
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws IOException, InterruptedException {
        return callWithRetry(NodeCalls.SHARE, ShareMessages.Call.of(id, by, change), ShareMessages.Answer::answer);
    }

    @Override
    public void accessToken(SessionId id, String token) throws IOException, InterruptedException {
        call(NodeCalls.ACCESS_TOKEN, new NodeMessages.AccessToken(id.value(), token), TIMEOUT);
    }

    @Override
    public List<String> log(SessionId id, int lines) throws IOException, InterruptedException {
        return callWithRetry(NodeCalls.LOG, new NodeMessages.Log(id.value(), lines), NodeMessages.Lines::lines);
    }

    @Override
    public List<String> changedOriginals(AppId app) throws IOException, InterruptedException {
        return new RemoteWrittenFiles(this).changedOriginals(app);
    }

    @Override
    public WrittenFiles writtenFiles() {
        return new RemoteWrittenFiles(this);
    }

    @Override
    public void drain(boolean on) throws IOException, InterruptedException {
        call(NodeCalls.DRAIN, new NodeMessages.Drain(on), TIMEOUT);
        neighbours.awaitShown(view -> showsDraining(view, on), GOSSIP_TIMEOUT);
    }

    private boolean showsDraining(View view, boolean on) {
        return view.others().values().stream()
                .filter(node -> !view.mayBeUnreachable(node.name()))
                .flatMap(node -> node.hint().stream())
                .filter(hint -> peerAddress.equals(RemoteNodes.addressOf(hint)))
                .allMatch(hint -> hint.facts().draining() == on);
    }

    @Override
    public Metadata change(Metadata.Change change) throws IOException, InterruptedException {
        NodeMessages.MetadataResponse response =
                call(NodeCalls.METADATA, NodeMessages.ChangeMetadata.of(change), TIMEOUT);
        String refused = response.refused();
        if (refused != null) throw new IllegalArgumentException(refused);
        return new Metadata(response.metadata());
    }

    @Override
    public ServiceStatus service(AppId app, long from) throws IOException, InterruptedException {
        return callAndDecode(
                NodeCalls.SERVICE,
                new NodeMessages.ServiceRequest(app.value(), from),
                TIMEOUT,
                NodeMessages.ServiceResponse::status);
    }

    @Override
    public List<Session> history(HistoryQuery query) throws IOException, InterruptedException {
        return callAndDecode(
                NodeCalls.HISTORY, HistoryMessages.Query.of(query), LEDGER_TIMEOUT, HistoryMessages.Found::sessions);
    }

    @Override
    public List<AuditLine> audit(AuditQuery query) throws IOException, InterruptedException {
        return callAndDecode(
                NodeCalls.AUDIT, AuditMessages.Query.of(query), LEDGER_TIMEOUT, AuditMessages.Found::lines);
    }

    @Override
    public FileUsers fileUsers(String known) throws IOException, InterruptedException {
        NodeMessages.FileUsersResponse response =
                call(NodeCalls.FILE_USERS, new NodeMessages.FileUsersRequest(known), USERS_FILE_TIMEOUT);
        return new FileUsers(response.digest(), new TreeMap<>(response.users()));
    }

    @Override
    public ClockReading clock() throws IOException, InterruptedException {
        NodeMessages.Clock clock = call(NodeCalls.CLOCK, new NodeMessages.Nothing(), TIMEOUT);
        return new ClockReading(clock.system(), clock.internal());
    }

    @Override
    public String account(UserId user) throws IOException, InterruptedException {
        return call(NodeCalls.ACCOUNT, new NodeMessages.AccountRequest(user.value()), TIMEOUT)
                .account();
    }

    @Override
    public <T> T api(Class<T> type) {
        return protocol.client(type, this);
    }
}
