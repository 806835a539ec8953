package org.carrel.gateway;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Carrier;
import org.carrel.session.access.SocketOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A request that waits at the gate of its session. The body waits with it, unread.
final class PendingAdmission implements Exchange {
    private static final Logger log = LoggerFactory.getLogger(PendingAdmission.class);

    /// Who goes on with the request.
    interface Caller extends ProxyExchange.Caller {
        void admitted(Client client, Decision.Proxy to, HeldLease held);
    }

    private final Client client;
    private final Loop loop;
    private final Decision.Proxy to;
    private final Leases leases;
    private final Caller caller;

    private PendingAdmission(Client client, Decision.Proxy to, Leases leases, Caller caller) {
        this.client = client;
        this.loop = client.loop();
        this.to = to;
        this.leases = leases;
        this.caller = caller;
    }

    static void begin(Client client, Decision.Proxy to, Leases leases, Caller caller) {
        GatewayParts parts = client.loop().parts;
        if (!parts.pageSlots.tryAcquire()) {
            client.fail(503, "the server is handling too many requests");
            return;
        }
        PendingAdmission waiting = new PendingAdmission(client, to, leases, caller);
        client.keepRequest();
        client.begin(waiting);
        Thread.ofVirtual().name("admit-" + to.id()).start(() -> waiting.ask(parts));
    }

    private void ask(GatewayParts parts) {
        LeaseKey key = to.lease();
        try {
            Verdict verdict = parts.admission.admit(
                    new AccessRequest(key.session(), key.by().principal(), key.kind()));
            switch (verdict) {
                case Verdict.Open open -> opened(open);
                case Verdict.Unavailable why -> failed(why);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException broken) {
            log.error(
                    "could not check whether the user has access to a session session={} request={}",
                    key.session(),
                    to.id(),
                    broken);
            loop.run(this::broke);
        } finally {
            parts.pageSlots.release();
        }
    }

    private void broke() {
        if (client.isServing(this))
            client.fail(500, "internal server error; for details, search the server log for request " + to.id());
    }

    /// Who may listen at its socket is looked up here, because event loops don't touch files.
    private void opened(Verdict.Open open) {
        try {
            Optional<SocketOwner> owner = open.carrier() instanceof Carrier.Near(Endpoint endpoint)
                    ? SocketOwner.of(endpoint)
                    : Optional.empty();
            if (!loop.run(() -> admitted(open, owner))) open.lease().close();
        } catch (IOException gone) {
            open.lease().close();
            log.warn(
                    "could not find the session's socket session={} cause=\"{}\"",
                    to.place().id(),
                    gone.toString());
            failed(new Hindrance.Silent(false, "the session's socket no longer exists"));
        }
    }

    private void admitted(Verdict.Open open, Optional<SocketOwner> owner) {
        HeldLease held = leases.hold(to.lease(), open, owner, loop.now);
        if (!client.isServing(this)) return;
        caller.admitted(client, to, held);
        client.resume();
    }

    private void failed(Hindrance why) {
        loop.run(() -> {
            if (!client.isServing(this)) return;
            caller.failed(client, to, why, ProxyExchange.Remedy.ANOTHER_COPY);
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
    public void abandon() {}

    @Override
    public void recheck() {
        if (!to.lease().by().standing().holds())
            client.fail(401, "you were signed out while the request was in progress");
    }

    @Override
    public Optional<LeaseKey> carriedFor() {
        return Optional.of(to.lease());
    }
}
