package org.carrel.support.tier;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Appends one line for each test class to `costs.tsv` in the directory `carrel.results`. The columns are class,
/// elapsed seconds and CPU seconds. The CPU time includes the child processes that have ended, but not the processes
/// that detached themselves, as sessions do.
public final class CostRecorder implements TestExecutionListener {
    /// The positions of `utime` to `cstime` among the fields that follow the command name; see proc_pid_stat(5).
    private static final int FIRST_CPU_FIELD = 11;

    private static final int LAST_CPU_FIELD = 14;
    private static final double TICKS_PER_SECOND = 100;

    private final Optional<Path> directory =
            Optional.ofNullable(System.getProperty("carrel.results")).map(Path::of);
    private long startNanos;
    private long startTicks;

    @Override
    public void executionStarted(TestIdentifier test) {
        if (topLevelClass(test).isEmpty()) return;
        startNanos = System.nanoTime();
        startTicks = cpuTicks();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        topLevelClass(test).ifPresent(this::record);
    }

    private void record(String className) {
        if (directory.isEmpty()) return;
        String line = String.format(
                Locale.ROOT,
                "%s\t%.1f\t%.1f%n",
                className,
                (System.nanoTime() - startNanos) / 1e9,
                (cpuTicks() - startTicks) / TICKS_PER_SECOND);
        try {
            Files.writeString(
                    directory.get().resolve("costs.tsv"), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static Optional<String> topLevelClass(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof ClassSource type
                        && !type.getJavaClass().isMemberClass()
                ? Optional.of(type.getClassName())
                : Optional.empty();
    }

    private static long cpuTicks() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            long ticks = 0;
            for (int field = FIRST_CPU_FIELD; field <= LAST_CPU_FIELD; field++) ticks += Long.parseLong(fields[field]);
            return ticks;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
