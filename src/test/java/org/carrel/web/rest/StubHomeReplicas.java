package org.carrel.web.rest;

import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeService.Answer;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.carrel.feature.homes.service.ReplicaService.Returned;
import org.carrel.feature.homes.service.Replicas;
import org.carrel.support.FakeAgent;

/// A stub that reports a replica of ada's home directory on n8, and allows restoring it as if the home node were down.
final class StubHomeReplicas implements Replicas {
    private static final UserId ADA = new UserId("ada");
    private static final LocatedReplica ADA_REPLICA = new LocatedReplica(
            new NodeName("n8"),
            new Replica(ADA, StubHomeService.ADA_HOME_NODE, FakeAgent.NOW.minusSeconds(60), "one file"));

    @Override
    public Listing all() {
        return new Listing(
                Map.of(ADA, List.of(ADA_REPLICA)),
                Map.of(ADA, new Returned(ADA, new NodeName("n9"), FakeAgent.NOW, "from n9 2026-01-02 08.30")),
                List.of());
    }

    @Override
    public Listing of(Owner user) {
        return user.equals(ADA) ? all() : new Listing(Map.of(), Map.of(), List.of());
    }

    @Override
    public Answer<LocatedReplica> restore(Owner user) {
        return user.equals(ADA) ? new Answer.Done<>(ADA_REPLICA) : new Answer.Refused<>("there is no copy");
    }
}
