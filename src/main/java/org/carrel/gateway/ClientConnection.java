package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.gateway.GatewayMetrics.Refusal;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.restart.Message.Kept;
import org.carrel.gateway.tls.ListenerTls;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.jspecify.annotations.Nullable;

/// One client's connection: takes its requests, one after the other, and gives each to an exchange.
///
/// ```
/// HEAD --head read--> BODY --body read--> ANSWER --answered--> HEAD
///                       |                   +--protocol switched--> RELAY
///                       +--answered early, refused, last request--> LINGER (closed when the client took it all)
/// ```
/// Pipelined requests wait unread while one is answered. The end of a client's input means that it has gone: browsers
/// never half-close. A client that agreed on HTTP/2 is given to a `MultiplexedConnection` with its first bytes.
final class ClientConnection extends ChannelInboundHandlerAdapter implements SwitchingClient, ClientConnections.Member {
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private enum Stage {
        HEAD,
        BODY,
        ANSWER,
        RELAY,
        LINGER
    }

    private final Worker worker;
    private final Loop loop;
    private final Channel channel;
    private final ClientIdentity identity;
    private int place = -1;

    private final RequestReader reader;
    private final Stall stall = new Stall();
    private Stage stage = Stage.HEAD;
    private @Nullable Exchange exchange;
    private @Nullable Relay relay;
    private int requests;
    /// the present request, where others may have been parsed since
    private @Nullable RawRequest kept;
    private boolean lastRequest;
    private boolean answerBegun;
    private boolean advancing;
    private boolean given;
    /// Bytes came after the last answer. Many clients read that only when they have sent all of a body.
    private boolean sendsOn;
    /// when this stage began, or when its last byte came
    private long since;

    /// @param local who is there whatever a request says, on the node's own socket
    ClientConnection(Worker worker, Channel channel, InetAddress peer, @Nullable Known local) {
        this.worker = worker;
        this.loop = worker.loop;
        this.channel = channel;
        this.identity = new ClientIdentity(loop, channel, peer, local);
        this.reader = new RequestReader(loop.parts.limits, channel.alloc());
        this.since = loop.now;
    }

    @Override
    public Loop loop() {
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
    public int place() {
        return place;
    }

    @Override
    public void putAt(int at) {
        place = at;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        worker.clients.join(this);
        loop.parts.metrics.connections(1);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (requests == 0 && ListenerTls.isHttp2(channel)) {
            worker.clients.leave(this);
            identity.firstBytesCame();
            MultiplexedConnection.replace(context, worker, identity, in);
            return;
        }
        loop.parts.metrics.bytes(in.readableBytes(), 0);
        // a head that drips in has one limit for all of it
        if (stage != Stage.HEAD || reader.isEmpty()) since = loop.now;
        if (relay != null) relay.fromClient(in);
        else if (stage == Stage.LINGER) {
            sendsOn = true;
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

    /// Goes as far as the bytes at hand allow.
    private void advance() {
        if (advancing) return;
        advancing = true;
        try {
            boolean moved = true;
            while (moved && reader.hasBytes())
                moved = switch (stage) {
                    // whoever doesn't take answers isn't asked for more: pipelined ones would pile up here
                    case HEAD -> mayBegin() && readHead();
                    case BODY -> readBody();
                    case ANSWER, RELAY, LINGER -> false;
                };
        } catch (BadMessageException refused) {
            refuse(refused);
        } finally {
            advancing = false;
        }
        if (given) return; // whether it is read isn't ours to say any more
        reader.tidy();
        keepReading(stage == Stage.HEAD && mayBegin() || stage == Stage.LINGER || reader.isEmpty());
    }

    /// What comes in while the gateway leaves waits for the next one. What had begun a moment before, on a connection
    /// that can go there, is answered as ever.
    private boolean mayBegin() {
        return channel.isWritable() && (!loop.parts.isLeaving() || ListenerTls.isOn(channel));
    }

    private boolean readHead() throws BadMessageException {
        if (!reader.takeHead()) return false;
        lastRequest = true;
        answerBegun = false;
        if (requests == 0) identity.firstBytesCame();
        RawRequest request = parsed(loop.request());
        lastRequest = request.wantsClose()
                || loop.parts.isDraining()
                || identity.isLeftBehind()
                || ++requests >= loop.parts.limits.counts().requestsPerConnection();
        reader.beginBody(request);
        stage = request.hasBody() ? Stage.BODY : Stage.ANSWER;
        carryOut(worker.router.route(identity, request), request);
        return true;
    }

    private RawRequest parsed(RawRequest into) throws BadMessageException {
        reader.parse(into);
        identity.address(into);
        return into;
    }

    private void carryOut(Decision decision, RawRequest request) {
        switch (decision) {
            case Decision.Proxy to -> worker.proxy.carry(this, request, to);
            case Decision.Page page -> PageExchange.begin(this, request, page);
            case Decision.Reply(var answer) -> Answers.reply(this, request, answer);
            case Decision.Upgrade(var taker, var head) -> give(taker, head);
        }
    }

    @Override
    public void keepRequest() {
        if (kept == null) kept = loop.keepRequest();
    }

    /// Parsed again where nobody could know that it would be needed: its workload broke off.
    @Override
    public RawRequest request() {
        if (kept != null) return kept;
        try {
            RawRequest again = parsed(loop.unparsed());
            kept = again;
            return again;
        } catch (BadMessageException impossible) {
            throw new IllegalStateException(
                    "internal error: could not parse request headers that were accepted earlier", impossible);
        }
    }

    private boolean readBody() throws BadMessageException {
        Exchange taker = exchange;
        if (taker == null || !taker.wantsBody()) return false;
        boolean ended = reader.giveBody(taker);
        if (!ended || exchange != taker) return true;
        if (stage == Stage.BODY) stage = Stage.ANSWER;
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
    public void begin(Exchange begun) {
        exchange = begun;
    }

    @Override
    public boolean isServing(Exchange asked) {
        return exchange == asked;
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
    public void answerBegins(int status) {
        answerBegun = true;
        loop.parts.metrics.answered(status);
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
        loop.lateFlushes.add(channel);
        loop.coalescing.served(channel.hashCode());
    }

    @Override
    public long splice(Channel from, long most) {
        if (ListenerTls.isOn(channel)) return 0;
        channel.flush();
        long moved = loop.splice.move(from, channel, most);
        loop.parts.metrics.bytes(0, moved);
        return moved;
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void cutOff() {
        channel.close();
    }

    @Override
    public void close() {
        channel.close();
    }

    @Override
    public void answered(boolean keep) {
        exchange = null;
        kept = null;
        since = loop.now;
        if (!keep || isLastRequest() || stage == Stage.BODY) {
            closeAfterFlush(stage != Stage.BODY && reader.isEmpty());
            return;
        }
        stage = Stage.HEAD;
        if (!advancing) advance();
    }

    @Override
    public void become(Relay begun) {
        exchange = null;
        kept = null;
        relay = begun;
        stage = Stage.RELAY;
        keepReading(true);
        ByteBuf early = reader.takeRest();
        if (early.isReadable()) begun.fromClient(early);
        else early.release();
    }

    /// From now on this connection is a door's or a front's, and of the gateway's only its place among those that are
    /// open.
    /// @param taker adds the handlers to which goes what is read
    /// @param head  that the client waits for
    void give(Consumer<Channel> taker, String head) {
        worker.clients.leave(this);
        channel.closeFuture().addListener(_ -> {
            loop.parts.leave(identity.peer);
            loop.parts.metrics.connections(-1);
        });
        answerBegins(101);
        write(ByteBufUtil.writeAscii(channel.alloc(), head));
        channel.flush();
        stage = Stage.RELAY;
        given = true;
        ChannelHandlerContext context = channel.pipeline().context(this);
        taker.accept(channel);
        ByteBuf early = reader.takeRest();
        if (early.isReadable()) context.fireChannelRead(early);
        else early.release();
        context.fireChannelReadComplete();
        channel.pipeline().remove(this);
    }

    private void refuse(BadMessageException refused) {
        ClientFaults.refused(loop, identity.peer, refused.status(), refused.why());
        fail(refused.status(), refused.why());
    }

    @Override
    public void fail(int status, String why) {
        if (exchange != null) {
            Exchange given = exchange;
            exchange = null;
            given.abandon();
        }
        lastRequest = true;
        if (answerBegun || stage == Stage.RELAY) {
            channel.close();
            return;
        }
        answerBegins(status);
        write(Answers.plain(loop, channel.alloc(), status, why));
        closeAfterFlush(false);
    }

    @Override
    public void closeAfterFlush(boolean clean) {
        stage = Stage.LINGER;
        relay = null;
        reader.drop();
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
        Limits.Silences silences = loop.parts.limits.silences();
        long silent = now - since;
        if (stall.isOver(silences.stall().toNanos(), channel, now)) {
            channel.close();
            return;
        }
        switch (stage) {
            case HEAD -> {
                if (!reader.isEmpty() && silent > silences.head().toNanos())
                    slow("timed out waiting for the request headers");
                else if (reader.isEmpty() && (silent > silences.keepAlive().toNanos() || loop.parts.isDraining()))
                    channel.close();
            }
            case BODY -> {
                boolean ours = exchange != null && !exchange.wantsBody();
                if (!ours && silent > silences.body().toNanos()) slow("timed out waiting for the request body");
                else if (exchange != null) exchange.tick(now);
            }
            case ANSWER -> {
                if (exchange != null) exchange.tick(now);
            }
            case RELAY -> {
                if (relay != null) relay.tick(now);
            }
            case LINGER -> {
                long patience =
                        sendsOn && !loop.parts.isDraining() ? silences.body().toNanos() : LINGER_NANOS;
                if (silent > patience && !stall.isWaiting()) channel.close();
            }
        }
    }

    @Override
    public void recheck() {
        if (relay != null) relay.recheck();
        else if (exchange != null) exchange.recheck();
    }

    private void slow(String why) {
        loop.parts.metrics.refused(Refusal.SLOW);
        fail(408, why);
    }

    @Override
    public void drain() {
        if (relay != null) relay.drain();
        else if (stage == Stage.HEAD && reader.isEmpty()) channel.close();
        else if (exchange != null && exchange.isEndless()) channel.close();
    }

    @Override
    public void handOver(Departure to) {
        if (!channel.isActive()) return;
        if (relay != null) relay.handOver(to);
        else if (stage == Stage.HEAD) handOverKept(to);
        else if (exchange != null && exchange.carriedFor().isEmpty()) {
            if (exchange.isEndless() || to.isPagesOver()) channel.close(); // browsers begin event streams again
            else to.waitForPage();
        }
        Relay staying = relay;
        Exchange going = exchange;
        if (!channel.isActive()) return;
        if (staying != null) to.staysFor(staying.carriedFor());
        else if (going != null) going.carriedFor().ifPresent(to::staysFor);
    }

    private void handOverKept(Departure to) {
        if (identity.isLocal()) { // commands ask once; the next one finds the next gateway
            channel.close();
            return;
        }
        if (ListenerTls.isOn(channel)) {
            // one that has just been made is about to be used
            if (reader.isEmpty() && loop.now - since > LINGER_NANOS) channel.close();
            return;
        }
        byte[] early = reader.waitingBytes();
        if (early.length > Departure.EARLY_BYTES) {
            fail(431, "the request headers are too large to process while Carrel is restarting; try again");
            return;
        }
        if (to.give(new Kept(early), channel)) channel.close();
    }

    /// Goes on where another gateway left it.
    void takeUp(byte[] early) {
        if (early.length == 0) return;
        channel.pipeline()
                .fireChannelRead(channel.alloc().directBuffer(early.length).writeBytes(early));
        channel.pipeline().fireChannelReadComplete();
    }

    boolean isBusy() {
        return stage == Stage.BODY || stage == Stage.ANSWER;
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
        worker.clients.leave(this);
        loop.parts.leave(identity.peer);
        loop.parts.metrics.connections(-1);
        Exchange left = exchange;
        Relay cut = relay;
        exchange = null;
        relay = null;
        stage = Stage.LINGER;
        reader.drop();
        if (left != null) left.abandon();
        if (cut != null) cut.clientClosed();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        ClientFaults.broke(loop, identity.peer, cause);
        context.close();
    }
}
