package org.carrel.cluster.view;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.HashTrie;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;

/// An immutable snapshot of what this node knows. Replaced as a whole, never changed.
/// @param version rises with every change of nodes or sessions, not with samples
/// @param sessions live ones, and those that ended lately
/// @param samples what was last observed of each; a new sample makes a new view of the same version
/// @param nodes this one, as its own agent says
/// @param others the other nodes of the cluster; all that is said of them is a hint
/// @param absent former members that this node has not seen since it started; lists and reports lack their part
public record View(
        long version,
        Map<SessionId, Session> sessions,
        Map<SessionId, Sample> samples,
        List<NodeFacts> nodes,
        Map<NodeName, OtherNode> others,
        Set<NodeName> absent) {
    public static final View EMPTY = new View(0, Map.of(), Map.of(), List.of());

    public View {
        sessions = SessionTable.of(sessions);
    }

    /// Of a node that has seen all members.
    public View(
            long version,
            Map<SessionId, Session> sessions,
            Map<SessionId, Sample> samples,
            List<NodeFacts> nodes,
            Map<NodeName, OtherNode> others) {
        this(version, sessions, samples, nodes, others, Set.of());
    }

    /// Of a node that is alone.
    public View(long version, Map<SessionId, Session> sessions, Map<SessionId, Sample> samples, List<NodeFacts> nodes) {
        this(version, sessions, samples, nodes, Map.of());
    }

    public List<String> absentNames() {
        return absent.stream().map(NodeName::value).sorted().toList();
    }

    /// The sessions, by owner and key too.
    public SessionTable table() {
        return SessionTable.of(sessions);
    }

    /// Sessions that are new, gone, other than they were, or sampled anew.
    public Set<SessionId> changedSince(View before) {
        Set<SessionId> changed = new HashSet<>(table().changedSince(before.table()));
        changed.addAll(HashTrie.differing(before.samples, samples));
        return changed;
    }

    /// Whether the same machines are there, each in the state it was in. Their figures may be others.
    public boolean hasMachinesAs(View before) {
        if (nodes.size() != before.nodes.size() || others.size() != before.others.size()) return false;
        for (int i = 0; i < nodes.size(); i++)
            if (!nodes.get(i).name().equals(before.nodes.get(i).name())
                    || nodes.get(i).draining() != before.nodes.get(i).draining()) return false;
        for (OtherNode now : others.values()) {
            OtherNode then = before.others.get(now.name());
            if (then == null
                    || then.state() != now.state()
                    || !then.silentSince().equals(now.silentSince())) return false;
        }
        return true;
    }

    public Optional<Session> session(SessionId id) {
        return Optional.ofNullable(sessions.get(id));
    }

    /// Since when the machine of a session is out of everybody's reach; empty while it answers. What is known of the
    /// session is as old, and nothing that is asked of it gets an answer.
    public Optional<Instant> silentSince(Session session) {
        return isHere(session.node())
                ? Optional.empty()
                : Optional.ofNullable(others.get(session.node())).flatMap(OtherNode::silentSince);
    }

    /// Sessions whose machines answer.
    public Stream<Session> withinReach() {
        return sessions.values().stream().filter(session -> silentSince(session).isEmpty());
    }

    /// The live session of a key. There may be a second one: its machine fell silent, and its user began another
    /// elsewhere. Then it is the one that answers, and when both do, the newer.
    public Optional<Session> live(SessionKey key) {
        return table().ofKey(key)
                .filter(session -> session.state().isLive())
                .max(Comparator.comparing(
                                (Session session) -> silentSince(session).isEmpty())
                        .thenComparing(Session::since)
                        .thenComparing(Session::id));
    }

    /// Whether a machine of this cluster has that name.
    public boolean knows(NodeName name) {
        return others.containsKey(name) || isHere(name);
    }

    private boolean isHere(NodeName name) {
        for (NodeFacts node : nodes) if (node.name().equals(name)) return true;
        return false;
    }

    public Optional<Sample> sample(SessionId id) {
        return Optional.ofNullable(samples.get(id));
    }
}
