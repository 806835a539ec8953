package org.carrel.launch.inside;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// An app that `carrel inside` has started itself.
record ChildApp(Process process, Thread outputReader, AppProcesses processes) implements SupervisedApp {
    private static final String MARKER = "CARREL_INSIDE";
    /// The `carrel` script changes some variables for this JVM, and saves each under this prefix. The saved value is
    /// `=` followed by the original value, or empty if the variable was not set.
    private static final String SAVED_PREFIX = "CARREL_SAVED_";
    private static final int SIGINT = 2;
    /// How long the other processes may take to finish after the main process has exited.
    private static final Duration REMAINING_PROCESSES_TIMEOUT = Duration.ofSeconds(5);
    /// A daemon that has left the app may keep the output open.
    private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(5);

    static ChildApp start(List<String> command, String session, AppReports reports) throws IOException {
        ProcessEntry self = ProcessEntry.self();
        if (self.ignoresSignal(SIGINT)) resetInterruptSignal();
        // With the shell, a missing program is an ordinary exit with a message in the log.
        List<String> argv = new ArrayList<>(List.of("/bin/sh", "-c", "exec \"$@\"", "carrel"));
        argv.addAll(command);
        ProcessBuilder builder =
                new ProcessBuilder(argv).redirectInput(new File("/dev/null")).redirectErrorStream(true);
        restoreVariables(builder.environment());
        builder.environment().put(MARKER, session);
        Process process = builder.start();

        // The marker finds background processes whose parent has exited. Batch jobs that the user submits inherit
        // the marker too, but they run in another Unix session.
        String marker = String.join("=", MARKER, session);
        AppProcesses processes = new AppProcesses(it -> (it.pid() == process.pid() && it.parent() == self.pid())
                || (it.session() == self.session() && it.start() >= self.start() && it.hasVariable(marker)));
        return new ChildApp(process, InsideTask.start("output", () -> readOutput(process, reports)), processes);
    }

    @Override
    public int awaitExit() throws InterruptedException {
        int status = process.waitFor();
        processes.stop(REMAINING_PROCESSES_TIMEOUT);
        outputReader.join(OUTPUT_TIMEOUT);
        return status;
    }

    private static void readOutput(Process process, AppReports reports) throws IOException, InterruptedException {
        byte[] buffer = new byte[InsideFrame.MAX_CHUNK_BYTES];
        try (InputStream output = process.getInputStream()) {
            for (int count = output.read(buffer); count >= 0; count = output.read(buffer))
                reports.append(buffer, count);
        }
    }

    private static void restoreVariables(Map<String, String> environment) {
        for (var saved : System.getenv().entrySet()) {
            if (!saved.getKey().startsWith(SAVED_PREFIX)) continue;
            environment.remove(saved.getKey());
            String name = saved.getKey().substring(SAVED_PREFIX.length());
            if (saved.getValue().isEmpty()) environment.remove(name);
            else environment.put(name, saved.getValue().substring(1));
        }
    }

    /// A shell starts background commands with SIGINT ignored, and the app would inherit that. A shell cannot undo
    /// it, and `env --default-signal` is missing on older compute nodes.
    @SuppressWarnings("restricted")
    private static void resetInterruptSignal() throws IOException {
        Linker linker = Linker.nativeLinker();
        long defaultAction = 0;
        try {
            linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("signal"),
                            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG))
                    .invokeExact(SIGINT, defaultAction);
        } catch (Throwable e) {
            throw new IOException("could not reset SIGINT: " + e, e);
        }
    }
}
