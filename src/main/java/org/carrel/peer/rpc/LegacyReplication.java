package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.cluster.Peers;
import org.carrel.cluster.trust.Role;
import org.carrel.peer.legacy.LegacyBridge;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.peer.transport.ErrorResponse;
import org.carrel.peer.transport.PeerCalls;

/// COMPAT(c597d6f5): Polls older nodes for shared state during a rolling upgrade. These nodes have no replicated store
/// yet, so the polls use the old peer protocol.
public final class LegacyReplication implements AutoCloseable {
    /// The timeout exceeds the longest time for which earlier versions hold a request open.
    private static final Duration TIMEOUT = Duration.ofSeconds(65);
    private static final Duration UNKNOWN_CALL_RETRY = Duration.ofSeconds(10);

    private final Peers legacyPeers;
    private final PeerCalls calls;
    private final List<PeerPoller> all = new ArrayList<>();
    private final List<PeerPoller> neededToServe = new ArrayList<>();

    /// @param roles this node's roles
    public LegacyReplication(
            Peers legacyPeers, PeerCalls calls, Supplier<Set<Role>> roles, LegacyBridge bridge, NodeProtocol protocol) {
        this.legacyPeers = legacyPeers;
        this.calls = calls;
        for (LegacyCall<?, ?> call : bridge.calls()) {
            if (call.poll().isEmpty()) continue;
            NodeCall<?, ?> row = protocol.find(call.path()).orElseThrow();
            Peers peers = legacyPeers.map(
                    older -> older.isEmpty() || Collections.disjoint(row.asks(), roles.get()) ? List.of() : older);
            PeerPoller followers =
                    new PeerPoller(call.path(), peers, calls.reachability(), peer -> follow(peer, row, call), _ -> {});
            all.add(followers);
            if (call.isNeededToServe()) neededToServe.add(followers);
        }
    }

    /// @param deadline a value of `System.nanoTime`
    public void awaitCaughtUp(long deadline) throws InterruptedException {
        neededToServe.forEach(PeerPoller::refreshPeers);
        for (PeerPoller followers : neededToServe) followers.awaitFirstPoll(deadline);
    }

    @SuppressWarnings("unchecked") // The row and the call have the same path, and therefore the same types.
    private <Q, A> PeerPoller.Poll follow(SocketAddress peer, NodeCall<?, ?> untyped, LegacyCall<Q, A> call) {
        NodeCall<Q, A> row = (NodeCall<Q, A>) untyped;
        LegacyCall.Poll<Q, A> poll = call.poll().orElseThrow();
        return new PeerPoller.Poll() {
            private boolean unknown;
            private boolean hasAsked;

            @Override
            public boolean next() throws IOException, InterruptedException {
                if (unknown) Thread.sleep(UNKNOWN_CALL_RETRY);
                else if (hasAsked) Thread.sleep(poll.pause());
                hasAsked = true;
                while (legacyPeers.peerAddresses().contains(peer)) {
                    Optional<A> answer = ask(peer, row, poll.nextRequest());
                    unknown = answer.isEmpty();
                    if (unknown || !poll.receive(answer.get())) return true;
                }
                return false;
            }
        };
    }

    /// @return empty if the peer is so old that it does not know the call
    private <Q, A> Optional<A> ask(SocketAddress peer, NodeCall<Q, A> row, Q question)
            throws IOException, InterruptedException {
        try {
            return Optional.of(row.send(calls, peer, question, TIMEOUT));
        } catch (ErrorResponse error) {
            if (error.isUnknownCall()) return Optional.empty();
            throw error;
        }
    }

    @Override
    public void close() {
        all.forEach(PeerPoller::close);
    }
}
