package org.carrel.web.rest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.session.agent.Connections;
import org.carrel.session.agent.Connections.AtCopy;
import org.carrel.session.agent.Connections.AtFront;
import org.carrel.session.agent.Connections.State;
import org.carrel.session.access.FrontClient;

/// One node with three connections: a busy one, one in line, and an R that was left by its client.
final class FakeConnections {
    private static final AppId ENGINE = new AppId("engine");
    private static final SessionId COPY = new SessionId("aaaaaaaaaaaaaaaa");
    private static final FrontClient ADA = new FrontClient("c1", "n1", "ada at 10.0.0.5:4001");
    private static final FrontClient BEN = new FrontClient("c2", "n1", "10.0.0.6:4002");

    private final List<AtCopy> copies = new ArrayList<>(List.of(
            copy(4711, 60, OptionalDouble.of(99.96), Optional.of(ADA), false),
            copy(4712, 7000, OptionalDouble.empty(), Optional.empty(), true)));

    private static AtCopy copy(long pid, int seconds, OptionalDouble cpu, Optional<FrontClient> client, boolean left) {
        return new AtCopy(COPY, ENGINE, pid, Duration.ofSeconds(seconds), cpu, 50L << 20, 1, client, left);
    }

    Connections present() {
        return new Connections(
                List.of(
                        new AtFront(ADA, ENGINE, Duration.ofSeconds(61), State.BUSY, Optional.of(COPY), 2048, 32),
                        new AtFront(BEN, ENGINE, Duration.ofSeconds(2), State.WAITING, Optional.empty(), 0, 0)),
                copies);
    }

    boolean end(long pid) {
        return copies.removeIf(copy -> copy.pid() == pid);
    }
}
