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

/// Opens the listening sockets of TCP fronts.
final class FrontPorts {
    /// The write buffer limits for a forwarded connection. When the receiver's buffer is full, Carrel pauses
    /// reading from the sender.
    static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 * 1024, 512 * 1024);
    static final InetAddress WILDCARD_ADDRESS = InetAddress.ofLiteral("::");
    private static final int BACKLOG = 1024;

    // TCP keepalive detects a dead client within two minutes, and stops firewalls from dropping idle connections.
    private static final int KEEP_IDLE_SECONDS = 60;
    private static final int KEEP_INTERVAL_SECONDS = 15;
    private static final int KEEP_TRIES = 4;

    private FrontPorts() {}

    /// Opens a listening socket.
    /// @param address the address to bind; `WILDCARD_ADDRESS` falls back to IPv4 if IPv6 is unavailable
    /// @param initializer adds the handlers to each new connection, on its event loop
    /// @throws IOException if the port is in use
    static Channel listen(EventLoopGroup group, boolean epoll, InetSocketAddress address, Consumer<Channel> initializer)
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
                        initializer.accept(channel);
                    }
                });
        if (epoll)
            bootstrap
                    .childOption(EpollChannelOption.TCP_KEEPIDLE, KEEP_IDLE_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPINTVL, KEEP_INTERVAL_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPCNT, KEEP_TRIES);
        if (!address.getAddress().equals(WILDCARD_ADDRESS)) return bind(bootstrap, address);
        try {
            return bind(bootstrap, address);
        } catch (IOException noIpv6) { // Most containers have no IPv6.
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
