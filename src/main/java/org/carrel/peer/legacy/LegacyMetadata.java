package org.carrel.peer.legacy;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.cluster.Peers;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.node.Metadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the replicated store in sync with the quota grants and pool overrides of earlier Carrel versions. Those
/// versions save each change in the metadata of the node that handled it, and spread the metadata by gossip.
///
/// This class runs only on gateways. At startup, it imports this node's own metadata. While the cluster contains older
/// nodes, it also reads the other gateways' metadata and publishes entries for the older nodes.
public final class LegacyMetadata implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /// Without older nodes, the only work is to remove obsolete entries.
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger(LegacyMetadata.class);

    private final Loop loop;

    /// One kind of entry in the metadata.
    public interface Part {
        /// @param others the metadata of the other gateways; empty if `mixed` is false
        /// @param mixed whether the cluster contains nodes of an earlier Carrel version
        void reconcile(Map<OtherNode, Metadata> others, boolean mixed) throws IOException, InterruptedException;
    }

    public LegacyMetadata(List<Part> parts, Views views, Peers legacyPeers) {
        reconcile(parts, Map.of(), false);
        loop = Loop.of("legacy-metadata", INTERVAL, () -> {
            boolean mixed = !legacyPeers.peerAddresses().isEmpty();
            reconcile(parts, mixed ? ofOtherGateways(views.current()) : Map.of(), mixed);
            return nextRound(legacyPeers);
        });
        legacyPeers.onChange(loop::request);
        loop.startAfter(nextRound(legacyPeers));
    }

    private static Trigger nextRound(Peers legacyPeers) {
        return Trigger.cadence(legacyPeers.peerAddresses().isEmpty() ? IDLE_INTERVAL : INTERVAL);
    }

    static Map<OtherNode, Metadata> ofOtherGateways(View view) {
        Map<OtherNode, Metadata> found = new HashMap<>();
        for (OtherNode node : view.others().values())
            node.hint()
                    .filter(hint -> hint.roles().contains("gateway"))
                    .ifPresent(hint -> found.put(node, hint.facts().metadata()));
        return found;
    }

    /// Reconciles each part. A failure, such as full metadata or an unreachable node, is retried at the next
    /// interval.
    private static void reconcile(List<Part> parts, Map<OtherNode, Metadata> others, boolean mixed) {
        for (Part part : parts)
            try {
                part.reconcile(others, mixed);
            } catch (IOException | IllegalArgumentException failed) {
                log.debug("could not update the metadata for nodes that run an earlier version of Carrel", failed);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                return;
            }
    }

    @Override
    public void close() {
        loop.stop();
    }
}
