package org.carrel.launch.root.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import org.carrel.launch.root.host.UnixSockets.NamedSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnixSocketsTest {
    @TempDir
    Path directory;

    @Test
    void lists_a_connection_with_its_listener_path_and_whether_the_peer_is_connected() throws Exception {
        String path = directory.resolve("s").toString();
        try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(path));
            assertThat(named(path)).singleElement().matches(NamedSocket::listens);
            SocketChannel client = SocketChannel.open(UnixDomainSocketAddress.of(path));
            assertThat(named(path)).as("not accepted yet").hasSize(1);
            try (SocketChannel accepted = listener.accept()) {
                NamedSocket open = connection(path);
                assertThat(open.peer()).isPositive();
                assertThat(Proc.sockets(ProcessHandle.current().pid())).contains(open.inode(), open.peer());
                client.close();
                assertThat(connection(path)).isEqualTo(new NamedSocket(path, false, open.inode(), 0));
                assertThat(accepted.isOpen()).isTrue();
            }
            assertThat(named(path)).hasSize(1);
        }
    }

    private static NamedSocket connection(String path) throws IOException {
        return named(path).stream().filter(it -> !it.listens()).findFirst().orElseThrow();
    }

    private static List<NamedSocket> named(String path) throws IOException {
        return UnixSockets.all().stream().filter(it -> it.path().equals(path)).toList();
    }
}
