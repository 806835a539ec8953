package org.carrel.feature.fronts.service;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.FrontRules;
import org.carrel.feature.fronts.model.BalancerEffect;
import org.carrel.feature.fronts.model.BalancerEvent;
import org.carrel.feature.fronts.model.BalancerState;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner.Role;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;

/// Leads the clients of one front to copies: tells `BalancerState` what happens and carries out what that decides.
/// Any thread; what a connection is to do is done on its own event loop, in the order of the decisions.
final class ConnectionBalancer {
    private final AppId app;
    private final Views views;
    private final AccessCache accessCache;
    private final FrontCounts counts;
    private final BalancerState balancerState;
    private final Instant opened = Instant.EPOCH;
    private final long openedNanos = System.nanoTime();
    /// those without a connection to a copy
    private final Map<Long, FrontConnection> seeking = new HashMap<>();
    private @Nullable RoomNotifications calls;
    private View seen = View.EMPTY;
    private long clients;

    ConnectionBalancer(AppId app, FrontRules rules, Views views, AccessCache accessCache, FrontCounts counts) {
        this.app = app;
        this.views = views;
        this.accessCache = accessCache;
        this.counts = counts;
        this.balancerState =
                new BalancerState(rules, ThreadLocalRandom.current().nextLong());
    }

    /// @return its number
    synchronized long came(FrontConnection connection) {
        look();
        long client = clients++;
        seeking.put(client, connection);
        tell(new BalancerEvent.Came(client));
        return client;
    }

    synchronized void seated(long client) {
        seeking.remove(client);
        tell(new BalancerEvent.Seated(client));
    }

    /// @param full the copy has as many as it may have, with those of other gateways
    synchronized void refused(long client, SessionId copy, boolean full) {
        counts.elsewhere.increment();
        tell(new BalancerEvent.Refused(client, copy, full));
    }

    /// A connection to the copy is closed.
    synchronized void left(SessionId copy) {
        tell(new BalancerEvent.Left(copy));
    }

    /// Who had none yet.
    synchronized void gone(long client) {
        seeking.remove(client);
        tell(new BalancerEvent.Gone(client));
    }

    /// Often.
    synchronized void tick() {
        look();
        tell(new BalancerEvent.Tick());
    }

    private void tell(BalancerEvent event) {
        Instant now = opened.plusNanos(System.nanoTime() - openedNanos);
        for (BalancerEffect effect : balancerState.on(event, now)) carryOut(effect);
        counts.waiting.set(balancerState.waiting());
    }

    private void carryOut(BalancerEffect effect) {
        switch (effect) {
            case BalancerEffect.Ask(var client, var copy) -> lead(client, copy);
            case BalancerEffect.TurnAway(var client) ->
                Optional.ofNullable(seeking.remove(client))
                        .ifPresent(connection -> connection.onLoop(connection::unavailable));
            case BalancerEffect.LeaveWord(var copy, var waited) -> calls().leaveWord(copy, waited);
            case BalancerEffect.TakeWordBack(var copy) -> calls().takeWordBack(copy);
        }
    }

    /// On the loop of the first who ever waited.
    private RoomNotifications calls() {
        RoomNotifications known = calls;
        if (known == null) calls = known = seeking.values().iterator().next().calls(accessCache, this::room);
        return known;
    }

    private synchronized void room(SessionId copy) {
        tell(new BalancerEvent.Room(copy));
    }

    private void lead(long client, SessionId copy) {
        FrontConnection connection = seeking.get(client);
        if (connection == null) throw new IllegalStateException("unknown client: " + client);
        accessCache.of(
                copy,
                found -> found.ifPresentOrElse(
                        leave -> connection.onLoop(() -> connection.connect(leave)),
                        () -> refused(client, copy, false)));
    }

    // ---- which copies there are

    private void look() {
        View view = views.current();
        if (view == seen) return;
        seen = view;
        Set<SessionId> taking = new HashSet<>();
        for (Session session : view.sessions().values())
            if (session.owner().is(Role.SERVICE)
                    && session.app().equals(app)
                    && session.state() instanceof SessionState.Ready
                    && takesMore(session, view)) taking.add(session.id());
        tell(new BalancerEvent.Copies(taking));
        accessCache.sweep();
    }

    private static boolean takesMore(Session session, View view) {
        OtherNode other = view.others().get(session.node());
        if (other != null) return other.state() == OtherNode.State.UP || other.state() == OtherNode.State.JOINING;
        return view.nodes().stream().noneMatch(node -> node.name().equals(session.node()) && node.draining());
    }
}
