package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.machine.AddressRange;

/// A front: a TCP port of every gateway behind which the copies of a service are reached, each connection on one of
/// them.
/// @param port        1 to 65535
/// @param allow       networks from which whoever connects is let in, such as `10.0.0.0/8`; loopback always
/// @param connections to one copy at once, 1 to 10,000
/// @param perClient   of one address at once at one gateway, served or in the queue, 1 to 10,000
/// @param waiting     who wait for a free one at one gateway, 0 to 10,000
/// @param patience    how long they wait at most
/// @param idle        how long a connection may be open with nothing asked on it; empty: for ever
/// @param maxLife     how long it may be open at all; empty: for ever
/// @param stall       how long a client may take not one byte of what waits for it
/// @param grace       how long a copy may go on computing for a client that is gone; empty: to its end
/// @param encrypted   where anybody else may come, with a proof
/// @param idleWhenFull a connection that has been idle this long is closed to make room for a queued client
public record FrontRules(
        int port,
        List<AddressRange> allow,
        int connections,
        int perClient,
        int waiting,
        Duration patience,
        Optional<Duration> idle,
        Optional<Duration> maxLife,
        Duration stall,
        Optional<Duration> grace,
        Optional<Encrypted> encrypted,
        Optional<Duration> idleWhenFull) {

    /// A port that speaks TLS, from any address.
    /// @param port    1 to 65535
    /// @param clients absolute path of certificates (PEM) by which those of clients are believed; empty: none is
    public record Encrypted(int port, Optional<String> clients) {
        public Encrypted {
            require(port >= 1 && port <= 65_535, "the port must be between 1 and 65535, not " + port);
        }
    }

    public static final int DEFAULT_PORT = 6311;
    public static final int DEFAULT_CONNECTIONS = 100;
    public static final int DEFAULT_PER_CLIENT = 1000;
    public static final int DEFAULT_WAITING = 500;
    public static final int MOST = 10_000;
    public static final Duration DEFAULT_PATIENCE = Duration.ofSeconds(30);
    public static final Optional<Duration> DEFAULT_IDLE = Optional.of(Duration.ofHours(1));
    public static final Optional<Duration> DEFAULT_MAX_LIFE = Optional.of(Duration.ofHours(24));
    public static final Duration DEFAULT_STALL = Duration.ofMinutes(1);
    public static final Duration LEAST_GRACE = Duration.ofSeconds(1);
    public static final Duration MOST_GRACE = Duration.ofHours(24);
    public static final Optional<Duration> DEFAULT_GRACE = Optional.of(Duration.ofSeconds(10));

    public FrontRules {
        require(port >= 1 && port <= 65_535, "the port must be between 1 and 65535, not " + port);
        require(connections >= 1 && connections <= MOST, "`connections` must be between 1 and " + MOST);
        require(perClient >= 1 && perClient <= MOST, "`per-client` must be between 1 and " + MOST);
        require(waiting >= 0 && waiting <= MOST, "`waiting` must be between 0 and " + MOST);
        require(stall.isPositive(), "the stall timeout must be greater than 0");
        require(
                grace.isEmpty()
                        || grace.get().compareTo(LEAST_GRACE) >= 0
                                && grace.get().compareTo(MOST_GRACE) <= 0,
                "the grace period must be between 1 s and 24 h, or `unlimited`");
        allow = List.copyOf(allow);
    }

    /// for programs on the gateway's own machine, with the usual bounds
    public static FrontRules at(int port) {
        return new FrontRules(
                port,
                List.of(),
                DEFAULT_CONNECTIONS,
                DEFAULT_WAITING,
                DEFAULT_PATIENCE,
                DEFAULT_IDLE,
                DEFAULT_MAX_LIFE);
    }

    /// with the usual bounds of one client
    public FrontRules(
            int port,
            List<AddressRange> allow,
            int connections,
            int waiting,
            Duration patience,
            Optional<Duration> idle,
            Optional<Duration> maxLife) {
        this(
                port,
                allow,
                connections,
                DEFAULT_PER_CLIENT,
                waiting,
                patience,
                idle,
                maxLife,
                DEFAULT_STALL,
                DEFAULT_GRACE,
                Optional.empty(),
                Optional.empty());
    }

    public FrontRules of(int mostOfOneClient, Duration mostStalled) {
        return new FrontRules(
                port,
                allow,
                connections,
                mostOfOneClient,
                waiting,
                patience,
                idle,
                maxLife,
                mostStalled,
                grace,
                encrypted,
                idleWhenFull);
    }

    public FrontRules withGrace(Optional<Duration> most) {
        return with(most, encrypted, idleWhenFull);
    }

    public FrontRules withIdleWhenFull(Duration timeout) {
        return with(grace, encrypted, Optional.of(timeout));
    }

    public FrontRules with(Encrypted other) {
        return with(grace, Optional.of(other), idleWhenFull);
    }

    private FrontRules with(Optional<Duration> grace, Optional<Encrypted> encrypted, Optional<Duration> idleWhenFull) {
        return new FrontRules(
                port,
                allow,
                connections,
                perClient,
                waiting,
                patience,
                idle,
                maxLife,
                stall,
                grace,
                encrypted,
                idleWhenFull);
    }
}
