package org.carrel.domain.placement;

import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeLoad;

/// Determines the order in which nodes with free capacity are tried for a new session.
public interface PlacementStrategy {
    /// @param load the load that the node has just reported
    record Offer(NodeName node, NodeLoad load) {}

    /// Prefers the node with the lowest utilization. This is the default.
    PlacementStrategy SPREAD = (offers, utilization) -> sorted(offers, emptiestFirst(utilization));

    /// Prefers the node with the fewest sessions, regardless of their size. Starting sessions are included.
    PlacementStrategy FEWEST_SESSIONS = (offers, utilization) ->
            sorted(offers, Comparator.comparingInt(offer -> offer.load().live()));

    /// Prefers the fullest node below `HIGH_WATER`, so that other nodes can become empty in an elastic cluster.
    /// While any session is starting, this strategy behaves like `SPREAD`. Sessions that start together on one node
    /// would slow each other down.
    PlacementStrategy PACK = (offers, utilization) -> {
        boolean quiet = offers.stream()
                .allMatch(offer -> offer.load().starting() + offer.load().queued() == 0);
        return quiet ? sorted(offers, fullestFirst(utilization)) : sorted(offers, emptiestFirst(utilization));
    };

    /// The utilization up to which `PACK` fills a node, in millionths of its capacity.
    long HIGH_WATER = 900_000;

    /// Sorts the offers, best first. Equally good offers keep their order.
    /// @param offers the offers, ordered by rendezvous hashing of the session key
    /// @param utilization returns a node's utilization with the new session
    List<Offer> ranked(List<Offer> offers, ToLongFunction<NodeLoad> utilization);

    private static Comparator<Offer> emptiestFirst(ToLongFunction<NodeLoad> utilization) {
        return Comparator.comparingLong(offer -> utilization.applyAsLong(offer.load()));
    }

    private static Comparator<Offer> fullestFirst(ToLongFunction<NodeLoad> utilization) {
        return Comparator.comparingLong((Offer offer) -> {
            long fill = utilization.applyAsLong(offer.load());
            return fill <= HIGH_WATER ? -fill : fill;
        });
    }

    private static List<Offer> sorted(List<Offer> offers, Comparator<Offer> by) {
        return offers.stream().sorted(by).toList();
    }
}
