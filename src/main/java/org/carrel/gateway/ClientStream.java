package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http2.Http2Error;
import java.net.InetAddress;
import java.util.function.Consumer;
import org.carrel.gateway.GatewayMetrics.Refusal;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http2.AnswerFrames;
import org.carrel.gateway.http2.RequestFields;
import org.carrel.gateway.http2.ServerStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One request on a `MultiplexedConnection`. To the router and to exchanges it looks like a connection of HTTP/1.1 that
/// carries this request alone; what would close that one resets this stream, and the others go on.
final class ClientStream implements Client, ServerStream.Listener, StreamGate.Entrant {
    private static final Logger log = LoggerFactory.getLogger(ClientStream.class);
    private static final byte[] NOTHING = new byte[0];
    private static final int NO_THREAD = -1;

    private final ClientIdentity identity;
    private final StreamGate gate;
    private final Consumer<ClientStream> whenClosed;
    private final Worker worker;
    private final Loop loop;
    private final ServerStream stream;
    private final AnswerFrames answer;
    private final long arrived;
    /// until the answer begins
    private byte[] head = NOTHING;
    private int headBytes;
    /// the request, where others may have been parsed since
    private @Nullable RawRequest kept;
    private @Nullable Exchange exchange;
    private int thread = NO_THREAD;
    private boolean atGate;
    private boolean entered;
    private boolean chunked;
    private boolean bodyRead;
    private boolean givingBody;
    private boolean answerBegun;
    private int unflushedBytes;
    /// when the last byte of the body came, or was last not wanted
    private long bodySince;
    private long stuckSince;

    ClientStream(
            Worker worker,
            ClientIdentity identity,
            StreamGate gate,
            ServerStream stream,
            boolean headOnly,
            Consumer<ClientStream> whenClosed) {
        this.identity = identity;
        this.gate = gate;
        this.whenClosed = whenClosed;
        this.worker = worker;
        this.loop = worker.loop;
        this.stream = stream;
        this.answer = new AnswerFrames(stream, worker.answerFields, headOnly);
        this.arrived = loop.now;
        this.bodySince = loop.now;
        this.stuckSince = loop.now;
        stream.listen(this);
    }

    void open(RequestFields fields) {
        try {
            head = fields.head(!stream.isRequestEnded());
        } catch (BadMessageException refused) {
            refuse(refused);
            return;
        }
        headBytes = head.length;
        atGate = true;
        if (gate.arrive(this, !stream.isRequestEnded())) return;
        atGate = false;
        loop.parts.metrics.refused(Refusal.LIMIT);
        stream.reset(Http2Error.REFUSED_STREAM);
    }

    @Override
    public int headBytes() {
        return headBytes;
    }

    @Override
    public void enter() {
        if (answerBegun) return; // it has waited too long
        entered = true;
        try {
            RawRequest request = parsed(loop.request());
            stream.expectLength(request.contentLength());
            if (stream.isClosed()) return;
            chunked = request.isChunked();
            bodyRead = !request.hasBody();
            Decision decision = worker.router.route(identity, request);
            if (!gate.hasThread() && needsThread(decision)) gate.awaitThread(this);
            else carryOut(decision, request);
        } catch (BadMessageException refused) {
            refuse(refused);
        }
    }

    private boolean needsThread(Decision decision) {
        return decision instanceof Decision.Page
                || decision instanceof Decision.Proxy to
                        && worker.leases.find(to.lease()).isEmpty();
    }

    private void carryOut(Decision decision, RawRequest request) {
        switch (decision) {
            case Decision.Proxy to -> worker.proxy.carry(this, request, to);
            case Decision.Page page -> PageExchange.begin(this, request, page);
            case Decision.Reply(var reply) -> Answers.reply(this, request, reply);
            case Decision.Upgrade _ ->
                throw new IllegalStateException("an HTTP/2 stream cannot request a protocol upgrade");
        }
        resume();
    }

    private RawRequest parsed(RawRequest into) throws BadMessageException {
        into.parse(head, head.length);
        identity.address(into);
        return into;
    }

    @Override
    public void keepRequest() {
        if (kept == null) kept = loop.keepRequest();
    }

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

    @Override
    public Loop loop() {
        return loop;
    }

    @Override
    public ByteBufAllocator alloc() {
        return identity.channel.alloc();
    }

    @Override
    public InetAddress peer() {
        return identity.peer;
    }

    @Override
    public boolean isMultiplexed() {
        return true;
    }

    @Override
    public void begin(Exchange begun) {
        giveThread();
        exchange = begun;
        if (!(begun instanceof ProxyExchange)) thread = gate.takeThread();
    }

    private void giveThread() {
        if (thread != NO_THREAD) gate.giveThread(thread);
        thread = NO_THREAD;
    }

    @Override
    public boolean isServing(Exchange asked) {
        return exchange == asked;
    }

    @Override
    public void bodyCame() {
        bodySince = loop.now;
        resume();
    }

    @Override
    public void resume() {
        Exchange taker = exchange;
        if (bodyRead || givingBody || taker == null || stream.isClosed() || !taker.wantsBody()) return;
        givingBody = true;
        try {
            giveBody(taker);
        } finally {
            givingBody = false;
        }
        taker.flush();
    }

    private void giveBody(Exchange taker) {
        boolean framed = chunked && taker.takesFraming();
        if (stream.hasBodyBytes()) {
            ByteBuf part = stream.takeBody();
            if (framed) taker.body(ascii(Integer.toHexString(part.readableBytes()) + "\r\n"));
            taker.body(part);
            if (framed) taker.body(ascii("\r\n"));
        }
        if (!stream.isRequestEnded() || exchange != taker) return;
        if (framed) taker.body(ascii("0\r\n\r\n"));
        bodyRead = true;
        taker.bodyEnded();
    }

    private ByteBuf ascii(String text) {
        return ByteBufUtil.writeAscii(alloc(), text);
    }

    @Override
    public boolean isBodyRead() {
        return bodyRead;
    }

    @Override
    public boolean isLastRequest() {
        return false;
    }

    @Override
    public void answerBegins(int status) {
        giveThread();
        answerBegun = true;
        head = NOTHING;
        loop.parts.metrics.answered(status);
    }

    @Override
    public void write(ByteBuf bytes) {
        loop.parts.metrics.bytes(0, bytes.readableBytes());
        unflushedBytes += bytes.readableBytes();
        try {
            answer.write(bytes);
        } catch (BadMessageException unsound) {
            log.error("could not convert response to HTTP/2 why=\"{}\"", unsound.why());
            cutOff();
        } finally {
            bytes.release();
        }
    }

    /// Small answers wait for the others of their batch, which the connection flushes by itself.
    @Override
    public void flush() {
        if (unflushedBytes < Transport.LARGE_PIECE) return;
        unflushedBytes = 0;
        identity.channel.flush();
    }

    @Override
    public void flushLate() {
        unflushedBytes = 0;
    }

    @Override
    public boolean isWritable() {
        return stream.isWritable();
    }

    @Override
    public void writabilityChanged() {
        if (exchange != null) exchange.clientWritable();
    }

    @Override
    public void answered(boolean keep) {
        exchange = null;
        kept = null;
        if (!answer.finish()) cutOff();
    }

    private void refuse(BadMessageException refused) {
        stream.refused();
        ClientFaults.refused(loop, peer(), refused.status(), refused.why());
        fail(refused.status(), refused.why());
    }

    @Override
    public void fail(int status, String why) {
        abandon();
        if (answerBegun) {
            cutOff();
            return;
        }
        answerBegins(status);
        write(Answers.plain(loop, alloc(), status, why));
    }

    @Override
    public void cutOff() {
        stream.reset(Http2Error.INTERNAL_ERROR);
    }

    /// The exchange of an answer that is whole ends by itself.
    @Override
    public void closed(boolean whole) {
        if (atGate) gate.leave(this);
        whenClosed.accept(this);
        if (!whole) abandon();
    }

    private void abandon() {
        Exchange left = exchange;
        exchange = null;
        if (left != null) left.abandon();
    }

    void tick(long now) {
        Limits.Silences silences = loop.parts.limits.silences();
        if (!stream.isStuck()) stuckSince = now;
        if (bodyRead || exchange == null || !exchange.wantsBody()) bodySince = now;
        if (now - stuckSince > silences.stall().toNanos()) cutOff();
        else if (now - bodySince > silences.body().toNanos()) {
            loop.parts.metrics.refused(Refusal.SLOW);
            fail(408, "timed out waiting for the request body");
        } else if (!entered && !answerBegun && now - arrived > silences.head().toNanos()) {
            loop.parts.metrics.refused(Refusal.LIMIT);
            fail(503, "the server is handling too many requests; try again");
        } else if (exchange != null) exchange.tick(now);
    }

    void recheck() {
        if (exchange != null) exchange.recheck();
    }

    void drain() {
        if (exchange != null && exchange.isEndless()) cutOff();
    }

    /// It can't go to the next gateway. What is for a session ends here; browsers begin event streams again.
    void stayBehind(Departure to) {
        Exchange going = exchange;
        if (going == null) return;
        if (going.carriedFor().isPresent()) to.staysFor(going.carriedFor().get());
        else if (going.isEndless() || to.isPagesOver()) cutOff();
        else to.waitForPage();
    }
}
