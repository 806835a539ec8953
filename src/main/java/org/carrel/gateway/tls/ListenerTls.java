package org.carrel.gateway.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.time.Duration;
import org.carrel.peer.transport.StreamSocketAdapter;

/// TLS operations on the gateway's client connections.
public final class ListenerTls {
    private ListenerTls() {}

    /// Enables TLS if the client starts with a TLS handshake. A plaintext connection stays unencrypted, so that the
    /// browser can be redirected to HTTPS.
    /// @param timeout the handshake timeout
    public static void offer(Channel channel, SslContext context, Duration timeout) {
        channel.pipeline().addLast(new TlsDetector(context, timeout));
    }

    /// Returns whether the connection uses TLS. The result is known once the first bytes have arrived.
    public static boolean isEncrypted(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /// Returns whether HTTP/2 was negotiated. The result is known once the first bytes after the handshake have
    /// arrived.
    public static boolean isHttp2(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls != null && ApplicationProtocolNames.HTTP_2.equals(tls.applicationProtocol());
    }

    /// Returns whether another process could continue this connection with only the socket. This requires a
    /// connection without TLS state and without buffered bytes.
    public static boolean isTransferable(Channel channel) {
        TlsDetector undecided = channel.pipeline().get(TlsDetector.class);
        return !isEncrypted(channel) && (undecided == null || undecided.isEmpty());
    }

    /// Shuts down the output after all pending writes. The client can still send.
    /// @return a future that completes when the shutdown has been sent
    public static Future<?> finishOutput(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) return StreamSocketAdapter.endOutput(channel);
        Promise<Void> ended = channel.eventLoop().newPromise();
        channel.flush(); // Closing the TLS engine discards data that is not yet encrypted.
        tls.closeOutbound()
                .addListener(_ -> StreamSocketAdapter.endOutput(channel).addListener(_ -> ended.trySuccess(null)));
        return ended;
    }

    private static final class TlsDetector extends OptionalSslHandler {
        private final Duration timeout;

        TlsDetector(SslContext context, Duration timeout) {
            super(context);
            this.timeout = timeout;
        }

        boolean isEmpty() {
            return actualReadableBytes() == 0;
        }

        @Override
        protected SslHandler newSslHandler(ChannelHandlerContext at, SslContext context) {
            SslHandler handler = super.newSslHandler(at, context);
            handler.setHandshakeTimeoutMillis(timeout.toMillis());
            return handler;
        }
    }
}
