package org.carrel.feature.fronts.service;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import org.carrel.cluster.rpc.Wire;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.session.access.FrontClient;
import org.carrel.session.agent.Connections;
import org.carrel.session.agent.Connections.AtCopy;
import org.carrel.session.agent.Connections.AtFront;
import org.jspecify.annotations.Nullable;

/// The calls about connections of fronts, as JSON.
public final class ConnectionWords {
    private ConnectionWords() {}

    public record End(long pid) {}

    public record Ended(boolean found) {}

    public record Answer(List<Front> fronts, List<Copy> copies) {
        public Answer {
            Wire.must(fronts, "fronts");
            Wire.must(copies, "copies");
        }

        public static Answer of(Connections seen) {
            return new Answer(
                    seen.fronts().stream().map(Front::of).toList(),
                    seen.copies().stream().map(Copy::of).toList());
        }

        public Connections connections() {
            return new Connections(
                    fronts.stream().limit(Connections.MOST).map(Front::front).toList(),
                    copies.stream().limit(Connections.MOST).map(Copy::copy).toList());
        }
    }

    record Front(
            FrontClient client,
            String app,
            long ageMillis,
            String state,
            @Nullable String session,
            long received,
            long sent) {
        Front {
            Wire.must(client, "client");
            Wire.must(app, "app");
            Wire.must(state, "state");
        }

        static Front of(AtFront one) {
            return new Front(
                    one.client(),
                    one.app().value(),
                    one.age().toMillis(),
                    one.state().word(),
                    one.session().map(SessionId::value).orElse(null),
                    one.received(),
                    one.sent());
        }

        AtFront front() {
            return new AtFront(
                    client,
                    new AppId(app),
                    Duration.ofMillis(ageMillis),
                    Connections.State.valueOf(state.toUpperCase(Locale.ROOT)),
                    Optional.ofNullable(session).map(SessionId::new),
                    received,
                    sent);
        }
    }

    record Copy(
            String session,
            String app,
            long pid,
            long ageMillis,
            @Nullable Double cpuPercent,
            long memoryBytes,
            int processes,
            @Nullable FrontClient client,
            boolean left) {
        Copy {
            Wire.must(session, "session");
            Wire.must(app, "app");
        }

        static Copy of(AtCopy one) {
            return new Copy(
                    one.session().value(),
                    one.app().value(),
                    one.pid(),
                    one.age().toMillis(),
                    one.cpuPercent().isPresent() ? one.cpuPercent().getAsDouble() : null,
                    one.memoryBytes(),
                    one.processes(),
                    one.client().orElse(null),
                    one.left());
        }

        AtCopy copy() {
            return new AtCopy(
                    new SessionId(session),
                    new AppId(app),
                    pid,
                    Duration.ofMillis(ageMillis),
                    cpuPercent == null ? OptionalDouble.empty() : OptionalDouble.of(cpuPercent),
                    memoryBytes,
                    processes,
                    Optional.ofNullable(client),
                    left);
        }
    }
}
