package org.carrel.gateway.client;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.carrel.base.LoopGuard;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.http2.ResponseHeaderEncoder;
import org.carrel.gateway.proxy.Leases;
import org.carrel.gateway.proxy.ReverseProxy;
import org.carrel.gateway.routing.RequestRouter;
import org.jspecify.annotations.Nullable;

/// The gateway's state for one event loop: its client connections, leases, router and proxy. Only that event loop may
/// access an instance.
public final class GatewayWorker {
    /// The interval between checks for sign-outs. With this interval, a user's open pages are disconnected within
    /// one second of a sign-out. That second includes the time that the browser needs to react.
    private static final long SIGN_OUT_CHECK_MILLIS = 250;

    public final EventLoopContext loop;
    public final ClientConnections clients = new ClientConnections(this::onFirstClient);
    public final Leases leases;
    final RequestRouter router;
    final ReverseProxy proxy;
    final ResponseHeaderEncoder answerFields;
    private final GatewayContext parts;
    private final LoopGuard guard = new LoopGuard("gateway-timeouts");
    private long checked = System.nanoTime();
    private long checkedVersion;
    private long checkedIdentities;
    private boolean watching;
    private @Nullable Future<?> ticks;

    public GatewayWorker(EventLoopContext loop) {
        this.loop = loop;
        this.parts = loop.parts;
        this.leases = new Leases(loop, this::startTicking);
        this.router = new RequestRouter(loop);
        this.proxy = new ReverseProxy(leases);
        this.answerFields = new ResponseHeaderEncoder(parts.limits.sizes().headFields());
    }

    public void start() {
        // Netty wakes an event loop every second unless the loop has a scheduled task to wait for.
        loop.executor.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.HOURS);
        loop.executor.terminationFuture().addListener(_ -> guard.close());
    }

    private void onFirstClient() {
        startTicking();
        watchForSignOuts();
    }

    /// Starts the timer, which runs as long as there are connections or leases that could time out.
    private void startTicking() {
        if (ticks != null) return;
        long millis = parts.limits.timeouts().precision().toMillis();
        ticks = loop.executor.scheduleAtFixedRate(() -> guard.run(this::tick), millis, millis, TimeUnit.MILLISECONDS);
    }

    /// Schedules the next check for sign-outs. The checks repeat as long as there are connections.
    private void watchForSignOuts() {
        if (watching) return;
        watching = true;
        loop.executor.schedule(this::checkForSignOuts, SIGN_OUT_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void checkForSignOuts() {
        watching = false;
        if (!clients.isEmpty()) watchForSignOuts();
        if (parts.identities.version() != checkedIdentities) guard.run(this::tick);
    }

    private void tick() {
        long now = System.nanoTime();
        loop.now = now;
        boolean recheck = isRecheckDue(now) | leases.takeRevoked();
        clients.forEach(connection -> {
            connection.tick(now);
            if (recheck) connection.recheck();
        });
        leases.tick(now, recheck);
        if (ticks != null && clients.isEmpty() && leases.isEmpty()) {
            ticks.cancel(false);
            ticks = null;
        }
    }

    /// Returns whether the open connections must be authorized again. A new check is due after users or sessions
    /// have changed. It is also due periodically, because credentials expire.
    ///
    /// This method records the version counters of users and sessions before the check runs. A change during the
    /// check therefore triggers another check.
    private boolean isRecheckDue(long now) {
        checkedIdentities = parts.identities.version();
        long known = checkedIdentities + parts.views.current().version() + parts.apis.version();
        boolean longAgo = now - checked > parts.limits.timeouts().recheck().toNanos();
        if (known == checkedVersion && !longAgo) return false;
        checkedVersion = known;
        checked = now;
        return true;
    }

    /// Releases the worker's resources. Call this method only after all its connections are out of use.
    public void end() {
        leases.endAll();
        loop.end();
    }
}
