package org.carrel.peer.transport;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.codec.http2.HttpConversionUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.base.json.Json;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;

/// Calls the agents of other nodes over `carrel-api/1`, with one persistent connection per peer. This class is
/// thread-safe. Calls block, so they must not be made on an event loop.
public final class PeerCalls implements AutoCloseable {
    private static final int MAX_RESPONSE_BYTES = 16 << 20;
    /// An upper bound on Carrel's startup time, even on a busy machine.
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final MultiThreadIoEventLoopGroup group;
    private final EventLoop loop;
    private final Class<? extends Channel> channelClass;
    private final PeerTls peerTls;
    private final Map<SocketAddress, PeerConnection> connections = new HashMap<>();
    private final PeerOutages outages;
    private final ReachabilityLog reachability = new ReachabilityLog(System::nanoTime);

    public PeerCalls(ClusterTrust trust) {
        this(trust, STARTUP_TIMEOUT);
    }

    /// @param startupTimeout how long to wait for a peer that is restarting
    public PeerCalls(ClusterTrust trust, Duration startupTimeout) {
        this.outages = new PeerOutages(startupTimeout, System::nanoTime);
        boolean epoll = Epoll.isAvailable();
        group = new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory("door-calls", true),
                epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        loop = group.next();
        channelClass = epoll ? EpollSocketChannel.class : NioSocketChannel.class;
        peerTls = PeerTls.client(trust.mutual(Role.ALL), PeerProtocol.API);
    }

    /// Like `call`, but retries while the peer is restarting. The request must be idempotent.
    /// @param timeout the timeout for each attempt
    /// @throws PeerUnavailableException if the peer has been unavailable for longer than the startup timeout
    public <T> T callWithRetry(
            SocketAddress peer, String path, Set<Role> requiredRoles, Object request, Class<T> type, Duration timeout)
            throws IOException, InterruptedException {
        while (true)
            try {
                return call(peer, path, requiredRoles, request, type, timeout);
            } catch (PeerUnavailableException unavailable) {
                if (!outages.isRestarting(peer)) throw unavailable;
                Thread.sleep(RETRY_DELAY);
            }
    }

    /// Sends a request and waits for the response.
    /// @param requiredRoles the peer's certificate must contain at least one of these roles
    /// @param timeout the timeout for the complete response
    /// @throws IOException if the connection fails or the response is invalid
    public <T> T call(
            SocketAddress peer, String path, Set<Role> requiredRoles, Object request, Class<T> type, Duration timeout)
            throws IOException, InterruptedException {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        byte[] body = Json.bytes(request);
        try {
            loop.execute(() -> send(peer, path, requiredRoles, body, result));
            byte[] responseBody = result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            outages.recordResponse(peer);
            return Json.readResponse(responseBody, type);
        } catch (TimeoutException timedOut) {
            String message = "the node at " + peer + " did not respond within " + timeout;
            // The peer was down a moment ago and is probably starting. On a busy machine, it listens before it can
            // respond.
            if (outages.isRestarting(peer)) throw new PeerUnavailableException(message);
            throw new PeerUnreachableException(message, timedOut);
        } catch (RejectedExecutionException closing) {
            throw new IOException("closing", closing);
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            if (cause instanceof MissingPeerRoleException other) throw other;
            if (cause instanceof PeerUnavailableException unavailable) {
                outages.recordFailure(peer);
                throw unavailable;
            }
            if (cause instanceof PeerUnreachableException unreachable) throw unreachable;
            if (cause instanceof ErrorResponse error) throw error;
            throw new IOException(cause == null ? "failed" : String.valueOf(cause.getMessage()), failed);
        } finally {
            result.cancel(false);
        }
    }

    /// Returns the log of peer reachability that all pollers using this client share.
    public ReachabilityLog reachability() {
        return reachability;
    }

    /// Returns whether the peer is probably restarting.
    public boolean isStarting(SocketAddress peer) {
        return outages.isRestarting(peer);
    }

    /// Closes and discards the connection to an address at which no node was found.
    public void forget(SocketAddress peer) {
        try {
            loop.execute(() -> {
                PeerConnection connection = connections.remove(peer);
                if (connection != null) connection.close();
            });
        } catch (RejectedExecutionException closing) {
            // This client is closing, which closes all connections.
        }
    }

    private void send(
            SocketAddress peer, String path, Set<Role> requiredRoles, byte[] body, CompletableFuture<byte[]> result) {
        connections
                .computeIfAbsent(peer, it -> new PeerConnection(loop, channelClass, peerTls, PeerProtocol.API, it))
                .open(requiredRoles, new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.pipeline()
                                .addLast(
                                        new Http2StreamFrameToHttpObjectCodec(false),
                                        new HttpObjectAggregator(MAX_RESPONSE_BYTES),
                                        new ResponseHandler(result));
                    }
                })
                .addListener((Future<Channel> opened) -> {
                    if (!opened.isSuccess()) {
                        result.completeExceptionally(opened.cause());
                        return;
                    }
                    Channel stream = opened.getNow();
                    // Close the stream once the call has completed or been canceled.
                    result.whenComplete((bytes, failed) -> stream.close());
                    DefaultFullHttpRequest request = new DefaultFullHttpRequest(
                            HttpVersion.HTTP_1_1, HttpMethod.POST, path, Unpooled.wrappedBuffer(body));
                    request.headers()
                            .set(HttpHeaderNames.HOST, "agent")
                            .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
                            .set(HttpHeaderNames.CONTENT_LENGTH, body.length)
                            .set(HttpConversionUtil.ExtensionHeaderNames.SCHEME.text(), HttpScheme.HTTPS.name());
                    stream.writeAndFlush(request);
                });
    }

    private static final class ResponseHandler extends SimpleChannelInboundHandler<FullHttpResponse> {
        private final CompletableFuture<byte[]> result;

        ResponseHandler(CompletableFuture<byte[]> result) {
            this.result = result;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
            byte[] body = ByteBufUtil.getBytes(response.content());
            int status = response.status().code();
            if (status == 200) result.complete(body);
            else
                result.completeExceptionally(new ErrorResponse(
                        status, new String(body, 0, Math.min(body.length, 200), StandardCharsets.UTF_8)));
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            result.completeExceptionally(
                    new PeerUnavailableException("the connection closed before the node responded"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            result.completeExceptionally(cause);
            context.close();
        }
    }

    @Override
    public void close() {
        loop.execute(() -> connections.values().forEach(PeerConnection::close));
        group.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(3, TimeUnit.SECONDS);
    }
}
