package org.carrel.feature.homes.model;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.user.UserId;

/// Decides whether a home moves before a session starts, and to which node (ADR 160). The source node still refuses
/// a move that is unsafe or would take too long.
/// @param sites the nodes that could run the session. The home's node is among them unless the request has a
///     `homeProblem`
/// @param longBusy whether the home's node has been overloaded for longer than a class takes to arrive
public record MoveDecision(
        MoveRequest request, NodeName home, List<Site> sites, Optional<LastMove> lastMove, boolean longBusy) {
    public static final Duration MANUAL_STAY = Duration.ofDays(7);

    /// A user who returns on the next day may move again.
    static final Duration MIN_STAY_IF_BUSY = Duration.ofHours(20);

    static final Duration MIN_STAY_IF_FULL = Duration.ofMinutes(30);

    /// The longest move for a user who could also start at once.
    static final Duration MAX_OPTIONAL_TIME = Duration.ofSeconds(15);

    /// A difference of fewer sessions or homes is chance.
    private static final int MIN_GAP = 3;

    private static final long HALF_UTILIZATION = 500_000;

    /// @param load includes the sessions that are about to start
    /// @param charge what the session costs on this node
    /// @param homes the number of homes on the node, including those that are on their way
    /// @param hasFolder whether the node has a writable group folder of the user
    /// @param hasFailed whether a move of this home to the node has recently failed
    public record Site(
            NodeName node,
            NodeLoad load,
            Resources charge,
            int homes,
            boolean hasReplica,
            boolean hasFolder,
            boolean hasFailed) {
        boolean hasRoom() {
            return load.fits(charge);
        }

        long utilization() {
            return load.utilizationWith(charge);
        }

        private long utilizationWith(int moreSessions) {
            NodeLoad more = load;
            for (int i = 0; i < moreSessions; i++) more = more.plus(charge);
            return more.utilizationWith(charge);
        }

        private double homesPerCapacity(int more) {
            return (double) (homes + more) / load.weightFor(charge);
        }
    }

    public record LastMove(MoveReason reason, Duration age) {}

    /// @param timeLimit the source refuses a move that would take longer
    public record Plan(NodeName to, MoveReason reason, Optional<Duration> timeLimit) {}

    public MoveDecision {
        sites = List.copyOf(sites);
    }

    public Optional<Plan> plan() {
        List<Site> others =
                sites.stream().filter(site -> !site.node().equals(home)).toList();
        Optional<MoveReason> problem = request.homeProblem();
        if (problem.isPresent()) return mayMove(problem.get()) ? best(others, problem.get()) : Optional.empty();
        Optional<Site> here = homeSite();
        if (here.isEmpty()) return Optional.empty();
        MoveReason reason = here.get().hasRoom() ? MoveReason.BUSY : MoveReason.FULL;
        if (!mayMove(reason)) return Optional.empty();
        Predicate<Site> isBetter = site -> reason == MoveReason.FULL || isWorthBalancing(here.get(), site);
        return best(others.stream().filter(Site::hasRoom).filter(isBetter).toList(), reason);
    }

    /// Returns whether the home's node is at least half full, and twice as full as another node.
    public boolean isOverloaded() {
        return homeSite()
                .filter(here -> sites.stream().anyMatch(site -> isOverloaded(here, site)))
                .isPresent();
    }

    private static boolean isOverloaded(Site here, Site other) {
        return here.utilization() >= Math.max(HALF_UTILIZATION, 2 * other.utilization());
    }

    private Optional<Site> homeSite() {
        return sites.stream().filter(site -> site.node().equals(home)).findFirst();
    }

    private boolean mayMove(MoveReason reason) {
        if (reason == MoveReason.DRAINING) return true;
        // All users of an app share its storage, so one user's start is no reason to move it.
        if (!(request.owner() instanceof UserId)) return false;
        if (reason == MoveReason.BUSY && !request.balances()) return false;
        if (lastMove.isEmpty()) return true;
        Duration minStay = switch (reason) {
            case BUSY -> MIN_STAY_IF_BUSY;
            case FULL -> MIN_STAY_IF_FULL;
            case MANUAL, EVACUATION, DRAINING, UNSUITABLE -> Duration.ZERO;
        };
        boolean wasManual = lastMove.get().reason() == MoveReason.MANUAL;
        return lastMove.get().age().compareTo(wasManual ? MANUAL_STAY : minStay) >= 0;
    }

    /// While a class arrives, the load depends on who is first. A busier node therefore gives up a home only if it
    /// also has more than its share of homes, or if it stays overloaded.
    private boolean isWorthBalancing(Site here, Site other) {
        boolean isMuchBusier = other.utilizationWith(MIN_GAP) <= here.utilization()
                && other.utilization() * 10 <= here.utilization() * 9;
        boolean hasMoreHomes = other.homesPerCapacity(MIN_GAP) <= here.homesPerCapacity(0);
        return isMuchBusier && !other.hasFailed() && (hasMoreHomes || longBusy && isOverloaded(here, other));
    }

    /// A home that must leave may go to a full node, where its user then joins the queue.
    private Optional<Plan> best(List<Site> candidates, MoveReason reason) {
        Optional<Duration> timeLimit = switch (reason) {
            case BUSY -> Optional.of(MAX_OPTIONAL_TIME);
            case FULL -> Optional.of(request.expectedWait());
            case MANUAL, EVACUATION, DRAINING, UNSUITABLE -> Optional.empty();
        };
        return candidates.stream()
                .min(Comparator.comparing(Site::hasFailed)
                        .thenComparing(site -> !site.hasRoom())
                        .thenComparing(site -> !site.hasFolder())
                        .thenComparing(site -> !site.hasReplica())
                        .thenComparingLong(Site::utilization)
                        .thenComparing(site -> site.node().value()))
                .map(site -> new Plan(site.node(), reason, timeLimit));
    }
}
