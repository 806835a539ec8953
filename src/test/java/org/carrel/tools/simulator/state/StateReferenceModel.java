package org.carrel.tools.simulator.state;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// The reference model of the simulation. It records every change that a node has acknowledged, and which earlier
/// changes that node had received. The expected state of a node follows from the set of events that the node has
/// received. The model uses none of the store's merge functions.
final class StateReferenceModel {
    private static final String GRANTED = "granted";
    private static final String REVOKED = "revoked";

    private final List<Event> events = new ArrayList<>();
    private final Map<String, List<Event>> byTopic = new HashMap<>();

    /// Identifies the store record through which an event is replicated to other nodes.
    record Carrier(String type, String key) {}

    record Event(int number, Carrier carrier, String value, BitSet seen) {
        boolean saw(Event other) {
            return seen.get(other.number);
        }
    }

    /// @param topic what the event is about, such as one group of one user
    Event add(StateSimulationNode node, Carrier carrier, String topic, String value) {
        Event event = new Event(events.size(), carrier, value, (BitSet) node.received.clone());
        events.add(event);
        byTopic.computeIfAbsent(topic, _ -> new ArrayList<>()).add(event);
        node.received.set(event.number);
        return event;
    }

    void setRight(StateSimulationNode node, Carrier carrier, String topic, boolean granted) {
        add(node, carrier, topic, granted ? GRANTED : REVOKED);
    }

    /// Returns the events on this topic that the node has received, oldest first.
    List<Event> events(StateSimulationNode node, String topic) {
        return byTopic.getOrDefault(topic, List.of()).stream().filter(node::has).toList();
    }

    boolean happened(StateSimulationNode node, String topic) {
        return !events(node, topic).isEmpty();
    }

    /// Returns whether the permission was granted and every revocation is causally followed by another grant.
    boolean inForce(StateSimulationNode node, String topic) {
        List<Event> all = events(node, topic);
        List<Event> grants = all.stream().filter(it -> it.value.equals(GRANTED)).toList();
        return !grants.isEmpty()
                && all.stream()
                        .filter(it -> it.value.equals(REVOKED))
                        .allMatch(revocation -> grants.stream().anyMatch(grant -> grant.saw(revocation)));
    }

    /// Returns the values that no causally later event has replaced. There are several values after concurrent
    /// changes.
    List<String> latest(StateSimulationNode node, String topic) {
        List<Event> all = events(node, topic);
        return all.stream()
                .filter(event -> all.stream().noneMatch(other -> other.saw(event)))
                .map(Event::value)
                .toList();
    }

    void deliver(StateSimulationNode from, StateSimulationNode to, Predicate<Carrier> arrives) {
        for (Event event : events) if (from.has(event) && arrives.test(event.carrier)) to.received.set(event.number);
    }

    /// Returns whether `node` has received an event that `other` has not.
    boolean isAhead(StateSimulationNode node, StateSimulationNode other) {
        return events.stream().anyMatch(event -> node.has(event) && !other.has(event));
    }
}
