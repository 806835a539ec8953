package org.carrel.gateway.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.auth.AuthCookies;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Visitor;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.gateway.exchange.Relay;
import org.carrel.gateway.exchange.SwitchingClient;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.RawResponse;
import org.carrel.gateway.http1.ResponseRewrite;
import org.carrel.gateway.io.Transport;
import org.carrel.gateway.routing.HeadRewriters;
import org.carrel.gateway.routing.RoutingDecision;
import org.carrel.gateway.routing.SharedScripts;
import org.carrel.peer.transport.EarlyResponse;
import org.carrel.peer.transport.StreamRefusedException;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.session.access.SessionRoute;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forwards one request to a session's process, and forwards the response to the client. Both directions are streamed
/// with back-pressure.
///
/// A request that is safe to repeat may use a pooled connection. Such a request can be retried:
/// * on a new connection, if the pooled connection has closed
/// * on another replica, if the session belongs to a service
/// * on the same session, if Carrel has restarted on the session's node
///
/// Every other request gets a new connection. A pooled connection might close during the request, and the gateway could
/// not tell whether the request took effect. `takeConnection` makes an exception for published APIs.
public final class ProxyExchange
        implements Exchange,
                UpstreamQueue.Waiter,
                UpstreamDialer.Caller,
                UpstreamConnection.ResponseListener,
                StaticResponse.Listener {
    private static final Logger log = LoggerFactory.getLogger(ProxyExchange.class);
    private static final String SEC_FETCH_USER = "sec-fetch-user";
    private static final long LONG_LIVED_NANOS = TimeUnit.SECONDS.toNanos(30);
    /// This is well below the 5 seconds after which Uvicorn closes an idle connection.
    private static final long RECENT_USE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Follows the request, and decides how to handle a failure.
    interface Caller {
        void failed(GatewayClient client, RoutingDecision.Proxy to, ProxyFailure reason, RetryOption retry);

        /// Checks any condition for access that the lease does not cover.
        default boolean isStillAllowed() {
            return true;
        }

        /// Called before `attemptEnded` if the connection continues with another protocol.
        default void upgraded(Channel upstream) {}

        /// Called when the request no longer occupies the session, whatever the outcome.
        default void attemptEnded() {}
    }

    /// The ways in which a failed request may be retried.
    enum RetryOption {
        /// The request must not be retried, because it may have taken effect.
        NONE,
        /// The request was not sent or is idempotent, so another replica of the service may be tried.
        ANOTHER_REPLICA,
        /// The request may be retried on the same session or on another replica. The session's node may be only
        /// briefly unavailable.
        SAME_SESSION
    }

    private final GatewayClient client;
    private final EventLoopContext loop;
    private final RoutingDecision.Proxy to;
    private final HeldLease held;
    private final Caller caller;
    private final Lease lease;
    private final HeadRewriters rewriting;
    private final ProxiedRequest asked;
    private final long startNanos;

    private @Nullable UpstreamConnection upstream;
    private @Nullable StaticResponse staticResponse;
    private Optional<String> scriptProbe = Optional.empty();
    private boolean pooled;
    private boolean queued;
    private boolean dialledInTurn;
    private boolean requestEnded;
    private boolean responseStarted;
    private boolean mayCloseUnannounced;
    private boolean finished;
    private boolean longLived;
    private boolean wasRefusedAtLastTick;
    private long lastActivityNanos;

    private ProxyExchange(
            GatewayClient client, ProxiedRequest asked, RoutingDecision.Proxy to, HeldLease held, Caller caller) {
        this.client = client;
        this.loop = client.loop();
        this.to = to;
        this.held = held;
        this.caller = caller;
        this.lease = held.open.lease();
        this.rewriting = held.rewriting(to.asked());
        this.asked = asked;
        this.requestEnded = !asked.hasBody();
        this.startNanos = loop.now;
        this.lastActivityNanos = startNanos;
    }

    static void start(
            GatewayClient client, RawRequest request, RoutingDecision.Proxy to, HeldLease held, Caller caller) {
        boolean isVisitor = held.key.by().principal().user() instanceof Visitor;
        // The pages of services and cloud instances have no toolbar.
        boolean plain = to.isShared() || held.open.carrier() instanceof SessionRoute.Rented;
        ProxiedRequest whole =
                ProxiedRequest.of(request, to.destination(), held.open.rules().polls());
        ProxiedRequest asked = plain
                ? whole.withoutToolbar()
                : isVisitor || request.isEmbeddedFrame(AuthCookies.FRAME) ? whole.withToolbarInFrames(request) : whole;
        ProxyExchange exchange = new ProxyExchange(client, asked, to, held, caller);
        client.startExchange(exchange);
        held.use();
        // The Sec-Fetch-User header (Fetch Metadata) marks a navigation that the user started, rather than a script.
        boolean userInitiated = asked.document() && request.hasHeader(SEC_FETCH_USER, "?1");
        if (userInitiated || isVisitor && request.isLegacyNavigation()) exchange.lease.recordInput(1);
        exchange.start(request);
    }

    private void start(RawRequest request) {
        if (asked.document()) scriptProbe = new SharedScripts(loop.parts).probe(request, to, held.open.rules());
        if ((!client.isMultiplexed() || held.queue.isEmpty()) && takeIdle(request)) return;
        client.retainRequest();
        if (client.isMultiplexed()) {
            queued = true;
            held.queue.enqueue(this);
        } else {
            held.evictIdleIfFull();
            dial();
        }
    }

    private boolean takeIdle(RawRequest request) {
        Optional<UpstreamConnection> kept = asked.http11() ? takeConnection() : Optional.empty();
        if (kept.isEmpty()) return false;
        pooled = true;
        queued = false;
        send(kept.get(), request);
        return true;
    }

    /// Most calls to an API are POST requests, and a new connection can cost the process as much as the call. Any
    /// call may therefore use a local connection that has just been used. A connection to another node is not safe,
    /// because that node may have failed without closing it.
    private Optional<UpstreamConnection> takeConnection() {
        // A call is repeated only once, so that attempt must not use a connection that may have closed.
        if (to.isApiCall() && to.tries() > 0) return Optional.empty();
        if (asked.repeatable()) return held.takeIdle();
        return to.isApiCall() && held.open.carrier() instanceof SessionRoute.Local
                ? held.takeIdleSince(System.nanoTime() - RECENT_USE_NANOS)
                : Optional.empty();
    }

    @Override
    public boolean sendOnIdle() {
        if (!takeIdle(client.request())) return false;
        if (asked.hasBody()) client.resume();
        return true;
    }

    @Override
    public boolean findsRoom() {
        held.evictIdleIfFull();
        return held.hasCapacity();
    }

    @Override
    public void dialInTurn() {
        queued = false;
        dialledInTurn = true;
        dial();
    }

    @Override
    public boolean waitsForRoom() {
        if (!client.isMultiplexed()) return false;
        // Limit the wait for a service, because other replicas can be tried.
        long timeout = loop.parts.limits.timeouts().connect().toNanos();
        if (to.isShared() && loop.now - startNanos > timeout) return false;
        queued = true;
        dialledInTurn = false;
        held.queue.requeue(this);
        return true;
    }

    private void dial() {
        UpstreamDialer.start(loop, held, to.id(), this);
    }

    @Override
    public boolean stillWants() {
        return !finished;
    }

    @Override
    public void connected(UpstreamConnection fresh) {

        send(fresh, client.request());
        client.resume();
    }

    @Override
    public void notConnected(ProxyFailure reason, @Nullable Throwable cause) {
        // If the session's node did not respond, always retry. The retry repeats the access check, which decides
        // whether to wait for that node.
        boolean unanswered = held.open.carrier() instanceof SessionRoute.Remote
                && cause != null
                && !(cause instanceof StreamRefusedException);
        reportFailure(reason, cause, unanswered ? RetryOption.SAME_SESSION : RetryOption.ANOTHER_REPLICA);
    }

    private void send(UpstreamConnection connection, RawRequest request) {
        if (asked.hasBody()) EarlyResponse.allowOn(connection.channel());
        upstream = connection;
        connection.start(this);
        rewriting.request().write(request, to.id().value(), asked.document(), loop.out);
        Channel channel = connection.channel();
        channel.write(loop.copyOutput(channel.alloc(), 0), channel.voidPromise());
        // If there is a body, delay the flush so that buffered body data is sent in the same write.
        if (requestEnded) loop.deferredFlushes.add(channel);
    }

    @Override
    public boolean wantsBody() {
        return upstream != null && upstream.channel().isWritable();
    }

    @Override
    public boolean takesFraming() {
        return true;
    }

    @Override
    public void body(ByteBuf part) {
        if (asked.userActivity()) lease.recordInput(part.readableBytes());
        lastActivityNanos = loop.now;
        if (upstream == null) {
            part.release();
            return;
        }
        boolean large = part.readableBytes() >= Transport.LARGE_PIECE;
        upstream.channel().write(part, upstream.channel().voidPromise());
        if (large) upstream.channel().flush();
    }

    @Override
    public void bodyEnded() {
        requestEnded = true;
        lastActivityNanos = loop.now;
    }

    @Override
    public void flush() {
        if (upstream != null) loop.deferredFlushes.add(upstream.channel());
    }

    @Override
    public void upstreamWritable() {
        client.resume();
    }

    @Override
    public void onResponseProgress() {
        lastActivityNanos = loop.now;
    }

    @Override
    public void clientWritable() {
        if (staticResponse != null) staticResponse.clientWritable();
        else if (upstream != null) upstream.keepReading(client.isWritable());
    }

    @Override
    public ProxiedRequest proxiedRequest() {
        return asked;
    }

    @Override
    public ResponseRewrite responseRewrite() {
        return rewriting.response();
    }

    @Override
    public GatewayClient client() {
        return client;
    }

    @Override
    public byte[] toolbarScriptTag() {
        return asked.toolbarScriptTag(scriptProbe);
    }

    @Override
    public Optional<StaticResponse> intercept(RawResponse response) {
        if (!asked.repeatable()) return Optional.empty();
        Optional<StaticResponse> taken = StaticResponse.of(client, to, held.open.rules(), response, this);
        staticResponse = taken.orElse(null);
        return taken;
    }

    @Override
    public void onResponseStart(int status) {
        responseStarted = true;
        client.onResponseStart(status);
    }

    @Override
    public void onResponseWritten() {
        stop();
        client.onResponseComplete(true);
    }

    @Override
    public void onResponseHead(RawResponse answer) {
        // Uvicorn closes the connection after an unhandled exception, without announcing that in the response.
        mayCloseUnannounced = to.isApiCall() && answer.status() >= 500;
        onResponseStart(answer.status());
        if (answer.isEventStream()) markLongLived();
    }

    @Override
    public void onResponseComplete(boolean keepAlive, boolean reusable) {
        UpstreamConnection done = upstream;
        StaticResponse collected = staticResponse;
        if (collected == null) stop();
        else detachUpstream();
        if (done != null && !(reusable && !mayCloseUnannounced && requestEnded && held.returnToPool(done)))
            done.close();
        if (collected == null) client.onResponseComplete(keepAlive);
        else collected.compress();
    }

    @Override
    public boolean onProtocolSwitch(RawResponse answer) throws BadMessageException {
        UpstreamConnection connection = upstream;
        if (connection == null || !asked.isUpgrade() || !answer.upgradesTo(asked.upgrade())) return false;
        if (!(client instanceof SwitchingClient switching)) return false;
        boolean extended = answer.fields().occurrences(KnownField.WEBSOCKET_EXTENSIONS) > 0;
        rewriting.response().writeSwitch(answer, asked.upgrade(), loop.out);
        client.onResponseStart(101);
        client.write(loop.copyOutput(client.alloc(), 0));
        client.flush();
        held.use();
        caller.upgraded(connection.channel());
        stop();
        Relay relay = asked.upgrade().equals("websocket")
                ? new WebSocketRelay(switching, connection, held, asked.query(), extended, !asked.userActivity())
                : new RawRelay(switching, connection, held);
        connection.switchToRelay(relay);
        switching.become(relay);
        return true;
    }

    @Override
    public void upstreamClosed(boolean headStarted) {
        Message detail = headStarted
                ? Message.of(
                        "proxy.partial-response", "The app closed the connection while sending its response headers.")
                : Message.of("proxy.no-response", "The app closed the connection without sending a response.");
        upstreamFailed(
                headStarted ? new ProxyFailure.InvalidResponse(detail) : new ProxyFailure.ConnectionClosed(detail),
                detail.text());
    }

    private void upstreamFailed(ProxyFailure reason, String detail) {
        if (finished) return;
        if (responseStarted) {
            stop();
            log.info("response interrupted session={} request={} reason=\"{}\"", held.key.session(), to.id(), detail);
            client.abort();
            return;
        }
        // ApiCallDispatcher repeats calls itself, because it limits how often they are sent.
        if (pooled && asked.repeatable() && !to.isApiCall()) {
            pooled = false;
            upstream = null;
            closeStaticResponse();
            loop.parts.metrics.countRetry();
            dial();
            return;
        }
        reportFailure(reason, null, retryOption());
    }

    /// Returns how the request may be retried after its connection to the session has closed. A session on another
    /// node may still be running, because a restart of Carrel on that node also closes the connection.
    private RetryOption retryOption() {
        if (!asked.repeatable()) return RetryOption.NONE;
        return held.open.carrier() instanceof SessionRoute.Remote
                ? RetryOption.SAME_SESSION
                : RetryOption.ANOTHER_REPLICA;
    }

    /// Fails the request because the response was invalid. The request is not retried.
    @Override
    public void onInvalidResponse(Message detail) {
        if (finished) return;
        ProxyFailure invalid = new ProxyFailure.InvalidResponse(detail);
        if (responseStarted) upstreamFailed(invalid, detail.text());
        else reportFailure(invalid, null, RetryOption.NONE);
    }

    private void reportFailure(ProxyFailure reason, @Nullable Throwable cause, RetryOption retry) {
        stop();
        if (reason instanceof ProxyFailure.NotResponding unresponsive) {
            log.info(
                    "session did not respond session={} request={} busy={} detail=\"{}\" cause=\"{}\"",
                    held.key.session(),
                    to.id(),
                    unresponsive.busy(),
                    unresponsive.detail(),
                    cause == null ? "" : cause.getMessage());
            if (!unresponsive.busy()) held.end();
        }
        if (reason instanceof ProxyFailure.ConnectionClosed(var detail))
            log.info(
                    "session closed the connection unexpectedly session={} request={} reason=\"{}\"",
                    held.key.session(),
                    to.id(),
                    detail);
        if (reason instanceof ProxyFailure.InvalidResponse(var detail))
            log.info(
                    "session sent an invalid response session={} request={} reason=\"{}\"",
                    held.key.session(),
                    to.id(),
                    detail);
        caller.failed(client, to, reason, retry);
        client.resume();
    }

    @Override
    public void abandon() {
        UpstreamConnection left = upstream;
        stop();
        if (left != null) left.close();
    }

    /// Releases the exchange's resources and detaches it from the upstream connection.
    private void stop() {
        if (finished) return;
        finished = true;
        closeStaticResponse();
        if (longLived) lease.connections(-1);
        if (queued) held.queue.remove(this);
        detachUpstream();
        held.endUse(loop.now);
        caller.attemptEnded();
    }

    private void detachUpstream() {
        if (upstream != null) upstream.end();
        upstream = null;
        held.queue.ended(this, dialledInTurn);
        dialledInTurn = false;
    }

    private void closeStaticResponse() {
        if (staticResponse != null) staticResponse.close();
        staticResponse = null;
    }

    private void markLongLived() {
        if (longLived) return;
        longLived = true;
        lease.connections(1);
    }

    @Override
    public void tick(long now) {
        GatewayLimits.Timeouts timeouts = loop.parts.limits.timeouts();
        if (now - startNanos > LONG_LIVED_NANOS) markLongLived();
        // Wait for a second tick, because the lease of a stopping session can end before the view shows the stop.
        boolean isRefused = !lease.stillAllowed() && !isSessionStopping();
        if (isRefused && wasRefusedAtLastTick) {
            failWithoutRetry(new Verdict.Absent());
            return;
        }
        wasRefusedAtLastTick = isRefused;
        if (upstream != null) upstream.tick(now);
        boolean waitsForClient = !client.isWritable() || !requestEnded && wantsBody();
        if (waitsForClient) lastActivityNanos = now;
        if (now - lastActivityNanos > timeouts.response().toNanos()) {
            UpstreamConnection unresponsive = upstream;
            pooled = false;
            String detail = "the session did not respond within " + timeouts.response();
            upstreamFailed(new ProxyFailure.NotResponding(true, detail), detail);
            if (unresponsive != null) unresponsive.close();
        }
    }

    private boolean isSessionStopping() {
        return loop.parts
                .views
                .current()
                .session(held.key.session())
                .filter(it -> !(it.state() instanceof SessionState.Ready))
                .isPresent();
    }

    /// Ends the request if access was revoked. A session that is stopping may still finish short responses.
    @Override
    public void recheck() {
        if (!held.isStillAuthenticated())
            failWithoutRetry(new ProxyFailure.Unauthenticated(
                    new Identity.Refused(401, "you were signed out while the request was in progress")));
        else if (!caller.isStillAllowed() || longLived && !lease.stillAllowed()) failWithoutRetry(new Verdict.Absent());
    }

    private void failWithoutRetry(ProxyFailure reason) {
        UpstreamConnection left = upstream;
        if (responseStarted) {
            client.abort();
        } else {
            reportFailure(reason, null, RetryOption.NONE);
            if (left != null) left.close();
        }
    }

    @Override
    public boolean isEndless() {
        return longLived && responseStarted;
    }

    @Override
    public Optional<LeaseKey> leaseKey() {
        return Optional.of(held.key);
    }
}
