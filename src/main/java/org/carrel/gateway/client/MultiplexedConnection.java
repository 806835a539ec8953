package org.carrel.gateway.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.http2.RequestFields;
import org.carrel.gateway.http2.ServerConnection;
import org.carrel.gateway.http2.ServerStream;
import org.carrel.gateway.routing.ClientIdentity;
import org.carrel.gateway.tls.ListenerTls;

/// An HTTP/2 client connection, on which each request is a `ClientStream`. Requests may be for different hosts, because
/// browsers use one connection for all host names in a certificate.
///
/// The gateway sends GOAWAY in these cases:
/// * The connection is idle.
/// * The connection reaches its request limit.
/// * The gateway shuts down or restarts.
///
/// Open streams then continue, and the browser opens a new connection for further requests.
final class MultiplexedConnection extends ChannelDuplexHandler
        implements ServerConnection.Owner, ClientConnections.Member {
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);
    /// How long to wait for the client to acknowledge the shutdown.
    private static final long SHUTDOWN_ACK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /// The gateway stops reading from the client when this many bytes are waiting to be sent. HTTP/2 flow control
    /// alone does not limit the output, because it covers only DATA frames.
    private static final int MAX_UNSENT_BYTES = 512 * 1024;

    private final ClientIdentity identity;
    private final StreamGate gate;
    private final GatewayWorker worker;
    private final EventLoopContext loop;
    private final Channel channel;
    private final ServerConnection http2;
    private final List<ClientStream> streams = new ArrayList<>();
    private final StallDetector stall = new StallDetector();
    private int index = -1;
    private int requests;
    private boolean flushDue;
    private boolean failed;
    private boolean lingering;
    private long lastTick;
    /// The time at which the last stream closed.
    private long idleSince;
    private long endingSince;
    private long lastRead;

    /// Replaces the HTTP/1.1 handler at `context`, and takes over its connection permit.
    static void replace(ChannelHandlerContext context, GatewayWorker worker, ClientIdentity identity, ByteBuf first) {
        MultiplexedConnection connection = new MultiplexedConnection(worker, identity);
        context.pipeline().replace(context.handler(), null, connection);
        worker.clients.add(connection);
        connection.channelRead(context.pipeline().context(connection), first);
    }

    private MultiplexedConnection(GatewayWorker worker, ClientIdentity identity) {
        this.worker = worker;
        this.loop = worker.loop;
        this.identity = identity;
        this.channel = identity.channel;
        this.gate = new StreamGate(loop, identity.peer);
        this.lastTick = loop.now;
        this.idleSince = loop.now;
        GatewayLimits.Sizes sizes = loop.parts.limits.sizes();
        this.http2 = new ServerConnection(channel, this, sizes.headBytes(), sizes.headFields());
    }

    @Override
    public int index() {
        return index;
    }

    @Override
    public void setIndex(int at) {
        index = at;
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
        if (channel.bytesBeforeWritable() > MAX_UNSENT_BYTES) channel.config().setAutoRead(false);
    }

    private void fail(Http2Exception broken) {
        failed = true;
        ClientFaults.recordHttp2Error(loop, identity.peer, broken);
        http2.fail(broken.error());
    }

    @Override
    public void opened(ServerStream stream, RequestFields request) {
        boolean limitReached = ++requests >= loop.parts.limits.counts().requestsPerConnection();
        if (limitReached || loop.parts.isDraining() || loop.parts.isHandingOff()) announceEnd();
        ClientStream opened = new ClientStream(worker, identity, gate, stream, request.isMethod("HEAD"), this::closed);
        streams.add(opened);
        opened.open(request);
    }

    private void closed(ClientStream stream) {
        streams.remove(stream);
        idleSince = loop.now;
    }

    @Override
    public void malformed(String reason) {
        ClientFaults.recordRefusal(loop, identity.peer, 400, reason);
    }

    @Override
    public void wantsFlush() {
        if (flushDue) return;
        flushDue = true;
        loop.deferredFlushes.add(channel);
        loop.coalescing.recordServed(channel.hashCode());
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        flushDue = true; // This flush also covers the writes made below.
        http2.writeToChannel();
        flushDue = false;
        context.flush();
        if (!lingering && http2.isOver()) linger();
    }

    /// Shuts down the socket's output but keeps reading. The client may still send window updates. If the socket
    /// were closed with that data unread, responses in transit would be discarded.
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
        GatewayLimits.Timeouts timeouts = loop.parts.limits.timeouts();
        http2.timePassed(now - lastTick);
        lastTick = now;
        if (stall.isStalled(timeouts.stall().toNanos(), channel, now)) channel.close();
        else if (lingering) {
            boolean quiet = now - lastRead > LINGER_NANOS && !stall.hasPendingOutput();
            if (quiet || now - idleSince > timeouts.stall().toNanos()) channel.close();
        } else {
            forEachStream(stream -> stream.tick(now));
            gate.tick();
            if (streams.isEmpty() && now - idleSince > timeouts.keepAlive().toNanos()) http2.stopAccepting();
            if (http2.isEnding() || loop.parts.isDraining()) announceEnd();
        }
    }

    /// Starts or continues a graceful shutdown of the connection. Call this method repeatedly. The later calls
    /// check whether the client has failed to acknowledge the shutdown in time.
    private void announceEnd() {
        if (!http2.isEnding()) {
            endingSince = System.nanoTime();
            http2.announceShutdown();
        } else if (System.nanoTime() - endingSince > SHUTDOWN_ACK_NANOS) http2.stopAccepting();
    }

    @Override
    public void recheck() {
        forEachStream(ClientStream::recheck);
    }

    @Override
    public void drain() {
        announceEnd();
        forEachStream(ClientStream::drain);
    }

    /// Shuts the connection down gracefully during a hot restart, because the new Carrel process cannot take over a
    /// TLS connection.
    @Override
    public void handOver(GatewayHandoff to) {
        // Keep a recently opened connection, because the client is about to use it.
        if (requests > 0 || loop.now - idleSince > LINGER_NANOS) announceEnd();
        forEachStream(stream -> stream.onHotRestart(to));
    }

    private void forEachStream(Consumer<ClientStream> action) {
        if (!streams.isEmpty()) List.copyOf(streams).forEach(action);
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        worker.clients.remove(this);
        loop.parts.leave(identity.peer);
        loop.parts.metrics.connections(-1);
        lingering = true;
        http2.close();
        gate.releaseUnusedPermits();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ClientFaults.recordFailure(loop, identity.peer, cause);
        context.close();
    }
}
