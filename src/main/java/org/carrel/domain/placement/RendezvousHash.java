package org.carrel.domain.placement;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.carrel.domain.machine.NodeName;

/// Ranks nodes for an item, such as a session key, with weighted rendezvous hashing. Adding or removing a node moves
/// only the items for which that node ranks first. A node of weight 2 ranks first twice as often as a node of weight 1.
///
/// Nodes are sorted by the score `-ln(u) / weight`, where `u` is the hash of the item and the node. The code uses
/// integers and log2 instead of ln, so that all machines round identically.
///
/// Sources: Thaler and Ravishankar, 1998; for the weights, Schindelhauer and Schomaker, 2005.
public final class RendezvousHash {
    private static final int FRACTION_BITS = 30;
    private static final long MAX_WEIGHT = 1L << 24;

    /// @param weight the node's weight, at least 1. Values above 2^24 are treated as 2^24
    public record WeightedNode(NodeName node, long weight) {
        public WeightedNode {
            if (weight < 1)
                throw new IllegalArgumentException("the weight of node " + node + " must be at least 1, not " + weight);
        }
    }

    private record Score(NodeName node, long value) {}

    private static final Comparator<Score> LOWEST_FIRST = Comparator.comparingLong(Score::value)
            .thenComparing(score -> score.node().value());

    private RendezvousHash() {}

    /// @param subject the strings that together identify the item to place
    public static List<NodeName> order(List<String> subject, List<WeightedNode> entrants) {
        long hashed = StableHash.partialHash(subject);
        List<Score> scores = new ArrayList<>(entrants.size());
        for (WeightedNode entrant : entrants) scores.add(new Score(entrant.node(), score(hashed, entrant)));
        scores.sort(LOWEST_FIRST);
        List<NodeName> order = new ArrayList<>(scores.size());
        for (Score score : scores) order.add(score.node());
        return order;
    }

    private static long score(long subject, WeightedNode entrant) {
        long scaled = minusLog2(StableHash.of(subject, entrant.node().value())) << 64 - 7 - FRACTION_BITS;
        return Long.divideUnsigned(scaled, Math.min(entrant.weight(), MAX_WEIGHT));
    }

    /// @param hash an unsigned value that represents u = hash / 2^64. A hash of 0 is treated as a hash of 0.5
    /// @return -log2(u) in units of 2^-30, at most 65 * 2^30. Only the last bit may be inexact
    static long minusLog2(long hash) {
        if (hash == 0) return 65L << FRACTION_BITS;
        int zeros = Long.numberOfLeadingZeros(hash);
        // The mantissa (1 <= m < 2) has 62 fractional bits. Each squaring yields one bit of its logarithm.
        long mantissa = hash << zeros >>> 1;
        long log = 0;
        for (int bit = 0; bit < FRACTION_BITS; bit++) {
            long square = Math.multiplyHigh(mantissa, mantissa); // The square has 60 fractional bits.
            boolean isTwoOrMore = square >= 1L << 61;
            log = log << 1 | (isTwoOrMore ? 1 : 0);
            mantissa = isTwoOrMore ? square << 1 : square << 2;
        }
        return ((zeros + 1L) << FRACTION_BITS) - log;
    }
}
