package org.carrel.peer.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict.Open;
import org.carrel.session.access.FrontClient;
import org.carrel.session.access.SessionRoute;
import org.carrel.session.access.SocketOwner;

/// Opens connections to sessions, hiding whether a session runs on this node or another. Each instance belongs to one
/// event loop and may be used only on that loop.
public final class SessionConnector implements AutoCloseable {
    private final EventLoop loop;
    private final boolean epoll;
    private final ConnectionLimiters connectionLimiters;
    private final Optional<RemoteConnections> remote;
    private final Duration timeout;

    /// @param epoll whether the event loop uses native epoll
    /// @param connectionLimiters the limiters shared with this node's peer server, if there is one
    /// @param trust the credentials for connecting to other nodes; empty if there is no cluster
    /// @param timeout the connection timeout
    public SessionConnector(
            EventLoop loop,
            boolean epoll,
            ConnectionLimiters connectionLimiters,
            Optional<ClusterTrust> trust,
            Duration timeout) {
        this.loop = loop;
        this.epoll = epoll;
        this.connectionLimiters = connectionLimiters;
        this.timeout = timeout;
        this.remote = trust.map(
                it -> new RemoteConnections(loop, epoll ? EpollSocketChannel.class : NioSocketChannel.class, it));
    }

    /// Opens a connection to a session.
    /// @param client the client that connected through a TCP front; recorded for display
    public Future<Channel> open(
            Open open, Optional<SocketOwner> owner, Optional<FrontClient> client, ChannelHandler handler) {
        return switch (open.carrier()) {
            case SessionRoute.Local(Endpoint endpoint) -> openLocal(endpoint, open, owner, client, handler);
            case SessionRoute.Rented _ ->
                loop.newFailedFuture(
                        new IOException("TCP connections to a service cannot be forwarded to a cloud machine"));
            case SessionRoute.Remote(SocketAddress peer, AccessRequest accessRequest) ->
                remote.map(it -> it.open(
                                peer, SessionStreamHeader.of(accessRequest).of(client), timeout, handler))
                        .orElseGet(() -> loop.newFailedFuture(new IOException(
                                "cannot reach the session on another node, because this node has no cluster key")));
        };
    }

    /// Asks to be notified when a session that has reached its connection limit has room again.
    /// @param waited how long the client has already waited
    /// @return a future that completes when capacity may be free or no notification is possible; cancel it to stop
    ///     waiting
    public Future<?> whenCapacityFree(Open open, Duration waited) {
        return switch (open.carrier()) {
            case SessionRoute.Local(Endpoint endpoint) -> whenLocalCapacityFree(endpoint, open, waited);
            case SessionRoute.Rented _ -> loop.newSucceededFuture(null);
            case SessionRoute.Remote(SocketAddress peer, AccessRequest accessRequest) ->
                remote.<Future<?>>map(it -> it.open(
                                peer,
                                SessionStreamHeader.capacityRequest(accessRequest, waited),
                                timeout,
                                new ChannelInboundHandlerAdapter()))
                        .orElseGet(() -> loop.newSucceededFuture(null));
        };
    }

    private Future<?> whenLocalCapacityFree(Endpoint endpoint, Open open, Duration waited) {
        if (open.greeting().isEmpty()) return loop.newSucceededFuture(null);
        Promise<Void> capacityFree = loop.newPromise();
        ConnectionLimiters.Waiter waiter = new ConnectionLimiters.Waiter(loop, () -> capacityFree.trySuccess(null));
        capacityFree.addListener(_ -> connectionLimiters.removeWaiter(endpoint, waiter));
        connectionLimiters.addWaiter(
                endpoint, waiter, waited, open.greeting().get().connections());
        return capacityFree;
    }

    private Future<Channel> openLocal(
            Endpoint endpoint,
            Open open,
            Optional<SocketOwner> owner,
            Optional<FrontClient> client,
            ChannelHandler handler) {
        Promise<Channel> opened = loop.newPromise();
        new WorkloadConnector(epoll, loop, endpoint, owner, open.greeting(), connectionLimiters, timeout)
                .dial(new WorkloadConnector.Callback() {
                    @Override
                    public void onConnected(Channel workload, ByteBuf early) {
                        client.ifPresent(it -> connectionLimiters.clients().track(workload, it));
                        workload.pipeline().addLast(handler);
                        if (!opened.trySuccess(workload)) {
                            early.release();
                            workload.close();
                            return;
                        }
                        if (early.isReadable()) workload.pipeline().fireChannelRead(early);
                        else early.release();
                        workload.pipeline().fireChannelReadComplete();
                        workload.config().setAutoRead(true);
                    }

                    @Override
                    public void onFull() {
                        opened.tryFailure(new StreamRefusedException(SessionStreamStatus.FULL));
                    }

                    @Override
                    public void onWrongOwner(String actualOwner) {
                        opened.tryFailure(new StreamRefusedException(SessionStreamStatus.FOREIGN));
                    }

                    @Override
                    public void onFailure(Throwable cause) {
                        opened.tryFailure(new StreamRefusedException(SessionStreamStatus.SILENT));
                    }
                });
        return opened;
    }

    @Override
    public void close() {
        remote.ifPresent(RemoteConnections::close);
    }
}
