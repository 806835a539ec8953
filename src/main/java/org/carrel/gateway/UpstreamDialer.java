package org.carrel.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ConnectTimeoutException;
import io.netty.util.concurrent.Future;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.machine.Endpoint;
import org.carrel.cluster.transport.Preface;
import org.carrel.cluster.transport.Refused;
import org.carrel.cluster.transport.Status;
import org.carrel.base.http.RequestId;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.Carrier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens a connection to a session's workload: waits a little while its queue is full, and hangs up when its socket is
/// held by somebody else. Belongs to one request, on one event loop.
final class UpstreamDialer {
    private static final Logger log = LoggerFactory.getLogger(UpstreamDialer.class);
    private static final int TRIES = 8;
    private static final long PAUSE_MILLIS = 50;

    /// Who wants the connection. Exactly one of the last two is called, unless it is not wanted any more, or later.
    interface Caller {
        boolean stillWants();

        /// The workload is there and has no room for it.
        /// @return whether the caller will ask again later
        boolean waitsForRoom();

        void connected(UpstreamConnection fresh);

        void notConnected(Hindrance why, @Nullable Throwable cause);
    }

    private final Loop loop;
    private final HeldLease held;
    private final RequestId request;
    private final Caller caller;

    private UpstreamDialer(Loop loop, HeldLease held, RequestId request, Caller caller) {
        this.loop = loop;
        this.held = held;
        this.request = request;
        this.caller = caller;
    }

    /// @param held what it is opened under; counts it
    static void begin(Loop loop, HeldLease held, RequestId request, Caller caller) {
        new UpstreamDialer(loop, held, request, caller).dial(TRIES);
    }

    private void dial(int triesLeft) {
        if (!held.hasRoom()) {
            if (caller.waitsForRoom()) return;
            loop.parts.metrics.refused(GatewayMetrics.Refusal.LIMIT);
            caller.notConnected(new Hindrance.Refused(503, "this session has too many open connections"), null);
            return;
        }
        held.connecting();
        UpstreamConnection fresh = new UpstreamConnection(loop, held);
        Duration patience = loop.parts.limits.silences().connect();
        switch (held.open.carrier()) {
            case Carrier.Near(Endpoint endpoint) ->
                dialling(loop.transport.connect(loop.executor, endpoint, patience, fresh), fresh, triesLeft);
            case Carrier.Rented(SocketAddress machine) ->
                dialling(loop.transport.connect(loop.executor, machine, patience, fresh), fresh, triesLeft);
            case Carrier.Far(SocketAddress door, AccessRequest accessRequest) ->
                loop.far()
                        .open(door, Preface.of(accessRequest), patience, fresh)
                        .addListener((Future<Channel> done) -> farDialled(done, fresh));
        }
    }

    private void dialling(ChannelFuture connecting, UpstreamConnection fresh, int triesLeft) {
        connecting.addListener(done -> dialled(done, connecting.channel(), fresh, triesLeft));
    }

    private void farDialled(Future<Channel> done, UpstreamConnection fresh) {
        if (done.isSuccess()) {
            held.connected();
            if (caller.stillWants()) caller.connected(fresh);
            else done.getNow().close();
            return;
        }
        held.connectFailed();
        if (!caller.stillWants() || waitsForRoom(done.cause())) return;
        caller.notConnected(
                done.cause() instanceof Refused refused ? hindrance(refused.status()) : unreached(), done.cause());
    }

    /// The lease is asked for again when the owner's word has changed.
    private static Hindrance hindrance(Status status) {
        return status == Status.FULL
                ? new Hindrance.Refused(503, status.sentence())
                : new Hindrance.Silent(false, status.sentence());
    }

    private static Hindrance unreached() {
        return new Hindrance.Silent(false, "the session's node is unreachable");
    }

    private void dialled(Future<?> done, Channel channel, UpstreamConnection fresh, int triesLeft) {
        if (!done.isSuccess()) {
            held.connectFailed();
            if (!caller.stillWants() || waitsForRoom(done.cause())) return;
            if (isQueueFull(done.cause()) && triesLeft > 0)
                loop.executor.schedule(() -> again(triesLeft - 1), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            else
                caller.notConnected(
                        new Hindrance.Silent(false, "the session is not accepting connections"), done.cause());
            return;
        }
        held.connected();
        if (!caller.stillWants()) {
            channel.close();
            return;
        }
        Optional<String> stranger = held.socketOwner.flatMap(owner -> Transport.stranger(channel, owner));
        if (stranger.isPresent()) {
            channel.close();
            log.warn(
                    "refused to connect to the session's socket because another user owns"
                            + " the socket session={} request={} expected_uid={} peer=\"{}\"",
                    held.key.session(),
                    request,
                    held.socketOwner.get().uid(),
                    stranger.get());
            caller.notConnected(new Hindrance.Silent(false, "the session's socket is owned by another user"), null);
            return;
        }
        caller.connected(fresh);
    }

    /// A port whose backlog is full says nothing, and another node's door tells no more than that it wasn't let in.
    private boolean waitsForRoom(@Nullable Throwable cause) {
        boolean crowded = cause instanceof Refused refused
                ? refused.status() == Status.SILENT || refused.status() == Status.FULL
                : cause instanceof ConnectTimeoutException || isQueueFull(cause);
        return crowded && held.isConnected() && caller.waitsForRoom();
    }

    private void again(int triesLeft) {
        if (caller.stillWants()) dial(triesLeft);
    }

    /// A unix socket whose backlog is full says so at once instead of making us wait.
    private static boolean isQueueFull(@Nullable Throwable cause) {
        String said = cause == null ? null : cause.getMessage();
        return said != null && said.contains("Resource temporarily unavailable");
    }
}
