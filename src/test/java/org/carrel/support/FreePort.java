package org.carrel.support;

import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Allocates ports for programs that a test starts.
///
/// A port that is found by binding to port 0 can be taken by another test or by an outgoing connection before the
/// program listens. This class therefore uses ports below the kernel's ephemeral range
/// (`net.ipv4.ip_local_port_range`). All tests on the machine share one counter in a locked file.
public final class FreePort {
    private static final int FIRST = 12_000;
    private static final int LAST = 32_000;
    private static final Path COUNTER_FILE =
            Path.of(System.getProperty("java.io.tmpdir"), "carrel-test-port-" + System.getProperty("user.name"));

    private FreePort() {}

    public static synchronized int next() throws IOException {
        try (FileChannel file = FileChannel.open(
                        COUNTER_FILE, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
                FileLock _ = file.lock()) {
            ByteBuffer last = ByteBuffer.allocate(Integer.BYTES);
            int port = file.read(last, 0) == Integer.BYTES ? last.getInt(0) : FIRST;
            for (int tries = FIRST; tries < LAST; tries++) {
                port = port < FIRST || port >= LAST ? FIRST : port + 1;
                if (!isFree(port)) continue;
                file.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, port), 0);
                return port;
            }
            throw new IOException("no port is free from " + FIRST + " to " + LAST);
        }
    }

    private static boolean isFree(int port) throws IOException {
        try (ServerSocket _ = new ServerSocket(port)) {
            return true;
        } catch (BindException taken) {
            return false;
        }
    }
}
