package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.auth.AuthCookies;
import org.carrel.domain.user.Visitor;
import org.carrel.cluster.transport.EarlyResponse;
import org.carrel.cluster.transport.Refused;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.RawResponse;
import org.carrel.gateway.http1.ResponseRewrite;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Carrier;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.session.access.Lease;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries one request to a session's workload and its answer back. Bytes are passed on as they come, in both
/// directions, as fast as the slower side takes them.
///
/// A request that can be repeated may go over a kept connection, and once more over a fresh one when that turns out to
/// be dead; where it was for a service, also to another copy, and where a session's node is just being started anew,
/// again when that is back. All others get a fresh connection:
/// nobody can tell whether a lost request was carried out.
final class ProxyExchange implements Exchange, UpstreamLine.Waiter, UpstreamDialer.Caller, UpstreamConnection.Asker {
    private static final Logger log = LoggerFactory.getLogger(ProxyExchange.class);
    private static final String USER_MEANT = "sec-fetch-user";
    private static final long LONG_LIVED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// Who knows what else can be done.
    interface Caller {
        void failed(Client client, Decision.Proxy to, Hindrance why, Remedy remedy);
    }

    /// What may be done with a request that failed.
    enum Remedy {
        /// it may have been carried out
        NONE,
        /// The workload has got nothing of it, or it does no harm twice: another copy of a service may be asked.
        ANOTHER_COPY,
        /// The same session too: its node doesn't serve just now, and may be back in a moment.
        AGAIN
    }

    private final Client client;
    private final Loop loop;
    private final Decision.Proxy to;
    private final HeldLease held;
    private final Caller caller;
    private final Lease lease;
    private final Rewriting rewriting;
    private final ProxiedRequest asked;
    private final long begun;

    private @Nullable UpstreamConnection upstream;
    private boolean pooled;
    private boolean inLine;
    private boolean dialledInTurn;
    private boolean requestEnded;
    private boolean answerBegun;
    private boolean over;
    private boolean longLived;
    private long lastMove;

    private ProxyExchange(Client client, ProxiedRequest asked, Decision.Proxy to, HeldLease held, Caller caller) {
        this.client = client;
        this.loop = client.loop();
        this.to = to;
        this.held = held;
        this.caller = caller;
        this.lease = held.open.lease();
        this.rewriting = held.rewriting(to.asked());
        this.asked = asked;
        this.requestEnded = !asked.hasBody();
        this.begun = loop.now;
        this.lastMove = begun;
    }

    static void begin(Client client, RawRequest request, Decision.Proxy to, HeldLease held, Caller caller) {
        boolean visits = held.key.by().principal().user() instanceof Visitor;
        // pages of a service or a rented machine have no bar
        boolean plain = to.copies().isPresent() || held.open.carrier() instanceof Carrier.Rented;
        ProxiedRequest whole =
                ProxiedRequest.of(request, to.place(), held.open.rules().polls());
        ProxiedRequest asked = plain
                ? whole.plain()
                : visits || request.isFrameElsewhere(AuthCookies.FRAME) ? whole.embedded(request) : whole;
        ProxyExchange exchange = new ProxyExchange(client, asked, to, held, caller);
        client.begin(exchange);
        held.use();
        // by a click or an address, not by the page itself. Source: Fetch Metadata, Sec-Fetch-User
        boolean meant = asked.document() && request.says(USER_MEANT, "?1");
        if (meant || visits && request.isOldNavigation()) exchange.lease.sawInput(1);
        exchange.begin(request);
    }

    private void begin(RawRequest request) {
        if ((!client.isMultiplexed() || held.line.isEmpty()) && takeIdle(request)) return;
        client.keepRequest();
        if (client.isMultiplexed()) {
            inLine = true;
            held.line.join(this);
        } else dial();
    }

    private boolean takeIdle(RawRequest request) {
        Optional<UpstreamConnection> kept = asked.repeatable() && asked.http11() ? held.takeIdle() : Optional.empty();
        if (kept.isEmpty()) return false;
        pooled = true;
        inLine = false;
        send(kept.get(), request);
        return true;
    }

    @Override
    public boolean sendOnIdle() {
        return takeIdle(client.request());
    }

    @Override
    public boolean findsRoom() {
        held.makeRoom();
        return held.hasRoom();
    }

    @Override
    public void dialInTurn() {
        inLine = false;
        dialledInTurn = true;
        dial();
    }

    @Override
    public boolean waitsForRoom() {
        if (!client.isMultiplexed()) return false;
        // a service has other copies to ask
        long patience = loop.parts.limits.silences().connect().toNanos();
        if (to.copies().isPresent() && loop.now - begun > patience) return false;
        inLine = true;
        dialledInTurn = false;
        held.line.rejoin(this);
        return true;
    }

    private void dial() {
        UpstreamDialer.begin(loop, held, to.id(), this);
    }

    @Override
    public boolean stillWants() {
        return !over;
    }

    @Override
    public void connected(UpstreamConnection fresh) {
        if (asked.hasBody()) EarlyResponse.allowOn(fresh.channel());
        send(fresh, client.request());
        client.resume();
    }

    @Override
    public void notConnected(Hindrance why, @Nullable Throwable cause) {
        // however a door failed to answer: whether its node is waited for is decided when that is asked to admit anew
        boolean unanswered = held.open.carrier() instanceof Carrier.Far && cause != null && !(cause instanceof Refused);
        give(why, cause, unanswered ? Remedy.AGAIN : Remedy.ANOTHER_COPY);
    }

    private void send(UpstreamConnection connection, RawRequest request) {
        upstream = connection;
        connection.begin(this);
        rewriting.there().write(request, to.id().value(), asked.document(), loop.out);
        Channel channel = connection.channel();
        channel.write(loop.takeOut(channel.alloc(), 0), channel.voidPromise());
        // a body that is already here goes out in the same write
        if (requestEnded) loop.lateFlushes.add(channel);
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
        if (asked.use()) lease.sawInput(part.readableBytes());
        lastMove = loop.now;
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
        lastMove = loop.now;
    }

    @Override
    public void flush() {
        if (upstream != null) loop.lateFlushes.add(upstream.channel());
    }

    @Override
    public void upstreamWritable() {
        client.resume();
    }

    @Override
    public void moved() {
        lastMove = loop.now;
    }

    @Override
    public void clientWritable() {
        if (upstream != null) upstream.keepReading(client.isWritable());
    }

    @Override
    public ProxiedRequest asked() {
        return asked;
    }

    @Override
    public ResponseRewrite back() {
        return rewriting.back();
    }

    @Override
    public Client client() {
        return client;
    }

    @Override
    public void answerBegins(RawResponse answer) {
        answerBegun = true;
        client.answerBegins(answer.status());
        if (answer.isEventStream()) livesLong();
    }

    @Override
    public void answered(boolean clear, boolean reusable) {
        UpstreamConnection done = upstream;
        stop();
        if (done != null && !(reusable && requestEnded && held.giveBack(done))) done.close();
        client.answered(clear);
    }

    @Override
    public boolean switches(RawResponse answer) throws BadMessageException {
        UpstreamConnection connection = upstream;
        if (connection == null || !asked.isUpgrade() || !answer.upgradesTo(asked.upgrade())) return false;
        if (!(client instanceof SwitchingClient switching)) return false;
        boolean extended = answer.fields().times(KnownField.WEBSOCKET_EXTENSIONS) > 0;
        rewriting.back().writeSwitch(answer, asked.upgrade(), loop.out);
        client.answerBegins(101);
        client.write(loop.takeOut(client.alloc(), 0));
        client.flush();
        held.use();
        stop();
        Relay relay = asked.upgrade().equals("websocket")
                ? new WebSocketRelay(switching, connection, held, asked.query(), extended)
                : new RawRelay(switching, connection, held);
        connection.become(relay);
        switching.become(relay);
        return true;
    }

    @Override
    public void upstreamClosed(boolean begun) {
        String how = begun
                ? "The app closed the connection while sending its response headers."
                : "The app closed the connection without sending a response.";
        upstreamFailed(begun ? new Hindrance.Unsound(how) : new Hindrance.BrokeOff(how), how);
    }

    private void upstreamFailed(Hindrance why, String how) {
        if (over) return;
        if (answerBegun) {
            stop();
            log.info("response interrupted session={} request={} why=\"{}\"", held.key.session(), to.id(), how);
            client.cutOff();
            return;
        }
        if (pooled && asked.repeatable()) {
            pooled = false;
            upstream = null;
            loop.parts.metrics.retried();
            dial();
            return;
        }
        give(why, null, repeatable());
    }

    /// A connection to a session elsewhere breaks off with its node's program, too.
    private Remedy repeatable() {
        if (!asked.repeatable()) return Remedy.NONE;
        return held.open.carrier() instanceof Carrier.Far ? Remedy.AGAIN : Remedy.ANOTHER_COPY;
    }

    /// Not a reason to try again.
    @Override
    public void upstreamBroke(String how) {
        if (over) return;
        Hindrance unsound = new Hindrance.Unsound(how);
        if (answerBegun) upstreamFailed(unsound, how);
        else give(unsound, null, Remedy.NONE);
    }

    private void give(Hindrance why, @Nullable Throwable cause, Remedy remedy) {
        stop();
        if (why instanceof Hindrance.Silent silent) {
            log.info(
                    "session did not respond session={} request={} busy={} detail=\"{}\" cause=\"{}\"",
                    held.key.session(),
                    to.id(),
                    silent.busy(),
                    silent.detail(),
                    cause == null ? "" : cause.getMessage());
            if (!silent.busy()) held.end();
        }
        if (why instanceof Hindrance.BrokeOff(var how))
            log.info(
                    "session closed the connection unexpectedly session={} request={} why=\"{}\"",
                    held.key.session(),
                    to.id(),
                    how);
        if (why instanceof Hindrance.Unsound(var how))
            log.info(
                    "session sent an invalid response session={} request={} why=\"{}\"",
                    held.key.session(),
                    to.id(),
                    how);
        caller.failed(client, to, why, remedy);
        client.resume();
    }

    @Override
    public void abandon() {
        UpstreamConnection left = upstream;
        stop();
        if (left != null) left.close();
    }

    /// Gives back what this exchange holds; the workload's connection is no longer its.
    private void stop() {
        if (over) return;
        over = true;
        if (upstream != null) upstream.end();
        upstream = null;
        if (longLived) lease.connections(-1);
        if (inLine) held.line.leave(this);
        held.line.ended(this, dialledInTurn);
        held.endUse(loop.now);
    }

    private void livesLong() {
        if (longLived) return;
        longLived = true;
        lease.connections(1);
    }

    @Override
    public void tick(long now) {
        Limits.Silences silences = loop.parts.limits.silences();
        if (now - begun > LONG_LIVED_NANOS) livesLong();
        if (upstream != null) upstream.tick(now);
        boolean waitsForClient = !client.isWritable() || !requestEnded && wantsBody();
        if (waitsForClient) lastMove = now;
        if (now - lastMove > silences.answer().toNanos()) {
            UpstreamConnection silent = upstream;
            pooled = false;
            String how = "the session did not respond within " + silences.answer();
            upstreamFailed(new Hindrance.Silent(true, how), how);
            if (silent != null) silent.close();
        }
    }

    /// Short answers of a session that is being stopped may still come to their end.
    @Override
    public void recheck() {
        if (!held.isStillProved())
            endForGood(new Hindrance.Unproved(
                    new Identity.Refused(401, "you were signed out while the request was in progress")));
        else if (longLived && !lease.stillAllowed()) endForGood(new Verdict.Absent());
    }

    private void endForGood(Hindrance why) {
        UpstreamConnection left = upstream;
        if (answerBegun) {
            client.cutOff();
        } else {
            give(why, null, Remedy.NONE);
            if (left != null) left.close();
        }
    }

    @Override
    public boolean isEndless() {
        return longLived && answerBegun;
    }

    @Override
    public Optional<LeaseKey> carriedFor() {
        return Optional.of(held.key);
    }
}
