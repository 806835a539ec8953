package org.carrel.gateway.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.ThreadMXBean;
import io.netty.util.ResourceLeakDetector;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Measures the cost of work on the gateway event loops of this JVM in machine-independent units.
public final class LoopMeter {
    private static final String LOOPS = "gateway-";

    /// Sends one request or message and waits for its response.
    public interface Work {
        void once() throws IOException;
    }

    private LoopMeter() {}

    /// Returns the heap bytes allocated per run. JIT compilation can only reduce this number.
    public static long allocated(int times, Work work) throws IOException {
        ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();
        // The leak detector records a stack trace for every buffer access.
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        try {
            repeat(times, work); // Warm up to fill the pools and load the classes.
            long[] loops = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith(LOOPS))
                    .mapToLong(Thread::threadId)
                    .toArray();
            long before = allocatedBy(loops);
            repeat(times, work);
            return (allocatedBy(loops) - before) / times;
        } finally {
            ResourceLeakDetector.setLevel(level);
        }
    }

    private static long allocatedBy(long[] threads) {
        ThreadMXBean all = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Arrays.stream(all.getThreadAllocatedBytes(threads)).sum();
    }

    /// Returns the number of descriptor and network system calls per run by name, as measured by `strace`.
    public static Map<String, Double> systemCalls(int times, Work work) throws IOException, InterruptedException {
        repeat(times, work);
        List<String> loops = eventLoopThreadIds();
        Path summary = Files.createTempFile("strace", ".txt");
        Process strace = new ProcessBuilder(
                        "strace",
                        "--summary-only",
                        "--summary-columns=calls,name",
                        "--trace=%desc,%network",
                        "--output=" + summary,
                        "--attach=" + String.join(",", loops))
                .start();
        try (BufferedReader errors = strace.errorReader(UTF_8)) {
            for (String _ : loops) {
                String line = errors.readLine();
                if (line == null || !line.endsWith("attached")) throw new IOException("strace says: " + line);
            }
            repeat(times, work);
            // Destroying the handle leaves the pipes open, and strace then writes its summary.
            strace.toHandle().destroy();
            strace.waitFor();
            return callsIn(Files.readAllLines(summary), times);
        } finally {
            strace.destroyForcibly();
            Files.delete(summary);
        }
    }

    private static Map<String, Double> callsIn(List<String> summary, int times) {
        Map<String, Double> calls = new TreeMap<>();
        for (String line : summary) {
            String[] columns = line.strip().split(" +");
            if (columns[0].matches("\\d+") && !columns[1].equals("total"))
                calls.put(columns[1], Double.parseDouble(columns[0]) / times);
        }
        return calls;
    }

    private static List<String> eventLoopThreadIds() throws IOException {
        List<String> loops = new ArrayList<>();
        try (Stream<Path> tasks = Files.list(Path.of("/proc/self/task"))) {
            for (Path task : tasks.toList())
                if (nameOf(task).startsWith(LOOPS)) loops.add(task.getFileName().toString());
        }
        return loops;
    }

    private static String nameOf(Path task) {
        try {
            return Files.readString(task.resolve("comm"));
        } catch (IOException ended) {
            return "";
        }
    }

    private static void repeat(int times, Work work) throws IOException {
        for (int i = 0; i < times; i++) work.once();
    }
}
