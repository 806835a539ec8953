package org.carrel.web.rest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.fronts.service.FrontConnectionList;
import org.carrel.feature.fronts.service.FrontConnectionList.AtFront;
import org.carrel.feature.fronts.service.FrontConnectionList.AtReplica;
import org.carrel.feature.fronts.service.FrontConnectionList.State;
import org.carrel.session.access.FrontClient;

/// The connections of one fake node: a busy connection, a queued connection, and an R process whose client has
/// disconnected.
final class FakeConnections {
    private static final AppId ENGINE = new AppId("engine");
    private static final SessionId REPLICA = new SessionId("aaaaaaaaaaaaaaaa");
    private static final FrontClient ADA = new FrontClient("c1", "n1", "ada at 10.0.0.5:4001");
    private static final FrontClient BEN = new FrontClient("c2", "n1", "10.0.0.6:4002");

    private final List<AtReplica> processes = new ArrayList<>(List.of(
            process(4711, 60, OptionalDouble.of(99.96), Optional.of(ADA), false),
            process(4712, 7000, OptionalDouble.empty(), Optional.empty(), true)));

    private static AtReplica process(
            long pid, int seconds, OptionalDouble cpu, Optional<FrontClient> client, boolean left) {
        return new AtReplica(REPLICA, ENGINE, pid, Duration.ofSeconds(seconds), cpu, 50L << 20, 1, client, left);
    }

    FrontConnectionList present() {
        return new FrontConnectionList(
                List.of(
                        new AtFront(ADA, ENGINE, Duration.ofSeconds(61), State.BUSY, Optional.of(REPLICA), 2048, 32),
                        new AtFront(BEN, ENGINE, Duration.ofSeconds(2), State.WAITING, Optional.empty(), 0, 0)),
                processes);
    }

    boolean end(long pid) {
        return processes.removeIf(process -> process.pid() == pid);
    }
}
