package org.carrel.peer.membership;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.InternalClusterAction;
import org.apache.pekko.cluster.Member;

/// Makes Pekko gossip its member list often while the list is changing. Pekko has one fixed gossip interval, and
/// `cluster.conf` makes it long, because nodes that agree have nothing to send. Heartbeats are not affected.
///
/// Pekko has no public way to start a round of gossip, so this actor sends the same message as Pekko's own timer.
final class GossipPacer extends AbstractActorWithTimers {
    /// Pekko's default pace while most nodes have not seen a change.
    private static final Duration FAST_INTERVAL = Duration.ofMillis(333);
    private static final int FAST_ROUNDS = 6;
    /// Pekko's default pace at other times.
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /// Gossip continues after this node knows that all have seen a change, because the others must learn that too.
    private static final int MIN_ROUNDS = 12;

    private final Cluster cluster = Cluster.get(getContext().getSystem());
    private long roundsSinceChange = MIN_ROUNDS;

    /// The timer's key and message.
    private enum Round {
        DUE
    }

    @Override
    public void preStart() {
        cluster.subscribe(getSelf(), ClusterEvent.initialStateAsEvents(), ClusterDomainEvent.class);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(ClusterDomainEvent.class, _ -> onChange())
                .match(Round.class, _ -> gossip())
                .build();
    }

    private void onChange() {
        // Restarting a fast timer would let a stream of changes postpone the round forever.
        if (roundsSinceChange >= FAST_ROUNDS) schedule(Duration.ZERO);
        roundsSinceChange = 0;
    }

    private void gossip() {
        cluster.clusterCore().tell(InternalClusterAction.GossipTick$.MODULE$, getSelf());
        nextDelay(++roundsSinceChange, isSeenByAll(cluster.state())).ifPresent(this::schedule);
    }

    /// Returns the delay before the next round, or empty if Pekko's own timer is enough.
    static Optional<Duration> nextDelay(long roundsSinceChange, boolean isSeenByAll) {
        if (roundsSinceChange < FAST_ROUNDS) return Optional.of(FAST_INTERVAL);
        return roundsSinceChange < MIN_ROUNDS || !isSeenByAll ? Optional.of(INTERVAL) : Optional.empty();
    }

    private static boolean isSeenByAll(CurrentClusterState state) {
        for (Member member : state.getMembers()) if (!state.getSeenBy().contains(member.address())) return false;
        return true;
    }

    private void schedule(Duration delay) {
        getTimers().startSingleTimer(Round.DUE, Round.DUE, delay);
    }
}
