package org.carrel.tools.demo;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Threads;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.server.host.CarrelInstallation;
import org.carrel.server.lifecycle.StartException;

/// Implements `carrel demo --kill-us`. It runs the demo in a child process, and repeatedly kills that process with
/// SIGKILL and restarts it while users are working. It compares snapshots taken before each kill and after each
/// restart, and prints how many sessions and open pages survived.
final class CrashRecoveryDemo {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RECONNECT_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);
    /// The program that detaches the demo's child process from the terminal, so that Ctrl-C reaches only the parent
    /// process. If Ctrl-C interrupted the child during startup, the child would exit without stopping its sessions.
    private static final Path SETSID = Path.of("/usr/bin/setsid");

    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss");

    private final List<String> arguments;
    private final String password;
    private final DemoSessionMonitor monitor;
    private final Duration interval;
    private final Path log;
    private final CountDownLatch stopRequested = new CountDownLatch(1);
    private final CountDownLatch finished = new CountDownLatch(1);
    private final Tally tally = new Tally();

    /// @param arguments the demo's command-line arguments, without the password
    /// @param log the file that receives the output of the restarted processes
    CrashRecoveryDemo(List<String> arguments, ServerAddress address, String password, Duration interval, Path log) {
        this.arguments = arguments;
        this.password = password;
        this.monitor = new DemoSessionMonitor(address, password);
        this.interval = interval;
        this.log = log;
    }

    /// Runs until this process receives SIGTERM or SIGINT, and then stops the demo and its sessions.
    int run() throws IOException, StartException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            stopRequested.countDown();
            // Wait for the cleanup, because the JVM exits as soon as its shutdown hooks return.
            Threads.runUntilInterrupted(finished::await);
        }));
        System.out.println("carrel: to test crash recovery, Carrel will be killed with SIGKILL and restarted every "
                + interval.toSeconds() + " seconds while the demo runs. The output of the restarted processes goes to "
                + log);
        Process demo = start(Redirect.INHERIT);
        try {
            awaitReady(demo, "see the messages above");
            while (!stopRequested.await(interval.toMillis(), TimeUnit.MILLISECONDS)) demo = killAndRestart(demo);
        } finally {
            stop(demo);
            System.out.println("carrel: " + tally);
            finished.countDown();
        }
        return 0;
    }

    private Process killAndRestart(Process demo) throws IOException, StartException, InterruptedException {
        DemoSessionMonitor.Snapshot before = monitor.snapshot();
        demo.destroyForcibly().waitFor();
        long startedAt = System.nanoTime();
        Process next = start(Redirect.appendTo(log.toFile()));
        try {
            awaitReady(next, "see " + log);
            Duration downtime = Duration.ofNanos(System.nanoTime() - startedAt);
            DemoSessionMonitor.Snapshot after = monitor.awaitPages(before.pages(), RECONNECT_TIMEOUT);
            DemoSessionMonitor.Survival survived = DemoSessionMonitor.compare(before, after);
            tally.add(downtime, survived);
            System.out.printf(
                    "%s  killed process %d with -9 · restarted as process %d in %.1f s · %s%n",
                    LocalTime.now().format(TIME_FORMAT),
                    demo.pid(),
                    next.pid(),
                    downtime.toMillis() / 1000.0,
                    survived);
            return next;
        } catch (IOException | StartException | InterruptedException | RuntimeException broken) {
            stop(next);
            throw broken;
        }
    }

    private Process start(Redirect output) throws IOException {
        List<String> command = new ArrayList<>();
        if (Files.isExecutable(SETSID)) command.add(SETSID.toString());
        command.add(CarrelInstallation.java().toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), CarrelInstallation.MAIN));
        command.addAll(arguments);
        command.addAll(List.of("--password", "-"));
        return ChildProgram.of(command)
                .input(password + "\n")
                .output(output)
                .errors(output)
                .start();
    }

    private void awaitReady(Process demo, String hint) throws IOException, StartException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (!monitor.isReady()) {
            if (!demo.isAlive())
                throw new StartException("the demo exited with status " + demo.exitValue() + "; " + hint);
            if (System.nanoTime() > deadline)
                throw new StartException(
                        "the demo was not ready after " + START_TIMEOUT.toSeconds() + " seconds; " + hint);
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    /// Stops the demo process. The process stops its sessions only if it has finished starting.
    private static void stop(Process demo) throws InterruptedException {
        demo.destroy();
        if (!demo.waitFor(SHUTDOWN_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) demo.destroyForcibly();
    }

    /// The downtime and survival statistics for all the times that the demo process was killed.
    private static final class Tally {
        private final List<Duration> downtimes = new ArrayList<>();
        private int sessions;
        private int sessionsKept;
        private int pages;
        private int pagesReconnected;

        void add(Duration took, DemoSessionMonitor.Survival survived) {
            downtimes.add(took);
            sessions += survived.sessions();
            sessionsKept += survived.sessionsKept();
            pages += survived.pages();
            pagesReconnected += survived.pagesReconnected();
        }

        @Override
        public String toString() {
            Optional<Duration> median =
                    downtimes.stream().sorted().skip(downtimes.size() / 2).findFirst();
            return "killed " + downtimes.size() + " times"
                    + median.map(it -> ", median restart time " + String.format("%.1f", it.toMillis() / 1000.0) + " s")
                            .orElse("")
                    + "; sessions that survived: " + sessionsKept + " of " + sessions
                    + "; open pages that reconnected: " + pagesReconnected + " of " + pages;
        }
    }
}
