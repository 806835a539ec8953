package org.carrel.gateway;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.NotYetConnectedException;
import javax.net.ssl.SSLException;
import org.carrel.gateway.GatewayMetrics.Refusal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts and logs what goes wrong with clients, in whichever version of HTTP.
final class ClientFaults {
    private static final Logger log = LoggerFactory.getLogger(ClientFaults.class);

    private ClientFaults() {}

    static void refused(Loop loop, InetAddress from, int status, String why) {
        loop.parts.metrics.refused(Refusal.of(status));
        log.info("request refused status={} why=\"{}\" from={}", status, why, from.getHostAddress());
    }

    static void hungUpOn(Loop loop, InetAddress from, Http2Exception why) {
        loop.parts.metrics.refused(why.error() == Http2Error.ENHANCE_YOUR_CALM ? Refusal.LIMIT : Refusal.MALFORMED);
        log.info(
                "connection refused error={} why=\"{}\" from={}", why.error(), why.getMessage(), from.getHostAddress());
    }

    static void broke(Loop loop, InetAddress from, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException failed) {
            loop.parts.metrics.refused(Refusal.TLS);
            log.debug("handshake failed from={} why=\"{}\"", from.getHostAddress(), failed.getMessage());
            return;
        }
        // a reset between two looks at a socket shows as "not connected"
        if (!(cause instanceof IOException || cause instanceof NotYetConnectedException))
            log.error("client connection failed from={}", from.getHostAddress(), cause);
    }
}
