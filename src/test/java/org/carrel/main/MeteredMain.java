package org.carrel.main;

import com.sun.management.ThreadMXBean;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;

/// Runs Carrel with an additional loopback port that reports the CPU time and the allocated bytes of Carrel's threads.
/// JIT compiler and garbage collector threads are not counted.
public final class MeteredMain {
    /// The system property that names the port.
    public static final String PORT = "carrel.meter";

    private MeteredMain() {}

    /// Returns the CPU time in nanoseconds, followed by the number of allocated bytes.
    public static long[] read(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return new long[] {in.readLong(), in.readLong()};
        }
    }

    static void main(String[] args) throws IOException {
        ServerSocket meter = new ServerSocket(Integer.getInteger(PORT), 1, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().name("meter").start(() -> serve(meter));
        Main.main(args);
    }

    private static void serve(ServerSocket meter) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // A terminated thread is counted with its last observed CPU time.
        Map<Long, Long> nanos = new HashMap<>();
        while (true)
            try (Socket asker = meter.accept()) {
                for (long id : threads.getAllThreadIds()) nanos.merge(id, threads.getThreadCpuTime(id), Math::max);
                DataOutputStream out = new DataOutputStream(asker.getOutputStream());
                out.writeLong(nanos.values().stream().mapToLong(Long::longValue).sum());
                out.writeLong(threads.getTotalThreadAllocatedBytes());
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
    }
}
