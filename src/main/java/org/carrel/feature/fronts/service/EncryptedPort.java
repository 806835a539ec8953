package org.carrel.feature.fronts.service;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.carrel.domain.app.FrontRules;
import org.carrel.auth.identity.ClientLogins;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A port of a front for everybody who isn't trusted by address: TLS, and a proof before anything else.
final class EncryptedPort implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(EncryptedPort.class);

    private final Front front;
    private final ClientLogins clientLogins;
    private final Encryption encryption;
    private final PendingLogins pendingLogins = new PendingLogins();
    private final Channel listener;

    /// @throws IOException when the port is taken
    EncryptedPort(
            Front front,
            FrontRules.Encrypted rules,
            Encryption encryption,
            ClientLogins clientLogins,
            EventLoopGroup group,
            boolean epoll)
            throws IOException {
        this.front = front;
        this.clientLogins = clientLogins;
        this.encryption = encryption;
        this.listener = FrontPorts.listen(
                group, epoll, new InetSocketAddress(FrontPorts.EVERYWHERE, rules.port()), this::welcome);
        log.info("front listening app={} address={} encrypted=true", front.app(), listener.localAddress());
    }

    private void welcome(Channel channel) {
        InetSocketAddress from = (InetSocketAddress) channel.remoteAddress();
        if (from == null) {
            channel.close();
            return;
        }
        pendingLogins.enter(channel);
        SslHandler tls = encryption.context().newHandler(channel.alloc());
        tls.setHandshakeTimeoutMillis(Login.HANDSHAKE_PATIENCE.toMillis());
        channel.pipeline().addLast(tls, new Login(front, clientLogins, from, () -> pendingLogins.leave(channel)));
    }

    /// Now and then.
    void look() {
        encryption.look();
    }

    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        pendingLogins.close();
    }
}
