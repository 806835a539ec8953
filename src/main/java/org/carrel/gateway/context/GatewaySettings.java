package org.carrel.gateway.context;

import static org.carrel.domain.Require.require;

import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.domain.machine.AddressRange;

/// The configuration of a `Gateway`.
/// @param listen the addresses to listen on; port 0 selects a free port
/// @param drainDeadline how long requests in progress may continue after `close`
/// @param trustedProxies the only addresses from which `X-Forwarded-For`, `-Proto` and `-Host` are trusted
/// @param tls supplies the TLS context for each new connection; if empty, only plain HTTP is served
/// @param eventLoops the number of I/O threads, from 1 to 64
/// @param nativeEpoll whether to use native epoll if it is available
/// @param local the path of the node's local socket, which requires native epoll
public record GatewaySettings(
        List<InetSocketAddress> listen,
        GatewayLimits limits,
        Duration drainDeadline,
        List<AddressRange> trustedProxies,
        Optional<Supplier<SslContext>> tls,
        int eventLoops,
        boolean nativeEpoll,
        Optional<Path> local) {
    public GatewaySettings {
        require(!listen.isEmpty(), "the gateway needs at least one address to listen on");
        require(
                eventLoops >= 1 && eventLoops <= 64,
                "the number of event loops must be from 1 to 64, not " + eventLoops);
        require(!drainDeadline.isNegative(), "the timeout for draining connections must not be negative");
        listen = List.copyOf(listen);
        trustedProxies = List.copyOf(trustedProxies);
    }

    public static GatewaySettings on(InetSocketAddress address) {
        int cores = Math.clamp(Runtime.getRuntime().availableProcessors(), 1, 64);
        return new GatewaySettings(
                List.of(address),
                GatewayLimits.DEFAULT,
                Duration.ofSeconds(10),
                List.of(),
                Optional.empty(),
                cores,
                true,
                Optional.empty());
    }

    public GatewaySettings with(boolean epoll) {
        return new GatewaySettings(listen, limits, drainDeadline, trustedProxies, tls, eventLoops, epoll, local);
    }

    public GatewaySettings with(GatewayLimits other) {
        return new GatewaySettings(listen, other, drainDeadline, trustedProxies, tls, eventLoops, nativeEpoll, local);
    }

    public GatewaySettings with(Path other) {
        return new GatewaySettings(
                listen, limits, drainDeadline, trustedProxies, tls, eventLoops, nativeEpoll, Optional.of(other));
    }

    public GatewaySettings with(Supplier<SslContext> context) {
        return new GatewaySettings(
                listen, limits, drainDeadline, trustedProxies, Optional.of(context), eventLoops, nativeEpoll, local);
    }
}
