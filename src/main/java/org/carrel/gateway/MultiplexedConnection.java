package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.gateway.http2.RequestFields;
import org.carrel.gateway.http2.ServerConnection;
import org.carrel.gateway.http2.ServerStream;
import org.carrel.gateway.tls.ListenerTls;

/// A client's connection that speaks HTTP/2: each of its requests is a `ClientStream`. They may be for different hosts,
/// since browsers use one connection for all the names of a certificate.
///
/// It ends by GOAWAY: when it is idle or has had its number of requests, and when the gateway drains or leaves. The
/// streams that are open go on, and the browser opens what is new on another connection.
final class MultiplexedConnection extends ChannelDuplexHandler
        implements ServerConnection.Owner, ClientConnections.Member {
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);
    /// for a client to say that it has heard of the end
    private static final long ENDING_NANOS = TimeUnit.SECONDS.toNanos(1);
    /// Windows hold back data only. Whoever lets this much of other frames pile up isn't read.
    private static final int UNSENT_BYTES = 512 * 1024;

    private final ClientIdentity identity;
    private final StreamGate gate;
    private final Worker worker;
    private final Loop loop;
    private final Channel channel;
    private final ServerConnection http2;
    private final List<ClientStream> streams = new ArrayList<>();
    private final Stall stall = new Stall();
    private int place = -1;
    private int requests;
    private boolean flushDue;
    private boolean failed;
    private boolean lingering;
    private long lastTick;
    /// when the last stream was closed
    private long idleSince;
    private long endingSince;
    private long lastRead;

    /// Takes the place of the handler at `context`, and its place among the connections that are open.
    static void replace(ChannelHandlerContext context, Worker worker, ClientIdentity identity, ByteBuf first) {
        MultiplexedConnection connection = new MultiplexedConnection(worker, identity);
        context.pipeline().replace(context.handler(), null, connection);
        worker.clients.join(connection);
        connection.channelRead(context.pipeline().context(connection), first);
    }

    private MultiplexedConnection(Worker worker, ClientIdentity identity) {
        this.worker = worker;
        this.loop = worker.loop;
        this.identity = identity;
        this.channel = identity.channel;
        this.gate = new StreamGate(loop, identity.peer);
        this.lastTick = loop.now;
        this.idleSince = loop.now;
        Limits.Sizes sizes = loop.parts.limits.sizes();
        this.http2 = new ServerConnection(channel, this, sizes.headBytes(), sizes.headFields());
    }

    @Override
    public int place() {
        return place;
    }

    @Override
    public void putAt(int at) {
        place = at;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        loop.parts.metrics.bytes(in.readableBytes(), 0);
        if (!failed) lastRead = loop.now;
        if (failed || lingering) {
            in.release();
            return;
        }
        try {
            http2.read(context, in);
        } catch (Http2Exception broken) {
            fail(broken);
        }
        if (channel.bytesBeforeWritable() > UNSENT_BYTES) channel.config().setAutoRead(false);
    }

    private void fail(Http2Exception broken) {
        failed = true;
        ClientFaults.hungUpOn(loop, identity.peer, broken);
        http2.fail(broken.error());
    }

    @Override
    public void opened(ServerStream stream, RequestFields request) {
        boolean enough = ++requests >= loop.parts.limits.counts().requestsPerConnection();
        if (enough || loop.parts.isDraining() || loop.parts.isLeaving()) announceEnd();
        ClientStream opened = new ClientStream(worker, identity, gate, stream, request.isMethod("HEAD"), this::closed);
        streams.add(opened);
        opened.open(request);
    }

    private void closed(ClientStream stream) {
        streams.remove(stream);
        idleSince = loop.now;
    }

    @Override
    public void malformed(String why) {
        ClientFaults.refused(loop, identity.peer, 400, why);
    }

    @Override
    public void wantsFlush() {
        if (flushDue) return;
        flushDue = true;
        loop.lateFlushes.add(channel);
        loop.coalescing.served(channel.hashCode());
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        flushDue = true; // what is written meanwhile goes with this flush
        http2.handOn();
        flushDue = false;
        context.flush();
        if (!lingering && http2.isOver()) linger();
    }

    /// Closing with unread bytes, and clients go on sending about windows, would destroy the answers on their way.
    private void linger() {
        lingering = true;
        lastRead = loop.exactNow();
        idleSince = loop.now;
        ListenerTls.finishOutput(channel);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!channel.isWritable()) return;
        channel.config().setAutoRead(true);
        wantsFlush();
    }

    @Override
    public void tick(long now) {
        Limits.Silences silences = loop.parts.limits.silences();
        http2.timePassed(now - lastTick);
        lastTick = now;
        if (stall.isOver(silences.stall().toNanos(), channel, now)) channel.close();
        else if (lingering) {
            boolean quiet = now - lastRead > LINGER_NANOS && !stall.isWaiting();
            if (quiet || now - idleSince > silences.stall().toNanos()) channel.close();
        } else {
            each(stream -> stream.tick(now));
            gate.tick();
            if (streams.isEmpty() && now - idleSince > silences.keepAlive().toNanos()) http2.stopTaking();
            if (http2.isEnding() || loop.parts.isDraining()) announceEnd();
        }
    }

    /// To be called again until the connection is gone: a client that doesn't say it has heard isn't waited for.
    private void announceEnd() {
        if (!http2.isEnding()) {
            endingSince = System.nanoTime();
            http2.announceEnd();
        } else if (System.nanoTime() - endingSince > ENDING_NANOS) http2.stopTaking();
    }

    @Override
    public void recheck() {
        each(ClientStream::recheck);
    }

    @Override
    public void drain() {
        announceEnd();
        each(ClientStream::drain);
    }

    /// An encrypted connection can't be given away.
    @Override
    public void handOver(Departure to) {
        // one that has just been made is about to be used
        if (requests > 0 || loop.now - idleSince > LINGER_NANOS) announceEnd();
        each(stream -> stream.stayBehind(to));
    }

    private void each(Consumer<ClientStream> action) {
        if (!streams.isEmpty()) List.copyOf(streams).forEach(action);
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        worker.clients.leave(this);
        loop.parts.leave(identity.peer);
        loop.parts.metrics.connections(-1);
        lingering = true;
        http2.close();
        gate.giveBackPlaces();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ClientFaults.broke(loop, identity.peer, cause);
        context.close();
    }
}
