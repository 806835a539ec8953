package org.carrel.gateway.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.unix.UnixChannel;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.exchange.Relay;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.exchange.SwitchingClient;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.pages.FileExchange;
import org.carrel.gateway.pages.PageExchange;
import org.carrel.gateway.pages.SharedScriptExchange;
import org.carrel.gateway.proxy.ApiCallDispatcher;
import org.carrel.gateway.restart.HandoverMessage.Kept;
import org.carrel.gateway.routing.ClientIdentity;
import org.carrel.gateway.routing.RoutingDecision;
import org.carrel.gateway.tls.ListenerTls;
import org.jspecify.annotations.Nullable;

/// An HTTP/1.1 client connection, which reads one request at a time and passes it to an [Exchange]. A pipelined request
/// waits until the current response is complete.
///
/// Each request goes through the stages `HEAD`, `BODY` and `RESPONSE`. Two other stages are possible:
/// * `RELAY` follows a protocol upgrade.
/// * `LINGER` follows the last request, a refused request, or a response that ends before the request body does. The
///   connection closes once the client has received all output.
///
/// The end of input counts as a disconnect, because browsers never half-close. If the client negotiated HTTP/2, a
/// `MultiplexedConnection` takes over when the first bytes arrive.
public final class ClientConnection extends ChannelInboundHandlerAdapter
        implements SwitchingClient, ClientConnections.Member {
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private enum Stage {
        HEAD,
        BODY,
        RESPONSE,
        RELAY,
        LINGER
    }

    private final GatewayWorker worker;
    private final EventLoopContext loop;
    private final Channel channel;
    private final ClientIdentity identity;
    private int index = -1;

    private final RequestReader reader;
    private final StallDetector stall = new StallDetector();
    private Stage stage = Stage.HEAD;
    private @Nullable Exchange exchange;
    private @Nullable Relay relay;
    private int requests;
    /// The current request if it was retained, otherwise null. The event loop reuses one request object, so parsing
    /// another request overwrites a request that was not retained.
    private @Nullable RawRequest retainedRequest;
    private boolean lastRequest;
    private boolean responseStarted;
    private boolean advancing;
    private boolean transferred;
    /// Whether data arrived after the final response. Many clients read the response only after sending their whole
    /// body.
    private boolean stillSending;
    /// The time at which the current stage started or last received data.
    private long since;

    /// @param local the fixed identity of a client on the node's local socket, otherwise null
    public ClientConnection(GatewayWorker worker, Channel channel, InetAddress peer, @Nullable Known local) {
        this.worker = worker;
        this.loop = worker.loop;
        this.channel = channel;
        this.identity = new ClientIdentity(loop, channel, peer, local);
        this.reader = new RequestReader(loop.parts.limits, channel.alloc());
        this.since = loop.exactNow();
    }

    @Override
    public EventLoopContext loop() {
        return loop;
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public InetAddress peer() {
        return identity.peer;
    }

    @Override
    public boolean isMultiplexed() {
        return false;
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
    public void channelActive(ChannelHandlerContext context) {
        worker.clients.add(this);
        loop.parts.metrics.connections(1);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (requests == 0 && ListenerTls.isHttp2(channel)) {
            worker.clients.remove(this);
            identity.onFirstBytes();
            MultiplexedConnection.replace(context, worker, identity, in);
            return;
        }
        loop.parts.metrics.bytes(in.readableBytes(), 0);
        // The header timeout covers the whole request head, so further bytes do not reset it.
        if (stage != Stage.HEAD || reader.isEmpty()) since = loop.now;
        if (relay != null) relay.fromClient(in);
        else if (stage == Stage.LINGER) {
            stillSending = true;
            in.release();
        } else {
            reader.put(in);
            advance();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (relay != null) relay.clientReadComplete();
        else if (exchange != null) exchange.flush();
    }

    /// Processes as much of the buffered input as possible.
    private void advance() {
        if (advancing) return;
        advancing = true;
        try {
            boolean moved = true;
            while (moved && reader.hasBytes())
                moved = switch (stage) {
                    // Do not read more requests while the client is not reading, or pipelined responses would
                    // accumulate.
                    case HEAD -> mayStartRequest() && readHead();
                    case BODY -> readBody();
                    case RESPONSE, RELAY, LINGER -> false;
                };
        } catch (BadMessageException refused) {
            refuse(refused);
        } finally {
            advancing = false;
        }
        if (transferred) return; // Another handler now controls reading.
        reader.releaseIfConsumed();
        keepReading(stage == Stage.HEAD && mayStartRequest() || stage == Stage.LINGER || reader.isEmpty());
    }

    /// Returns whether this connection may start to read a new request. During a hot restart, an unencrypted
    /// connection only finishes its current request. Further requests wait for the new Carrel process.
    private boolean mayStartRequest() {
        return channel.isWritable() && (!loop.parts.isHandingOff() || ListenerTls.isEncrypted(channel));
    }

    private boolean readHead() throws BadMessageException {
        if (!reader.takeHead()) return false;
        lastRequest = true;
        responseStarted = false;
        if (requests == 0) identity.onFirstBytes();
        RawRequest request = parseInto(loop.request());
        lastRequest = request.wantsClose()
                || loop.parts.isDraining()
                || identity.isLeftBehind()
                || ++requests >= loop.parts.limits.counts().requestsPerConnection();
        reader.startBody(request);
        stage = request.hasBody() ? Stage.BODY : Stage.RESPONSE;
        execute(worker.router.route(identity, request), request);
        return true;
    }

    private RawRequest parseInto(RawRequest into) throws BadMessageException {
        reader.parse(into);
        identity.resolveAuthority(into);
        return into;
    }

    private void execute(RoutingDecision decision, RawRequest request) {
        switch (decision) {
            case RoutingDecision.Proxy to -> worker.proxy.forward(this, request, to);
            case RoutingDecision.Call call -> ApiCallDispatcher.start(this, request, call, worker.leases);
            case RoutingDecision.Page page -> PageExchange.start(this, request, page);
            case RoutingDecision.File(var file) -> FileExchange.start(this, request, file);
            case RoutingDecision.Script(var script) -> SharedScriptExchange.start(this, script);
            case RoutingDecision.Reply(var answer) -> ResponseEncoder.reply(this, request, answer);
            case RoutingDecision.Upgrade(var taker, var head) -> transferTo(taker, head);
            case RoutingDecision.Tunnel(var taker) -> {
                reader.unreadHead();
                transferTo(taker);
            }
        }
    }

    @Override
    public void retainRequest() {
        if (retainedRequest == null) retainedRequest = loop.detachRequest();
    }

    /// Returns the current request, and parses its head again if the request was not retained. This second parse is
    /// needed when the session's process disconnects unexpectedly.
    @Override
    public RawRequest request() {
        if (retainedRequest != null) return retainedRequest;
        try {
            RawRequest again = parseInto(loop.newRequest());
            retainedRequest = again;
            return again;
        } catch (BadMessageException impossible) {
            throw new IllegalStateException(
                    "internal error: could not parse request headers that were accepted earlier", impossible);
        }
    }

    private boolean readBody() throws BadMessageException {
        Exchange taker = exchange;
        if (taker == null || !taker.wantsBody()) return false;
        boolean ended = reader.deliverBody(taker);
        if (!ended || exchange != taker) return true;
        if (stage == Stage.BODY) stage = Stage.RESPONSE;
        taker.bodyEnded();
        return true;
    }

    @Override
    public void resume() {
        if (!channel.isActive()) return;
        advance();
        if (exchange != null) exchange.flush();
    }

    @Override
    public void startExchange(Exchange started) {
        exchange = started;
    }

    @Override
    public boolean isServing(Exchange candidate) {
        return exchange == candidate;
    }

    @Override
    public boolean isLastRequest() {
        return lastRequest || loop.parts.isDraining();
    }

    @Override
    public boolean isBodyRead() {
        return stage != Stage.BODY;
    }

    @Override
    public void onResponseStart(int status) {
        responseStarted = true;
        loop.parts.metrics.countResponse(status);
    }

    @Override
    public void write(ByteBuf bytes) {
        loop.parts.metrics.bytes(0, bytes.readableBytes());
        channel.write(bytes, channel.voidPromise());
    }

    @Override
    public ByteBufAllocator alloc() {
        return channel.alloc();
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public void flushLate() {
        loop.deferredFlushes.add(channel);
        loop.coalescing.recordServed(channel.hashCode());
    }

    @Override
    public long splice(Channel from, long maxBytes) {
        // A stream from another node cannot be spliced, and a flush here would cost a system call for each frame.
        if (!(from instanceof UnixChannel) || ListenerTls.isEncrypted(channel)) return 0;
        channel.flush();
        long moved = loop.splice.move(from, channel, maxBytes);
        loop.parts.metrics.bytes(0, moved);
        return moved;
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void abort() {
        channel.close();
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    public void onResponseComplete(boolean keepAlive) {
        exchange = null;
        retainedRequest = null;
        since = loop.now;
        if (!keepAlive || isLastRequest() || stage == Stage.BODY) {
            closeAfterFlush(stage != Stage.BODY && reader.isEmpty());
            return;
        }
        stage = Stage.HEAD;
        if (!advancing) advance();
    }

    @Override
    public void become(Relay started) {
        exchange = null;
        retainedRequest = null;
        relay = started;
        stage = Stage.RELAY;
        keepReading(true);
        ByteBuf early = reader.takeRest();
        if (early.isReadable()) started.fromClient(early);
        else early.release();
    }

    @Override
    public void transferTo(Consumer<Channel> initializer, String head) {
        onResponseStart(101);
        write(ByteBufUtil.writeAscii(channel.alloc(), head));
        channel.flush();
        transferTo(initializer);
    }

    private void transferTo(Consumer<Channel> initializer) {
        worker.clients.remove(this);
        channel.closeFuture().addListener(_ -> {
            loop.parts.leave(identity.peer);
            loop.parts.metrics.connections(-1);
        });
        stage = Stage.RELAY;
        transferred = true;
        ChannelHandlerContext context = channel.pipeline().context(this);
        initializer.accept(channel);
        ByteBuf early = reader.takeRest();
        if (early.isReadable()) context.fireChannelRead(early);
        else early.release();
        context.fireChannelReadComplete();
        channel.pipeline().remove(this);
    }

    private void refuse(BadMessageException refused) {
        ClientFaults.recordRefusal(loop, identity.peer, refused.status(), refused.reason());
        fail(refused.status(), refused.reason());
    }

    @Override
    public void fail(int status, String reason) {
        if (exchange != null) {
            Exchange current = exchange;
            exchange = null;
            current.abandon();
        }
        lastRequest = true;
        if (responseStarted || stage == Stage.RELAY) {
            channel.close();
            return;
        }
        onResponseStart(status);
        write(ResponseEncoder.plainError(loop, channel.alloc(), status, reason));
        closeAfterFlush(false);
    }

    @Override
    public void closeAfterFlush(boolean clean) {
        stage = Stage.LINGER;
        relay = null;
        reader.release();
        if (clean) {
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(done -> channel.close());
            return;
        }
        keepReading(true);
        ListenerTls.finishOutput(channel).addListener(done -> since = loop.exactNow());
    }

    @Override
    public void keepReading(boolean on) {
        if (channel.config().isAutoRead() != on && channel.isActive())
            channel.config().setAutoRead(on);
    }

    @Override
    public void tick(long now) {
        GatewayLimits.Timeouts timeouts = loop.parts.limits.timeouts();
        long idleNanos = now - since;
        if (stall.isStalled(timeouts.stall().toNanos(), channel, now)) {
            channel.close();
            return;
        }
        switch (stage) {
            case HEAD -> {
                if (!reader.isEmpty() && idleNanos > timeouts.head().toNanos())
                    failWithTimeout("timed out waiting for the request headers");
                else if (reader.isEmpty() && (idleNanos > timeouts.keepAlive().toNanos() || loop.parts.isDraining()))
                    channel.close();
            }
            case BODY -> {
                boolean pausedByGateway = exchange != null && !exchange.wantsBody();
                if (!pausedByGateway && idleNanos > timeouts.body().toNanos())
                    failWithTimeout("timed out waiting for the request body");
                else if (exchange != null) exchange.tick(now);
            }
            case RESPONSE -> {
                if (exchange != null) exchange.tick(now);
            }
            case RELAY -> {
                if (relay != null) relay.tick(now);
            }
            case LINGER -> {
                long timeout = stillSending && !loop.parts.isDraining()
                        ? timeouts.body().toNanos()
                        : LINGER_NANOS;
                if (idleNanos > timeout && !stall.hasPendingOutput()) channel.close();
            }
        }
    }

    @Override
    public void recheck() {
        if (relay != null) relay.recheck();
        else if (exchange != null) exchange.recheck();
    }

    private void failWithTimeout(String reason) {
        loop.parts.metrics.countRefusal(Refusal.SLOW);
        fail(408, reason);
    }

    @Override
    public void drain() {
        if (relay != null) relay.drain();
        else if (stage == Stage.HEAD && reader.isEmpty()) channel.close();
        else if (exchange != null && exchange.isEndless()) channel.close();
    }

    @Override
    public void handOver(GatewayHandoff to) {
        if (!channel.isActive()) return;
        if (relay != null) relay.handOver(to);
        else if (stage == Stage.HEAD) handOverIdle(to);
        else if (exchange != null && exchange.leaseKey().isEmpty()) {
            if (exchange.isEndless() || to.isPageDeadlinePassed()) channel.close(); // Browsers reconnect.
            else to.countPendingPage();
        }
        Relay staying = relay;
        Exchange going = exchange;
        if (!channel.isActive()) return;
        if (staying != null) to.countRemaining(staying.leaseKey());
        else if (going != null) going.leaseKey().ifPresent(to::countRemaining);
    }

    private void handOverIdle(GatewayHandoff to) {
        if (identity.isLocal() || identity.isTunneled) { // The client will connect to the new process.
            channel.close();
            return;
        }
        if (ListenerTls.isEncrypted(channel)) {
            // Keep a recently opened connection, because the client is about to use it.
            if (reader.isEmpty() && loop.now - since > LINGER_NANOS) channel.close();
            return;
        }
        byte[] early = reader.waitingBytes();
        if (early.length > GatewayHandoff.MAX_BUFFERED_BYTES) {
            fail(431, "the request headers are too large to process while Carrel is restarting; try again");
            return;
        }
        if (to.tryHandOver(new Kept(early), channel)) channel.close();
    }

    /// Resumes this connection in the new Carrel process after a hot restart.
    /// @param early the bytes that the old process had already read from the client
    public void resumeAfterHandover(byte[] early) {
        if (early.length == 0) return;
        channel.pipeline()
                .fireChannelRead(channel.alloc().directBuffer(early.length).writeBytes(early));
        channel.pipeline().fireChannelReadComplete();
    }

    boolean isBusy() {
        return stage == Stage.BODY || stage == Stage.RESPONSE;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (relay != null) relay.clientWritable();
        else if (exchange != null) exchange.clientWritable();
        else if (stage == Stage.HEAD) advance();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && relay != null) relay.clientFinished();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        worker.clients.remove(this);
        loop.parts.leave(identity.peer);
        loop.parts.metrics.connections(-1);
        Exchange left = exchange;
        Relay cut = relay;
        exchange = null;
        relay = null;
        stage = Stage.LINGER;
        reader.release();
        if (left != null) left.abandon();
        if (cut != null) cut.clientClosed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ClientFaults.recordFailure(loop, identity.peer, cause);
        context.close();
    }
}
