package org.carrel.config;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.size;

import java.time.Duration;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.Settings.Limits;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.visitor.VisitorLimits;

/// Declares the `limits` section.
final class LimitKeys {

    static final Setting<Void> LIMITS = Setting.of("limits", section())
            .scope(SettingScope.SHARED)
            .help("The limits of requests, connections and logs.");
    static final Setting<Long> HEAD_BYTES = LIMITS.declare("head-bytes", size(4 << 10, 256 << 10))
            .byDefault((long) Limits.DEFAULT.headBytes())
            .help("The maximum size of a request line and its headers. Carrel rejects larger requests with"
                    + " status 431.");
    static final Setting<Integer> HEADERS = LIMITS.declare("headers", number(10, 1_000))
            .byDefault(Limits.DEFAULT.headers())
            .help("The maximum number of headers in a request.");
    static final Setting<Duration> HEAD_TIMEOUT = LIMITS.declare(
                    "head-timeout", duration(Duration.ofSeconds(1), Duration.ofMinutes(5)))
            .byDefault(Limits.DEFAULT.headTimeout())
            .help("The timeout for receiving all headers of a request.");
    static final Setting<Duration> BODY_SILENCE = LIMITS.declare(
                    "body-silence", duration(Duration.ofSeconds(1), Duration.ofDays(1)))
            .byDefault(Limits.DEFAULT.bodyIdleTimeout())
            .help("How long Carrel waits for the next byte of a request body.");
    static final Setting<Duration> ANSWER_SILENCE = LIMITS.declare(
                    "answer-silence", duration(Duration.ofSeconds(1), Duration.ofDays(1)))
            .byDefault(Limits.DEFAULT.responseIdleTimeout())
            .help("How long Carrel waits for the next byte of an app's response. The long default allows apps"
                    + " to use long polling.");
    static final Setting<Duration> CONNECT_TIMEOUT = LIMITS.declare(
                    "connect-timeout", duration(Duration.ofSeconds(1), Duration.ofMinutes(5)))
            .byDefault(Limits.DEFAULT.connectTimeout())
            .help("The timeout for connecting to a session.");
    static final Setting<Duration> KEEP_ALIVE = LIMITS.declare(
                    "keep-alive", duration(Duration.ofSeconds(1), Duration.ofHours(1)))
            .byDefault(Limits.DEFAULT.keepAlive())
            .help("How long an idle connection stays open between two requests.");
    static final Setting<Integer> CONNECTIONS = LIMITS.declare("connections", number(10, 1_000_000))
            .byDefault(Limits.DEFAULT.connections())
            .help("The maximum total number of client connections.");
    static final Setting<Integer> CONNECTIONS_PER_ADDRESS = LIMITS.declare(
                    "connections-per-address", number(1, 1_000_000))
            .byDefault(Limits.DEFAULT.connectionsPerAddress())
            .help("The maximum number of connections from one IP address.");
    static final Setting<Long> PAGE_BODY = LIMITS.declare("page-body", size(64 << 10, 64 << 20))
            .byDefault((long) Limits.DEFAULT.pageBodyBytes())
            .help("The maximum body size of a request to the portal or the REST API.");
    static final Setting<Long> WEBSOCKET_FRAME = LIMITS.declare("websocket-frame", size(64 << 10, 1 << 30))
            .byDefault((long) Limits.DEFAULT.websocketFrameBytes())
            .help("The maximum size of a WebSocket frame.");
    static final Setting<Long> LOG = LIMITS.declare("log", size(64 << 10, 1L << 40))
            .byDefault(Limits.DEFAULT.logBytes())
            .help("The size at which Carrel rotates a session's log.");
    static final Setting<Long> DISK_RESERVE = LIMITS.declare("disk-reserve", size(0, 1L << 40))
            .byDefault(Limits.DEFAULT.diskReserveBytes())
            .scope(SettingScope.LOCAL)
            .help("The free disk space that a node must have to start a session.");
    static final Setting<Integer> VISITORS = LIMITS.declare("visitors", number(0, Visitors.MAX_VISITORS))
            .byDefault(VisitorLimits.DEFAULT.total())
            .help("The maximum number of concurrent [anonymous visitors](visitors.md), across all apps and"
                    + " nodes.");
    static final Setting<Integer> VISITORS_PER_ADDRESS = LIMITS.declare(
                    "visitors-per-address", number(1, Visitors.MAX_VISITORS))
            .byDefault(VisitorLimits.DEFAULT.perAddress())
            .help("The maximum number of concurrent visitors from one IPv4 address or one IPv6 /64 network.");

    private LimitKeys() {}
}
