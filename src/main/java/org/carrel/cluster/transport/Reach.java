package org.carrel.cluster.transport;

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
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict.Open;
import org.carrel.session.access.Carrier;
import org.carrel.session.access.FrontClient;
import org.carrel.session.access.SocketOwner;
import org.carrel.cluster.trust.Trust;

/// Connections to sessions, on this node or another, for one event loop: whoever gets one can't tell which. Only ever
/// touched by its event loop.
public final class Reach implements AutoCloseable {
    private final EventLoop loop;
    private final boolean epoll;
    private final ConnectionLimiters connectionLimiters;
    private final Optional<RemoteConnections> far;
    private final Duration patience;

    /// @param epoll    the loop is one of native epoll
    /// @param gates    those of this node's door, where it has one
    /// @param trust    by which sessions on other nodes are reached; empty where there is no cluster
    /// @param patience until a connection is there
    public Reach(
            EventLoop loop,
            boolean epoll,
            ConnectionLimiters connectionLimiters,
            Optional<Trust> trust,
            Duration patience) {
        this.loop = loop;
        this.epoll = epoll;
        this.connectionLimiters = connectionLimiters;
        this.patience = patience;
        this.far = trust.map(
                it -> new RemoteConnections(loop, epoll ? EpollSocketChannel.class : NioSocketChannel.class, it));
    }

    /// @param owner   of the socket of a session on this node, which is looked up where files may be touched
    /// @param handler added when it is open; what the workload says first comes to it
    /// @return fails with `Refused`, or with another exception when the session's node can't be reached
    public Future<Channel> open(Open open, Optional<SocketOwner> owner, ChannelHandler handler) {
        return open(open, owner, Optional.empty(), handler);
    }

    /// @param client of a front, for people to see
    public Future<Channel> open(
            Open open, Optional<SocketOwner> owner, Optional<FrontClient> client, ChannelHandler handler) {
        return switch (open.carrier()) {
            case Carrier.Near(Endpoint endpoint) -> near(endpoint, open, owner, client, handler);
            case Carrier.Rented _ ->
                loop.newFailedFuture(
                        new IOException("TCP connections to a service cannot be forwarded to a cloud machine"));
            case Carrier.Far(SocketAddress door, AccessRequest accessRequest) ->
                far.map(it -> it.open(door, Preface.of(accessRequest).of(client), patience, handler))
                        .orElseGet(() -> loop.newFailedFuture(new IOException(
                                "cannot reach the session on another node, because this node has no cluster key")));
        };
    }

    /// Leaves word at a session that has as many connections as it may have.
    /// @param waited by the client for which it is left
    /// @return done when there may be room for one more, or nothing can be heard of it; to be cancelled when it is
    ///         awaited no longer
    public Future<?> room(Open open, Duration waited) {
        return switch (open.carrier()) {
            case Carrier.Near(Endpoint endpoint) -> nearRoom(endpoint, open, waited);
            case Carrier.Rented _ -> loop.newSucceededFuture(null);
            case Carrier.Far(SocketAddress door, AccessRequest accessRequest) ->
                far.<Future<?>>map(it -> it.open(
                                door,
                                Preface.word(accessRequest, waited),
                                patience,
                                new ChannelInboundHandlerAdapter()))
                        .orElseGet(() -> loop.newSucceededFuture(null));
        };
    }

    private Future<?> nearRoom(Endpoint endpoint, Open open, Duration waited) {
        if (open.greeted().isEmpty()) return loop.newSucceededFuture(null);
        Promise<Void> room = loop.newPromise();
        ConnectionLimiters.Word word = new ConnectionLimiters.Word(loop, () -> room.trySuccess(null));
        room.addListener(_ -> connectionLimiters.takeWordBack(endpoint, word));
        connectionLimiters.leaveWord(
                endpoint, word, waited, open.greeted().get().connections());
        return room;
    }

    private Future<Channel> near(
            Endpoint endpoint,
            Open open,
            Optional<SocketOwner> owner,
            Optional<FrontClient> client,
            ChannelHandler handler) {
        Promise<Channel> opened = loop.newPromise();
        new WorkloadDial(epoll, loop, endpoint, owner, open.greeted(), connectionLimiters, patience)
                .dial(new WorkloadDial.Caller() {
                    @Override
                    public void connected(Channel workload, ByteBuf early) {
                        client.ifPresent(it -> connectionLimiters.clients().opened(workload, it));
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
                    public void full() {
                        opened.tryFailure(new Refused(Status.FULL));
                    }

                    @Override
                    public void foreign(String who) {
                        opened.tryFailure(new Refused(Status.FOREIGN));
                    }

                    @Override
                    public void silent(Throwable cause) {
                        opened.tryFailure(new Refused(Status.SILENT));
                    }
                });
        return opened;
    }

    @Override
    public void close() {
        far.ifPresent(RemoteConnections::close);
    }
}
