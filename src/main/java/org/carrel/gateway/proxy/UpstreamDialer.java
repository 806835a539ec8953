package org.carrel.gateway.proxy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ConnectTimeoutException;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.base.http.RequestId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.text.Message;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayMetrics;
import org.carrel.gateway.io.Transport;
import org.carrel.peer.transport.SessionStreamHeader;
import org.carrel.peer.transport.SessionStreamStatus;
import org.carrel.peer.transport.StreamRefusedException;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.SessionRoute;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens a connection to a session's app for one request, on one event loop. If the app's listen backlog is full, the
/// dialer retries briefly. If an unexpected system user owns the app's socket, the dialer disconnects.
final class UpstreamDialer {
    private static final Logger log = LoggerFactory.getLogger(UpstreamDialer.class);
    private static final int TRIES = 8;
    private static final long PAUSE_MILLIS = 50;

    /// Receives the result of a connection attempt. The dialer normally calls either `connected` or `notConnected`,
    /// once. If `stillWants` returns false or `waitsForRoom` returns true, the dialer calls neither.
    interface Caller {
        boolean stillWants();

        /// Called when the app is running but cannot accept another connection.
        /// @return whether the caller will retry later
        boolean waitsForRoom();

        void connected(UpstreamConnection connection);

        void notConnected(ProxyFailure reason, @Nullable Throwable cause);
    }

    private final EventLoopContext loop;
    private final HeldLease held;
    private final RequestId request;
    private final Caller caller;

    private UpstreamDialer(EventLoopContext loop, HeldLease held, RequestId request, Caller caller) {
        this.loop = loop;
        this.held = held;
        this.request = request;
        this.caller = caller;
    }

    /// @param held the lease under which the connection is opened and counted
    static void start(EventLoopContext loop, HeldLease held, RequestId request, Caller caller) {
        new UpstreamDialer(loop, held, request, caller).dial(TRIES);
    }

    private void dial(int triesLeft) {
        if (!held.hasCapacity()) {
            if (caller.waitsForRoom()) return;
            loop.parts.metrics.countRefusal(GatewayMetrics.Refusal.LIMIT);
            caller.notConnected(
                    new ProxyFailure.Refused(
                            503,
                            Message.of("session.too-many-connections", "this session has too many open connections")),
                    null);
            return;
        }
        held.connecting();
        UpstreamConnection connection = new UpstreamConnection(loop, held);
        Duration timeout = loop.parts.limits.timeouts().connect();
        switch (held.open.carrier()) {
            case SessionRoute.Local(Endpoint endpoint) ->
                awaitDial(loop.transport.connect(loop.executor, endpoint, timeout, connection), connection, triesLeft);
            case SessionRoute.Rented(SocketAddress machine) ->
                awaitDial(loop.transport.connect(loop.executor, machine, timeout, connection), connection, triesLeft);
            case SessionRoute.Remote(SocketAddress peer, AccessRequest accessRequest) ->
                loop.remote()
                        .open(peer, SessionStreamHeader.of(accessRequest), timeout, connection)
                        .addListener((Future<Channel> done) -> onRemoteDialed(done, connection));
        }
    }

    private void awaitDial(ChannelFuture connecting, UpstreamConnection connection, int triesLeft) {
        connecting.addListener(done -> onDialed(done, connecting.channel(), connection, triesLeft));
    }

    private void onRemoteDialed(Future<Channel> done, UpstreamConnection connection) {
        if (done.isSuccess()) {
            held.connected();
            if (caller.stillWants()) caller.connected(connection);
            else done.getNow().close();
            return;
        }
        held.connectFailed();
        if (!caller.stillWants() || waitsForRoom(done.cause())) return;
        caller.notConnected(
                done.cause() instanceof StreamRefusedException refused ? hindrance(refused.status()) : unreachable(),
                done.cause());
    }

    /// Returns the error for a stream that the session's node refused. If that node has changed its access
    /// decision, the gateway requests the lease again.
    private static ProxyFailure hindrance(SessionStreamStatus status) {
        return status == SessionStreamStatus.FULL
                ? new ProxyFailure.Refused(503, Message.plain(status.message()))
                : new ProxyFailure.NotResponding(false, status.message());
    }

    private static ProxyFailure unreachable() {
        return new ProxyFailure.NotResponding(false, "the session's node is unreachable");
    }

    private void onDialed(Future<?> done, Channel channel, UpstreamConnection connection, int triesLeft) {
        if (!done.isSuccess()) {
            held.connectFailed();
            if (!caller.stillWants() || waitsForRoom(done.cause())) return;
            if (isQueueFull(done.cause()) && triesLeft > 0)
                loop.executor.schedule(() -> retry(triesLeft - 1), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            else
                caller.notConnected(
                        new ProxyFailure.NotResponding(false, "the session is not accepting connections"),
                        done.cause());
            return;
        }
        held.connected();
        if (!caller.stillWants()) {
            channel.close();
            return;
        }
        Optional<String> unexpectedOwner = held.socketOwner.flatMap(owner -> Transport.unexpectedOwner(channel, owner));
        if (unexpectedOwner.isPresent()) {
            channel.close();
            log.warn(
                    "refused to connect to the session's socket because another user owns"
                            + " the socket session={} request={} expected_uid={} peer=\"{}\"",
                    held.key.session(),
                    request,
                    held.socketOwner.get().uid(),
                    unexpectedOwner.get());
            caller.notConnected(
                    new ProxyFailure.NotResponding(false, "the session's socket is owned by another user"), null);
            return;
        }
        caller.connected(connection);
    }

    /// If a connection failure suggests that the app is overloaded, asks the caller whether it will retry later.
    ///
    /// The signs of overload are indirect. A full backlog on a TCP port causes only a timeout. A remote node
    /// reports only that the app did not accept the connection.
    private boolean waitsForRoom(@Nullable Throwable cause) {
        boolean isOverloaded = cause instanceof StreamRefusedException refused
                ? refused.status() == SessionStreamStatus.SILENT || refused.status() == SessionStreamStatus.FULL
                : cause instanceof ConnectTimeoutException || isQueueFull(cause);
        return isOverloaded && held.isConnected() && caller.waitsForRoom();
    }

    private void retry(int triesLeft) {
        if (caller.stillWants()) dial(triesLeft);
    }

    /// Returns whether a connection failed because a Unix socket's backlog was full. A Unix socket reports a full
    /// backlog immediately, whereas a TCP connection times out.
    private static boolean isQueueFull(@Nullable Throwable cause) {
        String message = cause == null ? null : cause.getMessage();
        return message != null && message.contains("Resource temporarily unavailable");
    }
}
