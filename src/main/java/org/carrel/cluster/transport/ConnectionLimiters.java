package org.carrel.cluster.transport;

import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.node.ConnectionLimiter;
import org.carrel.domain.machine.Endpoint;

/// Where connections to workloads that speak first are counted and stand in line. Such a workload takes its clients
/// one by one, from a short backlog (Rserve: 16). Who comes beyond it is turned away at a unix socket, and
/// forgotten without a word at a TCP port (of 100 at once, 57 never heard the greeting): so only a few wait for the
/// greeting at a time, whichever gateway they come from. Fronts that found one full leave word here and are told of
/// room. Any thread.
public final class ConnectionLimiters {
    static final int GREETINGS_AT_ONCE = 8;

    /// Of a front of this node or another.
    /// @param loop where it is told
    record Word(EventExecutor loop, Runnable told) {}

    private static final class Known {
        private final ConnectionLimiter<Word> gate = new ConnectionLimiter<>();
        private int greeting;
        private final Deque<Runnable> line = new ArrayDeque<>();
    }

    private final long began = System.nanoTime();
    private final Map<Endpoint, Known> gates = new HashMap<>();
    private final Clients clients = new Clients();

    /// for whom the connections are that were greeted
    public Clients clients() {
        return clients;
    }

    /// Takes a place for one more connection, to be given back by `leave`.
    /// @return false when there are as many as there may be
    synchronized boolean enter(Endpoint endpoint, int most) {
        return gates.computeIfAbsent(endpoint, _ -> new Known()).gate.enter(most);
    }

    void leave(Endpoint endpoint) {
        synchronized (this) {
            Known known = gates.get(endpoint);
            if (known == null) return;
            known.gate.leave();
            forgetIdle(endpoint, known);
        }
        look(endpoint);
    }

    private void forgetIdle(Endpoint endpoint, Known known) {
        if (known.gate.isIdle()) gates.remove(endpoint);
    }

    /// Who left it is told once when there may be room; see `ConnectionLimiter`.
    /// @param waited by its client
    void leaveWord(Endpoint endpoint, Word word, Duration waited, int most) {
        synchronized (this) {
            gates.computeIfAbsent(endpoint, _ -> new Known()).gate.leaveWord(word, now().minus(waited), most);
        }
        look(endpoint);
    }

    synchronized void takeWordBack(Endpoint endpoint, Word word) {
        Known known = gates.get(endpoint);
        if (known == null) return;
        known.gate.takeWordBack(word);
        forgetIdle(endpoint, known);
    }

    private void look(Endpoint endpoint) {
        Optional<Word> next;
        synchronized (this) {
            Known known = gates.get(endpoint);
            if (known == null) return;
            next = known.gate.next();
            forgetIdle(endpoint, known);
        }
        if (next.isEmpty()) return;
        EventExecutor loop = next.get().loop();
        try {
            loop.execute(next.get().told());
            loop.schedule(() -> look(endpoint), ConnectionLimiter.PASSED_ON.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            // that one is no more: the next
            look(endpoint);
        }
    }

    /// By a clock that is never set.
    private Instant now() {
        return Instant.EPOCH.plusNanos(System.nanoTime() - began);
    }

    /// to all workloads of this node that speak first, whichever gateways they come from
    public synchronized int connections() {
        return gates.values().stream()
                .mapToInt(known -> known.gate.connections())
                .sum();
    }

    /// Runs it when few enough wait for a greeting; to be followed by `greeted`. Who stands in line has entered, which
    /// bounds the line.
    void inTurn(Endpoint endpoint, Runnable turn) {
        synchronized (this) {
            Known gate = gates.get(endpoint);
            if (gate != null && gate.greeting >= GREETINGS_AT_ONCE) {
                gate.line.add(turn);
                return;
            }
            if (gate != null) gate.greeting++;
        }
        turn.run();
    }

    /// The greeting came, or never will.
    void greeted(Endpoint endpoint) {
        Runnable next;
        synchronized (this) {
            Known gate = gates.get(endpoint);
            if (gate == null) return;
            next = gate.line.poll();
            if (next == null) gate.greeting--;
        }
        if (next != null) next.run();
    }
}
