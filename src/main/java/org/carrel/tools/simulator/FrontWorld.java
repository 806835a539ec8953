package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.carrel.base.simulation.Agenda;
import org.carrel.base.simulation.Lots;
import org.carrel.base.simulation.Violation;
import org.carrel.domain.session.SessionId;

/// Fronts and copies on one thread, with `BalancerState` and `Gate` as in the program.
///
/// | rule | |
/// |---|---|
/// | P12 | a copy serves no more connections at once than it has seats |
/// | P15 | of one front's clients, who came first is led first |
/// | P16 | nobody waits for long while a copy has room |
/// | lost | every client is served, or turned away after its time or from a line that is full |
/// | rest | in the end no place is taken and no word is left |
final class FrontWorld {
    private static final long SECOND = 1_000_000;
    private static final long WATCH = 20_000;
    /// after the last trouble, until all know of it
    private static final long CALM = 7 * SECOND;
    /// for which there may be room that somebody waits for
    private static final long UNUSED = 150_000;

    final FrontScenario scenario;
    final Agenda agenda = new Agenda();
    private final SplittableRandom random;
    private final Optional<Consumer<String>> trace;
    private final List<SimulatedFront> fronts = new ArrayList<>();
    private final List<SimulatedCopy> copies = new ArrayList<>();
    private final Map<SessionId, SimulatedCopy> byId = new HashMap<>();
    private final List<SimulatedFront.Client> clients = new ArrayList<>();
    private final List<Long> waits = new ArrayList<>();
    private long troubled = -CALM;
    private long left;
    private long end = Long.MAX_VALUE;
    private long editions;
    private long fingerprint;

    /// @param trace hears every step in words
    FrontWorld(FrontScenario scenario, Optional<Consumer<String>> trace) {
        this.scenario = scenario;
        this.trace = trace;
        this.random = new SplittableRandom(scenario.seed());
    }

    /// @return how long each client waited for its connection, in microseconds
    /// @throws Violation when something that must hold doesn't
    List<Long> run() {
        for (int i = 0; i < scenario.copies(); i++) copies.add(copy(i));
        for (int i = 0; i < scenario.fronts(); i++) fronts.add(new SimulatedFront(this, i, random.nextLong()));
        news();
        for (FrontScenario.Trouble trouble : scenario.troubles()) agenda.at(trouble.at(), () -> happen(trouble));
        left = scenario.clients();
        SplittableRandom crowd = new SplittableRandom(scenario.seed() + 1);
        agenda.at(SECOND / 10, () -> next(crowd));
        agenda.in(WATCH, this::watch);
        while (agenda.step(end)) {
            // until nothing is left to do
        }
        settled();
        return waits;
    }

    private void next(SplittableRandom crowd) {
        if (left == 0) return;
        left--;
        double pause = scenario.service() / (scenario.copies() * scenario.seats() * scenario.load());
        SimulatedFront front = fronts.get(crowd.nextInt(fronts.size()));
        long work = exponential(crowd, scenario.service());
        long hangsUp = crowd.nextInt(100) < scenario.hangingUp() ? 1 + crowd.nextLong(3 * SECOND) : 0;
        // numbers rise
        SimulatedFront.Client client =
                new SimulatedFront.Client(scenario.clients() - left, agenda.now(), work, hangsUp);
        clients.add(client);
        front.came(client);
        agenda.in(exponential(crowd, pause), () -> next(crowd));
    }

    /// All who came, in that order.
    List<SimulatedFront.Client> clients() {
        return clients;
    }

    static long exponential(SplittableRandom random, double mean) {
        return (long) (-mean * Math.log(1 - random.nextDouble()));
    }

    private SimulatedCopy copy(int number) {
        StringBuilder id = new StringBuilder();
        for (int i = 0; i < 16; i++) id.append((char) ('a' + random.nextInt(26)));
        SimulatedCopy copy = new SimulatedCopy(this, number, new SessionId(id.toString()));
        byId.put(copy.id, copy);
        return copy;
    }

    SimulatedCopy copy(SessionId id) {
        SimulatedCopy copy = byId.get(id);
        if (copy == null) throw new Violation("lost", "a client was routed to replica " + id + ", which never existed");
        return copy;
    }

    void served(SimulatedFront.Client client) {
        waits.add(agenda.now() - client.came());
    }

    void note(int front, Object what) {
        fingerprint = Lots.mixed(fingerprint ^ agenda.now() ^ what.hashCode() ^ (long) front << 32);
        if (trace.isPresent()) trace.get().accept(agenda.now() / 1e6 + " front " + front + " " + what);
    }

    long fingerprint() {
        return fingerprint;
    }

    // ---- messages

    /// Between a front and a copy, either way. It may be lost.
    void send(SimulatedCopy copy, Runnable arrival) {
        if (!copy.isReached() || random.nextInt(1000) < scenario.loss()) return;
        surely(arrival);
    }

    /// That a connection has ended is always noticed.
    void surely(Runnable arrival) {
        agenda.in(random.nextLong(50, scenario.ways()), arrival);
    }

    /// Each front hears it in its own time.
    private void news() {
        Set<SessionId> taking = new HashSet<>();
        for (SimulatedCopy copy : copies) if (copy.isReached() && !copy.drained) taking.add(copy.id);
        long edition = editions++;
        for (SimulatedFront front : fronts) agenda.in(random.nextLong(SECOND / 20), () -> front.know(edition, taking));
    }

    // ---- troubles

    private void happen(FrontScenario.Trouble trouble) {
        troubled = agenda.now();
        note(-1, trouble);
        int whom = trouble.whom();
        SimulatedCopy copy = copies.get(whom % copies.size());
        switch (trouble.what()) {
            case COPY_DIES -> {
                copy.alive = false;
                for (SimulatedFront.Connection connection : List.copyOf(copy.serves))
                    for (SimulatedFront front : fronts) surely(() -> front.closed(connection));
                after(trouble, () -> {
                    if (copies.get(whom) == copy) copies.set(whom, copy(whom));
                });
            }
            case COPY_DRAINED -> {
                copy.drained = true;
                after(trouble, () -> copy.drained = false);
            }
            case COPY_SILENT -> {
                copy.silent = true;
                after(trouble, () -> copy.silent = false);
            }
            case FRONT_DIES -> {
                fronts.get(whom).die();
                fronts.set(whom, new SimulatedFront(this, whom, random.nextLong()));
            }
        }
        news();
    }

    private void after(FrontScenario.Trouble trouble, Runnable end) {
        agenda.in(trouble.time(), () -> {
            troubled = agenda.now();
            end.run();
            news();
        });
    }

    // ---- what must hold

    private void watch() {
        long now = agenda.now();
        boolean isCalm = now - troubled > CALM && scenario.loss() == 0;
        for (SimulatedCopy copy : copies)
            for (SimulatedFront front : fronts)
                if (isCalm && now - Math.max(copy.roomSince, front.waitsSince()) > UNUSED)
                    Invariants.fail(
                            "P16",
                            "replica " + copy.number + " has had free capacity for " + (now - copy.roomSince) / 1e6
                                    + " seconds, but clients of TCP listener " + front.number
                                    + " have been waiting for " + (now - front.waitsSince()) / 1e6 + " seconds");
        if (left > 0 || now < CALM || fronts.stream().anyMatch(SimulatedFront::isBusy)) agenda.in(WATCH, this::watch);
        else end = now + CALM;
    }

    private void settled() {
        fronts.forEach(SimulatedFront::settled);
        for (SimulatedCopy copy : copies)
            if (copy.alive && !copy.gate.isIdle())
                Invariants.fail(
                        "rest",
                        "replica " + copy.number
                                + " is still busy at the end of the simulation: either it has open connections ("
                                + copy.gate.connections() + "), or a TCP listener is still waiting for it");
    }
}
