package org.carrel.cluster.transport;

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

/// For which clients connections to this node's workloads are open, whichever gateway they came to. Any thread.
public final class Clients {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final String SOCKET = "socket:[";

    private static final class Known {
        private final FrontClient client;
        private volatile @Nullable Long number;

        Known(FrontClient client) {
            this.client = client;
        }
    }

    private final Map<Channel, Known> open = new ConcurrentHashMap<>();

    void opened(Channel workload, FrontClient client) {
        open.put(workload, new Known(client));
        workload.closeFuture().addListener(_ -> open.remove(workload));
    }

    /// By the kernel's number of our end of the connection, by which it names that to the workload's end, too. Looks at
    /// files, so not for event loops. Without native epoll nothing is known.
    public Map<Long, FrontClient> byNumber() {
        Map<Long, FrontClient> clients = new HashMap<>();
        open.forEach((channel, known) -> {
            Long number = known.number;
            if (number == null) known.number = number = number(channel);
            if (number != null) clients.put(number, known.client);
        });
        return clients;
    }

    private static @Nullable Long number(Channel channel) {
        if (!(channel instanceof EpollDomainSocketChannel unix)) return null;
        int descriptor = unix.fd().intValue();
        if (descriptor < 0) return null;
        try {
            String target = Files.readSymbolicLink(DESCRIPTORS.resolve(Integer.toString(descriptor)))
                    .toString();
            // open still, so the descriptor meant this very socket all the while
            if (!unix.fd().isOpen() || !target.startsWith(SOCKET)) return null;
            return Long.parseLong(target, SOCKET.length(), target.length() - 1, 10);
        } catch (IOException closed) {
            return null;
        }
    }
}
