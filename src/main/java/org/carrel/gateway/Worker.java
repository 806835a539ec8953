package org.carrel.gateway;

import java.util.concurrent.TimeUnit;
import org.carrel.gateway.http2.AnswerFields;

/// One event loop's share of the gateway: its clients' connections, and what decides about their requests and carries
/// them. Only ever touched by that loop.
final class Worker {
    /// Who is out is out of open pages within a second, with all that a browser does then.
    private static final long SIGN_OUTS_MILLIS = 250;

    final Loop loop;
    final ClientConnections clients = new ClientConnections(this::watchForSignOuts);
    final Leases leases;
    final RequestRouter router;
    final ReverseProxy proxy;
    final AnswerFields answerFields;
    private final GatewayParts parts;
    private long checked = System.nanoTime();
    private long checkedVersion;
    private long checkedIdentities;
    private boolean watching;

    Worker(Loop loop) {
        this.loop = loop;
        this.parts = loop.parts;
        this.leases = new Leases(loop);
        this.router = new RequestRouter(loop);
        this.proxy = new ReverseProxy(leases);
        this.answerFields = new AnswerFields(parts.limits.sizes().headFields());
    }

    void startTicking() {
        long millis = parts.limits.silences().precision().toMillis();
        loop.executor.scheduleAtFixedRate(this::tick, millis, millis, TimeUnit.MILLISECONDS);
    }

    /// For as long as there are connections.
    private void watchForSignOuts() {
        if (watching) return;
        watching = true;
        loop.executor.schedule(this::lookForSignOuts, SIGN_OUTS_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void lookForSignOuts() {
        watching = false;
        if (!clients.isEmpty()) watchForSignOuts();
        if (parts.identities.version() != checkedIdentities) tick();
    }

    private void tick() {
        long now = System.nanoTime();
        loop.now = now;
        boolean recheck = isRecheckDue(now) | leases.takeRevoked();
        clients.each(connection -> {
            connection.tick(now);
            if (recheck) connection.recheck();
        });
        leases.tick(now, recheck);
    }

    /// When somebody may have lost a right or a session may have ended, at the next tick; else now and then, for what
    /// passes with time. Read before anything is asked, so that no change falls between.
    private boolean isRecheckDue(long now) {
        checkedIdentities = parts.identities.version();
        long known = checkedIdentities + parts.views.current().version();
        boolean longAgo = now - checked > parts.limits.silences().recheck().toNanos();
        if (known == checkedVersion && !longAgo) return false;
        checkedVersion = known;
        checked = now;
        return true;
    }

    /// no connection of this loop is used any more
    void end() {
        leases.endAll();
        loop.end();
    }
}
