package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.carrel.base.Threads;
import org.carrel.cluster.Nodes;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.usage.api.MachineObservation;
import org.carrel.feature.usage.api.MachineRun;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.feature.usage.model.MachinePeriods;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachinePeriods.Model;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.PoolArrival;
import org.carrel.feature.usage.model.UsagePeriod;

/// Records the runs of cloud instances in this node's ledger, and sends them to all other nodes. If this node is lost,
/// the node that takes over a pool still knows the month's cost.
public final class MachineLedger implements MachineRuns {
    private final NodeName node;
    private final LocalLedger ledger;
    private final ClusterLedger cluster;
    private final Function<Owner, Set<String>> groups;
    /// The current usage period of each cloud instance, keyed by pool and slot number.
    private final Map<String, UsagePeriod> currentPeriods = new HashMap<>();
    /// The most recent runs of cloud instances, newest last. Each broadcast repeats all of them, in case a node
    /// missed an earlier broadcast.
    private final Deque<FinishedRun> recentRuns = new ArrayDeque<>();
    private final AtomicBoolean broadcastPending = new AtomicBoolean();

    /// @param node the name of this node
    /// @param groups returns a user's current groups
    public MachineLedger(
            NodeName node, LocalLedger ledger, ClusterLedger cluster, Function<Owner, Set<String>> groups) {
        this.node = node;
        this.ledger = ledger;
        this.cluster = cluster;
        this.groups = groups;
    }

    @Override
    public void recordRun(MachineRun run, String type, long hourCost) {
        FinishedRun finishedRun = new FinishedRun(run, new Model(type, hourCost));
        ledger.add(List.of(finishedRun));
        synchronized (recentRuns) {
            recentRuns.addLast(finishedRun);
            if (recentRuns.size() > NodeLedger.MAX_RUNS) recentRuns.removeFirst();
        }
        if (broadcastPending.compareAndSet(false, true)) Threads.start("runs-broadcast", this::broadcast);
    }

    private void broadcast() throws InterruptedException {
        broadcastPending.set(false); // A run that is added from now on starts another broadcast.
        List<FinishedRun> runs;
        synchronized (recentRuns) {
            runs = List.copyOf(recentRuns);
        }
        Instant latest = runs.getLast().run().until();
        cluster.machines(latest, latest.plusMillis(1), runs);
    }

    @Override
    public void recordSlots(
            String pool, Map<Integer, MachineObservation> slots, String type, long hourCost, Instant now) {
        Model model = new Model(type, hourCost);
        List<UsagePeriod> seen = new ArrayList<>();
        synchronized (currentPeriods) {
            for (var slot : slots.entrySet()) {
                String place = pool + "/" + slot.getKey();
                Optional<UsagePeriod> period = MachinePeriods.observe(
                        Optional.ofNullable(currentPeriods.get(place)), slot.getValue(), model, groups, now);
                period.ifPresentOrElse(it -> currentPeriods.put(place, it), () -> currentPeriods.remove(place));
                period.ifPresent(seen::add);
            }
        }
        ledger.put(seen);
    }

    @Override
    public void recordWait(String pool, UserId user, Instant since, Instant end, boolean given, String type) {
        Instant from = since.truncatedTo(ChronoUnit.MILLIS);
        Instant until = end.truncatedTo(ChronoUnit.MILLIS);
        if (until.isBefore(from)) until = from; // The clock may have been set back.
        ledger.add(new PoolArrival(new AppId(pool), user, groups.apply(user), type, from, until, given));
    }

    @Override
    public List<MachineRun> endedThisMonth(String pool, Instant now) throws IOException, InterruptedException {
        Instant month = now.atOffset(ZoneOffset.UTC)
                .truncatedTo(ChronoUnit.DAYS)
                .withDayOfMonth(1)
                .toInstant();
        Nodes.Responses<MachineUsageRecords> responses = cluster.machines(month, now.plusMillis(1), List.of());
        if (responses.unreachable().contains(node))
            throw new IOException("could not read this node's ledger, so this month's cost is unknown: "
                    + ledger.problem().orElse("check the node's disk"));
        List<FinishedRun> known = responses.answers().values().stream()
                .reduce(MachineUsageRecords.NOTHING, MachineUsageRecords::merge)
                .runs();
        ledger.add(known); // Keep a local copy, because the reporting nodes may disappear.
        return known.stream()
                .map(FinishedRun::run)
                .filter(run -> run.token().pool().equals(pool) && !run.until().isBefore(month))
                .toList();
    }
}
