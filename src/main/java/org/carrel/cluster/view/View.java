package org.carrel.cluster.view;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.HashTrie;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;

/// An immutable snapshot of what this node knows about the cluster.
/// @param version increases with every change of nodes or sessions, but not with new samples
/// @param sessions the live and recently ended sessions
/// @param samples the latest measurements of each session; a new sample creates a new view with the same version
/// @param nodes this node, as its own agent reports it
/// @param others the other nodes of the cluster, whose information may be out of date
/// @param absent former members that this node has not seen since it started, and whose data is missing from lists and
///     reports
public record View(
        long version,
        Map<SessionId, Session> sessions,
        Map<SessionId, Sample> samples,
        List<NodeFacts> nodes,
        Map<NodeName, OtherNode> others,
        Set<NodeName> absent) {
    /// A restarted node remembers at most this many members, and would not miss the others.
    public static final int MAX_NODES = 200;

    public static final View EMPTY = new View(0, Map.of(), Map.of(), List.of());

    public View {
        sessions = SessionTable.of(sessions);
    }

    /// Creates a view in which no known cluster node is missing (`absent` is empty).
    public View(
            long version,
            Map<SessionId, Session> sessions,
            Map<SessionId, Sample> samples,
            List<NodeFacts> nodes,
            Map<NodeName, OtherNode> others) {
        this(version, sessions, samples, nodes, others, Set.of());
    }

    /// Creates the view of a standalone node.
    public View(long version, Map<SessionId, Session> sessions, Map<SessionId, Sample> samples, List<NodeFacts> nodes) {
        this(version, sessions, samples, nodes, Map.of());
    }

    /// Returns whether a session is missing from this view, but may run on a node that has not reported it yet.
    public boolean mayBeUnreported(SessionId id) {
        if (session(id).isPresent()) return false;
        return !absent.isEmpty()
                || others.values().stream()
                        .anyMatch(other -> other.hint()
                                .map(hint -> hint.sessions().stream()
                                        .anyMatch(it -> it.id().equals(id)))
                                .orElse(true));
    }

    public List<String> absentNames() {
        return absent.stream().map(NodeName::value).sorted().toList();
    }

    /// Returns the sessions with indexes by owner and by key.
    public SessionTable table() {
        return SessionTable.of(sessions);
    }

    /// Returns the IDs of the sessions that were added, removed or changed, or that have a new sample.
    public Set<SessionId> changedSince(View before) {
        Set<SessionId> changed = new HashSet<>(table().changedSince(before.table()));
        changed.addAll(HashTrie.differingKeys(before.samples, samples));
        return changed;
    }

    /// Returns whether both views have the same nodes in the same states. Load figures are ignored.
    public boolean hasSameNodeStates(View before) {
        if (nodes.size() != before.nodes.size() || others.size() != before.others.size()) return false;
        for (int i = 0; i < nodes.size(); i++)
            if (!nodes.get(i).name().equals(before.nodes.get(i).name())
                    || nodes.get(i).draining() != before.nodes.get(i).draining()) return false;
        for (OtherNode now : others.values()) {
            OtherNode then = before.others.get(now.name());
            if (then == null
                    || then.state() != now.state()
                    || !then.unreachableSince().equals(now.unreachableSince())) return false;
        }
        return true;
    }

    public Optional<Session> session(SessionId id) {
        return Optional.ofNullable(sessions.get(id));
    }

    /// Returns the time of the last report from the session's node if that node is unreachable, and empty
    /// otherwise. The view shows such a session as it was at that time, and requests to the session fail.
    public Optional<Instant> unreachableSince(Session session) {
        return isHere(session.node())
                ? Optional.empty()
                : Optional.ofNullable(others.get(session.node())).flatMap(OtherNode::unreachableSince);
    }

    /// Returns whether the node is unreachable or suspected to be.
    public boolean mayBeUnreachable(NodeName name) {
        OtherNode node = others.get(name);
        return node != null && (node.state() == OtherNode.State.SUSPECT || node.state() == OtherNode.State.UNREACHABLE);
    }

    /// Returns the sessions whose nodes are reachable.
    public Stream<Session> reachableSessions() {
        return sessions.values().stream()
                .filter(session -> unreachableSince(session).isEmpty());
    }

    /// Returns the live session with this session key. Two can exist if the user started a replacement while the
    /// original's node was unreachable. In that case, a reachable session is preferred, and then the newer one.
    public Optional<Session> live(SessionKey key) {
        return table().ofKey(key)
                .filter(session -> session.state().isLive())
                .max(Comparator.comparing(
                                (Session session) -> unreachableSince(session).isEmpty())
                        .thenComparing(Session::since)
                        .thenComparing(Session::id));
    }

    /// Returns whether the cluster has a node with this name.
    public boolean hasNode(NodeName name) {
        return others.containsKey(name) || isHere(name);
    }

    private boolean isHere(NodeName name) {
        for (NodeFacts node : nodes) if (node.name().equals(name)) return true;
        return false;
    }

    public Optional<Sample> sample(SessionId id) {
        return Optional.ofNullable(samples.get(id));
    }

    public boolean isStarting(SessionId id) {
        return session(id)
                .filter(it -> it.state() instanceof SessionState.Starting)
                .isPresent();
    }
}
