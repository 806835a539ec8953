package org.carrel.launch.engine;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.domain.app.App;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;

/// An engine whose jobs are local processes. A job waits until the test runs it, and the test says what the scheduler
/// reports. One instance outlives several launchers, as a scheduler does.
final class LocalProcessEngine implements Engine {
    static final Duration QUEUE_TIMEOUT = Duration.ofHours(1);

    final Map<SessionId, Submission> jobs = new ConcurrentHashMap<>();
    final Map<SessionId, WorkloadStatus> statuses = new ConcurrentHashMap<>();
    final Map<SessionId, List<String>> outputs = new ConcurrentHashMap<>();
    final Set<SessionId> tracked = ConcurrentHashMap.newKeySet();
    final AtomicInteger failedRemovals = new AtomicInteger();
    volatile boolean isDown;
    volatile SubmitHook beforeSubmit = _ -> {};
    private final Path root;
    private final Map<SessionId, Process> processes = new ConcurrentHashMap<>();

    interface SubmitHook {
        void accept(Submission submission) throws LaunchException, InterruptedException;
    }

    LocalProcessEngine(Path root) {
        this.root = root;
    }

    /// Runs the job through the real `carrel` script, with SIGINT ignored as in a shell's background job.
    Process run(SessionId id) throws IOException {
        LaunchSpec spec = jobs.get(id).spec();
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "job"));
        command.addAll(insideCommand(id));
        command.add("--");
        command.addAll(spec.program().argv());
        return run(id, command);
    }

    Process run(SessionId id, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(new File(directory(id)))
                .redirectErrorStream(true)
                .redirectOutput(new File(directory(id), "stderr"));
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("CARREL_JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(jobs.get(id).spec().program().environment());
        Process process = builder.start();
        processes.put(id, process);
        return process;
    }

    List<String> insideCommand(SessionId id) throws IOException {
        return List.of(
                "/bin/sh",
                install().toString(),
                "inside",
                "session",
                "--credentials",
                directory(id) + "/credentials",
                "--directory",
                directory(id));
    }

    /// Creates an installation that has only the classes of `launch/inside`, and no libraries.
    private Path install() throws IOException {
        Path script = root.resolve("carrel");
        if (Files.exists(script)) return script;
        Path jar = Files.createDirectories(root.resolve("program")).resolve("carrel.jar");
        String folder = "org/carrel/launch/inside/";
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (String name : EngineStore.names(Path.of("target/classes", folder))) {
                zip.putNextEntry(new ZipEntry(folder + name));
                Files.copy(Path.of("target/classes", folder, name), zip);
            }
        }
        return Files.copy(Path.of("carrel"), script);
    }

    @Override
    public String name() {
        return "test";
    }

    @Override
    public Optional<String> problem(App app) {
        return Optional.empty();
    }

    @Override
    public String directory(SessionId id) {
        return root.resolve(id.value()).toString();
    }

    @Override
    public Duration queueTimeout() {
        return QUEUE_TIMEOUT;
    }

    @Override
    public void submit(Submission submission) throws LaunchException, InterruptedException {
        beforeSubmit.accept(submission);
        try {
            Files.createDirectories(Path.of(submission.directory(), "run"));
            Files.writeString(Path.of(submission.directory(), "credentials"), submission.credentials());
            for (var file : submission.spec().program().files().entrySet())
                Files.writeString(Path.of(submission.directory(), file.getKey()), file.getValue());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        tracked.add(submission.spec().id());
        jobs.put(submission.spec().id(), submission);
    }

    @Override
    public void track(SessionId id, Owner user, Instant submittedAt) {
        tracked.add(id);
    }

    @Override
    public Optional<WorkloadStatus> status(SessionId id) {
        return isDown || !tracked.contains(id) ? Optional.empty() : Optional.ofNullable(statuses.get(id));
    }

    @Override
    public List<String> output(SessionId id, int lines) {
        return isDown ? List.of() : outputs.getOrDefault(id, List.of());
    }

    @Override
    public Set<SessionId> list() {
        return isDown ? Set.of() : Set.copyOf(jobs.keySet());
    }

    @Override
    public void remove(SessionId id) throws IOException {
        if (isDown) {
            failedRemovals.incrementAndGet();
            throw new IOException("the scheduler is down");
        }
        Optional.ofNullable(processes.get(id)).ifPresent(Process::destroy);
        outputs.remove(id);
        tracked.remove(id);
        jobs.remove(id);
    }

    @Override
    public List<Alert> activeAlerts() {
        return isDown
                ? List.of(AlertType.error("engine.down", "the scheduler is down", "start it")
                        .with())
                : List.of();
    }

    @Override
    public void close() {
        for (Process process : processes.values()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        }
    }
}
