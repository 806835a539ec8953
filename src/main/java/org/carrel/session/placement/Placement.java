package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementEvent;
import org.carrel.domain.placement.PlacementOutcome;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.PlacementState;
import org.carrel.domain.session.SessionId;
import org.carrel.session.Homes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One `PlacementState` under way: its mailbox, its alarm clock and its calls. Ends by itself: when nobody has
/// asked for it for `PlacementState.TICKET_LIFE`, at the latest.
final class Placement {
    private static final Logger log = LoggerFactory.getLogger(Placement.class);
    /// How soon it notices that what is known of the members has changed.
    private static final Duration LOOK = Duration.ofMillis(250);

    private final PlacementRequest wanted;
    private final String once;
    private final String asker;
    private final Context context;
    private final BlockingQueue<PlacementEvent> mail = new LinkedBlockingQueue<>();
    /// a call that is on its way isn't sent again: the door's connection doesn't lose it
    private final Set<PlacementState.Send> underWay = ConcurrentHashMap.newKeySet();
    private final ConcurrencyLimiter.Pass pass;
    private final long began = System.nanoTime();
    /// what came while this waited at the gate
    private final List<PlacementEvent> heldBack = new ArrayList<>();
    private PlacementStage stage = new PlacementStage.Looking();
    private int attempts;
    private int silences;
    private volatile @Nullable Thread thread;

    /// What all placements of a gateway share.
    /// @param left told when one is over
    /// @param gate bounds how many ask around at once
    record Context(
            NodeTracker nodeTracker,
            Homes homes,
            Placements.Carrying calls,
            ConcurrencyLimiter gate,
            Readiness ready,
            InstantSource time,
            Left left) {}

    /// Whether this node knows the other members as well as it is going to.
    interface Readiness {
        boolean isReady();
    }

    interface Left {
        void left(Placement placement);
    }

    Placement(PlacementRequest wanted, String once, String asker, Context context) {
        this.wanted = wanted;
        this.once = once;
        this.asker = asker;
        this.context = context;
        this.pass = context.gate().pass(() -> mail.add(new PlacementEvent.Tick()));
    }

    void open() {
        thread = Thread.ofVirtual().name("placement-" + asker).start(this::live);
    }

    /// The program ends: whoever waits asks another one.
    void close() {
        Thread running = thread;
        if (running != null) running.interrupt();
    }

    PlacementRequest wanted() {
        return wanted;
    }

    synchronized boolean isInLine() {
        return stage instanceof PlacementStage.InLine;
    }

    String once() {
        return once;
    }

    /// The session that wasn't there before.
    synchronized Optional<SessionId> begun() {
        return stage instanceof PlacementStage.Over(var placementOutcome)
                        && placementOutcome instanceof PlacementOutcome.Placed(var node, var session, var isNew)
                        && isNew
                ? Optional.of(session.id())
                : Optional.empty();
    }

    void tell(PlacementEvent event) {
        mail.add(event);
    }

    /// Waits until something can be said to the user.
    /// @param patience  until it is over
    /// @param inLine    being told of a place in the queue is enough
    synchronized PlacementStage settled(Duration patience, boolean inLine) throws InterruptedException {
        long deadline = System.nanoTime() + patience.toNanos();
        while (!(stage instanceof PlacementStage.Over || inLine && stage instanceof PlacementStage.InLine)) {
            long left = deadline - System.nanoTime();
            if (left <= 0) break;
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return stage;
    }

    private void live() {
        try {
            while (!context.ready().isReady())
                if (isCalledOff(mail.poll(LOOK.toMillis(), TimeUnit.MILLISECONDS))) return;
            while (!pass.ask()) if (isCalledOff(mail.poll(LOOK.toMillis(), TimeUnit.MILLISECONDS))) return;
            KnownNodes knownNodes = context.nodeTracker().current();
            PlacementState.Step step = PlacementState.begin(wanted, once, asker, knownNodes, now());
            while (true) {
                PlacementState placementState =
                        step.next().following(context.homes().of(wanted.key()));
                pace(placementState);
                step.sends().forEach(this::send);
                show(placementState.stage());
                if (placementState.isDone()) return;
                if (placementState.isResting() && !pass.isWaiting()) pass.giveBack();
                PlacementEvent event = mail.poll(patience(placementState).toNanos(), TimeUnit.NANOSECONDS);
                KnownNodes newer = context.nodeTracker().current();
                boolean isNews = newer != knownNodes;
                if (mayEndRest(placementState, event, isNews) && !pass.ask()) {
                    if (event != null && !(event instanceof PlacementEvent.Tick)) heldBack.add(event);
                    step = new PlacementState.Step(placementState, List.of());
                    continue;
                }
                if (!heldBack.isEmpty() && !pass.isWaiting()) {
                    // the user's sign of life before anything that asks for one
                    if (event != null) heldBack.add(event);
                    event = heldBack.removeIf(PlacementEvent.Renew.class::isInstance)
                            ? new PlacementEvent.Renew()
                            : heldBack.removeFirst();
                    mail.addAll(heldBack);
                    heldBack.clear();
                } else if (isNews && !pass.isWaiting()) {
                    knownNodes = newer;
                    if (event != null) mail.add(event); // the news first
                    event = new PlacementEvent.Members(newer);
                }
                step = placementState.on(event == null ? new PlacementEvent.Tick() : event, now());
            }
        } catch (InterruptedException closing) {
            show(new PlacementStage.Over(new PlacementOutcome.GivenUp("this server is shutting down")));
            Thread.currentThread().interrupt();
        } catch (RuntimeException broken) {
            log.error("session placement failed unexpectedly key={} ticket={}", wanted.key(), once, broken);
            show(new PlacementStage.Over(
                    new PlacementOutcome.Nowhere("an internal error occurred while choosing a server; try again")));
        } finally {
            pass.giveBack();
            context.left().left(this);
        }
    }

    /// Tells the gate whether the others keep up.
    private void pace(PlacementState placementState) {
        boolean isOver =
                placementState.stage() instanceof PlacementStage.Over && !(stage instanceof PlacementStage.Over);
        if (placementState.silences() > silences) context.gate().tooFast();
        else if (isOver || placementState.attempts() > Math.max(1, attempts))
            context.gate().wellPaced();
        attempts = placementState.attempts();
        silences = placementState.silences();
    }

    private boolean isCalledOff(@Nullable PlacementEvent event) {
        if (!isEnd(event)) return false;
        show(new PlacementStage.Over(new PlacementOutcome.GivenUp("the user canceled the start")));
        return true;
    }

    private static boolean isEnd(@Nullable PlacementEvent event) {
        return event instanceof PlacementEvent.Cancel || event instanceof PlacementEvent.Leave;
    }

    /// Whether it brings the session that is looked for.
    private static boolean isGrant(@Nullable PlacementEvent event) {
        return event instanceof PlacementEvent.Heard(var from, var call, PlacementReply.OfAgent(var answer))
                && answer instanceof NodeAnswer.Granted;
    }

    /// Whether one that rests would ask around again: then it must pass the gate first.
    private boolean mayEndRest(PlacementState placementState, @Nullable PlacementEvent event, boolean isNews) {
        if (!placementState.isResting() || isEnd(event) || isGrant(event)) return false;
        return isNews || event instanceof PlacementEvent.Elsewhere || !now().isBefore(placementState.wake());
    }

    /// Before the gate it is told when there is room.
    private Duration patience(PlacementState placementState) {
        return pass.isWaiting() ? LOOK : untilWake(placementState);
    }

    private Duration untilWake(PlacementState placementState) {
        Duration wait = Duration.between(now(), placementState.wake());
        if (wait.isNegative()) return Duration.ZERO;
        return wait.compareTo(LOOK) < 0 ? wait.plusMillis(1) : LOOK;
    }

    private synchronized void show(PlacementStage next) {
        if (next.equals(stage)) return;
        stage = next;
        if (next instanceof PlacementStage.Over(var placementOutcome))
            log.info(
                    "placement finished user={} app={} name={} ticket={} outcome=\"{}\" attempts={} took_ms={}",
                    wanted.key().owner(),
                    wanted.key().app(),
                    wanted.key().name(),
                    once,
                    word(placementOutcome),
                    attempts,
                    (System.nanoTime() - began) / 1_000_000);
        notifyAll();
    }

    private static String word(PlacementOutcome placementOutcome) {
        return switch (placementOutcome) {
            case PlacementOutcome.Placed(var node, var session, var isNew) ->
                (isNew ? "started " : "found ") + session.id() + " on " + node;
            case PlacementOutcome.Nowhere(var why) -> "not placed: " + why;
            case PlacementOutcome.GivenUp(var why) -> "abandoned: " + why;
        };
    }

    private void send(PlacementState.Send send) {
        if (!underWay.add(send)) return;
        Thread.ofVirtual().name("place-call-" + send.to()).start(() -> {
            try {
                PlacementReply reply = context.calls().call(send.to(), send.call());
                mail.add(new PlacementEvent.Heard(send.to(), send.call(), reply));
            } catch (IOException unanswered) {
                log.debug("no answer node={} key={} cause=\"{}\"", send.to(), wanted.key(), unanswered.getMessage());
            } catch (RuntimeException senseless) {
                log.warn("invalid placement response node={} key={}", send.to(), wanted.key(), senseless);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } finally {
                underWay.remove(send);
            }
        });
    }

    private Instant now() {
        return context.time().instant();
    }
}
