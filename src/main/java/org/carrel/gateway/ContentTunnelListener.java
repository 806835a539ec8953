package org.carrel.gateway;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.util.Optional;
import org.carrel.gateway.routing.ClientIdentity;
import org.carrel.peer.transport.ContentTunnel;
import org.jspecify.annotations.Nullable;

/// Serves the connections that other nodes tunnel to this gateway. They need a socket of their own, because the
/// public listener would take them for connections from this machine, such as those of a trusted proxy. The socket
/// accepts only content keys, so a local user gains nothing by connecting to it.
final class ContentTunnelListener implements ContentTunnel.Listener, AutoCloseable {
    private final ServerBootstrap bootstrap;
    private @Nullable ChannelFuture bound;
    private boolean isClosed;

    ContentTunnelListener(ServerBootstrap bootstrap) {
        this.bootstrap = bootstrap.option(ChannelOption.AUTO_READ, true).childAttr(ClientIdentity.TUNNELED, true);
    }

    @Override
    public synchronized Optional<ChannelFuture> open() {
        if (isClosed) return Optional.empty();
        if (bound == null || bound.cause() != null) bound = bootstrap.bind(InetAddress.getLoopbackAddress(), 0);
        return Optional.of(bound);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (bound != null) bound.addListener(ChannelFutureListener.CLOSE);
        bound = null;
    }
}
