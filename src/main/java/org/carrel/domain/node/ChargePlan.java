package org.carrel.domain.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.MeasuredUse.Phase;
import org.carrel.domain.session.SessionId;

/// Turns one round of measurements into charges, and chooses the sessions that sleep to make room (docs/adr/0099).
///
/// A sleeper's guarantee moves to swap with its memory. If the free swap cannot cover the guarantee, it stays
/// reserved in RAM. RAM and swap together therefore hold all guarantees, even if all sleepers wake at once.
public final class ChargePlan {
    /// A user who only pauses to read should not have to wait for the disk.
    public static final Duration MIN_IDLE_TIME = Duration.ofMinutes(1);

    private record Candidate(SessionId id, Resources released) {}

    private final Map<SessionId, Resources> charges = new HashMap<>();
    private final List<Candidate> longestIdleFirst = new ArrayList<>();
    private final Map<SessionId, Long> sleeperBytes = new HashMap<>();
    private Resources beingReleased = Resources.NONE;
    private long freeSwapBytes;
    private long neededBytes;

    /// @param freeSwapBytes the swap space that further sleepers may take
    public ChargePlan(List<MeasuredUse> uses, long freeSwapBytes) {
        this.freeSwapBytes = freeSwapBytes;
        uses.stream()
                .sorted(Comparator.comparing(MeasuredUse::phase)
                        .thenComparing(MeasuredUse::idleTime)
                        .thenComparing(MeasuredUse::id)
                        .reversed())
                .forEachOrdered(use -> charges.put(
                        use.id(),
                        switch (use.phase()) {
                            case ASLEEP, FALLING_ASLEEP -> addSleeper(use);
                            case MAY_SLEEP, STAYS_AWAKE -> addAwake(use);
                        }));
    }

    private Resources addSleeper(MeasuredUse use) {
        long resident = use.residentBytes();
        if (use.phase() == Phase.FALLING_ASLEEP && takeSwap(resident + use.unusedGuaranteeBytes())) {
            beingReleased = beingReleased.plus(releasedBySleep(new Resources(0, resident)));
            return new Resources(0, resident);
        }
        neededBytes += resident;
        long bytes = takeSwap(use.unusedGuaranteeBytes()) ? resident : use.heldBytes();
        sleeperBytes.put(use.id(), bytes);
        return new Resources(0, bytes);
    }

    private Resources addAwake(MeasuredUse use) {
        Resources charge = use.chargeWhileAwake();
        boolean isIdle = use.phase() == Phase.MAY_SLEEP && use.idleTime().compareTo(MIN_IDLE_TIME) >= 0;
        if (isIdle && takeSwap(use.residentBytes() + use.unusedGuaranteeBytes()))
            longestIdleFirst.add(new Candidate(use.id(), releasedBySleep(charge)));
        else neededBytes += use.memory().totalBytes();
        return charge;
    }

    private static Resources releasedBySleep(Resources charge) {
        return charge.minus(new Resources(0, MeasuredUse.SLEEPER_BYTES));
    }

    private boolean takeSwap(long bytes) {
        if (bytes > freeSwapBytes) return false;
        freeSwapBytes -= bytes;
        return true;
    }

    public Map<SessionId, Resources> charges() {
        return Map.copyOf(charges);
    }

    public int idleSessions() {
        return longestIdleFirst.size();
    }

    /// See [Overcommit#reclaimable].
    public Resources reclaimable() {
        return longestIdleFirst.stream().map(Candidate::released).reduce(beingReleased, Resources::plus);
    }

    /// Returns the memory in use that sleep cannot free.
    public long neededBytes() {
        return neededBytes;
    }

    /// Returns the sleepers that must end so that waiting users can start. Otherwise sleepers could close the node
    /// for a week. The largest go first, so that the fewest users lose their variables.
    /// @param reserved the charges of the granted starts, which are part of `load` and start strictly in order
    /// @param waiting the charges of the waiting requests. A request that would not fit anyway displaces nobody
    /// @param isExpendable see `Sleep.isExpendable`
    public Set<SessionId> sleepersInTheWay(
            NodeLoad load, List<Resources> reserved, List<Resources> waiting, Predicate<SessionId> isExpendable) {
        List<Map.Entry<SessionId, Long>> largestFirst = sleeperBytes.entrySet().stream()
                .filter(it -> isExpendable.test(it.getKey()))
                .sorted(Map.Entry.<SessionId, Long>comparingByValue().reversed())
                .toList();
        long expendableBytes =
                largestFirst.stream().mapToLong(Map.Entry::getValue).sum();
        NodeLoad cleared = load.withIdleAsleep().minus(0, new Resources(0, expendableBytes));
        for (Resources charge : reserved) cleared = cleared.minus(charge);
        NodeLoad served = withStartsThatFit(cleared, reserved, waiting);
        if (served.equals(cleared)) return Set.of();
        long excess = served.committed().memoryBytes()
                + expendableBytes
                - load.capacity().total().memoryBytes();
        Set<SessionId> chosen = new HashSet<>();
        for (var sleeper : largestFirst) {
            if (excess <= 0) break;
            chosen.add(sleeper.getKey());
            excess -= sleeper.getValue();
        }
        return chosen;
    }

    private static NodeLoad withStartsThatFit(NodeLoad load, List<Resources> reserved, List<Resources> waiting) {
        NodeLoad served = load;
        for (Resources charge : reserved) {
            if (!served.fits(charge)) return served;
            served = served.plus(charge);
        }
        for (Resources charge : waiting) if (served.fits(charge)) served = served.plus(charge);
        return served;
    }

    /// Returns the sessions that must sleep to bring the load within the capacity, longest idle first.
    /// @param load the users' load, including the sessions that wait to start
    public List<SessionId> sessionsToSleep(NodeLoad load) {
        NodeLoad remaining = load.minus(0, beingReleased);
        List<SessionId> chosen = new ArrayList<>();
        for (Candidate candidate : longestIdleFirst) {
            if (!remaining.exceedsCapacity()) break;
            chosen.add(candidate.id());
            remaining = remaining.minus(candidate.released());
        }
        return chosen;
    }
}
