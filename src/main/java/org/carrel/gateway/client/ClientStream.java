package org.carrel.gateway.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http2.Http2Error;
import java.net.InetAddress;
import java.util.function.Consumer;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewayMetrics.Refusal;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.exchange.ResponseEncoder;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http2.RequestFields;
import org.carrel.gateway.http2.ResponseFramer;
import org.carrel.gateway.http2.ServerStream;
import org.carrel.gateway.io.Transport;
import org.carrel.gateway.pages.FileExchange;
import org.carrel.gateway.pages.PageExchange;
import org.carrel.gateway.pages.SharedScriptExchange;
import org.carrel.gateway.proxy.ApiCallDispatcher;
import org.carrel.gateway.proxy.ProxyExchange;
import org.carrel.gateway.routing.ClientIdentity;
import org.carrel.gateway.routing.RoutingDecision;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One HTTP/2 stream of a `MultiplexedConnection`. The router and the exchanges treat the stream like an HTTP/1.1
/// connection that carries a single request. An event that would close an HTTP/1.1 connection resets only this stream.
final class ClientStream implements GatewayClient, ServerStream.Listener, StreamGate.PendingStream {
    private static final Logger log = LoggerFactory.getLogger(ClientStream.class);
    private static final byte[] NOTHING = new byte[0];
    private static final int NO_THREAD = -1;

    private final ClientIdentity identity;
    private final StreamGate gate;
    private final Consumer<ClientStream> whenClosed;
    private final GatewayWorker worker;
    private final EventLoopContext loop;
    private final ServerStream stream;
    private final ResponseFramer answer;
    private final long arrived;
    /// The request head, which is kept until the response starts.
    private byte[] head = NOTHING;
    private int headBytes;
    /// The request if it was retained, otherwise null. The event loop reuses one request object, so parsing another
    /// request overwrites a request that was not retained.
    private @Nullable RawRequest retainedRequest;
    private @Nullable Exchange exchange;
    private int thread = NO_THREAD;
    private boolean atGate;
    private boolean entered;
    private boolean chunked;
    private boolean bodyRead;
    private boolean deliveringBody;
    private boolean responseStarted;
    private int unflushedBytes;
    /// The time from which the body timeout is measured. It is reset whenever body data arrives, and while the
    /// exchange is not reading the body.
    private long bodySince;
    private long stuckSince;

    ClientStream(
            GatewayWorker worker,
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
        this.answer = new ResponseFramer(stream, worker.answerFields, headOnly);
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
        loop.parts.metrics.countRefusal(Refusal.LIMIT);
        stream.reset(Http2Error.REFUSED_STREAM);
    }

    @Override
    public int headBytes() {
        return headBytes;
    }

    @Override
    public void enter() {
        if (responseStarted) return; // The request timed out while it was queued.
        entered = true;
        try {
            RawRequest request = parseInto(loop.request());
            stream.expectLength(request.contentLength());
            if (stream.isClosed()) return;
            chunked = request.isChunked();
            bodyRead = !request.hasBody();
            RoutingDecision decision = worker.router.route(identity, request);
            if (!gate.hasThread() && needsThread(decision)) gate.awaitThread(this);
            else execute(decision, request);
        } catch (BadMessageException refused) {
            refuse(refused);
        }
    }

    private boolean needsThread(RoutingDecision decision) {
        return decision instanceof RoutingDecision.Page
                || decision instanceof RoutingDecision.Proxy to
                        && worker.leases.find(to.lease()).isEmpty();
    }

    private void execute(RoutingDecision decision, RawRequest request) {
        switch (decision) {
            case RoutingDecision.Proxy to -> worker.proxy.forward(this, request, to);
            case RoutingDecision.Call call -> ApiCallDispatcher.start(this, request, call, worker.leases);
            case RoutingDecision.Page page -> PageExchange.start(this, request, page);
            case RoutingDecision.File(var file) -> FileExchange.start(this, request, file);
            case RoutingDecision.Script(var script) -> SharedScriptExchange.start(this, script);
            case RoutingDecision.Reply(var reply) -> ResponseEncoder.reply(this, request, reply);
            case RoutingDecision.Upgrade _, RoutingDecision.Tunnel _ ->
                throw new IllegalStateException("an HTTP/2 stream cannot request a protocol upgrade");
        }
        resume();
    }

    private RawRequest parseInto(RawRequest into) throws BadMessageException {
        into.parse(head, head.length);
        identity.resolveAuthority(into);
        return into;
    }

    @Override
    public void retainRequest() {
        if (retainedRequest == null) retainedRequest = loop.detachRequest();
    }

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

    @Override
    public EventLoopContext loop() {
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
    public void startExchange(Exchange started) {
        releaseThread();
        exchange = started;
        if (!(started instanceof ProxyExchange)) thread = gate.acquireThread();
    }

    private void releaseThread() {
        if (thread != NO_THREAD) gate.releaseThread(thread);
        thread = NO_THREAD;
    }

    @Override
    public boolean isServing(Exchange candidate) {
        return exchange == candidate;
    }

    @Override
    public void onBodyReceived() {
        bodySince = loop.now;
        resume();
    }

    @Override
    public void resume() {
        Exchange taker = exchange;
        if (bodyRead || deliveringBody || taker == null || stream.isClosed() || !taker.wantsBody()) return;
        deliveringBody = true;
        try {
            deliverBody(taker);
        } finally {
            deliveringBody = false;
        }
        taker.flush();
    }

    private void deliverBody(Exchange taker) {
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
    public void onResponseStart(int status) {
        releaseThread();
        responseStarted = true;
        head = NOTHING;
        loop.parts.metrics.countResponse(status);
    }

    @Override
    public void write(ByteBuf bytes) {
        loop.parts.metrics.bytes(0, bytes.readableBytes());
        unflushedBytes += bytes.readableBytes();
        try {
            answer.write(bytes);
        } catch (BadMessageException invalid) {
            log.error("could not convert response to HTTP/2 reason=\"{}\"", invalid.reason());
            abort();
        } finally {
            bytes.release();
        }
    }

    /// Flushes only large writes. The connection flushes small responses together, after the event loop has handled
    /// its current batch of I/O events.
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
    public void onResponseComplete(boolean keepAlive) {
        exchange = null;
        retainedRequest = null;
        if (!answer.finish()) abort();
    }

    private void refuse(BadMessageException refused) {
        stream.refused();
        ClientFaults.recordRefusal(loop, peer(), refused.status(), refused.reason());
        fail(refused.status(), refused.reason());
    }

    @Override
    public void fail(int status, String reason) {
        abandon();
        if (responseStarted) {
            abort();
            return;
        }
        onResponseStart(status);
        write(ResponseEncoder.plainError(loop, alloc(), status, reason));
    }

    @Override
    public void abort() {
        stream.reset(Http2Error.INTERNAL_ERROR);
    }

    /// Abandons the exchange if the response is incomplete. After a complete response, the exchange ends by itself.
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
        GatewayLimits.Timeouts timeouts = loop.parts.limits.timeouts();
        if (!stream.isStuck()) stuckSince = now;
        if (bodyRead || exchange == null || !exchange.wantsBody()) bodySince = now;
        if (now - stuckSince > timeouts.stall().toNanos()) abort();
        else if (now - bodySince > timeouts.body().toNanos()) {
            loop.parts.metrics.countRefusal(Refusal.SLOW);
            fail(408, "timed out waiting for the request body");
        } else if (!entered
                && !responseStarted
                && now - arrived > timeouts.head().toNanos()) {
            loop.parts.metrics.countRefusal(Refusal.LIMIT);
            fail(503, "the server is handling too many requests; try again");
        } else if (exchange != null) exchange.tick(now);
    }

    void recheck() {
        if (exchange != null) exchange.recheck();
    }

    void drain() {
        if (exchange != null && exchange.isEndless()) abort();
    }

    /// Finishes or aborts this stream during a hot restart, because the new Carrel process cannot take over an
    /// HTTP/2 stream. A request to a session finishes in the old process. An event stream is aborted, because the
    /// browser will reconnect.
    void onHotRestart(GatewayHandoff to) {
        Exchange going = exchange;
        if (going == null) return;
        if (going.leaseKey().isPresent()) to.countRemaining(going.leaseKey().get());
        else if (going.isEndless() || to.isPageDeadlinePassed()) abort();
        else to.countPendingPage();
    }
}
