package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.Peers;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.store.KnownRecords;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.store.StoreSummary;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.machine.NodeId;
import org.carrel.peer.transport.ErrorResponse;
import org.carrel.peer.transport.MissingPeerRoleException;
import org.carrel.peer.transport.PeerCalls;
import org.jspecify.annotations.Nullable;

/// Follows the replicated store of every other node, with one long poll per node. Records are always pulled, never
/// pushed, so the peer's certificate identifies the sender of each record.
public final class StoreReplication implements AutoCloseable {
    /// The maximum time that a peer may hold a request open while it has no changes.
    static final Duration MAX_WAIT = NodeMessages.LONG_POLL_TIMEOUT;

    private static final Duration TIMEOUT = MAX_WAIT.plusSeconds(5);
    private static final Duration LEGACY_RETRY = Duration.ofSeconds(1);

    private final NodeId localNodeId;
    private final PeerCalls calls;
    private final ReplicatedStore store;
    private final PeerSet legacyPeers = new PeerSet();
    private final PeerPoller peers;

    /// @param known null if the caller runs Carrel 0.17.0 or earlier, and must therefore get no summary. COMPAT(0.17.0)
    @RequiredFields
    record Request(Cursor after, long waitMillis, @Nullable KnownRecords known) {}

    /// COMPAT(0.17.0): Older nodes omit `summary`.
    /// @param summary sent instead of changes if the request had no valid cursor
    @RequiredFields
    record Response(
            String nodeId,
            Cursor next,
            List<Change> changes,
            @Nullable StoreSummary summary) {}

    public StoreReplication(NodeId localNodeId, Peers peers, PeerCalls calls, ReplicatedStore store) {
        this.localNodeId = localNodeId;
        this.calls = calls;
        this.store = store;
        this.peers = new PeerPoller("shared records", peers, calls.reachability(), Follower::new, legacyPeers::remove);
    }

    /// Returns the peers that run a version without the replicated store.
    public Peers legacyPeers() {
        return legacyPeers;
    }

    /// Waits until every known peer has sent all its records or has failed to respond.
    /// @param deadline the time at which to stop waiting, as a `System.nanoTime` value
    public void awaitCaughtUp(long deadline) throws InterruptedException {
        peers.awaitFirstPoll(deadline);
    }

    private final class Follower implements PeerPoller.Poll {
        private final SocketAddress peer;
        private Cursor cursor = Cursor.START;
        private KnownRecords known = KnownRecords.NONE;
        private boolean fromGateway;
        private boolean hasFailed;

        Follower(SocketAddress peer) {
            this.peer = peer;
        }

        @Override
        public boolean next() throws IOException, InterruptedException {
            if (legacyPeers.contains(peer)) Thread.sleep(LEGACY_RETRY);
            try {
                return poll();
            } catch (ErrorResponse error) {
                // COMPAT(c597d6f5): An older node has no replicated store.
                if (!error.isUnknownCall()) throw error;
                legacyPeers.add(peer);
                return true;
            }
        }

        @Override
        public void failed() {
            hasFailed = true;
        }

        /// Fetches changes from the peer until none are left. Each request also acknowledges the previous
        /// batch, so it is sent without delay.
        private boolean poll() throws IOException, InterruptedException {
            // After a failure, scheduled handouts wait until the peer has responded.
            Duration wait = hasFailed || cursor.equals(Cursor.START) ? Duration.ZERO : MAX_WAIT;
            while (true) {
                Request request = new Request(cursor, wait.toMillis(), known);
                Response response;
                boolean gateway = true;
                try {
                    response = send(Role.GATEWAY, request);
                } catch (MissingPeerRoleException _) {
                    gateway = false;
                    response = send(Role.AGENT, request);
                }
                legacyPeers.remove(peer);
                if (new NodeId(response.nodeId()).equals(localNodeId)) return false;
                store.receive(response.changes(), gateway);
                // If the peer has just become a gateway, some of its earlier records were ignored.
                boolean promoted = gateway && !fromGateway && !cursor.equals(Cursor.START);
                fromGateway = gateway;
                cursor = promoted ? Cursor.START : response.next();
                StoreSummary summary = response.summary();
                known = (summary == null ? known : store.compare(summary, gateway)).after(cursor);
                if (summary == null && response.changes().isEmpty()) {
                    hasFailed = false;
                    if (!promoted) store.recordCaughtUp(new NodeId(response.nodeId()));
                    return true;
                }
                wait = Duration.ZERO;
            }
        }

        private Response send(Role role, Request request) throws IOException, InterruptedException {
            return calls.call(peer, NodeCalls.STORE.path(), Set.of(role), request, Response.class, TIMEOUT);
        }
    }

    @Override
    public void close() {
        peers.close();
    }
}
