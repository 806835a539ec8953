package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.LinkedTrie;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeState.Adopted;
import org.carrel.domain.node.NodeState.Entry;
import org.carrel.domain.node.NodeState.Step;
import org.carrel.domain.session.FairQueue;
import org.carrel.domain.session.FairQueue.Waiter;
import org.carrel.domain.session.IdempotencyKey;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.text.Message;

/// A mutable working copy of a `NodeState`, which applies one event and is then discarded.
final class NodeChange {
    private final NodeRules rules;
    private final long epoch;
    private final Instant now;
    private final SessionTransitions sessions;
    private final SeatTransitions seats;

    private LinkedTrie<IdempotencyKey, SessionId> grantedRequests;
    private LinkedTrie<IdempotencyKey, Boolean> withdrawn;
    private FencingTokens tokens;
    private FairQueue<Resources> queue;
    private boolean draining;
    private NodeAnswer answer = new NodeAnswer.Nothing();

    NodeChange(NodeState before, Instant now) {
        this.rules = before.rules;
        this.epoch = before.epoch();
        this.now = now;
        this.sessions = new SessionTransitions(before, now);
        this.seats = new SeatTransitions(sessions, before.rules, now);
        this.grantedRequests = before.grantedRequests;
        this.withdrawn = before.withdrawn;
        this.tokens = before.tokens;
        this.queue = before.queue;
        this.draining = before.draining();
    }

    void apply(NodeEvent event) {
        // Process expired deadlines before the event.
        sessions.checkDeadlines();
        switch (event) {
            case NodeEvent.Start start -> answer = start(start, Duration.ZERO);
            case NodeEvent.Query ask -> answer = query(ask);
            case NodeEvent.Reserve reserve -> answer = reserve(reserve);
            case NodeEvent.Withdraw withdraw -> answer = withdraw(withdraw);
            case NodeEvent.Resumed(var id, var app) -> sessions.onResumed(id, app);
            case NodeEvent.Fetching(var id, var percent) -> sessions.fetching(id, percent);
            case NodeEvent.AwaitsFiles(var id, var still) -> sessions.awaitsFiles(id, still);
            case NodeEvent.Queued(var id, var status) -> sessions.onQueued(id, status);
            case NodeEvent.Connected(var id, var isConnected) -> sessions.onConnected(id, isConnected);
            case NodeEvent.Launched(var id, var workload) -> sessions.onLaunched(id, workload);
            case NodeEvent.LaunchFailed(var id, var reason) -> sessions.onLaunchFailed(id, reason);
            case NodeEvent.ProbeSucceeded(var id) -> sessions.onProbeSucceeded(id);
            case NodeEvent.ProbeFailed(var id, var reason) -> sessions.stop(id, reason);
            case NodeEvent.Gone(var id, var how) -> sessions.onExited(id, how);
            case NodeEvent.Stop(var id, var reason) -> {
                sessions.stop(id, reason);
                answer = new NodeAnswer.Current(sessions.session(id));
            }
            case NodeEvent.Retire(var id, var reason) ->
                sessions.session(id).filter(Session::isUnclaimed).ifPresent(session -> sessions.stop(id, reason));
            case NodeEvent.Opened(var id) -> {
                sessions.onOpened(id);
                answer = new NodeAnswer.Current(sessions.session(id));
            }
            case NodeEvent.Extend(var id, var by) ->
                answer = new NodeAnswer.Current(sessions.session(id)
                        .filter(session ->
                                session.owner().equals(by) && session.state().isLive()));
            case NodeEvent.Share share -> answer = share(share);
            case NodeEvent.Present(var id, var participants) ->
                sessions.session(id)
                        .ifPresent(
                                session -> sessions.share(id, session.sharing().withPresent(participants)));
            case NodeEvent.OutOfMemory(var id, var kill) -> sessions.recordMemoryKill(id, kill);
            case NodeEvent.Asleep(var id, var sleep) -> sessions.recordSleep(id, Optional.of(sleep));
            case NodeEvent.Awake(var id) -> sessions.recordSleep(id, Optional.empty());
            case NodeEvent.GuestsMeasured(var guests) ->
                sessions.guests(guests.withBackground(sessions.guests().backgroundBytes()));
            case NodeEvent.BackgroundMeasured(var bytes) ->
                sessions.guests(sessions.guests().withBackground(bytes));
            case NodeEvent.UseMeasured measured -> sessions.onUseMeasured(measured);
            case NodeEvent.Drain(var on) -> draining = on;
            case NodeEvent.Tick() -> {}
        }
    }

    void adopt(Adopted adopted) {
        sessions.adopt(adopted);
    }

    Step step() {
        if (draining) sessions.stopUnopened();
        seats.settle();
        sessions.settle();
        return new Step(
                new NodeState(
                        rules,
                        epoch,
                        sessions.entries(),
                        grantedRequests,
                        withdrawn,
                        tokens,
                        queue,
                        sessions.guests(),
                        sessions.overcommit(),
                        draining),
                answer,
                sessions.effects());
    }

    private NodeAnswer share(NodeEvent.Share share) {
        Optional<Session> session = sessions.session(share.id()).filter(it -> it.state() instanceof Ready);
        if (session.isEmpty())
            return new NodeAnswer.Impossible(
                    Message.of("share.cannot-join", "this session is not running, so no one else can join it"));
        Sharing before = session.get().sharing();
        return switch (before.on(share.change(), share.by(), session.get().owner(), now)) {
            case Sharing.Outcome.Refused(var reason) -> new NodeAnswer.Impossible(reason);
            case Sharing.Outcome.Changed(var next) -> {
                sessions.share(share.id(), next.boundTo(user -> share.account().filter(_ -> user.equals(share.by()))));
                yield new NodeAnswer.Current(sessions.session(share.id()));
            }
        };
    }

    private NodeAnswer start(NodeEvent.Start start, Duration waited) {
        IdempotencyKey request = new IdempotencyKey(start.key(), start.requestId());
        Optional<Session> before = grantedTo(request);
        if (before.isPresent()) return new NodeAnswer.Granted(before.get());
        Optional<Session> holder = sessions.holderOf(start.key());
        if (holder.isPresent()) return new NodeAnswer.Existing(holder.get());
        if (withdrawn.containsKey(request)) return new NodeAnswer.Withdrawn();
        if (draining) return new NodeAnswer.Draining();
        if (seats.findFreeSeat(start).isPresent()) return grant(start, request);
        Optional<String> never = Shortage.permanent(rules, start.app().demand());
        if (never.isPresent()) return new NodeAnswer.Impossible(Message.plain(never.get()));
        NodeLoad load = sessions.load(start.purpose().isUnclaimed());
        Resources charge = load.charge(start.app());
        Optional<String> shortage = Shortage.of(rules, charge, load.withIdleAsleep())
                .map(sessions.guests()::explain)
                .or(() -> heldForOthers(request, load, charge, waited));
        if (shortage.isPresent()) return new NodeAnswer.Full(shortage.get(), rules.retryAfter());
        return grant(start, request);
    }

    private Optional<String> heldForOthers(IdempotencyKey request, NodeLoad load, Resources demand, Duration waited) {
        List<Waiter<Resources>> before = waitersAhead(request, waited);
        if (hasRoom(load, demand, before)) return Optional.empty();
        int ahead = before.size();
        return Optional.of("the free capacity on " + rules.node() + " is reserved for " + ahead
                + (ahead == 1 ? " user who has" : " users who have") + " waited longer");
    }

    private NodeAnswer grant(NodeEvent.Start start, IdempotencyKey request) {
        Session session = start.shared().isPresent() ? seats.assignSeat(start) : sessions.start(start);
        queue = queue.without(start.key());
        grantedRequests = grantedRequests.with(request, session.id()).limitedTo(NodeState.MAX_REQUEST_IDS);
        return new NodeAnswer.Granted(session);
    }

    private NodeAnswer query(NodeEvent.Query ask) {
        IdempotencyKey request = new IdempotencyKey(ask.key(), ask.requestId());
        Optional<FencingToken> later = tokens.laterThan(ask.token(), ask.key(), now);
        boolean contested = tokens.isContested(ask.key(), ask.requester(), ask.token(), now);
        tokens = tokens.with(ask.key(), ask.requester(), ask.token(), now);
        boolean canceled = withdrawn.containsKey(request);
        Optional<Session> existingSession = sessions.holderOf(ask.key()).or(() -> grantedTo(request));
        if (!canceled && existingSession.isEmpty())
            ask.waited()
                    .ifPresent(waited ->
                            queue = queue.addOrRenew(request, ask.demand(), waited, ask.retryInterval(), now));
        List<Waiter<Resources>> before = waitersAhead(request, ask.waited().orElse(Duration.ZERO));
        NodeLoad load =
                sessions.load(ask.isEarlyStart() || Purpose.of(ask.key()).isUnclaimed());
        boolean seat = seats.anyFree(ask.key());
        return new NodeAnswer.Report(
                load,
                epoch,
                draining,
                existingSession,
                later,
                contested,
                seat || hasRoom(load, ask.demand(), before),
                before.size(),
                canceled,
                seat || sessions.warm(ask.key().app()).findAny().isPresent(),
                Optional.empty());
    }

    private NodeAnswer reserve(NodeEvent.Reserve reserve) {
        SessionKey key = reserve.start().key();
        // A session that was already granted or is running is returned regardless of the token.
        if (grantedTo(new IdempotencyKey(key, reserve.start().requestId())).isEmpty()
                && sessions.holderOf(key).isEmpty()) {
            if (reserve.epoch() != epoch) return new NodeAnswer.Restarted(epoch);
            Optional<FencingToken> later = tokens.laterThan(reserve.token(), key, now);
            if (later.isPresent()) return new NodeAnswer.Superseded(later.get());
        }
        return start(reserve.start(), reserve.waited());
    }

    private NodeAnswer withdraw(NodeEvent.Withdraw withdraw) {
        IdempotencyKey request = new IdempotencyKey(withdraw.key(), withdraw.requestId());
        queue = queue.without(request);
        if (withdraw.extent() == NodeEvent.Extent.SERVED) queue = queue.without(withdraw.key());
        if (!withdraw.extent().cancelsRequest()) return new NodeAnswer.Withdrawn();
        withdrawn = withdrawn.with(request, true).limitedTo(NodeState.MAX_REQUEST_IDS);
        boolean readyToo = withdraw.extent() == NodeEvent.Extent.ALL;
        grantedTo(request)
                .filter(session -> readyToo || !(session.state() instanceof Ready))
                .ifPresent(session -> sessions.stop(session.id(), withdraw.reason()));
        return new NodeAnswer.Withdrawn();
    }

    /// Returns whether the session fits after the queued requests in `before` have taken their capacity. A queued
    /// request that does not fit takes nothing.
    private boolean hasRoom(NodeLoad current, Resources demand, List<Waiter<Resources>> before) {
        NodeLoad load = current;
        for (Waiter<Resources> waiter : before) if (load.fits(waiter.wants())) load = load.plus(waiter.wants());
        return load.fits(demand);
    }

    private List<Waiter<Resources>> waitersAhead(IdempotencyKey request, Duration waited) {
        return queue.waitersAhead(request, waited, now);
    }

    private Optional<Session> grantedTo(IdempotencyKey request) {
        return Optional.ofNullable(grantedRequests.get(request))
                .map(sessions.entries()::get)
                .map(Entry::session);
    }
}
