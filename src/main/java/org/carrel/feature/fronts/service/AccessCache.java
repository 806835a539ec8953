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
import org.carrel.session.access.Carrier;
import org.carrel.session.access.SocketOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What admission said of each copy of a service; asked for once, and again when it holds no more. Any thread.
final class AccessCache implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AccessCache.class);

    /// Leave to carry connections to a copy.
    /// @param owner of its socket, where that is on this node
    record Leave(SessionId copy, Verdict.Open open, Optional<SocketOwner> owner) {}

    private final AppId app;
    private final Admission admission;
    private final Map<SessionId, Leave> known = new HashMap<>();

    AccessCache(AppId app, Admission admission) {
        this.app = app;
        this.admission = admission;
    }

    /// @param then gets it, or nothing when there is none; now, or later on another thread
    void of(SessionId copy, Consumer<Optional<Leave>> then) {
        Optional<Leave> held = held(copy);
        if (held.isPresent()) then.accept(held);
        else Thread.ofVirtual().name("front-admit").start(() -> then.accept(ask(copy)));
    }

    private synchronized Optional<Leave> held(SessionId copy) {
        return Optional.ofNullable(known.get(copy))
                .filter(leave -> leave.open().lease().stillAllowed());
    }

    private Optional<Leave> ask(SessionId copy) {
        try {
            Principal service = new Principal(Role.SERVICE.of(app.value()), Set.of(), Set.of(Scope.USE));
            Verdict verdict = admission.admit(new AccessRequest(copy, service, AccessRequest.Traffic.TCP));
            if (verdict instanceof Verdict.Open open) return Optional.of(keep(new Leave(copy, open, owner(open))));
            log.info("access to a service replica was not granted app={} session={} verdict={}", app, copy, verdict);
        } catch (IOException gone) {
            log.info(
                    "could not check access to a service replica app={} session={} cause=\"{}\"",
                    app,
                    copy,
                    gone.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException broken) {
            log.error("could not check access to a service replica app={} session={}", app, copy, broken);
        }
        return Optional.empty();
    }

    private static Optional<SocketOwner> owner(Verdict.Open open) throws IOException {
        return open.carrier() instanceof Carrier.Near(var endpoint) ? SocketOwner.of(endpoint) : Optional.empty();
    }

    /// Two may have asked at once; then the first answer stays.
    private synchronized Leave keep(Leave fresh) {
        Optional<Leave> before = held(fresh.copy());
        if (before.isPresent()) {
            fresh.open().lease().close();
            return before.get();
        }
        Leave old = known.put(fresh.copy(), fresh);
        if (old != null) old.open().lease().close();
        return fresh;
    }

    /// Forgets those that hold no more.
    synchronized void sweep() {
        known.values().removeIf(leave -> {
            boolean isOver = !leave.open().lease().stillAllowed();
            if (isOver) leave.open().lease().close();
            return isOver;
        });
    }

    @Override
    public synchronized void close() {
        known.values().forEach(leave -> leave.open().lease().close());
        known.clear();
    }
}
