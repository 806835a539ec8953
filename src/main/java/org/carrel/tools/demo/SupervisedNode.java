package org.carrel.tools.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.carrel.base.Threads;
import org.carrel.base.child.ChildProgram;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The process of one further demo node. A node must start as root, but the first node drops root privileges. Each
/// node therefore runs under `supervisor.sh`, which can start it again (ADR 132).
///
/// Signals go to the node directly, because all nodes run as the same user once they have started.
final class SupervisedNode {
    private static final Logger log = LoggerFactory.getLogger(SupervisedNode.class);
    /// The supervisor is started with setsid, so that Ctrl-C reaches only the first node.
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    /// A process that was ended by a signal exits with this status plus the signal's number.
    private static final int SIGNALED = 128;

    private static final int KILLED = SIGNALED + 9;

    /// One run of the node's command.
    /// @param process empty if the process was gone before it could be looked up
    private record Run(CompletableFuture<Optional<ProcessHandle>> process, CompletableFuture<Integer> status) {
        Run() {
            this(new CompletableFuture<>(), new CompletableFuture<>());
        }

        void end(int exitStatus) {
            process.complete(Optional.empty());
            status.complete(exitStatus);
        }
    }

    private final DemoNode node;
    private final Path logFile;
    private final Process supervisor;
    private volatile Run latest = new Run();

    private SupervisedNode(DemoNode node, Path logFile, Process supervisor) {
        this.node = node;
        this.logFile = logFile;
        this.supervisor = supervisor;
    }

    /// Starts the supervisor with this process's current privileges, and the node under it.
    /// @param command reads the password from its standard input
    static SupervisedNode launch(DemoNode node, List<String> command, String password, Path logFile)
            throws IOException {
        List<String> supervised = new ArrayList<>();
        if (Files.isExecutable(SETSID)) supervised.add(SETSID.toString());
        supervised.addAll(List.of("/bin/sh", "-c", script(), "carrel-demo-supervisor"));
        supervised.addAll(command);
        Files.createDirectories(logFile.getParent());
        Process supervisor = ChildProgram.of(supervised)
                .input(Redirect.PIPE)
                .errors(Redirect.appendTo(logFile.toFile()))
                .start();
        SupervisedNode launched = new SupervisedNode(node, logFile, supervisor);
        // Reading a pipe would occupy the carrier of a virtual thread.
        Threads.startDaemon("demo-" + node.name(), launched::readReports);
        launched.send(password);
        launched.send("start");
        return launched;
    }

    private static String script() throws IOException {
        try (InputStream in = SupervisedNode.class.getResourceAsStream("/tools/demo/supervisor.sh")) {
            if (in == null) throw new IOException("supervisor.sh is missing from the Carrel installation");
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    DemoNode node() {
        return node;
    }

    Path logFile() {
        return logFile;
    }

    boolean isRunning() {
        return !latest.status().isDone();
    }

    /// Returns whether the node is down without having stopped its sessions.
    boolean wasKilled() {
        return latest.status().getNow(0) == KILLED;
    }

    /// Returns the node's process, or empty if the node is not running.
    Optional<ProcessHandle> process() {
        return await(latest.process(), REPORT_TIMEOUT, Optional.empty()).filter(ProcessHandle::isAlive);
    }

    /// Starts the node again. Does nothing if the node is running.
    void restart() throws IOException {
        Run next = new Run();
        synchronized (this) {
            if (isRunning()) return;
            latest = next;
        }
        try {
            send("start");
        } catch (IOException supervisorGone) {
            next.end(0);
            throw supervisorGone;
        }
    }

    /// Sends SIGKILL to the node, and waits until its exit is reported. The node's sessions keep running.
    /// @return false if the node is not running, or has not dropped root privileges yet
    boolean kill() {
        Run run = latest;
        if (!process().map(ProcessHandle::destroyForcibly).orElse(false)) return false;
        await(run.status(), REPORT_TIMEOUT, KILLED);
        return true;
    }

    private static <T> T await(CompletableFuture<T> report, Duration timeout, T afterTimeout) {
        return report.copy()
                .completeOnTimeout(afterTimeout, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /// Sends SIGTERM to the node, which then stops its sessions.
    /// @return false if the node is not running, or has not dropped root privileges yet
    boolean terminate() {
        return process().map(ProcessHandle::destroy).orElse(false);
    }

    /// Makes the node stop its sessions and exit. The sessions of a killed node are still running, and only that node
    /// can stop them, so it is started once more.
    ///
    /// A node that is still starting gets no signal, because it would exit without stopping its sessions. If it
    /// takes longer than `startTimeout`, it stops by itself when it finds that the first node is gone.
    void stopWithSessions(BooleanSupplier isServing, Duration startTimeout, Duration stopTimeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + startTimeout.toNanos();
        boolean mayRestart = true;
        boolean isSignaled = false;
        // The exit of a node that was killed a moment ago may not have been reported yet.
        while (!isSignaled && System.nanoTime() < deadline) {
            if (isRunning()) isSignaled = isServing.getAsBoolean() && terminate();
            else if (mayRestart && wasKilled() && restartToStop()) mayRestart = false;
            else break;
            if (!isSignaled) Thread.sleep(POLL_INTERVAL);
        }
        releaseSupervisor();
        if (isSignaled) await(latest.status(), stopTimeout, 0);
        process()
                .ifPresent(left -> System.out.println(
                        "carrel: node " + node.name() + " has not stopped yet; its process ID is " + left.pid()));
    }

    private boolean restartToStop() {
        System.out.println("carrel: starting node " + node.name() + " once more, so that it can stop its sessions");
        try {
            restart();
            return true;
        } catch (IOException failed) {
            System.out.println("carrel: could not start node " + node.name() + " (" + failed.getMessage()
                    + "). To stop its sessions, start and stop the demo again");
            return false;
        }
    }

    /// Makes the supervisor exit as soon as the node is not running. The end of this process has the same effect.
    void releaseSupervisor() {
        try {
            supervisor.getOutputStream().close();
        } catch (IOException _) {
            // The supervisor has already exited.
        }
    }

    private void send(String line) throws IOException {
        supervisor.getOutputStream().write((line + "\n").getBytes(UTF_8));
        supervisor.getOutputStream().flush();
    }

    private void readReports() {
        try (BufferedReader reports = supervisor.inputReader(UTF_8)) {
            for (String line = reports.readLine(); line != null; line = reports.readLine()) {
                int number = Integer.parseInt(line.substring(line.indexOf(' ') + 1));
                if (line.startsWith("started ")) latest.process().complete(ProcessHandle.of(number));
                else onExit(number);
            }
        } catch (IOException broken) {
            log.warn("could not read from the supervisor of a demo node node={} cause={}", node.name(), broken);
        }
        // A node can outlive a supervisor that was killed.
        Run last = latest;
        last.process()
                .getNow(Optional.empty())
                .ifPresentOrElse(process -> process.onExit().thenRun(() -> last.end(0)), () -> last.end(0));
    }

    /// Reports a node that exited with an error. A node that was stopped, killed or replaced is not reported.
    private void onExit(int status) {
        latest.end(status);
        if (status == 0 || status > SIGNALED) return;
        System.out.println(
                "carrel: node " + node.name() + " exited with status " + status + "; its log is in " + logFile);
        try (Stream<String> lines = Files.lines(logFile)) {
            lines.reduce((_, later) -> later).ifPresent(last -> System.out.println("  " + last));
        } catch (IOException | UncheckedIOException unreadable) {
            log.warn("could not read the log of a demo node file={} cause={}", logFile, unreadable.toString());
        }
    }
}
