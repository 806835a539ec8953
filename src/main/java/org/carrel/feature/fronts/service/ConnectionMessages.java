package org.carrel.feature.fronts.service;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.fronts.service.FrontConnectionList.AtFront;
import org.carrel.feature.fronts.service.FrontConnectionList.AtReplica;
import org.carrel.session.access.FrontClient;
import org.jspecify.annotations.Nullable;

/// The JSON messages for listing and closing the TCP front connections on another node.
@RequiredFields
public final class ConnectionMessages {
    private ConnectionMessages() {}

    public record End(long pid) {}

    public record Ended(boolean found) {}

    public record Answer(List<Front> fronts, List<Copy> copies) {
        public static Answer of(FrontConnectionList seen) {
            return new Answer(
                    seen.fronts().stream().map(Front::of).toList(),
                    seen.copies().stream().map(Copy::of).toList());
        }

        public FrontConnectionList connections() {
            return new FrontConnectionList(
                    fronts.stream()
                            .limit(FrontConnectionList.MAX_LISTED)
                            .map(Front::front)
                            .toList(),
                    copies.stream()
                            .limit(FrontConnectionList.MAX_LISTED)
                            .map(Copy::copy)
                            .toList());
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
                    FrontConnectionList.State.valueOf(state.toUpperCase(Locale.ROOT)),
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
        static Copy of(AtReplica one) {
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

        AtReplica copy() {
            return new AtReplica(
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
