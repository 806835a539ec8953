package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.carrel.cluster.transport.ErrorResponse;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.legacy.LegacyBridge;
import org.carrel.cluster.legacy.LegacyCall;
import org.carrel.cluster.Peers;
import org.carrel.cluster.trust.Role;

/// During a rolling upgrade, follows the peers that have no replicated store by the calls that they know.
public final class LegacyReplication implements AutoCloseable {
    /// longer than the earlier versions hold any request
    private static final Duration TIMEOUT = Duration.ofSeconds(65);
    private static final Duration UNKNOWN_CALL_RETRY = Duration.ofSeconds(10);

    private final Peers legacyPeers;
    private final PeerCalls calls;
    private final List<EachDoor> all = new ArrayList<>();
    private final List<EachDoor> neededToServe = new ArrayList<>();

    /// @param roles of this node
    public LegacyReplication(
            ScheduledExecutorService lookout,
            Peers legacyPeers,
            PeerCalls calls,
            Supplier<Set<Role>> roles,
            LegacyBridge bridge, NodeProtocol protocol) {
        this.legacyPeers = legacyPeers;
        this.calls = calls;
        for (LegacyCall<?, ?> call : bridge.calls()) {
            if (call.poll().isEmpty()) continue;
            NodeCall<?, ?> row = protocol.find(call.path()).orElseThrow();
            Peers peers = () -> Collections.disjoint(row.asks(), roles.get()) ? List.of() : legacyPeers.doors();
            EachDoor followers = new EachDoor(
                    call.path(), lookout, peers, calls.reachability(), peer -> follow(peer, row, call), _ -> {});
            all.add(followers);
            if (call.isNeededToServe()) neededToServe.add(followers);
        }
    }

    /// @param deadline as `System.nanoTime`
    public void awaitCaughtUp(long deadline) throws InterruptedException {
        neededToServe.forEach(EachDoor::look);
        for (EachDoor followers : neededToServe) followers.awaitAsked(deadline);
    }

    @SuppressWarnings("unchecked") // the row and the call have the same path, and so the same types
    private <Q, A> EachDoor.Talk follow(SocketAddress peer, NodeCall<?, ?> untyped, LegacyCall<Q, A> call) {
        NodeCall<Q, A> row = (NodeCall<Q, A>) untyped;
        LegacyCall.Poll<Q, A> poll = call.poll().orElseThrow();
        return new EachDoor.Talk() {
            private boolean unknown;
            private boolean hasAsked;

            @Override
            public boolean next() throws IOException, InterruptedException {
                if (unknown) Thread.sleep(UNKNOWN_CALL_RETRY);
                else if (hasAsked) Thread.sleep(poll.pause());
                hasAsked = true;
                while (legacyPeers.doors().contains(peer)) {
                    Optional<A> answer = ask(peer, row, poll.nextQuestion());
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
            return Optional.of(row.ask(calls, peer, question, TIMEOUT));
        } catch (ErrorResponse error) {
            if (error.isUnknownCall()) return Optional.empty();
            throw error;
        }
    }

    @Override
    public void close() {
        all.forEach(EachDoor::close);
    }
}
