package org.carrel.feature.revisions;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.carrel.base.Digests;
import org.carrel.base.archive.ArchiveRefusal;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.cluster.Node;
import org.carrel.cluster.view.OtherNode;
import org.carrel.config.Revision;
import org.carrel.config.SharedSettings;
import org.carrel.domain.Digest;
import org.carrel.feature.revisions.ContentCalls.Part;
import org.carrel.server.ClusterServices;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Downloads the files of a revision from any node that has them.
record ContentFetcher(ContentStore store, ClusterServices cluster) {
    private static final Logger log = LoggerFactory.getLogger(ContentFetcher.class);

    /// Downloads and unpacks what this node's role needs.
    Revision prepare(SignedManifest revision, Content content) throws IOException, InterruptedException {
        String author = revision.manifest().author();
        boolean isGateway = cluster.isGateway();
        // A gateway also keeps the settings for agents, so that an agent can catch up from any node.
        fetch(Part.SHARED, content.agents(), author);
        if (isGateway) fetch(Part.GATEWAYS, content.gateways(), author);
        fetch(Part.SHARED, content.apps(), author);
        for (Digest app : store.index(content.apps()).apps().values()) fetch(Part.SHARED, app, author);
        return new Revision(
                revision.number(),
                revision.id(),
                isGateway
                        ? store.settings(Part.GATEWAYS, content.gateways())
                        : store.settings(Part.SHARED, content.agents()),
                store.unpack(content.apps()).toString());
    }

    /// @param preferred the name of the node to try first, if that node is up
    void fetch(Part part, Digest digest, String preferred) throws IOException, InterruptedException {
        ArchiveStore into = store.of(part);
        if (into.has(digest)) return;
        for (Node node : candidates(preferred)) {
            try {
                ContentCalls.Pieces peer = node.api(ContentCalls.Pieces.class);
                if (!into.download(digest, (_, offset) -> peer.piece(part, digest, offset), into.maxBytes()))
                    log.warn("received a corrupt file of a revision part={}", part.word());
            } catch (ArchiveRefusal refused) {
                throw refused;
            } catch (IOException failed) {
                log.debug("could not download a file of a revision part={}", part.word(), failed);
            }
            if (into.has(digest)) return;
        }
        throw new IOException("no reachable node has the files of the revision");
    }

    /// Reads the settings or the index of a revision without storing them, which also works on a full disk.
    byte[] read(Part part, Digest digest, String preferred) throws IOException, InterruptedException {
        if (store.of(part).has(digest)) return store.read(part, digest);
        for (Node node : candidates(preferred))
            try {
                byte[] bytes = read(node.api(ContentCalls.Pieces.class), part, digest);
                if (HexFormat.of().formatHex(Digests.sha256().digest(bytes)).equals(digest.value())) return bytes;
            } catch (IOException failed) {
                log.debug("could not read a file of a revision part={}", part.word(), failed);
            }
        throw new IOException("no reachable node has the files of the revision");
    }

    private static byte[] read(ContentCalls.Pieces peer, Part part, Digest digest)
            throws IOException, InterruptedException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        byte[] piece;
        do {
            piece = peer.piece(part, digest, all.size()).orElse(new byte[0]);
            all.writeBytes(piece);
        } while (piece.length == ArchiveStore.MAX_PIECE_BYTES && all.size() < SharedSettings.MAX_BYTES);
        return all.toByteArray();
    }

    private List<Node> candidates(String preferred) throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (OtherNode other : cluster.views.current().others().values())
            if (other.state() == OtherNode.State.UP && other.hint().isPresent())
                nodes.add(other.name().value().equals(preferred) ? 0 : nodes.size(), cluster.nodes.at(other.name()));
        // After a start or a partition, the store reaches a node several seconds before it is listed as up.
        nodes.addAll(cluster.peers.get());
        return nodes;
    }
}
