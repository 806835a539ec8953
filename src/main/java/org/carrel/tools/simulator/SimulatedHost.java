package org.carrel.tools.simulator;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;

/// A simulated machine, which holds the state that survives a restart of its Carrel processes.
final class SimulatedHost {
    static final long GIB = 1L << 30;
    private static final Instant START_TIME = Instant.parse("2026-11-22T08:00:00Z");

    /// A session's entry in the agent's journal.
    /// @param launched whether the workload's handle has been recorded
    record JournalEntry(
            Session session,
            Duration startTimeout,
            boolean launched,
            boolean ready,
            Optional<End> end,
            Optional<Instant> endedAt) {
        JournalEntry claimed(Session by) {
            return new JournalEntry(by, startTimeout, true, false, end, endedAt);
        }

        JournalEntry launch() {
            return new JournalEntry(session, startTimeout, true, ready, end, endedAt);
        }

        JournalEntry answered() {
            return new JournalEntry(session, startTimeout, launched, true, end, endedAt);
        }

        JournalEntry stopping(End because) {
            return new JournalEntry(session, startTimeout, launched, ready, Optional.of(because), endedAt);
        }

        JournalEntry ended(End how, Instant at) {
            return new JournalEntry(session, startTimeout, launched, ready, Optional.of(how), Optional.of(at));
        }
    }

    /// A running workload.
    /// @param answersAt when the workload starts responding; a hung workload never does
    record Program(Session session, long answersAt) {}

    final int number;
    final NodeName name;
    final Scenario.Machine spec;
    final Map<SessionId, JournalEntry> journal = new LinkedHashMap<>();
    final Map<SessionId, Program> programs = new LinkedHashMap<>();
    final Set<AppId> apps = new LinkedHashSet<>();
    long epoch;
    boolean present;
    private final Duration reservation;
    private long clockOffset;

    SimulatedHost(int number, Scenario.Machine spec, Scenario.Setup setup) {
        this.number = number;
        this.name = new NodeName("n" + (number + 1));
        this.spec = spec;
        this.reservation = Duration.ofSeconds(setup.reservation());
        for (int app = 0; app < ScenarioGenerator.APPS; app++)
            apps.add(SimulatedApps.of(app).id());
    }

    void setClock(long by) {
        clockOffset += by;
    }

    /// Returns the machine's wall clock time, which has an offset and drifts.
    Instant wallClock(long now) {
        long shown = now + now * spec.driftPpm() / 1_000_000 + clockOffset;
        return START_TIME.plusNanos(shown * 1000);
    }

    /// Returns the time on a process's monotonic clock. That clock begins at `atStart`, the wall clock time when
    /// the process started.
    Instant monotonicClock(Instant atStart, long started, long now) {
        long passed = now - started;
        return atStart.plusNanos((passed + passed * spec.driftPpm() / 1_000_000) * 1000);
    }

    NodeRules rules() {
        return new NodeRules(
                name,
                new Capacity(new Resources(64_000, spec.gib() * GIB), spec.slots(), spec.starts()),
                reservation,
                Duration.ofSeconds(10),
                Duration.ofSeconds(10),
                Duration.ofMinutes(10),
                500,
                Duration.ofSeconds(30),
                List.of());
    }
}
