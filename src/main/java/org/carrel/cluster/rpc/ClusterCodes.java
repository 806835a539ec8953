package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.session.SessionId;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.session.access.HandOverCodes;
import org.carrel.cluster.view.Views;

/// Codes for any session of the cluster: at this node for its own, for all others at the node that owns them, through
/// its door. One for a rented machine, which no node owns, lies where it was made (`Machines`); whoever redeems it asks
/// round.
public final class ClusterCodes implements HandOverCodes {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Views own;
    private final HandOverCodes here;
    private final Neighbours neighbours;
    private final PeerCalls calls;

    /// @param own of this node's agent
    public ClusterCodes(Views own, HandOverCodes here, Neighbours neighbours, PeerCalls calls) {
        this.own = own;
        this.here = here;
        this.neighbours = neighbours;
        this.calls = calls;
    }

    @Override
    public Optional<String> promise(SessionId session, String challenge, String sealed)
            throws IOException, InterruptedException {
        if (isHere(session)) return here.promise(session, challenge, sealed);
        Optional<SocketAddress> door = neighbours.holding(session);
        if (door.isEmpty()) return Optional.empty();
        return askOwner(door.get(), NodeCalls.PROMISE, new Words.Promise(session.value(), challenge, sealed));
    }

    @Override
    public Optional<String> redeem(SessionId session, String code, String challenge)
            throws IOException, InterruptedException {
        if (isHere(session)) return here.redeem(session, code, challenge);
        Words.Redeem words = new Words.Redeem(session.value(), code, challenge);
        Optional<SocketAddress> door = neighbours.holding(session);
        if (door.isPresent()) return askOwner(door.get(), NodeCalls.REDEEM, words);
        Optional<String> sealed = here.redeem(session, code, challenge);
        return sealed.isPresent() ? sealed : askRound(words);
    }

    private boolean isHere(SessionId session) {
        return own.current().session(session).isPresent();
    }

    private Optional<String> askRound(Words.Redeem words) throws InterruptedException {
        for (SocketAddress door : neighbours.doors())
            try {
                Optional<String> sealed = Optional.ofNullable(
                        NodeCalls.REDEEM.ask(calls, door, words, PATIENCE).text());
                if (sealed.isPresent()) return sealed;
            } catch (IOException silent) {
                // another one may have it; else the browser begins again
            }
        return Optional.empty();
    }

    /// Waits for one that is just being started anew.
    private <Q> Optional<String> askOwner(SocketAddress door, NodeCall<Q, Words.MaybeText> call, Q words)
            throws IOException, InterruptedException {
        return Optional.ofNullable(call.askAgain(calls, door, words, PATIENCE).text());
    }
}
