package org.carrel.launch.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.carrel.base.LoopGuard;
import org.carrel.base.Threads;
import org.carrel.base.child.ChildProgram;
import org.carrel.launch.protocol.StarterLoopReport;
import org.carrel.launch.protocol.StarterMessages.Configuration;
import org.carrel.launch.protocol.StarterWire;
import org.carrel.launch.root.StarterCommand;
import org.carrel.launch.root.host.Directories;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Launches and stops the privileged starter, a child process that keeps root privileges. Carrel must launch the
/// starter before dropping its own privileges. Closing this object stops the starter, but not the users' sessions.
///
/// The starter is detached from the terminal, so that Ctrl-C does not kill it while Carrel is still stopping sessions.
/// If the starter is killed, for example by the OOM killer, it restarts automatically. While the starter has
/// nothing to do, its JVM does not run; see `StarterSleep`.
public final class StarterProcess implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StarterProcess.class);
    /// How long the privileged starter may take to begin listening. The timeout is long, because a small
    /// single-board computer is very busy while it boots.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Process process;
    private Optional<Path> socket = Optional.empty();
    private volatile Optional<StarterSleep> sleep = Optional.empty();

    private StarterProcess(Process process) {
        this.process = process;
    }

    /// Launches the privileged starter and returns immediately, so that both JVMs initialize in parallel. The
    /// starter does nothing until `configure` sends its settings.
    public static StarterProcess start() throws IOException {
        return start(StarterCommand.program(System.getProperty("java.class.path"), StarterCommand.cacheOptions()));
    }

    public static StarterProcess start(ChildProgram command) throws IOException {
        return new StarterProcess(command.start());
    }

    /// Sends the settings to the privileged starter. Call this method once, before dropping root privileges. The
    /// starter ignores later calls.
    /// @param uids the file that records the users' uids
    /// @param uid the uid that this process will have after dropping root privileges
    /// @param gid the gid that this process will have after dropping root privileges
    public synchronized void configure(Directories directories, Path uids, int uid, int gid) throws IOException {
        Path own = ownSocket(directories.run());
        Configuration configuration = new Configuration(
                directories.sessions().toString(),
                directories.homes().toString(),
                directories.run().toString(),
                uids.toAbsolutePath().toString(),
                own.toString(),
                directories.engine().toAbsolutePath().toString(),
                directories.accounts().accounts(),
                directories.pamService().orElse(""),
                directories.rservers(),
                directories.usesSlurm(),
                directories.hasPrivatePorts(),
                directories.hasPrivateTmp(),
                directories.extraUids().map(Object::toString).orElse(""),
                uid,
                gid);
        try {
            StarterWire.set(process.getOutputStream(), configuration);
        } catch (IOException exited) {
            log.warn("privileged starter exited before it received its settings reason={}", exited.toString());
        }
        socket = Optional.of(own);
    }

    /// Returns the socket path for this Carrel process's starter. The path includes the pid, because the old and
    /// the new process each have a starter during a hot restart. Also deletes the sockets of Carrel processes that
    /// have exited.
    private static Path ownSocket(Path run) throws IOException {
        if (Files.isDirectory(run))
            try (DirectoryStream<Path> sockets =
                    Files.newDirectoryStream(run, StarterCommand.SOCKET_PREFIX + "*.sock")) {
                for (Path socket : sockets) if (!StarterCommand.hasLiveOwner(socket)) Files.deleteIfExists(socket);
            }
        return run.resolve(
                StarterCommand.SOCKET_PREFIX + ProcessHandle.current().pid() + ".sock");
    }

    private void awaitListening(StarterState state) throws IOException {
        long started = System.nanoTime();
        Thread deadline = Thread.ofVirtual().start(Threads.untilInterrupted(() -> {
            if (!process.waitFor(START_TIMEOUT)) process.destroyForcibly();
        }));
        BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        Optional<String> line = readLine(output);
        while (line.isPresent()
                && !line.get().equals(StarterCommand.LISTENING)
                && !line.get().startsWith(StarterCommand.FAILED)) {
            System.err.println(line.get());
            line = readLine(output);
        }
        deadline.interrupt();
        if (line.isEmpty()) {
            boolean isLate = System.nanoTime() - started >= START_TIMEOUT.toNanos();
            throw new IOException("the privileged starter "
                    + (isLate ? "did not start within " + START_TIMEOUT.toSeconds() + " s" : "exited while starting")
                    + "; see its output earlier in the log");
        }
        if (line.get().startsWith(StarterCommand.FAILED)) throw new IOException(line.get());
        // Reading a pipe would occupy the carrier of a virtual thread.
        Threads.startDaemon("starter-output", () -> forwardOutput(output, state));
    }

    private static void forwardOutput(BufferedReader output, StarterState state) {
        try (LoopGuard loops = new LoopGuard("privileged starter")) {
            for (Optional<String> line = readLine(output); line.isPresent(); line = readLine(output))
                switch (line.get()) {
                    case StarterCommand.LISTENING -> state.onListening();
                    case StarterCommand.ASLEEP -> {
                        loops.recordSuccess();
                        state.onAsleep();
                    }
                    default -> {
                        if (!StarterLoopReport.apply(line.get(), loops)) System.err.println(line.get());
                    }
                }
        }
        state.onExit();
    }

    /// Reads the next line of the privileged starter's output. Returns empty if the starter has exited, or was
    /// killed for exceeding `START_TIMEOUT`.
    private static Optional<String> readLine(BufferedReader output) {
        try {
            return Optional.ofNullable(output.readLine());
        } catch (IOException closed) {
            return Optional.empty();
        }
    }

    /// Waits until the starter is listening, and returns a launcher that uses it.
    /// @throws IOException if the starter fails to start
    public synchronized ProcessLauncher launcher(Directories directories) throws IOException {
        Path own = socket.orElseThrow(
                () -> new IllegalStateException("the privileged starter has not received its settings yet"));
        if (sleep.isEmpty()) {
            StarterState state = new StarterState(process.getOutputStream());
            awaitListening(state);
            sleep = Optional.of(StarterSleep.start(own, state, directories.homes()));
        }
        return ProcessLauncher.of(
                directories, new StarterClient(own, sleep.get().state()));
    }

    /// Call `launcher` first.
    StarterSleep sleep() {
        return sleep.orElseThrow();
    }

    /// Returns the shell that supervises the starter.
    public ProcessHandle process() {
        return process.toHandle();
    }

    @Override
    public void close() throws IOException {
        close(STOP_TIMEOUT);
    }

    public void close(Duration timeout) throws IOException {
        sleep.ifPresent(StarterSleep::close);
        process.getOutputStream().close();
        try {
            if (!process.waitFor(timeout)) process.destroyForcibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
