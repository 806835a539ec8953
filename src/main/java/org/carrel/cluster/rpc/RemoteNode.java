package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.carrel.auth.identity.FileUsers;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.cluster.Node;
import org.carrel.cluster.transport.PeerCalls;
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
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.feature.backup.service.RemoteBackup;
import org.carrel.feature.fronts.service.ConnectionWords;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.feature.homes.service.RemoteHomes;
import org.carrel.feature.homes.service.RemoteReplicas;
import org.carrel.feature.homes.service.ReplicaDesk;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.pools.service.RemotePools;
import org.carrel.feature.publishing.service.PublishDesk;
import org.carrel.feature.publishing.service.RemotePublishing;
import org.carrel.feature.usage.UsageWords;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.session.ServiceStatus;
import org.carrel.session.WrittenFiles;
import org.carrel.session.agent.Connections;
import org.carrel.session.sharing.SharingAnswer;

/// Another machine, asked through its door.
public final class RemoteNode implements Node {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /// Longer than any placement waits for one; it asks again.
    private static final Duration PLACE_PATIENCE = Duration.ofSeconds(3);
    private static final Duration USERS_FILE_TIMEOUT = Duration.ofSeconds(15);
private static final Duration LEDGER_PATIENCE = Duration.ofSeconds(10);

    private final NodeProtocol protocol;
private final PeerCalls calls;
    private final Neighbours neighbours;
    private final SocketAddress door;

    /// @param neighbours told of sessions that are heard of on the way
    public RemoteNode(NodeProtocol protocol, PeerCalls calls, Neighbours neighbours, SocketAddress door) { this.protocol = protocol;
        this.calls = calls;
        this.neighbours = neighbours;
        this.door = door;
    }

    public <Q, A> A call(NodeCall<Q, A> call, Q words, Duration patience) throws IOException, InterruptedException {
        return call.ask(calls, door, words, patience);
    }

    /// @param reading of the answer's words, which may make no sense
    public <Q, A, T> T ask(NodeCall<Q, A> call, Q words, Duration patience, Function<A, T> reading)
            throws IOException, InterruptedException {
        return read(call(call, words, patience), reading);
    }

    /// Concerns one session, which nobody else can answer for: a node that is just being started anew is waited for.
    private <Q, A, T> T ofSession(NodeCall<Q, A> call, Q words, Function<A, T> reading)
            throws IOException, InterruptedException {
        return read(call.askAgain(calls, door, words, PATIENCE), reading);
    }

    private <A, T> T read(A answer, Function<A, T> reading) throws IOException {
        try {
            return reading.apply(answer);
        } catch (IllegalArgumentException senseless) {
            throw new IOException("the node at " + door + " sent an invalid response", senseless);
        }
    }

    @Override
    public PlacementReply place(PlacementCall call) throws IOException, InterruptedException {
        PlacementReply reply = ask(
                NodeCalls.PLACE,
                PlaceWords.words(call),
                PLACE_PATIENCE,
                (PlaceWords.Answer answer) -> PlaceWords.reply(call, answer));
        session(reply).ifPresent(session -> neighbours.learn(door, session));
        return reply;
    }

    private static Optional<Session> session(PlacementReply reply) {
        if (!(reply instanceof PlacementReply.OfAgent(var answer))) return Optional.empty();
        return switch (answer) {
            case NodeAnswer.Granted(var session) -> Optional.of(session);
            case NodeAnswer.Existing(var session) -> Optional.of(session);
            case NodeAnswer.Report report -> report.holds();
            default -> Optional.empty();
        };
    }

    @Override
    public Optional<Session> stop(SessionId id, End because) throws IOException, InterruptedException {
        return ofSession(NodeCalls.STOP, new Words.Stop(id.value(), Wire.words(because)), RemoteNode::maybe);
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws IOException, InterruptedException {
        return ofSession(NodeCalls.EXTEND, new Words.Extend(id.value(), by.value()), RemoteNode::maybe);
    }

    private static Optional<Session> maybe(Words.MaybeSession said) {
        return Optional.ofNullable(said.session()).map(Wire::session);
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws IOException, InterruptedException {
        return ofSession(NodeCalls.SHARE, ShareWords.Call.of(id, by, change), ShareWords.Answer::answer);
    }

    @Override
    public void accessToken(SessionId id, String token) throws IOException, InterruptedException {
        call(NodeCalls.ACCESS_TOKEN, new Words.AccessToken(id.value(), token), PATIENCE);
    }

    @Override
    public List<String> log(SessionId id, int lines) throws IOException, InterruptedException {
        return ofSession(NodeCalls.LOG, new Words.Log(id.value(), lines), Words.Lines::lines);
    }

    @Override
    public WrittenFiles writtenFiles() {
        return new RemoteWrittenFiles(this);
    }

    @Override
    public void drain(boolean on) throws IOException, InterruptedException {
        call(NodeCalls.DRAIN, new Words.Drain(on), PATIENCE);
    }

    @Override
    public Metadata change(Metadata.Change change) throws IOException, InterruptedException {
        Words.MetadataNow now = call(NodeCalls.METADATA, Words.ChangeMetadata.of(change), PATIENCE);
        String refused = now.refused();
        if (refused != null) throw new IllegalArgumentException(refused);
        return new Metadata(now.metadata());
    }

    @Override
    public ServiceStatus service(AppId app, long from) throws IOException, InterruptedException {
        return ask(NodeCalls.SERVICE, new Words.AskService(app.value(), from), PATIENCE, Words.ServiceNow::status);
    }

    @Override
    public List<Session> history(HistoryQuery query) throws IOException, InterruptedException {
        return ask(NodeCalls.HISTORY, HistoryWords.Ask.of(query), LEDGER_PATIENCE, HistoryWords.Found::sessions);
    }

    @Override
    public List<AuditLine> audit(AuditQuery query) throws IOException, InterruptedException {
        return ask(NodeCalls.AUDIT, AuditWords.Ask.of(query), LEDGER_PATIENCE, AuditWords.Found::lines);
    }

    @Override
    public FileUsers fileUsers(String known) throws IOException, InterruptedException {
        Words.FileUsersNow now = call(NodeCalls.FILE_USERS, new Words.AskFileUsers(known), USERS_FILE_TIMEOUT);
        return new FileUsers(now.digest(), new TreeMap<>(now.users()));
    }

    @Override
    public ClockReading clock() throws IOException, InterruptedException {
        Words.Clock clock = call(NodeCalls.CLOCK, new Words.Nothing(), PATIENCE);
        return new ClockReading(clock.system(), clock.internal());
    }

    @Override
    public String account(UserId user) throws IOException, InterruptedException {
        return call(NodeCalls.ACCOUNT, new Words.AskAccount(user.value()), PATIENCE)
                .account();
    }

    @Override
    public <T> T api(Class<T> type) { return protocol.client(type, this);
    }
}
