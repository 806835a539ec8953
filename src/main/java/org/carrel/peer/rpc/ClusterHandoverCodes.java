package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.SessionId;
import org.carrel.peer.transport.PeerCalls;

/// Issues and redeems handover codes for any session in the cluster, by calling the node that runs the session.
///
/// A document or a pool machine belongs to no node, so its code stays on the node that issued it. To redeem such a
/// code, this class queries all nodes.
public final class ClusterHandoverCodes implements HandOverCodes {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Views localViews;
    private final HandOverCodes local;
    private final PeerSessionViews neighbours;
    private final PeerCalls calls;

    /// @param localViews the views of this node's agent
    public ClusterHandoverCodes(Views localViews, HandOverCodes local, PeerSessionViews neighbours, PeerCalls calls) {
        this.localViews = localViews;
        this.local = local;
        this.neighbours = neighbours;
        this.calls = calls;
    }

    @Override
    public Optional<String> issue(SessionId session, String challenge, String sealed)
            throws IOException, InterruptedException {
        if (isLocal(session)) return local.issue(session, challenge, sealed);
        Optional<SocketAddress> peer = neighbours.peerOf(session);
        if (peer.isEmpty()) return Optional.empty();
        return askOwner(peer.get(), NodeCalls.PROMISE, new NodeMessages.Promise(session.value(), challenge, sealed));
    }

    @Override
    public Optional<String> redeem(SessionId session, String code, String challenge)
            throws IOException, InterruptedException {
        if (isLocal(session)) return local.redeem(session, code, challenge);
        NodeMessages.Redeem request = new NodeMessages.Redeem(session.value(), code, challenge);
        Optional<SocketAddress> peer = neighbours.peerOf(session);
        if (peer.isPresent()) return askOwner(peer.get(), NodeCalls.REDEEM, request);
        Optional<String> sealed = local.redeem(session, code, challenge);
        return sealed.isPresent() ? sealed : redeemAtAnyPeer(request);
    }

    private boolean isLocal(SessionId session) {
        return localViews.current().session(session).isPresent();
    }

    private Optional<String> redeemAtAnyPeer(NodeMessages.Redeem request) throws InterruptedException {
        for (SocketAddress peer : neighbours.respondingPeers())
            try {
                Optional<String> sealed = Optional.ofNullable(
                        NodeCalls.REDEEM.send(calls, peer, request, TIMEOUT).text());
                if (sealed.isPresent()) return sealed;
            } catch (IOException unreachable) {
                // Another node may have the code. Otherwise the browser restarts the handover.
            }
        return Optional.empty();
    }

    /// Calls the session's node, and waits for the node if it is restarting.
    private <Q> Optional<String> askOwner(SocketAddress peer, NodeCall<Q, NodeMessages.MaybeText> call, Q request)
            throws IOException, InterruptedException {
        return Optional.ofNullable(
                call.sendWithRetry(calls, peer, request, TIMEOUT).text());
    }
}
