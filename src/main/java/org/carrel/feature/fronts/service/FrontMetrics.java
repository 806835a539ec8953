package org.carrel.feature.fronts.service;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import org.carrel.domain.app.AppId;
import org.carrel.server.metrics.Metrics;

/// Registers the metrics of the TCP fronts for `/metrics`.
public final class FrontMetrics {
    private static final Duration[] LATENCY_BUCKETS = {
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

    private FrontMetrics() {}

    public static void bind(Metrics metrics, ChildProcessSupervisor children) {
        String name = "carrel_front_computations_ended";
        String help = "Number of R processes that this node terminated while they were serving a client";
        metrics.counter(name, help, Map.of("reason", "client-gone"), children::terminatedOnDisconnect);
        metrics.counter(name, help, Map.of("reason", "by-hand"), children::terminatedOnRequest);
    }

    public static void bind(Metrics metrics, AppId app, FrontCounts counts) {
        Map<String, String> labels = Map.of("app", app.value());
        metrics.gauge(
                "carrel_front_connections",
                "Number of client connections that are currently assigned to a service replica",
                labels,
                counts::open);
        metrics.gauge(
                "carrel_front_waiting", "Number of clients waiting for a service replica", labels, counts::waiting);
        metrics.counter(
                "carrel_front_served",
                "Number of client connections that were assigned to a service replica",
                labels,
                counts::served);
        metrics.counter(
                "carrel_front_elsewhere",
                "Number of times that a service replica did not accept a client",
                labels,
                counts::retries);
        metrics.counter(
                "carrel_front_refused_commands",
                "Number of client commands that were blocked",
                labels,
                counts::refusedCommands);
        metrics.counter("carrel_front_bytes_from_clients", "Bytes received", labels, counts::bytesFromClients);
        metrics.counter("carrel_front_bytes_to_clients", "Bytes sent", labels, counts::bytesToClients);
        counts.waitTimes = metrics.histogram(
                "carrel_front_wait",
                "Time that a client connection waits to be assigned to a service replica",
                labels,
                LATENCY_BUCKETS);
        counts.responseTimes = metrics.histogram(
                "carrel_front_answer",
                "Time between a request and the first byte of its response",
                labels,
                LATENCY_BUCKETS);
        for (FrontCloseReason reason : FrontCloseReason.values())
            metrics.counter(
                    "carrel_front_ended",
                    "Number of connections that ended or were rejected, by reason",
                    Map.of("app", app.value(), "reason", reason.name().toLowerCase(Locale.ROOT)),
                    () -> counts.closedCount(reason));
    }
}
