package org.carrel.peer.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.Views;
import org.carrel.session.access.Admission;

/// Creates a cluster key, node certificates and local peer servers, and closes them after the test.
public class ClusterKeyFixture implements AutoCloseable {
    public static final Set<Role> BOTH_ROLES = Set.of(Role.AGENT, Role.GATEWAY);

    protected final Path directory;
    private final Path key;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    public ClusterKeyFixture(Path directory) throws IOException {
        this.directory = directory;
        this.key = directory.resolve("key");
        ClusterKey.create(key, new ClusterName("lab"), InstantSource.system().instant());
    }

    public ClusterTrust node(String name, Set<Role> roles) throws IOException {
        return closeLater(ClusterTrust.open(key, directory.resolve(name), roles, InstantSource.system()));
    }

    public PeerServer openPeerServer(
            ClusterTrust node, PeerServerLimits limits, Admission admission, Views views, PeerCallRegistry calls)
            throws IOException {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return closeLater(
                new PeerServer(any, limits, node, admission, views, calls, Optional.empty(), OptionalInt.empty()));
    }

    public <T extends AutoCloseable> T closeLater(T part) {
        opened.push(part);
        return part;
    }

    @Override
    public void close() throws Exception {
        while (!opened.isEmpty()) opened.pop().close();
    }
}
