package org.carrel.gateway.proxy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.context.EventLoopContext;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.exchange.LeaseKey;
import org.carrel.gateway.routing.HeadRewriters;
import org.carrel.peer.transport.RemoteConnections;
import org.carrel.session.access.Admission.Verdict.Open;
import org.carrel.session.access.SocketOwner;
import org.jspecify.annotations.Nullable;

/// A lease and its connection pool. A lease is the permission to forward one user's traffic to one session. The pooled
/// connections lead to that session and are not shared with other leases. Each instance belongs to one event loop.
public final class HeldLease implements UpstreamConnection.Owner {
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int MAX_CACHED_CALLERS = 64;

    final LeaseKey key;
    final Open open;
    /// The system user who must own the session's Unix socket, or empty for a TCP port.
    final Optional<SocketOwner> socketOwner;
    final UpstreamQueue queue;
    private final GatewayLimits limits;
    private final Deque<UpstreamConnection> idle = new ArrayDeque<>();
    private int connections;
    /// The number of connections that are still being established.
    private int pendingConnects;
    private int uses;
    private long lastUse;
    /// The `System.nanoTime` at which the values that this lease injects into requests expire. Later requests need
    /// a new lease.
    private final OptionalLong staleAt;
    private boolean ended;
    private @Nullable HeadRewriters rewriting;
    /// All callers of an API share one lease, so consecutive calls often need different rewriters.
    private final Map<HeadRewriters.RequestContext, HeadRewriters> rewritersByCaller = new HashMap<>();

    HeldLease(LeaseKey key, Open open, Optional<SocketOwner> socketOwner, EventLoopContext loop, long now) {
        this.key = key;
        this.open = open;
        this.socketOwner = socketOwner;
        this.limits = loop.parts.limits;
        this.queue = new UpstreamQueue(loop);
        this.lastUse = now;
        this.staleAt = open.validFor()
                .map(fresh -> OptionalLong.of(now + fresh.toNanos()))
                .orElseGet(OptionalLong::empty);
    }

    boolean isStillAllowed() {
        return !ended && !isStale() && open.lease().stillAllowed();
    }

    boolean isRevoked() {
        return uses > 0 && !open.lease().stillAllowed();
    }

    private boolean isStale() {
        return staleAt.isPresent() && System.nanoTime() - staleAt.getAsLong() >= 0;
    }

    /// Returns whether the user's credential is still valid. A credential becomes invalid when the user signs out,
    /// the token is revoked, or the user loses the account.
    boolean isStillAuthenticated() {
        return key.by().credentialStatus().isValid();
    }

    HeadRewriters rewriting(HeadRewriters.RequestContext asked) {
        HeadRewriters last = rewriting;
        if (last != null && last.context().equals(asked)) return last;
        if (rewritersByCaller.size() > MAX_CACHED_CALLERS) rewritersByCaller.clear();
        rewriting = asked.apiCaller().isPresent()
                ? rewritersByCaller.computeIfAbsent(asked, this::newRewriters)
                : newRewriters(asked);
        return rewriting;
    }

    private HeadRewriters newRewriters(HeadRewriters.RequestContext context) {
        return HeadRewriters.of(context, key.by().principal(), open);
    }

    /// Marks the lease as in use. Each call must be matched by a call to `endUse`.
    public void use() {
        uses++;
    }

    void endUse(long now) {
        uses--;
        lastUse = now;
        if (ended && uses == 0) open.lease().close();
    }

    boolean hasCapacity() {
        return connections < limits.counts().upstreamPerSession();
    }

    public void connecting() {
        connections++;
        pendingConnects++;
    }

    void connected() {
        pendingConnects--;
    }

    /// Returns whether at least one connection to the session is established. If so, the session's process is
    /// running, even if it refuses new connections.
    boolean isConnected() {
        return connections > pendingConnects;
    }

    /// If the connection pool is full, closes an idle connection to make room for a new one.
    void evictIdleIfFull() {
        if (!hasCapacity() && !idle.isEmpty()) idle.pollFirst().close();
    }

    @Override
    public SessionId session() {
        return key.session();
    }

    @Override
    public void disconnected(UpstreamConnection gone) {
        connections--;
        idle.remove(gone);
        queue.wakeSoon();
    }

    void connectFailed() {
        pendingConnects--;
        connections--;
    }

    /// Takes the most recently used idle connection, so that the others can expire.
    Optional<UpstreamConnection> takeIdle() {
        return Optional.ofNullable(idle.pollLast());
    }

    /// Takes an idle connection whose last response ended after the given `System.nanoTime`.
    Optional<UpstreamConnection> takeIdleSince(long oldest) {
        return idle.isEmpty() || isExpired(idle.peekLast(), oldest) ? Optional.empty() : takeIdle();
    }

    /// Returns a connection to the pool.
    /// @return false if the pool did not keep the connection, in which case the caller must close it
    boolean returnToPool(UpstreamConnection connection) {
        if (ended || idle.size() >= limits.counts().idleUpstreamPerSession()) return false;
        if (RemoteConnections.isPeerDraining(connection.channel())) return false;
        return idle.offerLast(connection);
    }

    /// Closes expired idle connections and checks the lease.
    /// @param recheck whether access may have been revoked
    /// @return false if the lease is invalid or has been unused for too long, in which case the caller must end it
    boolean tick(long now, boolean recheck) {
        long oldest = now - limits.timeouts().upstreamIdle().toNanos();
        while (!idle.isEmpty() && isExpired(idle.peekFirst(), oldest))
            idle.pollFirst().close();
        return isStillAllowed()
                && (!recheck || isStillAuthenticated())
                && (uses > 0 || now - lastUse < IDLE_TIMEOUT_NANOS);
    }

    private static boolean isExpired(UpstreamConnection unused, long oldest) {
        return unused.idleSince() - oldest < 0 || RemoteConnections.isPeerDraining(unused.channel());
    }

    /// Prevents new uses of the lease. Requests in progress may finish.
    void end() {
        if (ended) return;
        ended = true;
        while (!idle.isEmpty()) idle.pollFirst().close();
        if (uses == 0) open.lease().close();
    }
}
