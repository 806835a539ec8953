package org.carrel.feature.fronts.service;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/// How the ports of fronts are opened.
final class FrontPorts {
    /// what may wait on either side before the other is no longer read
    static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 512 * 1024);
    static final InetAddress EVERYWHERE = InetAddress.ofLiteral("::");
    private static final int BACKLOG = 1024;

    // a peer that is gone without a word is known after two minutes, and no middle box forgets a quiet one
    private static final int KEEP_IDLE_SECONDS = 60;
    private static final int KEEP_INTERVAL_SECONDS = 15;
    private static final int KEEP_TRIES = 4;

    private FrontPorts() {}

    /// @param address `EVERYWHERE` is IPv4 alone where there is no IPv6
    /// @param welcome adds handlers to each connection, on its event loop
    /// @throws IOException when the port is taken
    static Channel listen(EventLoopGroup group, boolean epoll, InetSocketAddress address, Consumer<Channel> welcome)
            throws IOException {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        welcome.accept(channel);
                    }
                });
        if (epoll)
            bootstrap
                    .childOption(EpollChannelOption.TCP_KEEPIDLE, KEEP_IDLE_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPINTVL, KEEP_INTERVAL_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPCNT, KEEP_TRIES);
        if (!address.getAddress().equals(EVERYWHERE)) return bind(bootstrap, address);
        try {
            return bind(bootstrap, address);
        } catch (IOException noVersion6) { // as in most containers
            return bind(bootstrap, new InetSocketAddress(InetAddress.ofLiteral("0.0.0.0"), address.getPort()));
        }
    }

    private static Channel bind(ServerBootstrap bootstrap, InetSocketAddress address) throws IOException {
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess())
            throw new IOException(
                    "could not listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
        return bound.channel();
    }
}
