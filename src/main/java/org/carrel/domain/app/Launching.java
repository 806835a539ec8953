package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import org.carrel.domain.machine.Guarantees;

/// The settings that control how an app's sessions are launched.
/// @param start whether each session starts as a new process or is forked
/// @param warm the settings for warm sessions, or empty for none
/// @param seats the number of users who share one process, from 1 to 1000 (docs/adr/0040)
/// @param container the container in which sessions run, or empty to run them directly on the node
/// @param memoryLimit the memory use in bytes at which a session is stopped, 0 for no limit, or empty to use the
///     reserved memory
/// @param cpuLimit the CPU limit in thousandths of a core, or 0 to let a session use all idle cores
/// @param published present if a user published the app
/// @param engine present if an engine runs the sessions (docs/adr/0066)
/// @param allowsJobs false if the settings forbid jobs. Only editors run jobs in any case
public record Launching(
        StartMode start,
        Optional<WarmSessionRules> warm,
        int seats,
        Optional<Container> container,
        Optional<Long> memoryLimit,
        int cpuLimit,
        Optional<Published> published,
        Hosting hosting,
        Optional<EngineOptions> engine,
        Guarantees guarantees,
        boolean allowsJobs) {
    public static final int MAX_SEATS = 1000;
    public static final Launching ORDINARY = new Launching(
            StartMode.ORDINARY,
            Optional.empty(),
            1,
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            Hosting.DEFAULT,
            Optional.empty(),
            Guarantees.ALL,
            true);

    public Launching {
        require(
                seats >= 1 && seats <= MAX_SEATS,
                "the number of users who share one session (`seats`) must be between 1 and 1000, not " + seats);
        require(memoryLimit.orElse(0L) >= 0 && cpuLimit >= 0, "memory and CPU limits cannot be negative");
    }

    public Launching withStartMode(StartMode other) {
        return new Launching(
                other,
                warm,
                seats,
                container,
                memoryLimit,
                cpuLimit,
                published,
                hosting,
                engine,
                guarantees,
                allowsJobs);
    }

    public Launching with(WarmSessionRules other) {
        return new Launching(
                start,
                Optional.of(other),
                seats,
                container,
                memoryLimit,
                cpuLimit,
                published,
                hosting,
                engine,
                guarantees,
                allowsJobs);
    }

    public Launching withSeats(int other) {
        return new Launching(
                start,
                warm,
                other,
                container,
                memoryLimit,
                cpuLimit,
                published,
                hosting,
                engine,
                guarantees,
                allowsJobs);
    }

    public Launching withContainer(Container other) {
        return new Launching(
                start,
                warm,
                seats,
                Optional.of(other),
                memoryLimit,
                cpuLimit,
                published,
                hosting,
                engine,
                guarantees,
                allowsJobs);
    }

    public Launching withMemoryLimit(long other) {
        return new Launching(
                start,
                warm,
                seats,
                container,
                Optional.of(other),
                cpuLimit,
                published,
                hosting,
                engine,
                guarantees,
                allowsJobs);
    }

    public Launching withCpuLimit(int millis) {
        return new Launching(
                start, warm, seats, container, memoryLimit, millis, published, hosting, engine, guarantees, allowsJobs);
    }

    public Launching withPublished(Published other) {
        return new Launching(
                start,
                warm,
                seats,
                container,
                memoryLimit,
                cpuLimit,
                Optional.of(other),
                hosting,
                engine,
                guarantees,
                allowsJobs);
    }

    public Launching with(Hosting other) {
        return new Launching(
                start, warm, seats, container, memoryLimit, cpuLimit, published, other, engine, guarantees, allowsJobs);
    }

    public Launching with(EngineOptions other) {
        return new Launching(
                start,
                warm,
                seats,
                container,
                memoryLimit,
                cpuLimit,
                published,
                hosting,
                Optional.of(other),
                guarantees,
                allowsJobs);
    }

    public Launching withJobs(boolean areAllowed) {
        return new Launching(
                start,
                warm,
                seats,
                container,
                memoryLimit,
                cpuLimit,
                published,
                hosting,
                engine,
                guarantees,
                areAllowed);
    }

    public Launching with(Guarantees other) {
        return new Launching(
                start, warm, seats, container, memoryLimit, cpuLimit, published, hosting, engine, other, allowsJobs);
    }
}
