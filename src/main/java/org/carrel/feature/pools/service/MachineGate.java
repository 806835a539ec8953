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
import java.util.stream.Collectors;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.domain.route.MachinePath;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Carrier;
import org.carrel.session.access.Lease;
import org.carrel.session.access.Machines;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets users in to their machines, and everybody to sessions as before. Whose a machine is, its pool says; it is asked
/// for each admission, once for all who come meanwhile, and every few seconds while somebody is in.
public final class MachineGate implements Admission, Machines, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MachineGate.class);
    private static final Duration BEAT = Duration.ofSeconds(2);
    /// What a pool said holds for so long while it says nothing. Not longer: an engine gives the address of a machine
    /// that ended to another one.
    private static final long TRUSTED = Duration.ofSeconds(30).toNanos();

    /// Who doesn't answer is let be for so long: a call may wait, and any address that leads nowhere comes here.
    private static final long LET_BE = Duration.ofSeconds(5).toNanos();

    /// A manager that has begun hears only after some seconds whose machines are; until then nobody is sent away.
    private static final Duration HEARD = Duration.ofSeconds(20);

    private static final long BETWEEN_USES = Duration.ofSeconds(1).toNanos();

    /// Any address that leads nowhere comes here, and whoever waits takes one of the gateway's places for pages.
    private static final int WAITING_MOST = 250;

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Admission sessions;
    private final Pools pools;
    private final ProxyRules rules;
    private final long hearing;
    /// from the first that is let in on
    private @Nullable Thread lookout;
    private volatile Seen seen = new Seen(Map.of(), Optional.empty(), false, OptionalLong.empty(), System.nanoTime());
    private final long opened = System.nanoTime();
    /// to ask the pools: one does at a time
    private final Semaphore turn = new Semaphore(1);
    private volatile long silentSince = System.nanoTime() - LET_BE;

    /// @param id  by which its engine calls it
    /// @param web empty while it boots
    private record Machine(String id, String pool, UserId user, Optional<URI> web) {}

    /// @param at when its pool was asked, as `System.nanoTime`
    private record Said(Machine machine, long at) {
        boolean isTrusted() {
            return System.nanoTime() - at < TRUSTED;
        }
    }

    /// @param gap      why there may be other machines
    /// @param unheard  some machine may be somebody's, and hasn't said so yet
    /// @param unlisted since when an engine hasn't told its machines, as `at`; one that never does has none
    /// @param at       as in `Said`
    private record Seen(
            Map<SessionId, Said> machines, Optional<String> gap, boolean unheard, OptionalLong unlisted, long at) {}

    private MachineGate(Admission sessions, Pools pools, ProxyRules rules, Duration hearing) {
        this.hearing = hearing.toNanos();
        this.sessions = sessions;
        this.pools = pools;
        this.rules = rules;
    }

    /// @param sessions asked first
    /// @param rules    how requests to machines are rewritten
    public static MachineGate open(Admission sessions, Pools pools, ProxyRules rules) {
        return new MachineGate(sessions, pools, rules, HEARD);
    }

    /// @param hearing as `HEARD`
    static MachineGate open(Admission sessions, Pools pools, ProxyRules rules, Duration hearing) {
        return new MachineGate(sessions, pools, rules, hearing);
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) throws InterruptedException {
        Verdict verdict = sessions.admit(accessRequest);
        boolean isAsked = verdict instanceof Verdict.Absent
                && accessRequest.kind() != Traffic.TCP
                && accessRequest.by().user() instanceof UserId
                && AccessPolicy.opensSessions(accessRequest.by());
        if (!isAsked) return verdict;
        try {
            Machine machine = find(accessRequest.session());
            if (machine == null || !machine.user().equals(accessRequest.by().user())) return verdict;
            if (machine.web().isEmpty()) return new Verdict.Booting();
            URI address = machine.web().get();
            InetSocketAddress web = new InetSocketAddress(address.getHost(), port(address));
            if (web.isUnresolved())
                return new Verdict.Unreachable("could not resolve the address of the cloud machine: " + web);
            beginLookout();
            return new Verdict.Open(
                    new Carrier.Rented(web), rules, List.of(), new MachineLease(accessRequest.session(), machine));
        } catch (IOException silent) {
            return new Verdict.Unreachable("could not look up the owner of the cloud machine: " + silent.getMessage());
        }
    }

    private static int port(URI web) {
        return web.getPort() < 0 ? 80 : web.getPort();
    }

    @Override
    public boolean isOf(SessionId machine, Owner user) throws InterruptedException {
        try {
            return Optional.ofNullable(find(machine))
                    .filter(it -> it.user().equals(user))
                    .isPresent();
        } catch (IOException silent) {
            return false;
        }
    }

    private @Nullable Machine find(SessionId id) throws IOException, InterruptedException {
        Said said = said(id);
        while (!isServing(said) && seen.unheard() && System.nanoTime() - opened < hearing) {
            Thread.sleep(Duration.ofMillis(250));
            said = said(id);
        }
        Optional<String> gap = seen.gap();
        if (said == null && gap.isPresent()) throw new IOException(gap.get());
        return said == null ? null : said.machine();
    }

    private static boolean isServing(@Nullable Said said) {
        return said != null && said.machine().web().isPresent();
    }

    private @Nullable Said said(SessionId id) throws IOException, InterruptedException {
        try {
            return look().machines().get(id);
        } catch (IOException silent) {
            Said before = seen.machines().get(id);
            if (before == null || !before.isTrusted()) throw silent;
            return before;
        }
    }

    /// @return what was asked for after the call: a machine that was given just now is in it
    private Seen look() throws IOException, InterruptedException {
        long came = System.nanoTime();
        if (turn.getQueueLength() >= WAITING_MOST || !turn.tryAcquire(PATIENCE.toMillis(), TimeUnit.MILLISECONDS))
            throw new IOException("timed out waiting for a response from the nodes that manage the machine pools");
        try {
            Seen now = seen;
            return now.at() - came > 0 ? now : askUnlessSilent();
        } finally {
            turn.release();
        }
    }

    private Seen askUnlessSilent() throws IOException, InterruptedException {
        if (System.nanoTime() - silentSince < LET_BE)
            throw new IOException("the nodes that manage the pools did not respond to the last request");
        try {
            seen = ask(seen);
            return seen;
        } catch (IOException silent) {
            silentSince = System.nanoTime();
            throw silent;
        }
    }

    private Seen ask(Seen before) throws IOException, InterruptedException {
        long asked = System.nanoTime();
        Pools.Heard heard = pools.all();
        Map<SessionId, Said> machines = new HashMap<>(before.machines());
        Set<String> listed = heard.pools().stream()
                .filter(Pools.Pool::isListed)
                .map(pool -> pool.rules().name())
                .collect(Collectors.toSet());
        machines.values().removeIf(said -> listed.contains(said.machine().pool()) || !said.isTrusted());
        boolean unheard = listed.size() < heard.pools().size();
        OptionalLong unlisted = unheard ? OptionalLong.of(before.unlisted().orElse(asked)) : OptionalLong.empty();
        boolean mayBeMore = !heard.silent().isEmpty() || asked - unlisted.orElse(asked) < hearing;
        for (Pools.Pool pool : heard.pools())
            for (Pools.Place place : pool.slots()) {
                unheard |= place.state() instanceof SlotState.Booting;
                for (Machine machine : ofUsers(pool, place, before))
                    machines.put(MachinePath.of(machine.id(), machine.user()).session(), new Said(machine, asked));
            }
        return new Seen(Map.copyOf(machines), heard.gap().filter(_ -> mayBeMore), unheard, unlisted, asked);
    }

    /// A machine that hasn't said whose it is since its manager began is whose it was: nobody else ever gets it. One
    /// that was never heard is whom it was launched for, who may wait at its address.
    private static List<Machine> ofUsers(Pools.Pool pool, Pools.Place place, Seen before) {
        Optional<Pools.Rented> rented = place.machine();
        if (rented.isEmpty()) return List.of();
        String id = rented.get().id();
        String name = pool.rules().name();
        return switch (place.state()) {
            case SlotState.Assigned assigned ->
                List.of(new Machine(id, name, assigned.user(), rented.get().web()));
            case SlotState.Booting booting -> {
                List<Machine> known = before.machines().values().stream()
                        .map(Said::machine)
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

    private synchronized void beginLookout() {
        if (lookout == null) lookout = Thread.ofVirtual().name("machines").start(this::lookOut);
    }

    private void lookOut() {
        boolean failing = false;
        try {
            while (true) {
                Thread.sleep(BEAT);
                try {
                    look();
                    failing = false;
                } catch (IOException | RuntimeException silent) {
                    if (!failing)
                        log.warn("could not look up the owners of cloud machines cause=\"{}\"", silent.toString());
                    failing = true;
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public synchronized void close() {
        if (lookout != null) lookout.interrupt();
    }

    private final class MachineLease implements Lease {
        private final SessionId id;
        private final Machine machine;
        private final AtomicBoolean closed = new AtomicBoolean();
        private final AtomicLong told = new AtomicLong(System.nanoTime() - BETWEEN_USES);

        MachineLease(SessionId id, Machine machine) {
            this.id = id;
            this.machine = machine;
        }

        @Override
        public void sawInput(long bytes) {
            long now = System.nanoTime();
            long before = told.get();
            if (bytes > 0 && now - before >= BETWEEN_USES && told.compareAndSet(before, now))
                pools.used(machine.pool(), machine.user());
        }

        /// An open page alone is no use of a machine that costs money.
        @Override
        public void connections(int change) {}

        @Override
        public boolean stillAllowed() {
            Said said = seen.machines().get(id);
            return !closed.get() && said != null && said.isTrusted() && machine.equals(said.machine());
        }

        @Override
        public void close() {
            closed.set(true);
        }
    }
}
