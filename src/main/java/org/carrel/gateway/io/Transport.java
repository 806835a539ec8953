package org.carrel.gateway.io;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.SelectStrategy;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.Optional;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;
import org.carrel.domain.machine.Endpoint;
import org.carrel.peer.transport.PersistentEpollHandler;
import org.carrel.session.access.SocketOwner;

/// The socket implementation: native epoll if it is available, otherwise the JDK's NIO.
public enum Transport {
    EPOLL,
    NIO;

    /// The limits of a connection's write buffer. Above the high mark, the gateway stops reading from the
    /// connection that supplies the data. Below the low mark, reading resumes.
    ///
    /// A full read (64 KiB) must fit under the marks. Otherwise the gateway would pause and resume after every
    /// read, which costs two system calls.
    public static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(64 * 1024, 192 * 1024);

    /// Read buffers adapt to the traffic, but stay large enough for a head or a typical message. A read that fills
    /// its buffer is followed by another, up to 16 in a row. No buffer is retained between reads.
    public static final RecvByteBufAllocator READS =
            new AdaptiveRecvByteBufAllocator(2048, 2048, 64 * 1024).maxMessagesPerRead(16);

    /// The minimum size, in bytes, of a piece of an HTTP body that is flushed immediately, while the data is still
    /// in the CPU cache.
    public static final int LARGE_PIECE = 32 * 1024;

    private static final ChannelOption<UnixDomainPrincipal> PEER =
            NioChannelOption.of(ExtendedSocketOptions.SO_PEERCRED);

    public static Transport best(boolean epollWanted) {
        return epollWanted && Epoll.isAvailable() ? EPOLL : NIO;
    }

    public IoHandlerFactory handlers(SelectStrategy strategy) {
        return this == EPOLL
                ? PersistentEpollHandler.of(EpollIoHandler.newFactory(0, () -> strategy))
                : NioIoHandler.newFactory(SelectorProvider.provider(), () -> strategy);
    }

    /// @param listening the descriptor of a socket that is already listening. Only epoll can reuse such a socket.
    public ServerChannel server(Optional<Integer> listening) {
        if (this == NIO) return new NioServerSocketChannel();
        return listening.map(EpollServerSocketChannel::new).orElseGet(EpollServerSocketChannel::new);
    }

    /// Connects to a session, using the event loop of the client that the connection serves.
    public ChannelFuture connect(EventLoop loop, Endpoint endpoint, Duration timeout, ChannelHandler handler) {
        return switch (endpoint) {
            case Endpoint.Tcp tcp ->
                connect(loop, new InetSocketAddress(InetAddress.getLoopbackAddress(), tcp.port()), timeout, handler);
            case Endpoint.Unix unix ->
                bootstrap(loop, timeout, handler).channel(unix()).connect(unixAddress(unix.path()));
        };
    }

    public ChannelFuture connect(EventLoop loop, SocketAddress tcp, Duration timeout, ChannelHandler handler) {
        return bootstrap(loop, timeout, handler)
                .channel(tcp())
                .option(ChannelOption.TCP_NODELAY, true)
                .connect(tcp);
    }

    private static Bootstrap bootstrap(EventLoop loop, Duration timeout, ChannelHandler handler) {
        return new Bootstrap()
                .group(loop)
                .handler(handler)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .option(ChannelOption.RECVBUF_ALLOCATOR, READS)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis());
    }

    /// Checks which system user is at the other end of a session's socket; see `SocketOwner`.
    /// @return a description of the user if it is unexpected or unknown, otherwise empty
    public static Optional<String> unexpectedOwner(Channel connected, SocketOwner expected) {
        try {
            if (connected instanceof EpollDomainSocketChannel unix) {
                int uid = unix.peerCredentials().uid();
                return uid == expected.uid() ? Optional.empty() : Optional.of("uid " + uid);
            }
            UnixDomainPrincipal peer = connected.config().getOption(PEER);
            if (peer == null) return Optional.of("unknown");
            return peer.user().equals(expected.user())
                    ? Optional.empty()
                    : Optional.of(peer.user().getName());
        } catch (IOException | RuntimeException failure) {
            return Optional.of("unknown: " + failure.getMessage());
        }
    }

    public Class<? extends Channel> tcp() {
        return this == EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    private Class<? extends Channel> unix() {
        return this == EPOLL ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class;
    }

    private SocketAddress unixAddress(String path) {
        return this == EPOLL ? new DomainSocketAddress(path) : UnixDomainSocketAddress.of(path);
    }
}
