package org.carrel.domain.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeAnswer.Report;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementState.Given;
import org.carrel.domain.placement.PlacementState.Notes;
import org.carrel.domain.placement.PlacementState.Phase;
import org.carrel.domain.placement.PlacementState.Phase.Asking;
import org.carrel.domain.placement.PlacementState.Phase.Leaving;
import org.carrel.domain.placement.PlacementState.Phase.Locking;
import org.carrel.domain.placement.PlacementState.Phase.Pausing;
import org.carrel.domain.placement.PlacementState.Phase.Reserving;
import org.carrel.domain.placement.PlacementState.Send;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;

/// One step of a placement: a working copy of its state, thrown away when the step is taken.
final class PlacementChange {
    private final PlacementState.Request request;
    private final PlacementRequest wanted;
    private final Instant now;
    private final List<Send> sends = new ArrayList<>();
    private final List<NodeName> unsure;
    private final List<NodeName> touched;
    private KnownNodes knownNodes;
    private Phase phase;
    private PlacementStage stage;
    private long lastToken;
    private int attempts;
    private int silences;
    private Optional<Instant> inLine;
    private boolean elsewhere;
    private Instant renewed;

    PlacementChange(PlacementState before, Instant now) {
        this.request = before.request;
        this.wanted = before.request.wanted();
        this.now = now;
        this.knownNodes = before.knownNodes;
        this.phase = before.phase;
        this.stage = before.stage;
        this.lastToken = before.notes.lastToken();
        this.attempts = before.notes.attempts();
        this.silences = before.notes.silences();
        this.inLine = before.notes.inLine();
        this.elsewhere = before.notes.elsewhere();
        this.unsure = new ArrayList<>(before.notes.unsure());
        this.touched = new ArrayList<>(before.notes.touched());
        this.renewed = before.notes.renewed();
    }

    PlacementState.Step step() {
        Notes notes = new Notes(lastToken, attempts, silences, inLine, elsewhere, unsure, touched, renewed);
        return new PlacementState.Step(new PlacementState(request, knownNodes, phase, stage, notes), sends);
    }

    void apply(PlacementEvent event) {
        switch (event) {
            case PlacementEvent.Heard(var from, var call, var reply) -> heard(from, call, reply);
            case PlacementEvent.Members(var newer) -> members(newer);
            case PlacementEvent.Elsewhere() -> {
                elsewhere = true;
                if (phase instanceof Pausing) phase = new Pausing(now);
            }
            case PlacementEvent.Renew() -> renewed = now;
            case PlacementEvent.Leave() -> giveUp("the user left the queue", NodeEvent.Extent.LINE);
            case PlacementEvent.Cancel() -> giveUp("the user canceled the start", NodeEvent.Extent.ALL);
            case PlacementEvent.Tick() -> {}
        }
        if (isPast(renewed.plus(PlacementState.TICKET_LIFE)))
            giveUp("the client stopped waiting for the session", NodeEvent.Extent.LINE);
        passTime();
    }

    // ---- answers

    private void heard(NodeName from, PlacementCall call, PlacementReply reply) {
        if (phase instanceof Leaving leaving) {
            List<Send> unheard = leaving.unheard().stream()
                    .filter(send -> !send.equals(new Send(from, call)))
                    .toList();
            phase = new Leaving(leaving.outcome(), leaving.until(), leaving.send(), unheard);
            if (reply instanceof PlacementReply.OfKeyLock(var late)) giveBack(from, late);
            return;
        }
        switch (reply) {
            case PlacementReply.OfKeyLock(var answer) -> turnHeard(from, call, answer);
            case PlacementReply.OfQuota notAsked -> {}
            case PlacementReply.OfAgent(var answer) -> agentHeard(from, call, answer);
        }
    }

    private void turnHeard(NodeName from, PlacementCall call, KeyLockAnswer answer) {
        if (!(phase instanceof Locking taking) || !call.equals(take())) {
            giveBack(from, answer);
            return;
        }
        switch (answer) {
            case KeyLockAnswer.Yours(var token, var left, var holder, var unsettled) -> {
                lastToken = token.number();
                ask(new Given(token, from, holder, unsettled), taking.began());
            }
            case KeyLockAnswer.Others(var again) -> phase = new Locking(taking.lockServer(), now, now.plus(again));
            case KeyLockAnswer.Crowded(var again) -> phase = new Locking(taking.lockServer(), now, now.plus(again));
            case KeyLockAnswer.Noted() -> {}
        }
    }

    /// A token that comes too late keeps nobody else waiting.
    private void giveBack(NodeName from, KeyLockAnswer answer) {
        if (!(answer instanceof KeyLockAnswer.Yours yours)) return;
        lastToken = Math.max(lastToken, yours.token().number()); // else the next is taken for a copy of this one's call
        if (given().map(Given::token).equals(Optional.of(yours.token()))) return;
        endToken(new Given(yours.token(), from, yours.holder(), yours.unsettled()));
    }

    private void agentHeard(NodeName from, PlacementCall call, NodeAnswer answer) {
        switch (phase) {
            case Asking asking -> {
                if (call instanceof PlacementCall.Look(var ask, var selection)
                        && ask.token().equals(asking.given().token())) reported(asking, from, answer);
            }
            case Reserving reserving -> {
                if (call.equals(reserving.call()) && from.equals(reserving.at())) reserved(reserving, answer);
            }
            case Pausing pausing -> {
                // too late for its token, and the place is this user's all the same
                if (unsure.contains(from) && answer instanceof NodeAnswer.Granted(var session))
                    placed(from, session, true);
            }
            case Locking taking -> {}
            case Leaving leaving -> {}
        }
    }

    private void reported(Asking asking, NodeName from, NodeAnswer answer) {
        if (!(answer instanceof Report report) || !asking.asked().contains(from)) return;
        Map<NodeName, Report> reports = new LinkedHashMap<>(asking.reports());
        reports.put(from, report);
        // whatever was to be reserved there by an earlier token can't be any more
        unsure.remove(from);
        phase = new Asking(asking.given(), asking.began(), asking.asking(), asking.send(), asking.asked(), reports);
    }

    private void reserved(Reserving reserving, NodeAnswer answer) {
        NodeName at = reserving.at();
        switch (answer) {
            case NodeAnswer.Granted(var session) -> placed(at, session, true);
            case NodeAnswer.Existing(var session) -> placed(at, session, false);
            case NodeAnswer.Withdrawn() -> giveUp("this request was already canceled", NodeEvent.Extent.LINE);
            case NodeAnswer.Superseded(var by) -> superseded(at, by, reserving.given());
            case NodeAnswer.Restarted(var epoch) -> again(at, reserving.given());
            case NodeAnswer.Full full -> nextAfter(reserving);
            case NodeAnswer.Draining() -> nextAfter(reserving);
            case NodeAnswer.Impossible(var why) -> nextAfter(reserving);
            case NodeAnswer.Report report -> {}
            case NodeAnswer.Now now -> {}
            case NodeAnswer.Nothing nothing -> {}
        }
    }

    private void superseded(NodeName at, FencingToken by, Given given) {
        lastToken = Math.max(lastToken, by.number());
        again(at, given);
    }

    private void again(NodeName at, Given given) {
        unsure.remove(at);
        endToken(given);
        pause(jitter());
    }

    // ---- one attempt

    private void lock() {
        attempts++;
        phase = new Locking(knownNodes.lockServer(wanted.key(), now), now, now);
    }

    private void ask(Given given, Instant began) {
        Set<NodeName> asked = new LinkedHashSet<>(knownNodes.possibleHolders(wanted));
        given.holder().filter(this::isMember).ifPresent(asked::add);
        unsure.stream().filter(this::isMember).forEach(asked::add);
        phase = new Asking(given, began, now, now, asked, Map.of());
    }

    /// All have answered, or those who have not were waited for.
    private void decide(Asking asking) {
        Optional<FencingToken> later = asking.reports().values().stream()
                .flatMap(report -> report.later().stream())
                .max(Comparator.naturalOrder());
        List<NodeName> silent = CapacitySurvey.silentHolders(asking, knownNodes, wanted, unsure);
        Optional<CapacitySurvey.Held> holder = CapacitySurvey.holder(asking.reports());
        if (holder.isPresent()) {
            placed(holder.get().node(), holder.get().session(), false);
        } else if (asking.reports().values().stream().anyMatch(Report::calledOff)) {
            giveUp("this request was already canceled", NodeEvent.Extent.LINE);
        } else if (later.isPresent()) {
            lastToken = Math.max(lastToken, later.get().number());
            endToken(asking.given());
            pause(jitter());
        } else if (!silent.isEmpty() && !elsewhere) {
            endToken(asking.given());
            stage = new PlacementStage.HolderSilent(silent);
            if (silent.stream().anyMatch(knownNodes::isUp)) silences++;
            pause(PlacementState.AGAIN);
        } else choose(asking);
    }

    private void choose(Asking asking) {
        List<NodeName> candidates = knownNodes.candidates(wanted);
        List<CapacitySurvey.Room> ranked = new ArrayList<>();
        for (int from = 0; from < candidates.size(); from += KnownNodes.PROBED) {
            List<NodeName> three = candidates.subList(from, Math.min(candidates.size(), from + KnownNodes.PROBED));
            if (!asking.asked().containsAll(three)) {
                if (ranked.isEmpty()) {
                    askMore(asking, three);
                    return;
                }
                break;
            }
            ranked.addAll(CapacitySurvey.ranked(three, asking.reports(), wanted));
        }
        // at once somewhere is better than later in the best place
        ranked.sort(Comparator.comparing(room -> !room.warm()));
        if (candidates.isEmpty()) nobody(asking);
        else if (ranked.isEmpty()) full(asking, candidates);
        else if (isPast(asking.began().plus(KeyLock.TOKEN_LIFE).minus(PlacementState.MARGIN))) {
            endToken(asking.given());
            pause(Duration.ZERO);
        } else reserveAt(ranked, asking.given(), asking.began());
    }

    private void askMore(Asking asking, List<NodeName> more) {
        Set<NodeName> asked = new LinkedHashSet<>(asking.asked());
        asked.addAll(more);
        phase = new Asking(asking.given(), asking.began(), now, now, asked, asking.reports());
    }

    private void nobody(Asking asking) {
        if (wanted.home() instanceof HomeLocation.Local(var home, var _)
                && home.isPresent()
                && wanted.chosen().isEmpty()) {
            endToken(asking.given());
            String why = knownNodes
                    .member(home.get())
                    .flatMap(member -> Eligibility.of(member, wanted))
                    .orElse("is no longer in the cluster");
            stage = new PlacementStage.HomeAway(home.get(), why);
            pause(PlacementState.AGAIN);
        } else
            leave(
                    new PlacementOutcome.Nowhere(Eligibility.whyNone(knownNodes, wanted)),
                    Optional.of(asking.given()),
                    NodeEvent.Extent.LINE);
    }

    private void full(Asking asking, List<NodeName> candidates) {
        Optional<String> obstacle = CapacitySurvey.obstacle(candidates, asking.reports());
        if (obstacle.isPresent()) {
            leave(new PlacementOutcome.Nowhere(obstacle.get()), Optional.of(asking.given()), NodeEvent.Extent.LINE);
            return;
        }
        endToken(asking.given());
        if (candidates.stream().noneMatch(asking.reports()::containsKey)) {
            // nobody has said that there is no room
            silences++;
            pause(PlacementState.AGAIN);
            return;
        }
        boolean isFirst = inLine.isEmpty();
        if (isFirst) inLine = Optional.of(now);
        stage = new PlacementStage.InLine(CapacitySurvey.position(candidates, asking.reports()));
        // only the second look waits in the queue
        pause(isFirst ? Duration.ZERO : lookAgain());
    }

    private void reserveAt(List<CapacitySurvey.Room> ranked, Given given, Instant began) {
        CapacitySurvey.Room best = ranked.getFirst();
        note(touched, best.node());
        note(unsure, best.node());
        PlacementCall.Reserve call = new PlacementCall.Reserve(
                wanted.key(),
                request.once(),
                given.token(),
                best.epoch(),
                waited().orElse(Duration.ZERO),
                wanted.selection());
        phase = new Reserving(given, began, now, best.node(), call, ranked.subList(1, ranked.size()));
    }

    private void nextAfter(Reserving reserving) {
        // it stays unsure: the same reservation, sent before or doubled on its way, may still come there and find room
        if (!reserving.next().isEmpty()) {
            reserveAt(reserving.next(), reserving.given(), reserving.began());
            return;
        }
        // they had room a moment ago: look again at once
        endToken(reserving.given());
        pause(jitter());
    }

    // ---- ends

    private void placed(NodeName at, Session session, boolean isNew) {
        Optional<Given> given = given();
        unsure.remove(at);
        touched.remove(at);
        leave(new PlacementOutcome.Placed(at, session, isNew), Optional.empty(), NodeEvent.Extent.SERVED);
        given.ifPresent(known -> remember(known.by(), endOf(known, Optional.of(at))));
    }

    private void giveUp(String why, NodeEvent.Extent extent) {
        if (phase instanceof Leaving) return;
        Phase before = phase;
        // while a reservation may be under way, the token is better left to run out
        leave(new PlacementOutcome.GivenUp(why), given().filter(known -> !(before instanceof Reserving)), extent);
        // a token that is given yet is given back when it comes
        if (before instanceof Locking taking) taking.lockServer().ifPresent(node -> remember(node, take()));
    }

    private void leave(PlacementOutcome outcome, Optional<Given> given, NodeEvent.Extent extent) {
        phase = new Leaving(outcome, now.plus(PlacementState.FAREWELL), now, List.of());
        stage = new PlacementStage.Over(outcome);
        given.ifPresent(known -> remember(known.by(), endOf(known, Optional.empty())));
        for (NodeName node : touched) {
            // where a reservation may still be under way while the session is known to be elsewhere
            boolean isStray = outcome instanceof PlacementOutcome.Placed && unsure.contains(node);
            remember(node, withdraw(isStray ? NodeEvent.Extent.UNREADY : extent));
        }
    }

    private void remember(NodeName to, PlacementCall call) {
        if (!(phase instanceof Leaving leaving)) return;
        List<Send> unheard = new ArrayList<>(leaving.unheard());
        unheard.add(new Send(to, call));
        phase = new Leaving(leaving.outcome(), leaving.until(), leaving.send(), List.copyOf(unheard));
    }

    // ---- time

    private void passTime() {
        if (phase instanceof Pausing(var until) && isPast(until)) lock();
        if (phase instanceof Locking taking && isPast(taking.send())) sendTake(taking);
        if (phase instanceof Asking asking) waitForReports(asking);
        if (phase instanceof Reserving reserving) waitForReservation(reserving);
        if (phase instanceof Leaving leaving && isPast(leaving.send())) sayFarewell(leaving);
    }

    private void sendTake(Locking taking) {
        Optional<NodeName> lockServer = knownNodes.lockServer(wanted.key(), now);
        Instant began = lockServer.equals(taking.lockServer()) ? taking.began() : now;
        phase = new Locking(lockServer, began, now.plus(PlacementState.RESEND));
        lockServer.ifPresent(node -> sends.add(new Send(node, take())));
    }

    private void waitForReports(Asking asking) {
        if (isPast(asking.send())) asking = sendLooks(asking);
        if (isPast(asking.asking().plus(patienceWithMissing(asking)))) decide(asking);
    }

    private Duration patienceWithMissing(Asking asking) {
        Duration patience = Duration.ZERO;
        for (NodeName node : asking.asked()) {
            if (asking.reports().containsKey(node)) continue;
            if (knownNodes.isUp(node)) return patience();
            patience = PlacementState.PATIENCE_AWAY;
        }
        return patience;
    }

    private Duration patience() {
        Duration longer = PlacementState.PATIENCE.multipliedBy(1L << Math.min(silences, 2));
        return longer.compareTo(PlacementState.PATIENCE_MOST) < 0 ? longer : PlacementState.PATIENCE_MOST;
    }

    private Asking sendLooks(Asking asking) {
        Asking sent = new Asking(
                asking.given(),
                asking.began(),
                asking.asking(),
                now.plus(PlacementState.RESEND_SOON),
                asking.asked(),
                asking.reports());
        phase = sent;
        Set<NodeName> candidates = inLine.isEmpty() ? Set.of() : Set.copyOf(knownNodes.candidates(wanted));
        for (NodeName node : asking.asked()) {
            if (asking.reports().containsKey(node)) continue;
            boolean stands = candidates.contains(node);
            if (stands) note(touched, node);
            sends.add(new Send(
                    node,
                    new PlacementCall.Look(
                            new NodeEvent.Ask(
                                    wanted.key(),
                                    wanted.demand(),
                                    request.once(),
                                    request.asker(),
                                    asking.given().token(),
                                    stands ? waited() : Optional.empty(),
                                    lookAgain()),
                            wanted.selection())));
        }
        return sent;
    }

    private void waitForReservation(Reserving reserving) {
        boolean isLate = isPast(reserving.began().plus(KeyLock.TOKEN_LIFE).minus(PlacementState.MARGIN));
        if (isLate || !knownNodes.isUp(reserving.at())) {
            // it may hold the session now, and nobody else may be asked before it is known. The token runs out
            stage = new PlacementStage.HolderSilent(List.of(reserving.at()));
            pause(PlacementState.AGAIN);
            return;
        }
        if (!isPast(reserving.send())) return;
        phase = new Reserving(
                reserving.given(),
                reserving.began(),
                now.plus(PlacementState.RESEND),
                reserving.at(),
                reserving.call(),
                reserving.next());
        sends.add(new Send(reserving.at(), reserving.call()));
    }

    private void sayFarewell(Leaving leaving) {
        boolean isOver = isPast(leaving.until());
        List<Send> unheard = isOver ? List.of() : leaving.unheard();
        phase = new Leaving(leaving.outcome(), leaving.until(), now.plus(PlacementState.RESEND), unheard);
        sends.addAll(unheard);
    }

    private void members(KnownNodes newer) {
        boolean roomAppeared = inLine.isPresent() && CapacitySurvey.roomAppeared(knownNodes, newer, wanted);
        knownNodes = newer;
        if (roomAppeared && phase instanceof Pausing) phase = new Pausing(now);
    }

    // ---- words

    private PlacementCall take() {
        return new PlacementCall.ForKeyLock(new KeyLockCall.Take(wanted.key(), request.asker(), lastToken));
    }

    private PlacementCall endOf(Given given, Optional<NodeName> at) {
        return new PlacementCall.ForKeyLock(new KeyLockCall.End(wanted.key(), given.token(), at));
    }

    private PlacementCall withdraw(NodeEvent.Extent extent) {
        End because = new End.Stopped(wanted.key().owner() + ", who canceled the start");
        return new PlacementCall.Withdraw(new NodeEvent.Withdraw(wanted.key(), request.once(), extent, because));
    }

    /// Said once: a token that isn't given back runs out.
    private void endToken(Given given) {
        sends.add(new Send(given.by(), endOf(given, Optional.empty())));
    }

    private Optional<Given> given() {
        return switch (phase) {
            case Asking asking -> Optional.of(asking.given());
            case Reserving reserving -> Optional.of(reserving.given());
            case Locking taking -> Optional.empty();
            case Pausing pausing -> Optional.empty();
            case Leaving leaving -> Optional.empty();
        };
    }

    private void pause(Duration time) {
        phase = new Pausing(now.plus(time));
    }

    private Optional<Duration> waited() {
        return inLine.map(since -> Duration.between(since, now));
    }

    private Duration lookAgain() {
        int position = stage instanceof PlacementStage.InLine(var place) ? place : 1;
        Duration again = PlacementState.AGAIN.multipliedBy(1 + position / PlacementState.NEAR);
        return again.compareTo(PlacementState.AGAIN_MOST) < 0 ? again : PlacementState.AGAIN_MOST;
    }

    /// So that two who hinder each other don't meet again: 20 to 99 ms, more for later attempts.
    private Duration jitter() {
        long draw = StableHash.of(List.of(request.asker(), Integer.toString(attempts))) >>> 1;
        return Duration.ofMillis(20 + draw % 80 * Math.min(attempts, 8));
    }

    private static void note(List<NodeName> nodes, NodeName node) {
        if (!nodes.contains(node)) nodes.add(node);
    }

    private boolean isMember(NodeName node) {
        return knownNodes.member(node).isPresent();
    }

    private boolean isPast(Instant moment) {
        return !now.isBefore(moment);
    }
}
