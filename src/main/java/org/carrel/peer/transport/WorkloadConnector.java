package org.carrel.peer.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.ServerGreeting;
import org.carrel.session.access.SocketOwner;
import org.jspecify.annotations.Nullable;

/// Connects to a workload on this node. It retries briefly while the workload's backlog is full, and disconnects if
/// another user owns the socket. If the workload sends a greeting, the connection is complete only once the greeting
/// has arrived. Reading stays disabled until the caller enables it.
final class WorkloadConnector {
    private static final int MAX_RETRIES = 8;
    private static final long RETRY_DELAY_MILLIS = 50;

    /// Receives the result. Exactly one method is called, on the event loop.
    interface Callback {
        /// @param initialData the data already received from the workload, which the callback must release
        void onConnected(Channel workload, ByteBuf initialData);

        /// Called if the workload has reached its connection limit.
        void onFull();

        /// Called if another user owns the socket.
        /// @param actualOwner the user who owns the socket
        void onWrongOwner(String actualOwner);

        void onFailure(Throwable cause);
    }

    private final boolean epoll;
    private final EventLoop loop;
    private final Endpoint endpoint;
    private final Optional<SocketOwner> owner;
    private final Optional<ServerGreeting> greeted;
    private final ConnectionLimiters connectionLimiters;
    private final Duration timeout;

    WorkloadConnector(
            boolean epoll,
            EventLoop loop,
            Endpoint endpoint,
            Optional<SocketOwner> owner,
            Optional<ServerGreeting> greeted,
            ConnectionLimiters connectionLimiters,
            Duration timeout) {
        this.greeted = greeted;
        this.connectionLimiters = connectionLimiters;
        this.epoll = epoll;
        this.loop = loop;
        this.endpoint = endpoint;
        this.owner = owner;
        this.timeout = timeout;
    }

    void dial(Callback callback) {
        if (greeted.isEmpty()) connect(MAX_RETRIES, callback);
        else if (!connectionLimiters.tryAcquire(endpoint, greeted.get().connections())) callback.onFull();
        else
            connectionLimiters.enqueueConnect(
                    endpoint,
                    () -> loop.execute(() -> connect(
                            MAX_RETRIES, new WorkloadGreeting(connectionLimiters, endpoint, greeted.get(), callback))));
    }

    private void connect(int triesLeft, Callback callback) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .handler(new ChannelInboundHandlerAdapter())
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis());
        ChannelFuture connecting = switch (endpoint) {
            case Endpoint.Tcp(int port) ->
                bootstrap
                        .channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            case Endpoint.Unix(String path) ->
                bootstrap
                        .channel(epoll ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class)
                        .connect(epoll ? new DomainSocketAddress(path) : UnixDomainSocketAddress.of(path));
        };
        connecting.addListener(done -> {
            if (done.isSuccess()) checkOwner(connecting.channel(), callback);
            else if (isBacklogFull(done.cause()) && triesLeft > 0)
                loop.schedule(() -> connect(triesLeft - 1, callback), RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS);
            else callback.onFailure(done.cause());
        });
    }

    private void checkOwner(Channel workload, Callback callback) {
        Optional<String> unexpectedOwner = owner.flatMap(expected -> unexpectedOwner(workload, expected));
        if (unexpectedOwner.isEmpty()) callback.onConnected(workload, Unpooled.EMPTY_BUFFER);
        else {
            workload.close();
            callback.onWrongOwner(unexpectedOwner.get());
        }
    }

    private static Optional<String> unexpectedOwner(Channel connected, SocketOwner expected) {
        try {
            if (connected instanceof EpollDomainSocketChannel unix) {
                int uid = unix.peerCredentials().uid();
                return uid == expected.uid() ? Optional.empty() : Optional.of("uid " + uid);
            }
            var peer = connected.config().getOption(NioChannelOption.of(ExtendedSocketOptions.SO_PEERCRED));
            if (peer == null) return Optional.of("unknown");
            return peer.user().equals(expected.user())
                    ? Optional.empty()
                    : Optional.of(peer.user().getName());
        } catch (IOException | RuntimeException failure) {
            return Optional.of("unknown: " + failure.getMessage());
        }
    }

    /// Detects a full backlog. Unlike TCP, a Unix socket then fails immediately instead of making the client wait.
    private static boolean isBacklogFull(@Nullable Throwable cause) {
        String message = cause == null ? null : cause.getMessage();
        return message != null && message.contains("Resource temporarily unavailable");
    }
}
