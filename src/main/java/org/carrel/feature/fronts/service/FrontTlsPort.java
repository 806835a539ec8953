package org.carrel.feature.fronts.service;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.carrel.auth.identity.ClientLogins;
import org.carrel.domain.app.FrontRules;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS port of a TCP front, for clients that are not trusted by IP address. Clients must authenticate first.
final class FrontTlsPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FrontTlsPort.class);

    private final Front front;
    private final ClientLogins clientLogins;
    private final FrontTlsContext encryption;
    private final PendingLogins pendingLogins = new PendingLogins();
    private final Channel listener;

    /// @throws IOException if the port is in use
    FrontTlsPort(
            Front front,
            FrontRules.Encrypted rules,
            FrontTlsContext encryption,
            ClientLogins clientLogins,
            EventLoopGroup group,
            boolean epoll)
            throws IOException {
        this.front = front;
        this.clientLogins = clientLogins;
        this.encryption = encryption;
        this.listener = FrontPorts.listen(
                group, epoll, new InetSocketAddress(FrontPorts.WILDCARD_ADDRESS, rules.port()), this::accept);
        log.info("front listening app={} address={} encrypted=true", front.app(), listener.localAddress());
    }

    private void accept(Channel channel) {
        InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
        if (from == null) {
            channel.close();
            return;
        }
        pendingLogins.add(channel);
        SslHandler tls = encryption.context().newHandler(channel.alloc());
        tls.setHandshakeTimeoutMillis(FrontLoginHandler.HANDSHAKE_TIMEOUT.toMillis());
        channel.pipeline()
                .addLast(tls, new FrontLoginHandler(front, clientLogins, from, () -> pendingLogins.remove(channel)));
    }

    /// Reloads the certificates if they have changed. Must be called periodically.
    void reloadCertificates() {
        encryption.reloadIfChanged();
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        pendingLogins.close();
    }
}
