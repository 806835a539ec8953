package org.carrel.cluster.rpc;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.UserId;
import org.carrel.base.HashTrie;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.SessionTable;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.View;

/// The sessions and samples of this node and of all others as one, kept up at the cost of what changes. One thread at a
/// time.
final class MergedSessions {
    private static final Told NOTHING = new Told(HashTrie.empty(), Map.of());

    private final Map<SocketAddress, Told> others = new HashMap<>();
    /// Machines that were cloned may tell of one session both; it lives on one of them at most. One node may
    /// have two doors, of which one has fallen silent: so the door that told last comes first.
    private final Map<SessionId, List<SocketAddress>> holders = new HashMap<>();

    private final UserStatuses users;
    private View own = View.EMPTY;
    private SessionTable sessions = SessionTable.EMPTY;
    private HashTrie<SessionId, Sample> samples = HashTrie.empty();

    private record Told(Map<SessionId, Session> sessions, Map<SessionId, Sample> samples) {}

    MergedSessions(UserStatuses users) {
        this.users = users;
    }

    SessionTable sessions() {
        return sessions;
    }

    Map<SessionId, Sample> samples() {
        return samples;
    }

    void ofThisNode(View now) {
        Set<SessionId> changed = now.changedSince(own);
        own = now;
        changed.forEach(this::merge);
    }

    /// @param told empty of a node that is forgotten
    /// @return whether its sessions are other than before; samples are no news
    boolean ofOther(SocketAddress door, Map<SessionId, Session> told, Map<SessionId, Sample> observed) {
        Told before = others.getOrDefault(door, NOTHING);
        if (told.isEmpty()) others.remove(door);
        else others.put(door, new Told(told, observed));
        Set<SessionId> changed = HashTrie.differing(before.sessions, told);
        for (SessionId id : changed) {
            List<SocketAddress> doors = holders.computeIfAbsent(id, _ -> new ArrayList<>(1));
            doors.remove(door);
            if (told.containsKey(id)) doors.addFirst(door);
            if (doors.isEmpty()) holders.remove(id);
            merge(id);
        }
        HashTrie.differing(before.samples, observed).forEach(this::merge);
        return !changed.isEmpty();
    }

    /// What this node itself has is as its own agent says.
    private void merge(SessionId id) {
        Session session = own.sessions().get(id);
        Sample sample = own.samples().get(id);
        if (session == null)
            for (SocketAddress door : holders.getOrDefault(id, List.of())) {
                if (session != null && session.state().isLive()) break;
                Told told = others.getOrDefault(door, NOTHING);
                session = told.sessions.get(id);
                sample = told.samples.get(id);
            }
        sessions = session == null ? sessions.without(id) : sessions.with(bound(session));
        samples = sample == null ? samples.without(id) : samples.with(id, sample);
    }

    /// Nodes of earlier versions send only names. The owner and the guests keep the accounts that had their names when
    /// this node first saw them.
    private Session bound(Session session) {
        if (session.account().isPresent() || !(session.owner() instanceof UserId)) return session;
        Optional<Session> before = Optional.ofNullable(sessions.get(session.id()));
        Sharing earlier = before.map(Session::sharing).orElse(Sharing.NONE);
        return session.boundTo(before.flatMap(Session::account).or(() -> users.accountOf(session.owner())))
                .shared(session.sharing()
                        .boundTo(guest -> earlier.participant(guest)
                                .flatMap(Participant::account)
                                .or(() -> users.accountOf(guest))));
    }
}
