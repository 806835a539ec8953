package org.carrel.feature.fronts.service;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.SessionRoute;
import org.carrel.session.access.SocketOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Caches the permissions to connect to a service's replicas. Each permission has a lease and stays cached while that
/// lease is valid. This class is thread-safe.
final class AccessCache implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AccessCache.class);

    /// The permission to forward connections to a replica.
    /// @param owner the owner of the replica's socket, if the replica runs on this node
    record Permit(SessionId replica, Verdict.Open open, Optional<SocketOwner> owner) {}

    private final AppId app;
    private final Admission admission;
    private final Map<SessionId, Permit> permits = new HashMap<>();

    AccessCache(AppId app, Admission admission) {
        this.app = app;
        this.admission = admission;
    }

    /// @param callback receives the permission, or empty if access is denied; called either immediately or later on
    ///     another thread
    void lookUp(SessionId replica, Consumer<Optional<Permit>> callback) {
        Optional<Permit> cached = cached(replica);
        if (cached.isPresent()) callback.accept(cached);
        else Thread.ofVirtual().name("front-admit").start(() -> callback.accept(requestAccess(replica)));
    }

    private synchronized Optional<Permit> cached(SessionId replica) {
        return Optional.ofNullable(permits.get(replica))
                .filter(permit -> permit.open().lease().stillAllowed());
    }

    private Optional<Permit> requestAccess(SessionId replica) {
        try {
            Principal service = new Principal(Role.SERVICE.of(app.value()), Set.of(), Set.of(Scope.USE));
            Verdict verdict = admission.admit(new AccessRequest(replica, service, AccessRequest.Traffic.TCP));
            if (verdict instanceof Verdict.Open open) return Optional.of(store(new Permit(replica, open, owner(open))));
            log.info("access to a service replica was not granted app={} session={} verdict={}", app, replica, verdict);
        } catch (IOException gone) {
            log.info(
                    "could not check access to a service replica app={} session={} cause=\"{}\"",
                    app,
                    replica,
                    gone.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException broken) {
            log.error("could not check access to a service replica app={} session={}", app, replica, broken);
        }
        return Optional.empty();
    }

    private static Optional<SocketOwner> owner(Verdict.Open open) throws IOException {
        return open.carrier() instanceof SessionRoute.Local(var endpoint) ? SocketOwner.of(endpoint) : Optional.empty();
    }

    /// Caches the permission. If two threads requested it concurrently, the first result is kept.
    private synchronized Permit store(Permit fresh) {
        Optional<Permit> before = cached(fresh.replica());
        if (before.isPresent()) {
            fresh.open().lease().close();
            return before.get();
        }
        Permit old = permits.put(fresh.replica(), fresh);
        if (old != null) old.open().lease().close();
        return fresh;
    }

    /// Removes the permissions that are no longer valid.
    synchronized void removeExpired() {
        permits.values().removeIf(permit -> {
            boolean isExpired = !permit.open().lease().stillAllowed();
            if (isExpired) permit.open().lease().close();
            return isExpired;
        });
    }

    @Override
    public synchronized void close() {
        permits.values().forEach(permit -> permit.open().lease().close());
        permits.clear();
    }
}
