package org.carrel.support;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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
import org.carrel.feature.backup.service.BackupService;
import org.carrel.feature.fronts.service.FrontConnectionList;
import org.carrel.feature.fronts.service.NodeConnections;
import org.carrel.feature.homes.service.HomeService;
import org.carrel.feature.homes.service.ReplicaService;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.publishing.service.PublishService;
import org.carrel.feature.usage.NodeLedger;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachineUsageRecords;

/// A node whose methods all fail as if the node were unreachable. A test overrides the methods that it needs.
public class FakeNode implements Node, NodeLedger, NodeConnections {
    private static IOException unreachable() {
        return new IOException("silent");
    }

    @Override
    public PlacementReply place(PlacementCall call) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public Optional<Session> stop(SessionId id, End because) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public List<Session> history(HistoryQuery query) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public void accessToken(SessionId id, String token) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public List<String> log(SessionId id, int lines) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public List<String> changedOriginals(AppId app) throws IOException {
        throw new IOException("the node does not know this call");
    }

    @Override
    public WrittenFiles writtenFiles() throws IOException {
        throw unreachable();
    }

    @Override
    public void drain(boolean on) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public Metadata change(Metadata.Change change) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public ServiceStatus service(AppId app, long from) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public FrontConnectionList connections() throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public boolean endConnection(long pid) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public List<AuditLine> audit(AuditQuery query) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public List<UsageLine> tally(UsageQuery query) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public MachineUsageRecords machines(Instant from, Instant until, List<FinishedRun> pushedRuns)
            throws IOException, InterruptedException {
        throw unreachable();
    }

    public HomeService homes() throws IOException {
        throw unreachable();
    }

    public ReplicaService replicas() throws IOException {
        throw unreachable();
    }

    public BackupService backup() throws IOException {
        throw unreachable();
    }

    public PublishService publishing() throws IOException {
        throw unreachable();
    }

    @Override
    public FileUsers fileUsers(String known) throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public ClockReading clock() throws IOException, InterruptedException {
        throw unreachable();
    }

    @Override
    public String account(UserId user) throws IOException, InterruptedException {
        throw unreachable();
    }

    public Pools pools() throws IOException {
        throw unreachable();
    }

    @Override
    public <T> T api(Class<T> type) throws IOException {
        if (type == HomeService.class) return type.cast(homes());
        if (type == ReplicaService.class) return type.cast(replicas());
        if (type == BackupService.class) return type.cast(backup());
        if (type == PublishService.class) return type.cast(publishing());
        return type.cast(type == Pools.class ? pools() : this);
    }
}
