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

/// Counts what the event loops of this JVM's gateways spend on some work, in what is the same on every machine.
public final class LoopMeter {
    private static final String LOOPS = "gateway-";

    /// One request or message, to its answer.
    public interface Work {
        void once() throws IOException;
    }

    private LoopMeter() {}

    /// Bytes of the heap, for once. Compilers only make them fewer.
    public static long allocated(int times, Work work) throws IOException {
        ResourceLeakDetector.Level level = ResourceLeakDetector.getLevel();
        // it keeps a stack trace for each touch of a buffer
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        try {
            repeat(times, work); // pools fill, classes load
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

    /// Calls on descriptors and sockets, for once, by their names; as `strace` sees them.
    public static Map<String, Double> systemCalls(int times, Work work) throws IOException, InterruptedException {
        repeat(times, work);
        List<String> loops = loopsOfTheKernel();
        Path summary = Files.createTempFile("strace", ".txt");
        Process strace = new ProcessBuilder(
                        "strace",
                        "--summary-only",
                        "--summary-columns=calls,name",
                        "--trace=%desc,%network",
                        "--output=" + summary,
                        "--attach=" + String.join(",", loops))
                .start();
        try (BufferedReader said = strace.errorReader(UTF_8)) {
            for (String _ : loops) {
                String line = said.readLine();
                if (line == null || !line.endsWith("attached")) throw new IOException("strace says: " + line);
            }
            repeat(times, work);
            strace.toHandle().destroy(); // leaves its pipes open, and it writes the summary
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
            String[] words = line.strip().split(" +");
            if (words[0].matches("\\d+") && !words[1].equals("total"))
                calls.put(words[1], Double.parseDouble(words[0]) / times);
        }
        return calls;
    }

    private static List<String> loopsOfTheKernel() throws IOException {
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
