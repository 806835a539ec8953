package org.carrel.server;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.cluster.FileUsers;
import org.carrel.cluster.Node;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.SharingAnswer;
import org.carrel.cluster.WrittenFiles;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.ClockReading;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.session.End;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.session.agent.Agent;

/// Implements [Node] for this node. It serves both local callers (the portal and session placement) and calls from
/// other nodes.
final class LocalNode implements Node {
    private static final int ACCOUNT_LOOKUP_TIMEOUT_SECONDS = 5;

    private final NodeContext node;
    private final Agent agent;
    private final SessionServices sessions;
    private final NodeProtocol protocol;

    LocalNode(NodeContext node, SessionServices sessions, NodeProtocol protocol) {
        this.node = node;
        this.agent = sessions.agent;
        this.sessions = sessions;
        this.protocol = protocol;
    }

    @Override
    public PlacementReply place(PlacementCall call) throws IOException, InterruptedException {
        return sessions.placementHandler.handle(call);
    }

    @Override
    public Optional<Session> stop(SessionId id, End because) throws InterruptedException {
        return agent.stop(id, because);
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws InterruptedException {
        return agent.extend(id, by);
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws InterruptedException {
        return agent.share(id, by, change);
    }

    @Override
    public void accessToken(SessionId id, String token) throws IOException {
        agent.updateAccessToken(id, token);
    }

    @Override
    public List<String> log(SessionId id, int lines) {
        List<String> present = agent.log(id, lines);
        return present.isEmpty() ? sessions.endedLogs.lastLines(id, lines) : present;
    }

    @Override
    public List<String> changedOriginals(AppId app) {
        return agent.changedOriginals(app);
    }

    @Override
    public WrittenFiles writtenFiles() {
        return agent.writtenFiles();
    }

    @Override
    public void drain(boolean on) throws InterruptedException {
        agent.drain(on);
    }

    @Override
    public Metadata change(Metadata.Change change) throws IOException {
        return agent.change(change);
    }

    @Override
    public ServiceStatus service(AppId app, long from) {
        return agent.service(app, from);
    }

    @Override
    public List<Session> history(HistoryQuery query) {
        return sessions.history.find(query);
    }

    @Override
    public List<AuditLine> audit(AuditQuery query) throws IOException {
        return node.audit.find(query);
    }

    @Override
    public FileUsers fileUsers(String known) throws IOException {
        return node.users.file.summarize(known);
    }

    @Override
    public ClockReading clock() {
        return new ClockReading(Instant.now(), node.time.instant());
    }

    @Override
    public String account(UserId user) throws IOException, InterruptedException {
        // Do not open a PAM session for a remote query.
        Directories plain = PrivilegedStartup.directories(node.settings).withPamService(Optional.empty());
        FutureTask<String> lookup = new FutureTask<>(() -> ProcessLauncher.describeAccount(plain, user));
        // Use a platform thread, because the C library may query a directory server and would pin a virtual thread's
        // carrier.
        Thread.ofPlatform().daemon().name("account-lookup").start(lookup);
        try {
            return lookup.get(ACCOUNT_LOOKUP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IOException("this node could not look up the Linux account of " + user, failed);
        }
    }

    @Override
    public <T> T api(Class<T> type) throws IOException {
        return node.extensions
                .find(type)
                .orElseThrow(() -> new IOException(
                        "this node has no " + protocol.describe(type) + ", or the node is still starting"));
    }
}
