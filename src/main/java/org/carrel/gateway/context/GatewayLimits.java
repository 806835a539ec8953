package org.carrel.gateway.context;

import static org.carrel.domain.Require.require;

import java.time.Duration;

/// All limits and timeouts of the gateway. Exceeding a limit produces a clear status or error page, never a hang.
public record GatewayLimits(Sizes sizes, Counts counts, Timeouts timeouts) {
    public static final GatewayLimits DEFAULT = new GatewayLimits(Sizes.DEFAULT, Counts.DEFAULT, Timeouts.DEFAULT);

    /// The size limits.
    /// @param headBytes the maximum size of a request or response head, from 1 KiB to 1 MiB (status 431)
    /// @param headFields the maximum number of headers in a request or response, from 10 to 10,000 (status 431)
    /// @param pageBodyBytes the maximum request body for pages and the API, except uploads (status 413)
    /// @param frameBytes the maximum payload of a WebSocket frame (close code 1009); frames are never buffered
    public record Sizes(int headBytes, int headFields, long pageBodyBytes, long frameBytes) {
        public static final Sizes DEFAULT = new Sizes(32 * 1024, 100, 1024 * 1024, 64L * 1024 * 1024);

        public Sizes {
            require(
                    headBytes >= 1024 && headBytes <= 1 << 20,
                    "the header size limit must be from 1 KiB to 1 MiB, not " + headBytes);
            require(
                    headFields >= 10 && headFields <= 10_000,
                    "the limit on the number of headers must be from 10 to 10,000, not " + headFields);
            require(pageBodyBytes >= 0, "the body size limit for portal requests must not be negative");
            require(frameBytes >= 125, "the WebSocket frame size limit must be at least 125 bytes");
        }
    }

    /// The limits on the numbers of connections and requests. A request that exceeds a concurrency limit gets
    /// status 503. HTTP/2 streams have the same limits, but usually wait instead of failing (see `StreamGate` and
    /// `UpstreamQueue`).
    /// @param connections the maximum number of client connections
    /// @param connectionsPerAddress the maximum number of connections from one address
    /// @param requestsPerConnection the number of requests after which a connection is closed gracefully
    /// @param concurrentPages the maximum number of requests handled concurrently on virtual threads
    /// @param eventStreams the maximum number of Carrel's own open event streams
    /// @param upstreamPerSession the maximum number of connections to a session, for each user and event loop
    /// @param idleUpstreamPerSession how many idle connections to a session are kept for reuse, for each user and
    ///     event loop
    public record Counts(
            int connections,
            int connectionsPerAddress,
            int requestsPerConnection,
            int concurrentPages,
            int eventStreams,
            int upstreamPerSession,
            int idleUpstreamPerSession) {
        public static final Counts DEFAULT = new Counts(32_768, 4_096, 100_000, 1_000, 8_192, 256, 64);

        public Counts {
            require(connections > 0 && connectionsPerAddress > 0, "the connection limits must be at least 1");
            require(requestsPerConnection > 0, "the limit on requests per connection must be at least 1");
            require(
                    concurrentPages > 0 && eventStreams >= 0,
                    "the limit on concurrent page requests must be at least 1,"
                            + " and the limit on event streams must be at least 0");
            require(
                    upstreamPerSession > 0 && idleUpstreamPerSession >= 0,
                    "the limit on connections per session must be at least 1,"
                            + " and the limit on idle connections must be at least 0");
        }
    }

    /// The inactivity timeouts. A transfer that makes progress is never aborted.
    ///
    /// The gateway checks the timeouts periodically. The interval is a quarter of the shortest timeout, but at
    /// least 20 ms and at most 1 s.
    /// @param head the maximum time from the first to the last byte of a request head (status 408)
    /// @param body the maximum pause in a request body (status 408)
    /// @param keepAlive the maximum idle time between requests
    /// @param connect the timeout for connecting to a session
    /// @param response the maximum pause in a session's response before an error page is shown. The value must
    ///     allow for long polls
    /// @param upstreamIdle how long an idle connection to a session is kept. The value must be below every app's
    ///     keep-alive timeout
    /// @param stall how long a client may go without reading any of the data that is waiting for it
    /// @param ping the idle time after which the gateway pings a WebSocket client. If the client stays silent for
    ///     two more such intervals, the gateway disconnects it
    /// @param recheck how often all connections are authorized again, even if no user or session has changed
    public record Timeouts(
            Duration head,
            Duration body,
            Duration keepAlive,
            Duration connect,
            Duration response,
            Duration upstreamIdle,
            Duration stall,
            Duration ping,
            Duration recheck) {
        public static final Timeouts DEFAULT = new Timeouts(
                Duration.ofSeconds(10),
                Duration.ofSeconds(60),
                Duration.ofSeconds(75),
                Duration.ofSeconds(5),
                Duration.ofHours(1),
                Duration.ofSeconds(20),
                Duration.ofMinutes(5),
                Duration.ofSeconds(30),
                Duration.ofSeconds(60));

        public Timeouts {
            require(
                    !shortest(head, body, keepAlive, connect, response, upstreamIdle, stall, ping, recheck)
                            .isZero(),
                    "every gateway timeout must be greater than 0");
        }

        public Duration precision() {
            long quarter = shortest(head, body, keepAlive, connect, response, upstreamIdle, stall, ping, recheck)
                            .toMillis()
                    / 4;
            return Duration.ofMillis(Math.clamp(quarter, 20, 1000));
        }

        private static Duration shortest(Duration... durations) {
            Duration shortest = durations[0];
            for (Duration duration : durations) if (duration.compareTo(shortest) < 0) shortest = duration;
            return shortest.isNegative() ? Duration.ZERO : shortest;
        }
    }
}
