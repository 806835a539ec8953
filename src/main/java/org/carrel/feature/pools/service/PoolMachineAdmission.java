package org.carrel.feature.pools.service;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.engine.MachineDetails;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Lease;
import org.carrel.session.access.Machines;
import org.carrel.session.access.SessionRoute;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Extends the access check for sessions to the cloud machines that are assigned to users.
///
/// Each check asks the pool managers who owns the machine. Concurrent checks share one query. After the first
/// successful check, this class also polls the managers every few seconds.
public final class PoolMachineAdmission implements Admission, Machines, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PoolMachineAdmission.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    /// How long a machine's cached owner stays valid while the pool manager does not respond. The period is short,
    /// because the machine may terminate and the cloud provider may reuse its address.
    private static final long CACHE_TTL_NANOS = Duration.ofSeconds(30).toNanos();

    /// How long to stop querying the pool managers after they fail to respond. Otherwise every request for an
    /// unknown session would block on another query.
    private static final long BACKOFF_NANOS = Duration.ofSeconds(5).toNanos();

    /// For this long after Carrel starts, a request for a machine with an unknown owner waits instead of being
    /// refused. A new pool manager needs several seconds to learn who owns each machine.
    private static final Duration STARTUP_GRACE = Duration.ofSeconds(20);

    private static final long ACTIVITY_REPORT_INTERVAL_NANOS =
            Duration.ofSeconds(1).toNanos();

    /// The maximum number of HTTP requests that may wait for the pool managers. Any request for an unknown session
    /// has to wait for them. Meanwhile it occupies one of the gateway's limited slots for page requests.
    private static final int MAX_WAITING = 250;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Admission sessions;
    private final Pools pools;
    private final ProxyRules rules;
    private final long startupGrace;
    private volatile BiPredicate<UserId, String> mayUsePool = (_, _) -> true;
    /// The thread that polls the pool managers. It starts when the first user is admitted.
    private final Loop poller = Loop.every("machines", POLL_INTERVAL, this::poll);
    private boolean isPollFailing;
    private volatile Snapshot snapshot =
            new Snapshot(Map.of(), Optional.empty(), false, OptionalLong.empty(), System.nanoTime());
    private final long opened = System.nanoTime();
    /// Ensures that only one thread at a time queries the pool managers.
    private final Semaphore queryPermit = new Semaphore(1);
    private volatile long lastFailureAt = System.nanoTime() - BACKOFF_NANOS;

    /// A cloud machine that is assigned to a user.
    /// @param id the cloud provider's ID for the machine
    /// @param web the URL of the machine's web server, or empty while the machine boots
    private record Machine(String id, String pool, UserId user, Optional<URI> web) {}

    /// A cached machine assignment.
    /// @param at the `System.nanoTime` at which the pool was queried
    private record CachedMachine(Machine machine, long at) {
        boolean isFresh() {
            return System.nanoTime() - at < CACHE_TTL_NANOS;
        }
    }

    /// The result of querying all pools. Times are `System.nanoTime` values.
    /// @param incompleteReason the reason why the result may be incomplete
    /// @param hasUnknownOwners whether some machine has not reported its owner yet
    /// @param unlistedSince since when some pool has been waiting for its cloud provider's list. If the list never
    ///     arrives, the pool is assumed to have no machines
    /// @param at when the pools were queried
    private record Snapshot(
            Map<SessionId, CachedMachine> machines,
            Optional<String> incompleteReason,
            boolean hasUnknownOwners,
            OptionalLong unlistedSince,
            long at) {}

    /// @param startupGrace the startup period to use instead of `STARTUP_GRACE`
    PoolMachineAdmission(Admission sessions, Pools pools, ProxyRules rules, Duration startupGrace) {
        this.startupGrace = startupGrace.toNanos();
        this.sessions = sessions;
        this.pools = pools;
        this.rules = rules;
    }

    /// Creates an instance with the default startup period.
    /// @param sessions the admission for ordinary sessions, which is consulted first
    /// @param rules the rules for rewriting requests to machines
    public static PoolMachineAdmission open(Admission sessions, Pools pools, ProxyRules rules) {
        return new PoolMachineAdmission(sessions, pools, rules, STARTUP_GRACE);
    }

    /// Admits a machine's user only while the test accepts that user and the pool's name. The test must not block.
    public void restrictTo(BiPredicate<UserId, String> test) {
        mayUsePool = test;
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) throws InterruptedException {
        Verdict verdict = sessions.admit(accessRequest);
        boolean mayBeMachine = verdict instanceof Verdict.Absent
                && accessRequest.kind() != Traffic.TCP
                && accessRequest.by().user() instanceof UserId
                && AccessPolicy.opensSessions(accessRequest.by());
        if (!mayBeMachine) return verdict;
        try {
            Machine machine = find(accessRequest.session());
            if (machine == null || !machine.user().equals(accessRequest.by().user())) return verdict;
            if (!mayUsePool.test(machine.user(), machine.pool())) return verdict;
            if (machine.web().isEmpty()) return new Verdict.Booting();
            URI address = machine.web().get();
            InetSocketAddress web = new InetSocketAddress(address.getHost(), port(address));
            if (web.isUnresolved())
                return new Verdict.Unreachable("could not resolve the address of the cloud machine: " + web);
            poller.startAfter(Trigger.after(POLL_INTERVAL));
            return new Verdict.Open(
                    new SessionRoute.Rented(web), rules, List.of(), new MachineLease(accessRequest.session(), machine));
        } catch (IOException failure) {
            return new Verdict.Unreachable("could not look up the owner of the cloud machine: " + failure.getMessage());
        }
    }

    private static int port(URI web) {
        return web.getPort() < 0 ? 80 : web.getPort();
    }

    @Override
    public boolean isAssignedTo(SessionId machine, Owner user) throws InterruptedException {
        try {
            Machine found = find(machine);
            return found != null && found.user().equals(user);
        } catch (IOException failure) {
            return false;
        }
    }

    private @Nullable Machine find(SessionId id) throws IOException, InterruptedException {
        CachedMachine cached = lookUp(id);
        while (!isServing(cached) && snapshot.hasUnknownOwners() && System.nanoTime() - opened < startupGrace) {
            Thread.sleep(Duration.ofMillis(250));
            cached = lookUp(id);
        }
        Optional<String> incompleteReason = snapshot.incompleteReason();
        if (cached == null && incompleteReason.isPresent()) throw new IOException(incompleteReason.get());
        return cached == null ? null : cached.machine();
    }

    private static boolean isServing(@Nullable CachedMachine cached) {
        return cached != null && cached.machine().web().isPresent();
    }

    private @Nullable CachedMachine lookUp(SessionId id) throws IOException, InterruptedException {
        try {
            return refresh().machines().get(id);
        } catch (IOException failure) {
            CachedMachine before = snapshot.machines().get(id);
            if (before == null || !before.isFresh()) throw failure;
            return before;
        }
    }

    /// Returns the current owners of all machines. A query that was already running is not reused, because it could
    /// miss a machine that was just assigned.
    private Snapshot refresh() throws IOException, InterruptedException {
        long calledAt = System.nanoTime();
        if (queryPermit.getQueueLength() >= MAX_WAITING
                || !queryPermit.tryAcquire(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
            throw new IOException("timed out waiting for a response from the nodes that manage the machine pools");
        try {
            Snapshot now = snapshot;
            return now.at() - calledAt > 0 ? now : queryUnlessBackingOff();
        } finally {
            queryPermit.release();
        }
    }

    private Snapshot queryUnlessBackingOff() throws IOException, InterruptedException {
        if (System.nanoTime() - lastFailureAt < BACKOFF_NANOS)
            throw new IOException("the nodes that manage the pools did not respond to the last request");
        try {
            snapshot = query(snapshot);
            return snapshot;
        } catch (IOException failure) {
            lastFailureAt = System.nanoTime();
            throw failure;
        }
    }

    private Snapshot query(Snapshot before) throws IOException, InterruptedException {
        long queriedAt = System.nanoTime();
        Pools.Listing response = pools.all();
        Map<SessionId, CachedMachine> machines = new HashMap<>(before.machines());
        Set<String> listed = response.pools().stream()
                .filter(Pools.Pool::isListed)
                .map(pool -> pool.rules().name())
                .collect(Collectors.toSet());
        machines.values().removeIf(cached -> listed.contains(cached.machine().pool()) || !cached.isFresh());
        boolean hasUnknownOwners = listed.size() < response.pools().size();
        OptionalLong unlistedSince =
                hasUnknownOwners ? OptionalLong.of(before.unlistedSince().orElse(queriedAt)) : OptionalLong.empty();
        boolean mayBeMore =
                !response.unreachable().isEmpty() || queriedAt - unlistedSince.orElse(queriedAt) < startupGrace;
        for (Pools.Pool pool : response.pools())
            for (Pools.Place slot : pool.slots()) {
                hasUnknownOwners |= slot.state() instanceof SlotState.Booting;
                for (Machine machine : assignedMachines(pool, slot, before))
                    machines.put(
                            MachinePath.of(machine.id(), machine.user()).session(),
                            new CachedMachine(machine, queriedAt));
            }
        return new Snapshot(
                Map.copyOf(machines),
                response.incompleteReason().filter(_ -> mayBeMore),
                hasUnknownOwners,
                unlistedSince,
                queriedAt);
    }

    /// Returns the slot's machine with its user, or an empty list if it has no user.
    ///
    /// After a pool manager restarts, a machine takes a moment to report its user. The cached user applies
    /// meanwhile, because machines are never reassigned.
    ///
    /// A new machine that is still booting belongs to the user for whom it was launched. That user can then wait at
    /// the machine's URL.
    private static List<Machine> assignedMachines(Pools.Pool pool, Pools.Place slot, Snapshot before) {
        Optional<MachineDetails> rented = slot.machine();
        if (rented.isEmpty()) return List.of();
        String id = rented.get().id();
        String name = pool.rules().name();
        return switch (slot.state()) {
            case SlotState.Assigned assigned ->
                List.of(new Machine(id, name, assigned.user(), rented.get().web()));
            case SlotState.Booting booting -> {
                List<Machine> known = before.machines().values().stream()
                        .map(CachedMachine::machine)
                        .filter(machine -> machine.id().equals(id))
                        .toList();
                yield known.isEmpty()
                        ? booting.bound().stream()
                                .map(user -> new Machine(id, name, user, Optional.empty()))
                                .toList()
                        : known;
            }
            default -> List.of();
        };
    }

    /// An unreachable pool manager is no failure of the loop.
    private void poll() throws InterruptedException {
        try {
            refresh();
            isPollFailing = false;
        } catch (IOException failure) {
            if (!isPollFailing)
                log.warn("could not look up the owners of cloud machines cause=\"{}\"", failure.toString());
            isPollFailing = true;
        }
    }

    @Override
    public void close() {
        poller.stop();
    }

    private final class MachineLease implements Lease {
        private final SessionId id;
        private final Machine machine;
        private final AtomicBoolean closed = new AtomicBoolean();
        private final AtomicLong lastReportedAt = new AtomicLong(System.nanoTime() - ACTIVITY_REPORT_INTERVAL_NANOS);

        MachineLease(SessionId id, Machine machine) {
            this.id = id;
            this.machine = machine;
        }

        @Override
        public void recordInput(long bytes) {
            long now = System.nanoTime();
            long before = lastReportedAt.get();
            if (bytes > 0
                    && now - before >= ACTIVITY_REPORT_INTERVAL_NANOS
                    && lastReportedAt.compareAndSet(before, now)) pools.used(machine.pool(), machine.user());
        }

        /// Does nothing, because an open page alone must not keep a paid machine running.
        @Override
        public void connections(int change) {}

        @Override
        public boolean stillAllowed() {
            CachedMachine cached = snapshot.machines().get(id);
            return !closed.get()
                    && cached != null
                    && cached.isFresh()
                    && machine.equals(cached.machine())
                    && mayUsePool.test(machine.user(), machine.pool());
        }

        @Override
        public void close() {
            closed.set(true);
        }
    }
}
