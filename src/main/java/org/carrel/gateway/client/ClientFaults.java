package org.carrel.gateway.client;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.NotYetConnectedException;
import javax.net.ssl.SSLException;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts and logs client errors for both HTTP/1.1 and HTTP/2.
final class ClientFaults {
    private static final Logger log = LoggerFactory.getLogger(ClientFaults.class);

    private ClientFaults() {}

    static void recordRefusal(EventLoopContext loop, InetAddress from, int status, String reason) {
        loop.parts.metrics.countRefusal(Refusal.of(status));
        log.info("request refused status={} reason=\"{}\" from={}", status, reason, from.getHostAddress());
    }

    static void recordHttp2Error(EventLoopContext loop, InetAddress from, Http2Exception reason) {
        loop.parts.metrics.countRefusal(
                reason.error() == Http2Error.ENHANCE_YOUR_CALM ? Refusal.LIMIT : Refusal.MALFORMED);
        log.info(
                "connection refused error={} reason=\"{}\" from={}",
                reason.error(),
                reason.getMessage(),
                from.getHostAddress());
    }

    static void recordFailure(EventLoopContext loop, InetAddress from, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException failed) {
            loop.parts.metrics.countRefusal(Refusal.TLS);
            log.debug("handshake failed from={} reason=\"{}\"", from.getHostAddress(), failed.getMessage());
            return;
        }
        // A connection reset between two socket operations appears as "not connected".
        if (!(cause instanceof IOException || cause instanceof NotYetConnectedException))
            log.error("client connection failed from={}", from.getHostAddress(), cause);
    }
}
