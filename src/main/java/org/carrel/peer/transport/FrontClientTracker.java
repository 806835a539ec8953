package org.carrel.peer.transport;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.session.access.FrontClient;
import org.jspecify.annotations.Nullable;

/// Tracks the client behind each open connection to this node's workloads, regardless of which gateway the client used.
/// This class is thread-safe.
public final class FrontClientTracker {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final String SOCKET = "socket:[";

    private static final class TrackedClient {
        private final FrontClient client;
        private volatile @Nullable Long inode;

        TrackedClient(FrontClient client) {
            this.client = client;
        }
    }

    private final Map<Channel, TrackedClient> open = new ConcurrentHashMap<>();

    void track(Channel workload, FrontClient client) {
        open.put(workload, new TrackedClient(client));
        workload.closeFuture().addListener(_ -> open.remove(workload));
    }

    /// Returns the clients, keyed by the inode number of the socket that connects Carrel to the workload. The
    /// kernel reports the same number as the peer of the workload's socket.
    ///
    /// Without native epoll, the result is empty. This method reads files, so it must not run on an event loop.
    public Map<Long, FrontClient> bySocketInode() {
        Map<Long, FrontClient> clients = new HashMap<>();
        open.forEach((channel, known) -> {
            Long inode = known.inode;
            if (inode == null) known.inode = inode = readInode(channel);
            if (inode != null) clients.put(inode, known.client);
        });
        return clients;
    }

    private static @Nullable Long readInode(Channel channel) {
        if (!(channel instanceof EpollDomainSocketChannel unix)) return null;
        int descriptor = unix.fd().intValue();
        if (descriptor < 0) return null;
        try {
            String target = Files.readSymbolicLink(DESCRIPTORS.resolve(Integer.toString(descriptor)))
                    .toString();
            // If the socket is still open, the descriptor cannot have been reused while the link was read.
            if (!unix.fd().isOpen() || !target.startsWith(SOCKET)) return null;
            return Long.parseLong(target, SOCKET.length(), target.length() - 1, 10);
        } catch (IOException closed) {
            return null;
        }
    }
}
