package org.carrel.server;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.ChildGauge;
import org.carrel.session.agent.ChildKeeper;
import org.carrel.session.agent.EndedLogs;
import org.carrel.auth.file.UsersFile;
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
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.fronts.service.Fronts;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.base.audit.AuditLog;
import org.carrel.session.history.SessionHistory;
import org.carrel.feature.usage.SessionLedger;
import org.carrel.session.placement.NodeAnswers;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.session.agent.Connections;
import org.carrel.auth.identity.FileUsers;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.cluster.Node;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.publishing.service.PublishDesk;
import org.carrel.feature.homes.service.ReplicaDesk;
import org.carrel.session.ServiceStatus;
import org.carrel.session.sharing.SharingAnswer;
import org.carrel.session.WrittenFiles;

/// This machine, as its own pages and placements ask it, and other nodes through the door. Its fronts, homes and pools
/// ask other nodes themselves, so they open later, and are said here then.
final class LocalNode implements Node {
    private static final int ACCOUNT_SECONDS = 5;

    private final Agent agent;
    private final NodeAnswers placing;
    private final SessionLedger ledger;
    private final SessionHistory history;
    private final AuditLog audit;
    private final InstantSource time;
    private final EndedLogs endedLogs;
    private volatile Optional<FrontParts> fronts = Optional.empty();
    private volatile Optional<HomeDesk> homes = Optional.empty();
    private volatile Optional<ReplicaDesk> replicas = Optional.empty();
    private volatile Optional<BackupDesk> backup = Optional.empty();
    private volatile Optional<PublishDesk> publishing = Optional.empty();
    private volatile Optional<Pools> pools = Optional.empty();
    private volatile Optional<UsersFile> usersFile = Optional.empty();
    private volatile Optional<Directories> directories = Optional.empty();

    private record FrontParts(Fronts fronts, ChildKeeper children, ChildGauge gauge) {}

    LocalNode(
            Agent agent,
            NodeAnswers placing,
            SessionLedger ledger,
            SessionHistory history,
            AuditLog audit,
            EndedLogs endedLogs,
            InstantSource time) {
        this.time = time;
        this.agent = agent;
        this.placing = placing;
        this.ledger = ledger;
        this.history = history;
        this.audit = audit;
        this.endedLogs = endedLogs;
    }

    void serves(Fronts opened, ChildKeeper children) {
        fronts = Optional.of(new FrontParts(opened, children, children.gauge()));
    }

    void serves(HomeDesk opened) {
        homes = Optional.of(opened);
    }

    void serves(ReplicaDesk opened) {
        replicas = Optional.of(opened);
    }

    void serves(BackupDesk opened) {
        backup = Optional.of(opened);
    }

    void serves(PublishDesk opened) {
        publishing = Optional.of(opened);
    }

    void serves(UsersFile opened) {
        usersFile = Optional.of(opened);
    }

    void serves(Directories ofSessions) {
        directories = Optional.of(ofSessions);
    }

    void serves(Pools opened) {
        pools = Optional.of(opened);
    }

    private static <T> T there(Optional<T> part, String what) throws IOException {
        return part.orElseThrow(() -> new IOException("this node has no " + what + ", or the node is still starting"));
    }

    @Override
    public PlacementReply place(PlacementCall call) throws IOException, InterruptedException {
        return placing.answer(call);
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
        agent.accessToken(id, token);
    }

    @Override
    public List<String> log(SessionId id, int lines) {
        List<String> present = agent.log(id, lines);
        return present.isEmpty() ? endedLogs.last(id, lines) : present;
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
    public Connections connections() throws IOException, InterruptedException {
        FrontParts parts = there(fronts, "fronts");
        return new Connections(parts.fronts().present(), parts.gauge().present());
    }

    @Override
    public boolean endConnection(long pid) throws IOException {
        return there(fronts, "fronts").children().end(pid);
    }

    @Override
    public List<Session> history(HistoryQuery query) {
        return history.find(query);
    }

    @Override
    public List<AuditLine> audit(AuditQuery query) throws IOException {
        return audit.find(query);
    }

    @Override
    public List<Tally.Line> usage(UsageQuery query) throws IOException {
        return ledger.tally(query);
    }

    @Override
    public MachineFacts rentedMachines(Instant from, Instant until, List<Ran> told) throws IOException {
        return ledger.machines(from, until, told);
    }

    @Override
    public HomeDesk homes() throws IOException {
        return there(homes, "local home directories");
    }

    @Override
    public ReplicaDesk replicas() throws IOException {
        return there(replicas, "replicas of home directories");
    }

    @Override
    public BackupDesk backup() throws IOException {
        return there(backup, "backup");
    }

    @Override
    public PublishDesk publishing() throws IOException {
        return there(publishing, "published apps");
    }

    @Override
    public FileUsers fileUsers(String known) throws IOException {
        return there(usersFile, "users file").told(known);
    }

    @Override
    public ClockReading clock() {
        return new ClockReading(Instant.now(), time.instant());
    }

    @Override
    public String account(UserId user) throws IOException, InterruptedException {
        // no session of PAM is opened for a question from afar
        Directories plain = there(directories, "accounts").withPamService(Optional.empty());
        FutureTask<String> lookup = new FutureTask<>(() -> ProcessLauncher.account(plain, user));
        // the C library may ask a directory, and would keep a virtual thread's carrier meanwhile
        Thread.ofPlatform().daemon().name("account-lookup").start(lookup);
        try {
            return lookup.get(ACCOUNT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            throw new IOException("this node could not look up the Linux account of " + user, failed);
        }
    }

    @Override
    public Pools pools() throws IOException {
        return there(pools, "pools");
    }
}
