package org.carrel.domain.node;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeState.Adopted;
import org.carrel.domain.node.NodeState.Entry;
import org.carrel.domain.node.NodeState.Step;
import org.carrel.domain.session.FairQueue;
import org.carrel.domain.session.FairQueue.Waiter;
import org.carrel.domain.session.IdempotencyKey;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.Owner.Role;

/// One step of a node: a working copy of its state, thrown away when the step is taken.
final class NodeChange {
    private final NodeRules rules;
    private final long epoch;
    private final Instant now;
    private final SessionTransitions sessions;
    private final SeatTransitions seats;
    /// the maps of the state before, until there is something to change
    private Map<IdempotencyKey, SessionId> once;
    private Set<IdempotencyKey> withdrawn;
    private FencingTokens tokens;
    private FairQueue<Resources> line;
    private boolean draining;
    private NodeAnswer answer = new NodeAnswer.Nothing();

    NodeChange(NodeState before, Instant now) {
        this.rules = before.rules;
        this.epoch = before.epoch();
        this.now = now;
        this.sessions = new SessionTransitions(before.rules, before.entries, before.guests, now);
        this.seats = new SeatTransitions(sessions, before.rules, now);
        this.once = before.once;
        this.withdrawn = before.withdrawn;
        this.tokens = before.tokens;
        this.line = before.line;
        this.draining = before.draining();
    }

    void apply(NodeEvent event) {
        // what time has undone counts before what is asked now
        sessions.passTime();
        switch (event) {
            case NodeEvent.Begin begin -> answer = begin(begin, Duration.ZERO);
            case NodeEvent.Ask ask -> answer = look(ask);
            case NodeEvent.Reserve reserve -> answer = reserve(reserve);
            case NodeEvent.Withdraw withdraw -> answer = withdraw(withdraw);
            case NodeEvent.Fetching(var id, var percent) -> sessions.fetching(id, percent);
            case NodeEvent.AwaitsFiles(var id, var still) -> sessions.awaitsFiles(id, still);
            case NodeEvent.Launched(var id, var workload) -> sessions.launched(id, workload);
            case NodeEvent.NotLaunched(var id, var why) -> sessions.notLaunched(id, why);
            case NodeEvent.Answered(var id) -> sessions.answered(id);
            case NodeEvent.NeverAnswered(var id, var why) -> sessions.stop(id, why);
            case NodeEvent.Gone(var id, var how) -> sessions.gone(id, how);
            case NodeEvent.Stop(var id, var because) -> {
                sessions.stop(id, because);
                answer = new NodeAnswer.Now(sessions.session(id));
            }
            case NodeEvent.Retire(var id, var because) ->
                sessions.session(id)
                        .filter(session -> session.owner().is(Role.WARM))
                        .ifPresent(session -> sessions.stop(id, because));
            case NodeEvent.Extend(var id, var by) ->
                answer = new NodeAnswer.Now(sessions.session(id)
                        .filter(session ->
                                session.owner().equals(by) && session.state().isLive()));
            case NodeEvent.Share share -> answer = share(share);
            case NodeEvent.Present(var id, var participants) ->
                sessions.session(id)
                        .ifPresent(
                                session -> sessions.share(id, session.sharing().seen(participants)));
            case NodeEvent.Measured(var guests) -> sessions.guests(guests);
            case NodeEvent.Drain(var on) -> draining = on;
            case NodeEvent.Tick() -> {}
        }
    }

    void adopt(Adopted adopted) {
        sessions.adopt(adopted);
    }

    Step step() {
        seats.settle();
        sessions.settle();
        return new Step(
                new NodeState(
                        rules, epoch, sessions.entries(), once, withdrawn, tokens, line, sessions.guests(), draining),
                answer,
                sessions.effects());
    }

    private NodeAnswer share(NodeEvent.Share share) {
        Optional<Session> session = sessions.session(share.id()).filter(it -> it.state() instanceof Ready);
        if (session.isEmpty())
            return new NodeAnswer.Impossible("this session is not running, so no one else can join it");
        Sharing before = session.get().sharing();
        return switch (before.on(share.change(), share.by(), session.get().owner(), now)) {
            case Sharing.Outcome.Refused(var why) -> new NodeAnswer.Impossible(why);
            case Sharing.Outcome.Changed(var next) -> {
                sessions.share(share.id(), next.boundTo(user -> share.account().filter(_ -> user.equals(share.by()))));
                yield new NodeAnswer.Now(sessions.session(share.id()));
            }
        };
    }

    private NodeAnswer begin(NodeEvent.Begin begin, Duration waited) {
        IdempotencyKey request = new IdempotencyKey(begin.key(), begin.once());
        Optional<Session> before = grantedTo(request);
        if (before.isPresent()) return new NodeAnswer.Granted(before.get());
        Optional<Session> live = sessions.liveOf(begin.key());
        if (live.isPresent()) return new NodeAnswer.Existing(live.get());
        if (withdrawn.contains(request)) return new NodeAnswer.Withdrawn();
        if (draining) return new NodeAnswer.Draining();
        if (seats.free(begin).isPresent()) return grant(begin, request);
        Resources demand = begin.app().demand();
        Optional<String> never = Shortage.forEver(rules, demand);
        if (never.isPresent()) return new NodeAnswer.Impossible(never.get());
        NodeLoad load = sessions.load(begin.key());
        Optional<String> shortage = Shortage.of(rules, demand, load)
                .map(sessions.guests()::explain)
                .or(() -> heldForOthers(request, demand, waited));
        if (shortage.isPresent()) return new NodeAnswer.Full(shortage.get(), rules.retryAfter());
        return grant(begin, request);
    }

    private Optional<String> heldForOthers(IdempotencyKey request, Resources demand, Duration waited) {
        List<Waiter<Resources>> before = before(request, waited);
        if (hasRoom(request.key(), demand, before)) return Optional.empty();
        int ahead = before.size();
        return Optional.of("the free capacity on " + rules.node() + " is reserved for " + ahead
                + (ahead == 1 ? " user who has" : " users who have") + " waited longer");
    }

    private NodeAnswer grant(NodeEvent.Begin begin, IdempotencyKey request) {
        Session session = begin.shared().isPresent() ? seats.take(begin) : sessions.begin(begin);
        line = line.without(begin.key());
        Map<IdempotencyKey, SessionId> more = new LinkedHashMap<>(once);
        more.put(request, session.id());
        if (more.size() > NodeState.ONCE_MOST)
            more.remove(more.keySet().iterator().next());
        once = more;
        return new NodeAnswer.Granted(session);
    }

    private NodeAnswer look(NodeEvent.Ask ask) {
        IdempotencyKey request = new IdempotencyKey(ask.key(), ask.once());
        Optional<FencingToken> later = tokens.laterThan(ask.token(), ask.key(), now);
        boolean contested = tokens.isContested(ask.key(), ask.asker(), ask.token(), now);
        tokens = tokens.with(ask.key(), ask.asker(), ask.token(), now);
        boolean calledOff = withdrawn.contains(request);
        Optional<Session> holds = sessions.liveOf(ask.key()).or(() -> grantedTo(request));
        if (!calledOff && holds.isEmpty())
            ask.waited().ifPresent(waited -> line = line.asked(request, ask.demand(), waited, ask.again(), now));
        List<Waiter<Resources>> before = before(request, ask.waited().orElse(Duration.ZERO));
        boolean seat = seats.anyFree(ask.key());
        return new NodeAnswer.Report(
                sessions.load(ask.key()),
                epoch,
                draining,
                holds,
                later,
                contested,
                seat || hasRoom(ask.key(), ask.demand(), before),
                before.size(),
                calledOff,
                seat || sessions.warm(ask.key().app()).findAny().isPresent(),
                Optional.empty());
    }

    private NodeAnswer reserve(NodeEvent.Reserve reserve) {
        SessionKey key = reserve.begin().key();
        // what was granted or runs is told whatever the token
        if (grantedTo(new IdempotencyKey(key, reserve.begin().once())).isEmpty()
                && sessions.liveOf(key).isEmpty()) {
            if (reserve.epoch() != epoch) return new NodeAnswer.Restarted(epoch);
            Optional<FencingToken> later = tokens.laterThan(reserve.token(), key, now);
            if (later.isPresent()) return new NodeAnswer.Superseded(later.get());
        }
        return begin(reserve.begin(), reserve.waited());
    }

    private NodeAnswer withdraw(NodeEvent.Withdraw withdraw) {
        IdempotencyKey request = new IdempotencyKey(withdraw.key(), withdraw.once());
        line = line.without(request);
        if (withdraw.extent() == NodeEvent.Extent.SERVED) line = line.without(withdraw.key());
        if (!withdraw.extent().callsOff()) return new NodeAnswer.Withdrawn();
        Set<IdempotencyKey> more = new LinkedHashSet<>(withdrawn);
        more.add(request);
        if (more.size() > NodeState.ONCE_MOST) more.remove(more.iterator().next());
        withdrawn = more;
        boolean readyToo = withdraw.extent() == NodeEvent.Extent.ALL;
        grantedTo(request)
                .filter(session -> readyToo || !(session.state() instanceof Ready))
                .ifPresent(session -> sessions.stop(session.id(), withdraw.because()));
        return new NodeAnswer.Withdrawn();
    }

    /// Whether it fits beside what those take who have waited longer, when each has got what fits.
    private boolean hasRoom(SessionKey key, Resources demand, List<Waiter<Resources>> before) {
        NodeLoad load = sessions.load(key);
        for (Waiter<Resources> waiter : before) if (load.fits(waiter.wants())) load = load.plus(waiter.wants());
        return load.fits(demand);
    }

    private List<Waiter<Resources>> before(IdempotencyKey request, Duration waited) {
        return line.before(request, waited, now);
    }

    private Optional<Session> grantedTo(IdempotencyKey request) {
        return Optional.ofNullable(once.get(request))
                .map(sessions.entries()::get)
                .map(Entry::session);
    }
}
