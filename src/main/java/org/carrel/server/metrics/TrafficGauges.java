package org.carrel.server.metrics;

import java.util.Locale;
import java.util.Map;
import org.carrel.gateway.context.CountingMetrics;
import org.carrel.gateway.context.GatewayMetrics.Refusal;

/// Registers the gateway's counters in `/metrics`.
public final class TrafficGauges {
    private TrafficGauges() {}

    public static void bind(CountingMetrics traffic, Metrics metrics) {
        for (int hundreds = 1; hundreds <= 5; hundreds++) {
            int of = hundreds;
            metrics.counter(
                    "carrel_http_answers",
                    "Number of HTTP responses, by status class",
                    Map.of("class", of + "xx"),
                    () -> traffic.responses(of));
        }
        metrics.counter("carrel_bytes_from_clients", "Bytes received", Map.of(), traffic::bytesFromClients);
        metrics.counter("carrel_bytes_to_clients", "Bytes sent", Map.of(), traffic::bytesToClients);
        metrics.gauge("carrel_connections", "Number of open client connections", Map.of(), traffic::openConnections);
        metrics.gauge("carrel_websockets", "Number of open WebSocket connections", Map.of(), traffic::openWebSockets);
        metrics.counter(
                "carrel_upstream_retries",
                "Number of requests that were retried on a new connection",
                Map.of(),
                traffic::retries);
        for (Refusal reason : Refusal.values())
            metrics.counter(
                    "carrel_refusals",
                    "Number of requests that were rejected",
                    Map.of("reason", reason.name().toLowerCase(Locale.ROOT)),
                    () -> traffic.refusals(reason));
    }
}
