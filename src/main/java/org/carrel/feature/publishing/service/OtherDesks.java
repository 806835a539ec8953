package org.carrel.feature.publishing.service;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The nodes of the cluster, as publishing needs them. Published apps are offered before the cluster is there; until
/// `join` this node is alone.
public final class OtherDesks {
    private static final Duration HINT_PATIENCE = Duration.ofSeconds(10);
    private static final Duration LOOK_EVERY = Duration.ofMillis(100);
    private static final Logger log = LoggerFactory.getLogger(OtherDesks.class);

    private volatile Supplier<View> view = () -> View.EMPTY;
    private volatile Nodes nodes = name -> {
        throw new IOException("this node is still starting");
    };

    public void join(Views views, Nodes all) {
        nodes = all;
        view = views::current;
    }

    View view() {
        return view.get();
    }

    /// @param name this node's too
    PublishDesk at(NodeName name) throws IOException, InterruptedException {
        long until = System.nanoTime() + HINT_PATIENCE.toNanos();
        while (isNew(name) && System.nanoTime() - until < 0) Thread.sleep(LOOK_EVERY);
        return nodes.at(name).api(PublishDesk.class);
    }

    /// For a moment after either has joined, a member hasn't said where its door is.
    private boolean isNew(NodeName name) {
        OtherNode node = view().others().get(name);
        return node != null && node.hint().isEmpty() && node.state() != OtherNode.State.UNREACHABLE;
    }

    /// Those that aren't known to be silent, in an order by lot.
    List<OtherNode> answering() {
        List<OtherNode> others = new ArrayList<>(view().others().values());
        others.removeIf(node -> node.state() == OtherNode.State.UNREACHABLE);
        Collections.shuffle(others);
        return others;
    }

    boolean isUnreachable(NodeName name) {
        OtherNode node = view().others().get(name);
        return node != null && node.state() == OtherNode.State.UNREACHABLE;
    }

    /// Gets an archive from whoever has it, where it isn't here.
    void fetch(Digest digest, ArchiveStore into) throws IOException, InterruptedException {
        String why = "no reachable server has the files";
        for (OtherNode node : answering()) {
            if (into.has(digest)) return;
            try {
                PublishDesk desk = at(node.name());
                Optional<byte[]> first = desk.piece(digest, 0);
                if (first.isPresent()
                        && !into.copy(new Pieces(desk, digest, first.get())).equals(digest))
                    why = "the files on node " + node.name() + " are corrupt";
            } catch (InterruptedIOException closing) {
                throw new InterruptedException("interrupted while downloading an archive");
            } catch (IOException unheard) {
                log.info(
                        "could not download an archive from another node node={} cause=\"{}\"",
                        node.name(),
                        unheard.getMessage());
            } catch (PublishRefusal refused) {
                why = refused.sentence();
            }
        }
        if (!into.has(digest)) throw new IOException("could not download the app's files: " + why);
    }

    /// An archive of another node, read piece by piece.
    private static final class Pieces extends InputStream {
        private final PublishDesk desk;
        private final Digest digest;
        private ByteArrayInputStream piece;
        private long fetched;
        private boolean isLast;

        Pieces(PublishDesk desk, Digest digest, byte[] first) {
            this.desk = desk;
            this.digest = digest;
            this.piece = take(first);
        }

        private ByteArrayInputStream take(byte[] bytes) {
            fetched += bytes.length;
            isLast = bytes.length < PublishDesk.PIECE;
            return new ByteArrayInputStream(bytes);
        }

        private InputStream present() throws IOException {
            try {
                if (piece.available() == 0 && !isLast)
                    piece = take(desk.piece(digest, fetched)
                            .orElseThrow(() -> new IOException("the archive no longer exists on the other node")));
                return piece;
            } catch (InterruptedException closing) {
                throw new InterruptedIOException();
            }
        }

        @Override
        public int read() throws IOException {
            return present().read();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return present().read(into, offset, length);
        }
    }
}
