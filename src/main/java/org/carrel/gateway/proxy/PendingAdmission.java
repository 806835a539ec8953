package org.carrel.gateway.proxy;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.exchange.Exchange;
import org.carrel.gateway.exchange.GatewayClient;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.gateway.routing.RoutingDecision;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.SessionRoute;
import org.carrel.session.access.SocketOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request that waits while the gateway checks the user's access to the target session. The request body is not read
/// until the check completes.
final class PendingAdmission implements Exchange {
    private static final Logger log = LoggerFactory.getLogger(PendingAdmission.class);

    /// Continues the request after the access check.
    interface Caller extends ProxyExchange.Caller {
        void admitted(GatewayClient client, RoutingDecision.Proxy to, HeldLease held);

        /// Called if no thread is available for the access check.
        default void overloaded(GatewayClient client) {
            client.fail(503, "the server is handling too many requests");
        }
    }

    private final GatewayClient client;
    private final EventLoopContext loop;
    private final RoutingDecision.Proxy to;
    private final Leases leases;
    private final Caller caller;

    private PendingAdmission(GatewayClient client, RoutingDecision.Proxy to, Leases leases, Caller caller) {
        this.client = client;
        this.loop = client.loop();
        this.to = to;
        this.leases = leases;
        this.caller = caller;
    }

    static void start(GatewayClient client, RoutingDecision.Proxy to, Leases leases, Caller caller) {
        GatewayContext parts = client.loop().parts;
        if (!parts.pageSlots.tryAcquire()) {
            caller.overloaded(client);
            return;
        }
        PendingAdmission waiting = new PendingAdmission(client, to, leases, caller);
        client.retainRequest();
        client.startExchange(waiting);
        Thread.ofVirtual().name("admit-" + to.id()).start(() -> waiting.checkAccess(parts));
    }

    private void checkAccess(GatewayContext parts) {
        LeaseKey key = to.lease();
        try {
            Verdict verdict = parts.admission.admit(
                    new AccessRequest(key.session(), key.by().principal(), key.kind()));
            switch (verdict) {
                case Verdict.Open open -> onAuthorized(open);
                case Verdict.Unavailable reason -> failed(reason);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException broken) {
            log.error(
                    "could not check whether the user has access to a session session={} request={}",
                    key.session(),
                    to.id(),
                    broken);
            loop.run(this::sendInternalError);
        } finally {
            parts.pageSlots.release();
        }
    }

    private void sendInternalError() {
        if (client.isServing(this))
            client.fail(500, "internal server error; for details, search the server log for request " + to.id());
    }

    /// Looks up the system user who must own the session's socket, and then resumes the request. The lookup
    /// accesses files, so it must not run on an event loop.
    private void onAuthorized(Verdict.Open open) {
        try {
            Optional<SocketOwner> owner = open.carrier() instanceof SessionRoute.Local(Endpoint endpoint)
                    ? SocketOwner.of(endpoint)
                    : Optional.empty();
            if (!loop.run(() -> admitted(open, owner))) open.lease().close();
        } catch (IOException gone) {
            open.lease().close();
            log.warn(
                    "could not find the session's socket session={} cause=\"{}\"",
                    to.destination().id(),
                    gone.toString());
            failed(new ProxyFailure.NotResponding(false, "the session's socket no longer exists"));
        }
    }

    private void admitted(Verdict.Open open, Optional<SocketOwner> owner) {
        HeldLease held = leases.hold(to.lease(), open, owner, loop.exactNow());
        if (!client.isServing(this)) return;
        caller.admitted(client, to, held);
        client.resume();
    }

    private void failed(ProxyFailure reason) {
        loop.run(() -> {
            if (!client.isServing(this)) return;
            caller.failed(client, to, reason, ProxyExchange.RetryOption.ANOTHER_REPLICA);
            client.resume();
        });
    }

    @Override
    public boolean wantsBody() {
        return false;
    }

    @Override
    public boolean takesFraming() {
        return true;
    }

    @Override
    public void body(ByteBuf part) {
        part.release();
    }

    @Override
    public void abandon() {
        caller.attemptEnded();
    }

    @Override
    public void recheck() {
        if (!to.lease().by().credentialStatus().isValid())
            client.fail(401, "you were signed out while the request was in progress");
    }

    @Override
    public Optional<LeaseKey> leaseKey() {
        return Optional.of(to.lease());
    }
}
