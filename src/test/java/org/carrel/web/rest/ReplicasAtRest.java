package org.carrel.web.rest;

import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.HomeDesk.Answer;
import org.carrel.feature.homes.service.ReplicaDesk.Replica;
import org.carrel.feature.homes.service.ReplicaDesk.Returned;
import org.carrel.feature.homes.service.Replicas;
import org.carrel.support.FakeAgent;

/// There is a copy of ada's files on n8, and the machine they are on is dead.
final class ReplicasAtRest implements Replicas {
    private static final UserId ADA = new UserId("ada");
    private static final Kept ADAS = new Kept(
            new NodeName("n8"), new Replica(ADA, HomesAtRest.ADAS, FakeAgent.NOW.minusSeconds(60), "one file"));

    @Override
    public All all() {
        return new All(
                Map.of(ADA, List.of(ADAS)),
                Map.of(ADA, new Returned(ADA, new NodeName("n9"), FakeAgent.NOW, "from n9 2026-01-02 08.30")));
    }

    @Override
    public Answer<Kept> restore(Owner user) {
        return user.equals(ADA) ? new Answer.Done<>(ADAS) : new Answer.Refused<>("there is no copy");
    }
}
