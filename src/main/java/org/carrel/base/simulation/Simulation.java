package org.carrel.base.simulation;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// One run of a scenario on a single thread, in simulated time.
public abstract class Simulation {
    public final SimulationScheduler scheduler = new SimulationScheduler();
    private Optional<Consumer<String>> trace = Optional.empty();
    private long steps;
    /// A hash of all steps, which is identical for repeated runs and almost certainly differs between scenarios.
    private long fingerprint;

    /// @throws InvariantViolation if an invariant is violated
    public abstract void run();

    /// @param lines receives a description of every step
    public final Simulation tracedTo(Consumer<String> lines) {
        trace = Optional.of(lines);
        return this;
    }

    /// Runs the simulation. An exception in the simulated code also counts as a violation.
    public final Optional<InvariantViolation> findViolation() {
        try {
            run();
            return Optional.empty();
        } catch (InvariantViolation violation) {
            return Optional.of(violation);
        } catch (RuntimeException bug) {
            return Optional.of(new InvariantViolation("bug", bug + " at " + bug.getStackTrace()[0]));
        }
    }

    /// Runs events until none is due by `end`, which can change during the run.
    protected final void runUntil(LongSupplier end) {
        while (scheduler.step(end.getAsLong())) steps++;
    }

    protected final void recordStep(Object what, long actor, Supplier<String> description) {
        fingerprint = StatelessRandom.mix(fingerprint ^ scheduler.now() ^ what.hashCode() ^ actor << 32);
        if (trace.isPresent()) trace.get().accept(description.get());
    }

    final long steps() {
        return steps;
    }

    final long fingerprint() {
        return fingerprint;
    }
}
