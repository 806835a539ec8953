package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.pools.model.PoolEffect.Run;
import org.carrel.feature.pools.model.PoolEffect.Waited;
import org.carrel.feature.pools.model.Slot;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;

/// Runs of rented machines: written here, and told to every other machine. So whoever manages the pool next knows
/// what the month has cost, also when this machine is gone for good.
public final class MachineLedger implements MachineRuns {
    private final NodeName node;
    private final LocalBooks books;
    private final AllLedgers all;
    private final Function<Owner, Set<String>> groups;
    /// by pool and number of the slot
    private final Map<String, UsagePeriod> present = new HashMap<>();
    /// The newest last. Told again with each new one, for those who didn't hear.
    private final Deque<Ran> told = new ArrayDeque<>();
    private final AtomicBoolean telling = new AtomicBoolean();

    /// @param node   this one
    /// @param groups of a user at this moment
    public MachineLedger(NodeName node, LocalBooks books, AllLedgers all, Function<Owner, Set<String>> groups) {
        this.node = node;
        this.books = books;
        this.all = all;
        this.groups = groups;
    }

    @Override
    public void enter(Run run, String type, long hourCost) {
        Ran ran = new Ran(run, new Model(type, hourCost));
        books.enter(List.of(ran));
        synchronized (told) {
            told.addLast(ran);
            if (told.size() > NodeLedger.MAX_RUNS) told.removeFirst();
        }
        if (telling.compareAndSet(false, true))
            Thread.ofVirtual().name("runs-told").start(this::tell);
    }

    private void tell() {
        telling.set(false); // what comes from now on is told by another one
        List<Ran> runs;
        synchronized (told) {
            runs = List.copyOf(told);
        }
        Instant latest = runs.getLast().run().until();
        try {
            all.machines(latest, latest.plusMillis(1), runs);
        } catch (InterruptedException nobodyDoes) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void saw(String pool, Collection<Slot> slots, String type, long hourCost, Instant now) {
        Model model = new Model(type, hourCost);
        List<UsagePeriod> seen = new ArrayList<>();
        synchronized (present) {
            for (Slot slot : slots) {
                String place = pool + "/" + slot.number();
                Optional<UsagePeriod> spell =
                        MachinePeriods.look(Optional.ofNullable(present.get(place)), slot, model, groups, now);
                spell.ifPresentOrElse(it -> present.put(place, it), () -> present.remove(place));
                spell.ifPresent(seen::add);
            }
        }
        books.put(seen);
    }

    @Override
    public void came(String pool, Waited wait, String type) {
        Instant from = wait.since().truncatedTo(ChronoUnit.MILLIS);
        Instant until = wait.until().truncatedTo(ChronoUnit.MILLIS);
        books.enter(new PoolArrival(
                new AppId(pool),
                wait.user(),
                groups.apply(wait.user()),
                type,
                from,
                until.isAfter(from) ? until : from, // clocks are set back at times
                wait.given()));
    }

    @Override
    public List<Run> endedThisMonth(String pool, Instant now) throws IOException, InterruptedException {
        Instant month = now.atOffset(ZoneOffset.UTC)
                .truncatedTo(ChronoUnit.DAYS)
                .withDayOfMonth(1)
                .toInstant();
        Nodes.Heard<MachineFacts> heard = all.machines(month, now.plusMillis(1), List.of());
        if (heard.silent().contains(node))
            throw new IOException("could not read this node's ledger, so this month's cost is unknown: "
                    + books.trouble().orElse("check the node's disk"));
        List<Ran> known = heard.answers().values().stream()
                .reduce(MachineFacts.NOTHING, MachineFacts::and)
                .runs();
        books.enter(known); // who told of them may be gone the next time
        return known.stream()
                .map(Ran::run)
                .filter(run -> run.token().pool().equals(pool) && !run.until().isBefore(month))
                .toList();
    }
}
