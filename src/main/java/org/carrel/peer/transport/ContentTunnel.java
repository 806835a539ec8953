package org.carrel.peer.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;

/// Passes the HTTP connections of published content to a gateway, for a node that is only an agent (ADR 114). Each
/// instance belongs to one event loop.
public final class ContentTunnel {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);
    /// How long a client waits for a gateway, which may be restarting.
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long RETRY_MILLIS = 500;

    private final EventLoop loop;
    private final RemoteConnections connections;
    private Optional<SocketAddress> lastGateway = Optional.empty();

    /// The socket on which a gateway serves the tunnels of other nodes.
    public interface Listener {
        /// Binds the socket unless it is bound already. Never blocks.
        /// @return empty if the gateway takes no new connections
        Optional<ChannelFuture> open();
    }

    public ContentTunnel(EventLoop loop, Class<? extends Channel> channelClass, ClusterTrust trust) {
        this.loop = loop;
        this.connections = new RemoteConnections(loop, channelClass, trust, PeerProtocol.CONTENT);
    }

    /// @param gateways returns the peers to try, and may block
    /// @param onFailure must respond to the client and close its connection
    public void forward(Channel client, Supplier<List<SocketAddress>> gateways, Runnable onFailure) {
        WaitingClient waiting = new WaitingClient(client, gateways, onFailure);
        client.config().setAutoRead(false);
        client.pipeline().addLast(waiting);
        waiting.findGateways();
    }

    public void close() {
        connections.close();
    }

    /// Holds the start of the request until a gateway has accepted the stream.
    private final class WaitingClient extends ChannelInboundHandlerAdapter {
        private final Channel client;
        private final Supplier<List<SocketAddress>> gateways;
        private final Runnable onFailure;
        private final Deque<Object> received = new ArrayDeque<>();
        private final long startNanos = System.nanoTime();

        WaitingClient(Channel client, Supplier<List<SocketAddress>> gateways, Runnable onFailure) {
            this.client = client;
            this.gateways = gateways;
            this.onFailure = onFailure;
        }

        void findGateways() {
            CompletableFuture.supplyAsync(gateways, Thread::startVirtualThread)
                    .thenAcceptAsync(
                            found -> {
                                Deque<SocketAddress> untried = new ArrayDeque<>(found);
                                lastGateway.filter(untried::remove).ifPresent(untried::addFirst);
                                tryNext(untried);
                            },
                            loop);
        }

        private void tryNext(Deque<SocketAddress> untried) {
            if (!client.isActive()) return;
            SocketAddress gateway = untried.poll();
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos()) onFailure.run();
            else if (gateway == null) loop.schedule(this::findGateways, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            else
                connections
                        .open(gateway, Set.of(Role.GATEWAY), Optional.empty(), STATUS_TIMEOUT, new ChannelRelay(client))
                        .addListener((Future<Channel> opened) -> {
                            if (opened.isSuccess()) relay(gateway, opened.getNow());
                            else tryNext(untried);
                        });
        }

        private void relay(SocketAddress gateway, Channel stream) {
            lastGateway = Optional.of(gateway);
            if (!client.isActive()) {
                stream.close();
                return;
            }
            client.pipeline().replace(this, null, new ChannelRelay(stream));
            while (!received.isEmpty()) stream.write(received.poll());
            stream.flush();
            client.config().setAutoRead(true);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            received.add(message);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            while (!received.isEmpty()) ReferenceCountUtil.release(received.poll());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
