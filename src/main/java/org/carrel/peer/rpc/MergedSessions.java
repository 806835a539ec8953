package org.carrel.peer.rpc;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.Sample;
import org.carrel.cluster.view.SessionTable;
import org.carrel.cluster.view.View;
import org.carrel.domain.HashTrie;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.Participant;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.UserId;

/// Merges the sessions and samples of all nodes. The cost of an update depends only on the number of changes. This
/// class is not thread-safe.
final class MergedSessions {
    private static final PeerReport EMPTY_REPORT = new PeerReport(HashTrie.empty(), Map.of());

    private final Map<SocketAddress, PeerReport> others = new HashMap<>();
    /// The peer addresses that report each session, most recent first. A session can have several for two reasons:
    ///
    /// - A node was cloned. The session is live on at most one of the clones.
    /// - A node has two addresses, of which one no longer responds.
    private final Map<SessionId, List<SocketAddress>> holders = new HashMap<>();

    private final UserStatuses users;
    private View own = View.EMPTY;
    private SessionTable sessions = SessionTable.EMPTY;
    private HashTrie<SessionId, Sample> samples = HashTrie.empty();

    private record PeerReport(Map<SessionId, Session> sessions, Map<SessionId, Sample> samples) {}

    MergedSessions(UserStatuses users) {
        this.users = users;
    }

    SessionTable sessions() {
        return sessions;
    }

    Map<SessionId, Sample> samples() {
        return samples;
    }

    void updateLocal(View now) {
        Set<SessionId> changed = now.changedSince(own);
        own = now;
        changed.forEach(this::merge);
    }

    /// Merges a peer's report.
    /// @param reported the peer's sessions, or an empty map if the peer was removed
    /// @return whether the sessions changed; changed samples do not count
    boolean updatePeer(SocketAddress peer, Map<SessionId, Session> reported, Map<SessionId, Sample> observed) {
        PeerReport before = others.getOrDefault(peer, EMPTY_REPORT);
        if (reported.isEmpty()) others.remove(peer);
        else others.put(peer, new PeerReport(reported, observed));
        Set<SessionId> changed = HashTrie.differingKeys(before.sessions, reported);
        for (SessionId id : changed) {
            List<SocketAddress> peers = holders.computeIfAbsent(id, _ -> new ArrayList<>(1));
            peers.remove(peer);
            if (reported.containsKey(id)) peers.addFirst(peer);
            if (peers.isEmpty()) holders.remove(id);
            merge(id);
        }
        HashTrie.differingKeys(before.samples, observed).forEach(this::merge);
        return !changed.isEmpty();
    }

    /// Updates one session. For a local session, this node's agent takes precedence over other nodes' reports.
    private void merge(SessionId id) {
        Session session = own.sessions().get(id);
        Sample sample = own.samples().get(id);
        if (session == null)
            for (SocketAddress peer : holders.getOrDefault(id, List.of())) {
                if (session != null && session.state().isLive()) break;
                PeerReport reported = others.getOrDefault(peer, EMPTY_REPORT);
                session = reported.sessions.get(id);
                sample = reported.samples.get(id);
            }
        sessions = session == null ? sessions.without(id) : sessions.with(bindAccounts(session));
        samples = sample == null ? samples.without(id) : samples.with(id, sample);
    }

    /// COMPAT(c597d6f5): Adds account IDs to a session from an older node, which sends only user names. The name of the
    /// owner and of each participant is resolved once, when this node first sees it in the session.
    private Session bindAccounts(Session session) {
        if (session.account().isPresent() || !(session.owner() instanceof UserId)) return session;
        Optional<Session> before = Optional.ofNullable(sessions.get(session.id()));
        Sharing earlier = before.map(Session::sharing).orElse(Sharing.NONE);
        return session.boundTo(before.flatMap(Session::account).or(() -> users.accountOf(session.owner())))
                .withSharing(session.sharing()
                        .boundTo(guest -> earlier.participant(guest)
                                .flatMap(Participant::account)
                                .or(() -> users.accountOf(guest))));
    }
}
