package org.carrel.gateway;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.domain.machine.Endpoint;
import org.carrel.gateway.client.ClientConnection;
import org.carrel.gateway.client.GatewayWorker;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.gateway.exchange.Relay;
import org.carrel.gateway.io.Transport;
import org.carrel.gateway.proxy.HeldLease;
import org.carrel.gateway.proxy.RawRelay;
import org.carrel.gateway.proxy.UpstreamConnection;
import org.carrel.gateway.proxy.WebSocketRelay;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.HandoverMessage.Holder;
import org.carrel.gateway.restart.HandoverMessage.Kept;
import org.carrel.gateway.restart.HandoverMessage.Relayed;
import org.carrel.gateway.restart.HandoverMessage.Talk;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.SessionRoute;
import org.carrel.session.access.SocketOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes over connections from the old Carrel process during a hot restart, and registers them on one event loop. If a
/// connection leads to a session, the user's access is checked again.
final class ReceivedConnections {
    private static final Logger log = LoggerFactory.getLogger(ReceivedConnections.class);

    private final GatewayWorker worker;
    private final EventLoopContext loop;
    private final GatewayContext parts;

    ReceivedConnections(GatewayWorker worker) {
        this.worker = worker;
        this.loop = worker.loop;
        this.parts = loop.parts;
    }

    /// Takes over the connection, including the ownership of its sockets.
    void adopt(HandedConnection handedConnection) {
        boolean started = switch (handedConnection.state()) {
            case Kept(var early) ->
                loop.run(() -> resumeIdle(handedConnection.files().getFirst(), early));
            case Relayed relayed -> {
                Thread.ofVirtual().name("arrival").start(() -> admit(handedConnection, relayed));
                yield true;
            }
        };
        if (!started) handedConnection.drop();
    }

    private void resumeIdle(int descriptor, byte[] early) {
        EpollSocketChannel channel = new EpollSocketChannel(descriptor);
        Optional<ClientConnection> client = client(channel);
        if (client.isEmpty()) return;
        parts.offerTls(channel);
        channel.pipeline().addLast(client.get());
        register(channel);
        client.get().keepReading(true);
        client.get().resumeAfterHandover(early);
    }

    /// @return empty if the client has disconnected or a connection limit is reached, in which case the channel is
    ///     closed
    private Optional<ClientConnection> client(EpollSocketChannel channel) {
        InetSocketAddress from = channel.remoteAddress();
        if (!channel.isActive() || from == null || !parts.enter(from.getAddress())) {
            channel.unsafe().closeForcibly();
            return Optional.empty();
        }
        channel.config().setWriteBufferWaterMark(Transport.WATER_MARK);
        channel.config().setAutoRead(false);
        return Optional.of(new ClientConnection(worker, channel, from.getAddress(), null));
    }

    private void register(Channel channel) {
        loop.executor.register(channel);
    }

    private void admit(HandedConnection handedConnection, Relayed relayed) {
        try {
            Holder holder = relayed.holder();
            Optional<Known> known = holder.known(parts.identities);
            Verdict verdict = known.isEmpty()
                    ? new Verdict.Absent()
                    : parts.admission.admit(
                            new AccessRequest(holder.sessionId(), known.get().principal(), holder.kind()));
            if (verdict instanceof Verdict.Open open) {
                LeaseKey key = new LeaseKey(holder.sessionId(), known.get(), holder.kind());
                if (scheduleRelay(handedConnection, relayed, key, open)) return;
                open.lease().close();
            } else
                log.info(
                        "closed a connection after a hot restart, because the user no longer"
                                + " has access session={} user={} authenticated={} verdict={}",
                        holder.sessionId(),
                        holder.principal().user(),
                        known.isPresent(),
                        verdict.getClass().getSimpleName());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException broken) {
            log.warn("could not take over a connection from the old Carrel process", broken);
        }
        handedConnection.drop();
    }

    private boolean scheduleRelay(HandedConnection handedConnection, Relayed relayed, LeaseKey key, Verdict.Open open)
            throws IOException {
        // Only connections to local sessions are handed over.
        if (!(open.carrier() instanceof SessionRoute.Local(Endpoint endpoint))) return false;
        Optional<SocketOwner> owner = SocketOwner.of(endpoint);
        return loop.run(() -> resumeRelay(
                handedConnection, relayed, worker.leases.hold(key, open, owner, loop.exactNow()), endpoint));
    }

    private void resumeRelay(HandedConnection handedConnection, Relayed relayed, HeldLease held, Endpoint endpoint) {
        EpollSocketChannel channel =
                new EpollSocketChannel(handedConnection.files().getFirst());
        Channel session = upstream(handedConnection.files().getLast(), endpoint);
        Optional<ClientConnection> client = session.isActive() ? client(channel) : Optional.empty();
        if (client.isEmpty()) {
            channel.unsafe().closeForcibly();
            session.unsafe().closeForcibly();
            return;
        }
        session.config().setOption(ChannelOption.WRITE_BUFFER_WATER_MARK, Transport.WATER_MARK);
        session.config().setAutoRead(false);
        UpstreamConnection upstream = new UpstreamConnection(loop, held);
        session.pipeline().addLast(upstream);
        held.connecting();
        held.use();
        register(session);
        channel.pipeline().addLast(client.get());
        register(channel);
        Talk state = relayed.talk();
        Relay relay = state == null
                ? new RawRelay(client.get(), upstream, held)
                : new WebSocketRelay(client.get(), upstream, held, state);
        upstream.switchToRelay(relay);
        client.get().become(relay);
        upstream.keepReading(true);
    }

    private static Channel upstream(int descriptor, Endpoint endpoint) {
        return switch (endpoint) {
            case Endpoint.Tcp _ -> new EpollSocketChannel(descriptor);
            case Endpoint.Unix _ -> new EpollDomainSocketChannel(descriptor);
        };
    }
}
