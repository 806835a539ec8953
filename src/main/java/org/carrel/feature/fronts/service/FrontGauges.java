package org.carrel.feature.fronts.service;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.carrel.session.agent.ChildKeeper;
import org.carrel.domain.app.AppId;
import org.carrel.server.metrics.Metrics;

/// What the fronts count under their names in `/metrics`.
public final class FrontGauges {
    private static final Duration[] TIMES = {
        Duration.ofMillis(1),
        Duration.ofMillis(5),
        Duration.ofMillis(20),
        Duration.ofMillis(100),
        Duration.ofMillis(500),
        Duration.ofSeconds(2),
        Duration.ofSeconds(10),
        Duration.ofSeconds(60),
        Duration.ofMinutes(10)
    };

    private FrontGauges() {}

    public static void bind(Metrics metrics, ChildKeeper children) {
        String name = "carrel_front_computations_ended";
        String help = "Number of R processes that this node terminated while they were serving a client";
        metrics.counter(name, help, Map.of("reason", "client-gone"), children::ended);
        metrics.counter(name, help, Map.of("reason", "by-hand"), children::endedByHand);
    }

    public static void bind(Metrics metrics, AppId app, FrontCounts counts) {
        Map<String, String> of = Map.of("app", app.value());
        metrics.gauge(
                "carrel_front_connections",
                "Number of client connections that are currently assigned to a service replica",
                of,
                counts::open);
        metrics.gauge("carrel_front_waiting", "Number of clients waiting for a service replica", of, counts::waiting);
        metrics.counter(
                "carrel_front_served",
                "Number of client connections that were assigned to a service replica",
                of,
                counts::served);
        metrics.counter(
                "carrel_front_elsewhere",
                "Number of times that a service replica did not accept a client",
                of,
                counts::elsewhere);
        metrics.counter(
                "carrel_front_refused_commands",
                "Number of client commands that were blocked",
                of,
                counts::refusedCommands);
        metrics.counter("carrel_front_bytes_from_clients", "Bytes received", of, counts::fromClients);
        metrics.counter("carrel_front_bytes_to_clients", "Bytes sent", of, counts::toClients);
        counts.timedBy(
                metrics.times(
                        "carrel_front_wait",
                        "Time that a client connection waits to be assigned to a service replica",
                        of,
                        TIMES),
                metrics.times(
                        "carrel_front_answer", "Time between a request and the first byte of its response", of, TIMES));
        for (Ended why : Ended.values())
            metrics.counter(
                    "carrel_front_ended",
                    "Number of connections that ended or were rejected, by reason",
                    Map.of("app", app.value(), "reason", why.name().toLowerCase(Locale.ROOT)),
                    () -> counts.of(why));
    }
}
