package org.carrel.feature.fronts.service;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.auth.identity.Caller;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.fronts.service.FrontConnectionList.AtFront;
import org.carrel.feature.fronts.service.FrontConnectionList.State;
import org.carrel.peer.transport.SessionConnector;
import org.carrel.peer.transport.SessionStreamStatus;
import org.carrel.peer.transport.StreamRefusedException;
import org.carrel.peer.transport.StreamSocketAdapter;
import org.carrel.session.access.FrontClient;
import org.carrel.session.access.Lease;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's connection to a TCP front. All work runs on the client's event loop. The stages are:
/// * `CONNECTING`: the client tries a replica or waits in the queue.
/// * `OPEN`: the client is connected to a replica.
/// * `UNAVAILABLE`: no replica was free. Carrel sends the Rserve greeting itself and answers the first command with an
///   error.
/// * `CLOSED`: the connection has ended.
final class FrontConnection extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(FrontConnection.class);

    private static final long ACCESS_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private enum Stage {
        CONNECTING,
        OPEN,
        UNAVAILABLE,
        CLOSED
    }

    final Caller caller;
    final InetSocketAddress from;
    final long since = System.nanoTime();
    private final Front front;
    private final Channel client;
    private final SessionConnector connector;
    private final boolean tooMany;
    /// The description of this client that is sent to other nodes.
    private final FrontClient clientInfo;
    private final QapStream requests = new QapStream(0, this::onRequest);
    private final QapStream responses = new QapStream(Qap.GREETING_BYTES, this::onResponse);
    private Stage stage = Stage.CONNECTING;
    /// The ID that the balancer assigned to this client.
    private long clientId;
    private @Nullable SessionId replica;
    private @Nullable Lease lease;
    private @Nullable Channel server;
    private int outstanding;
    /// When the client began waiting for the next response. This is when the request arrived, or when the previous
    /// response arrived if that was later.
    private long requestStartNanos;

    private long received;
    private long sent;
    private long lastActivityNanos = since;
    /// The excess bytes in the client's write buffer at the last check, or 0 if the buffer was not full.
    private long lastBacklog;

    private long lastProgressNanos = since;
    private long lastAccessCheckNanos = since;
    private boolean clientFinished;
    private boolean serverFinished;
    /// The idle time at the last tick. Other threads read this field.
    private volatile long idleNanos;

    FrontConnection(Front front, Channel client, Caller caller, SessionConnector connector, boolean tooMany) {
        this.front = front;
        this.client = client;
        this.caller = caller;
        this.from = caller.address();
        this.connector = connector;
        this.tooMany = tooMany;
        this.clientInfo = new FrontClient(
                Long.toUnsignedString(ThreadLocalRandom.current().nextLong(), Character.MAX_RADIX),
                front.gateway(),
                describe(caller));
    }

    private static String describe(Caller caller) {
        String address = caller.address().getAddress().getHostAddress() + ":"
                + caller.address().getPort();
        return caller.by().map(by -> by.user() + " at " + address).orElse(address);
    }

    /// Takes a snapshot on the connection's event loop. The result is null if the connection was closed or refused.
    CompletableFuture<@Nullable AtFront> snapshotAsync() {
        CompletableFuture<@Nullable AtFront> result = new CompletableFuture<>();
        onLoop(() -> result.complete(stage == Stage.CLOSED || stage == Stage.UNAVAILABLE ? null : snapshot()));
        return result;
    }

    private AtFront snapshot() {
        State state = stage == Stage.CONNECTING ? State.WAITING : outstanding > 0 ? State.BUSY : State.IDLE;
        return new AtFront(
                clientInfo,
                front.app(),
                Duration.ofNanos(System.nanoTime() - since),
                state,
                Optional.ofNullable(replica),
                received,
                sent);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // Do not read from the client until it can be sent a greeting.
        client.config().setAutoRead(false);
        StreamSocketAdapter.allowHalfClosure(client);
        if (tooMany) refuse(FrontCloseReason.PER_CLIENT);
        else clientId = front.balancer.onClientArrived(this);
    }

    // ---- Finding a replica

    void onLoop(Runnable task) {
        try {
            client.eventLoop().execute(task);
        } catch (RejectedExecutionException ended) {
            // The client's listener has shut down, which closed all connections on its event loops.
            front.remove(this);
        }
    }

    /// Creates a `CapacityNotifications` instance that runs on this connection's event loop.
    CapacityNotifications createNotifications(AccessCache accessCache, Consumer<SessionId> onCapacityFree) {
        return new CapacityNotifications(client.eventLoop(), connector, accessCache, onCapacityFree);
    }

    /// Connects to the replica that the balancer selected.
    void connect(AccessCache.Permit permit) {
        if (stage != Stage.CONNECTING) {
            front.balancer.onReplicaConnectionClosed(permit.replica());
            return;
        }
        connector
                .open(permit.open(), permit.owner(), Optional.of(clientInfo), new ReplicaHandler())
                .addListener((Future<Channel> done) -> {
                    if (!done.isSuccess()) {
                        onConnectFailed(permit.replica(), done.cause());
                    } else if (stage != Stage.CONNECTING) {
                        done.getNow().close();
                        front.balancer.onReplicaConnectionClosed(permit.replica());
                    } else onConnected(permit, done.getNow());
                });
    }

    private void onConnectFailed(SessionId at, Throwable cause) {
        boolean full = cause instanceof StreamRefusedException refused && refused.status() == SessionStreamStatus.FULL;
        if (!full)
            log.info(
                    "could not connect to service replica app={} session={} client={} cause=\"{}\"",
                    front.app(),
                    at,
                    from,
                    cause.getMessage());
        front.balancer.onRefused(clientId, at, full);
    }

    /// Refuses the client because no replica became available.
    void refuseAsUnavailable() {
        refuse(FrontCloseReason.UNAVAILABLE);
    }

    private void refuse(FrontCloseReason reason) {
        if (stage != Stage.CONNECTING) return;
        stage = Stage.UNAVAILABLE;
        front.counts.countClose(reason);
        log.info("no service replica available app={} client={} reason=\"{}\"", front.app(), from, reason.message());
        client.writeAndFlush(Qap.greeting());
        client.config().setAutoRead(true);
    }

    // ---- Forwarding

    private void onConnected(AccessCache.Permit permit, Channel to) {
        Lease replicaLease = permit.open().lease();
        stage = Stage.OPEN;
        replica = permit.replica();
        lease = replicaLease;
        server = to;
        replicaLease.connections(1);
        StreamSocketAdapter.allowHalfClosure(to);
        // With Netty's default of 64 KiB, every chunk of a large R vector would pause and resume the client.
        to.config().setWriteBufferWaterMark(FrontPorts.WATER_MARK);
        front.balancer.onConnected(clientId);
        front.onReplicaConnected();
        lastActivityNanos = System.nanoTime();
        front.counts.waitTimes.accept(lastActivityNanos - since);
        client.config().setAutoRead(true);
    }

    private boolean onRequest(int command, long length, int id) {
        if (stage == Stage.UNAVAILABLE) {
            client.writeAndFlush(Qap.error(Qap.UNAVAILABLE, id));
            // Shut down only the output. After a full close, further data from the client would cause a reset that
            // discards the response.
            StreamSocketAdapter.endOutput(client);
            return false;
        }
        if (Long.compareUnsigned(length, Qap.MAX_MESSAGE_BYTES) > 0) {
            sendErrorAndClose(Qap.TOO_LARGE, id);
            return false;
        }
        if (Qap.isForbidden(command)) {
            front.counts.refusedCommands.increment();
            log.warn("command refused app={} client={} command=0x{}", front.app(), from, Integer.toHexString(command));
            // An error sent in the middle of another response would be read as part of that response.
            if (outstanding > 0) end(FrontCloseReason.PROTOCOL);
            else client.writeAndFlush(Qap.error(Qap.DISABLED, id));
            return false;
        }
        if (Qap.isRequest(command) && outstanding++ == 0) requestStartNanos = lastActivityNanos;
        return true;
    }

    private void sendErrorAndClose(int status, int id) {
        if (outstanding == 0)
            client.writeAndFlush(Qap.error(status, id)).addListener(_ -> end(FrontCloseReason.PROTOCOL));
        else end(FrontCloseReason.PROTOCOL);
    }

    private boolean onResponse(int command, long length, int id) {
        if (Qap.isResponse(command) && outstanding > 0) {
            outstanding--;
            front.counts.responseTimes.accept(lastActivityNanos - requestStartNanos);
            requestStartNanos = lastActivityNanos;
        }
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (stage == Stage.CLOSED || stage == Stage.CONNECTING) {
            bytes.release();
            return;
        }
        lastActivityNanos = System.nanoTime();
        front.counts.bytesFromClients.add(bytes.readableBytes());
        received += bytes.readableBytes();
        Lease held = lease;
        if (held != null) held.recordInput(bytes.readableBytes());
        requests.read(bytes, this::toServer);
    }

    private void toServer(ByteBuf bytes) {
        Channel to = server;
        if (to == null || stage != Stage.OPEN) {
            bytes.release();
            return;
        }
        to.write(bytes, to.voidPromise());
        if (to.isWritable()) return;
        to.flush();
        if (!to.isWritable()) client.config().setAutoRead(false);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        Channel to = server;
        if (to != null) to.flush();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        Channel to = server;
        if (to != null) to.config().setAutoRead(client.isWritable());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof FrontCloseReason reason) end(reason);
        if (!(event instanceof ChannelInputShutdownEvent)) return;
        clientFinished = true;
        lastActivityNanos = System.nanoTime();
        Channel to = server;
        if (to == null) client.close();
        else forwardShutdown(to);
    }

    private void forwardShutdown(Channel to) {
        StreamSocketAdapter.endOutput(to).addListener(_ -> {
            if (clientFinished && serverFinished) end(FrontCloseReason.CLIENT);
        });
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(FrontCloseReason.CLIENT);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        client.close();
    }

    // ---- Timeouts

    long idleNanos() {
        return idleNanos;
    }

    /// Returns how long the connection has been idle. A connection with a pending request or an unread response is
    /// not idle.
    private long idleNanosAt(long now) {
        return stage == Stage.OPEN && outstanding == 0 && lastBacklog == 0 ? now - lastActivityNanos : 0;
    }

    /// Closes the connection to make room for a queued client. Does nothing if this connection was active within
    /// the last `nanos` nanoseconds.
    void displaceIfIdleFor(long nanos) {
        if (idleNanosAt(System.nanoTime()) > nanos) end(FrontCloseReason.DISPLACED);
    }

    void tick(long now) {
        idleNanos = idleNanosAt(now);
        if (stage == Stage.UNAVAILABLE
                && now - since > front.rules().queueTimeout().toNanos() + Front.LINGER_NANOS) client.close();
        Lease held = lease;
        if (stage != Stage.OPEN || held == null) return;
        // A client that has shut down its output gets some time to read the last response.
        if (clientFinished && now - lastActivityNanos > Front.LINGER_NANOS) end(FrontCloseReason.CLIENT);
        else if (!held.stillAllowed()) end(FrontCloseReason.STOPPED);
        else if (isAccessRevoked(now)) end(FrontCloseReason.REVOKED);
        else if (isStalled(now)) end(FrontCloseReason.STALLED);
        else if (front.rules()
                .maxLife()
                .filter(limit -> now - since > limit.toNanos())
                .isPresent()) end(FrontCloseReason.AGE);
        else if (front.rules()
                .idle()
                .filter(limit -> idleNanosAt(now) > limit.toNanos())
                .isPresent()) end(FrontCloseReason.IDLE);
    }

    /// Returns whether the token was revoked, or the user was removed or lost access. The check runs at most once a
    /// second.
    private boolean isAccessRevoked(long now) {
        if (now - lastAccessCheckNanos < ACCESS_CHECK_INTERVAL_NANOS) return false;
        lastAccessCheckNanos = now;
        if (caller.by().isEmpty()) return !front.isAllowed(caller.address().getAddress());
        return !(caller.credentialStatus().isValid() && front.admits(caller.by().get()));
    }

    /// Returns whether the write buffer is full and the client has read nothing for longer than the stall timeout.
    private boolean isStalled(long now) {
        long backlog = client.isWritable() ? 0 : client.bytesBeforeWritable();
        if (backlog == 0 || backlog != lastBacklog) lastProgressNanos = now;
        lastBacklog = backlog;
        return now - lastProgressNanos > front.rules().stall().toNanos();
    }

    void end(FrontCloseReason reason) {
        if (stage == Stage.CLOSED) return;
        Stage before = stage;
        stage = Stage.CLOSED;
        Channel to = server;
        server = null;
        if (to != null) to.close();
        // Flush pending writes before closing, except to a stalled client, for which the flush would never finish.
        if (reason == FrontCloseReason.STALLED) client.close();
        else if (client.isActive()) client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> client.close());
        if (before != Stage.UNAVAILABLE) front.counts.countClose(reason);
        Lease held = lease;
        if (held != null) held.connections(-1);
        SessionId at = replica;
        if (at != null) front.onReplicaDisconnected(at);
        else if (before == Stage.CONNECTING) front.balancer.onClientLeft(clientId);
        if (reason != FrontCloseReason.CLIENT)
            log.info(
                    "connection ended app={} session={} client={} reason=\"{}\"",
                    front.app(),
                    at == null ? "" : at,
                    from,
                    reason.message());
        front.remove(this);
    }

    /// Handles the connection to the replica.
    private final class ReplicaHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            lastActivityNanos = System.nanoTime();
            front.counts.bytesToClients.add(bytes.readableBytes());
            sent += bytes.readableBytes();
            responses.read(bytes, this::toClient);
        }

        private void toClient(ByteBuf bytes) {
            client.write(bytes, client.voidPromise());
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            client.flush();
            if (!client.isWritable()) context.channel().config().setAutoRead(false);
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (stage == Stage.OPEN)
                client.config().setAutoRead(context.channel().isWritable());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!(event instanceof ChannelInputShutdownEvent)) return;
            serverFinished = true;
            forwardShutdown(client);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end(FrontCloseReason.SERVER);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
