package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Optional;

/// How an app's sessions come to run.
/// @param start       of each by itself, or by fork
/// @param warm        those that wait for users; empty: none
/// @param seats       users who share one, 1 to 1000 (docs/adr/0040)
/// @param container   what they run in; empty: processes of the machine
/// @param memoryLimit bytes at which one is ended; 0: none; empty: what it is counted with
/// @param cpuLimit    thousandths of a core that one never gets more of; 0: all that are idle
/// @param published   where the app is a user's
public record Launching(
        StartMode start,
        Optional<Warm> warm,
        int seats,
        Optional<Container> container,
        Optional<Long> memoryLimit,
        int cpuLimit,
        Optional<Published> published,
        Hosting hosting) {
    public static final int SEATS_MOST = 1000;
    public static final Launching ORDINARY = new Launching(
            StartMode.ORDINARY,
            Optional.empty(),
            1,
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            Hosting.DEFAULT);

    public Launching {
        require(
                seats >= 1 && seats <= SEATS_MOST,
                "the number of users who share one session (`seats`) must be between 1 and 1000, not " + seats);
        require(memoryLimit.orElse(0L) >= 0 && cpuLimit >= 0, "memory and CPU limits cannot be negative");
    }

    public Launching by(StartMode other) {
        return new Launching(other, warm, seats, container, memoryLimit, cpuLimit, published, hosting);
    }

    public Launching with(Warm other) {
        return new Launching(start, Optional.of(other), seats, container, memoryLimit, cpuLimit, published, hosting);
    }

    public Launching withSeats(int other) {
        return new Launching(start, warm, other, container, memoryLimit, cpuLimit, published, hosting);
    }

    public Launching in(Container other) {
        return new Launching(start, warm, seats, Optional.of(other), memoryLimit, cpuLimit, published, hosting);
    }

    public Launching withMemoryLimit(long other) {
        return new Launching(start, warm, seats, container, Optional.of(other), cpuLimit, published, hosting);
    }

    public Launching withCpuLimit(int millis) {
        return new Launching(start, warm, seats, container, memoryLimit, millis, published, hosting);
    }

    public Launching of(Published other) {
        return new Launching(start, warm, seats, container, memoryLimit, cpuLimit, Optional.of(other), hosting);
    }

    public Launching with(Hosting other) {
        return new Launching(start, warm, seats, container, memoryLimit, cpuLimit, published, other);
    }
}
