package org.carrel.support;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.FileUsers;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.cluster.Node;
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
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.feature.fronts.service.NodeConnections;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.feature.homes.service.ReplicaDesk;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.publishing.service.PublishDesk;
import org.carrel.feature.usage.NodeLedger;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.session.ServiceStatus;
import org.carrel.session.WrittenFiles;
import org.carrel.session.agent.Connections;
import org.carrel.session.sharing.SharingAnswer;

/// A node that answers nothing but what a test overrides.
public class FakeNode implements Node, NodeLedger, NodeConnections {
    private static IOException silent() {
        return new IOException("silent");
    }

    @Override
    public PlacementReply place(PlacementCall call) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public Optional<Session> stop(SessionId id, End because) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public Optional<Session> extend(SessionId id, Owner by) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public SharingAnswer share(SessionId id, UserId by, SharingChange change) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public List<Session> history(HistoryQuery query) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public void accessToken(SessionId id, String token) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public List<String> log(SessionId id, int lines) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public WrittenFiles writtenFiles() throws IOException {
        throw silent();
    }

    @Override
    public void drain(boolean on) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public Metadata change(Metadata.Change change) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public ServiceStatus service(AppId app, long from) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public Connections connections() throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public boolean endConnection(long pid) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public List<AuditLine> audit(AuditQuery query) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public List<Tally.Line> tally(UsageQuery query) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public MachineFacts machines(Instant from, Instant until, List<Ran> told)
            throws IOException, InterruptedException {
        throw silent();
    }

    public HomeDesk homes() throws IOException {
        throw silent();
    }

    public ReplicaDesk replicas() throws IOException {
        throw silent();
    }

    public BackupDesk backup() throws IOException {
        throw silent();
    }

    public PublishDesk publishing() throws IOException {
        throw silent();
    }

    @Override
    public FileUsers fileUsers(String known) throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public ClockReading clock() throws IOException, InterruptedException {
        throw silent();
    }

    @Override
    public String account(UserId user) throws IOException, InterruptedException {
        throw silent();
    }

    public Pools pools() throws IOException {
        throw silent();
    }

@Override public <T> T api(Class<T> type) throws IOException {
if (type == HomeDesk.class) return type.cast(homes());
if (type == ReplicaDesk.class) return type.cast(replicas());
if (type == BackupDesk.class) return type.cast(backup());
if (type == PublishDesk.class) return type.cast(publishing());
return type.cast(type == Pools.class ? pools() : this);
}
}
