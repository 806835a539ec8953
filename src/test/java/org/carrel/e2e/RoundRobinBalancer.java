package org.carrel.e2e;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.support.FreePort;

/// Runs an HAProxy that sends each request to the next gateway, even for requests on the same connection.
final class RoundRobinBalancer implements AutoCloseable {
    final int port = FreePort.next();
    private final Process process;

    RoundRobinBalancer(Path directory, List<RunningCarrel> nodes) throws Exception {
        StringBuilder settings = new StringBuilder("""
                listen carrel
                  bind 127.0.0.1:%d
                  mode http
                  balance roundrobin
                  option http-server-close
                  timeout connect 10s
                  timeout client 5m
                  timeout server 5m
                """.formatted(port));
        for (RunningCarrel node : nodes) settings.append("  server n%1$d 127.0.0.1:%1$d\n".formatted(node.port));
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), settings);
        process = new ProcessBuilder("/usr/sbin/haproxy", "-db", "-f", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("haproxy.log").toFile())
                .start();
        RunningCarrel.await("HAProxy to listen", this::listens);
    }

    String portal() {
        return "http://localhost:" + port;
    }

    private boolean listens() {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
