package org.carrel.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.client.ProxyVariables;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one-off background workloads that are not sessions. A workload runs until it exits or is closed. Each running
/// workload has a marker file, so that Carrel can stop and remove leftover workloads after a restart.
public final class BackgroundWorkloads {
    /// The startup file that marks a workload that outlives Carrel; see [#startResumable].
    public static final String RESUMABLE_FILE = "resumable";
    /// The startup file that marks a frequent workload, whose start is logged only at the debug level.
    public static final String QUIET_FILE = "quiet";

    private static final Logger log = LoggerFactory.getLogger(BackgroundWorkloads.class);

    private final LocalLauncher launcher;
    private final Path markerDirectory;

    private BackgroundWorkloads(LocalLauncher launcher, Path markerDirectory) {
        this.launcher = launcher;
        this.markerDirectory = markerDirectory;
    }

    /// Opens the runner and removes leftover workloads. Call this method before the agent starts, because the agent
    /// would treat them as unknown sessions.
    /// @param markerDirectory the directory for the marker files of running workloads, which is created if missing
    public static BackgroundWorkloads open(LocalLauncher launcher, Path markerDirectory) throws IOException {
        BackgroundWorkloads workloads = new BackgroundWorkloads(launcher, Files.createDirectories(markerDirectory));
        workloads.removeLeftovers();
        return workloads;
    }

    private void removeLeftovers() throws IOException {
        List<Path> left;
        try (Stream<Path> all = Files.list(markerDirectory)) {
            left = all.toList();
        }
        if (left.isEmpty()) return;
        Map<SessionId, Handle> running = new HashMap<>();
        for (Launcher.Found found : launcher.scan()) running.put(found.id(), found.handle());
        for (Path marker : left) {
            SessionId id = new SessionId(marker.getFileName().toString());
            log.info("stopping a background job left over from the previous run of Carrel session={}", id);
            end(id, Optional.ofNullable(running.get(id)));
        }
    }

    /// @param spec creates the launch specification from a new ID and an endpoint. The workload does not have to
    ///     listen on the endpoint.
    public RunningWorkload start(BiFunction<SessionId, Endpoint, LaunchSpec> spec)
            throws IOException, LaunchException, InterruptedException {
        SessionId id = SessionId.of(RandomBytes.next(10));
        Files.createFile(markerDirectory.resolve(id.value()));
        try {
            return new RunningWorkload(id, launcher.launch(spec.apply(id, launcher.socket(id))));
        } catch (LaunchException | InterruptedException | RuntimeException failed) {
            endOrWarn(id, Optional.empty());
            throw failed;
        }
    }

    /// Starts a workload that is not stopped after a restart. The caller must store the ID first, and call [#remove]
    /// eventually.
    /// @param spec must contain [#RESUMABLE_FILE], so that the agent does not report an unknown session
    public Handle startResumable(LaunchSpec spec) throws LaunchException, InterruptedException {
        return launcher.launch(spec);
    }

    public RunningWorkload resume(SessionId id, Handle handle) {
        return new RunningWorkload(id, handle);
    }

    /// Kills a resumable workload, and deletes its files.
    /// @param handle empty if Carrel could not record it
    public void remove(SessionId id, Optional<Handle> handle) throws IOException {
        end(
                id,
                handle.isPresent()
                        ? handle
                        : launcher.scan().stream()
                                .filter(it -> it.id().equals(id))
                                .map(Launcher.Found::handle)
                                .findFirst());
    }

    public void removeResumableExcept(Set<SessionId> kept) throws IOException {
        for (Launcher.Found found : launcher.scan())
            if (!kept.contains(found.id()) && isResumable(launcher, found.id()))
                end(found.id(), Optional.of(found.handle()));
    }

    public static boolean isResumable(Launcher launcher, SessionId id) {
        return launcher instanceof LocalLauncher local && local.hasFile(id, RESUMABLE_FILE);
    }

    /// Returns the HTTP proxy variables, such as `https_proxy`, to pass to a workload. A workload runs untrusted
    /// code, so variables that contain a password are omitted.
    public static Map<String, String> proxies(Map<String, String> environment) {
        ProxyVariables all = ProxyVariables.of(environment);
        ProxyVariables open = all.withoutPasswords();
        if (!open.equals(all))
            log.warn("app files are downloaded without the HTTP proxy, because other"
                    + " users' code could read the password in the proxy URL next=\"in"
                    + " the app's env setting, set a proxy URL that has no password\"");
        return open.values();
    }

    private void endOrWarn(SessionId id, Optional<Handle> handle) {
        // Clear the interrupt flag. Otherwise the channel to the privileged starter would close before the cleanup
        // request is sent.
        boolean wasInterrupted = Thread.interrupted();
        try {
            end(id, handle);
        } catch (IOException left) {
            log.warn("could not clean up after a background job session={} cause=\"{}\"", id, left.toString());
        } finally {
            if (wasInterrupted) Thread.currentThread().interrupt();
        }
    }

    private void end(SessionId id, Optional<Handle> handle) throws IOException {
        // Cleaning also kills all child processes.
        if (handle.isPresent()) launcher.clean(id, handle.get());
        launcher.forget(id);
        Files.deleteIfExists(markerDirectory.resolve(id.value()));
    }

    /// A running background workload. Closing it kills all its processes and deletes its files and its log.
    public final class RunningWorkload implements AutoCloseable {
        private final SessionId id;
        private final Handle handle;

        private RunningWorkload(SessionId id, Handle handle) {
            this.id = id;
            this.handle = handle;
        }

        public Launcher.WorkloadStatus status() {
            return launcher.status(handle);
        }

        public Path log() {
            return launcher.log(id);
        }

        /// Returns empty if the workload has no cgroup that accounts for memory.
        public Optional<MemoryUse> memoryUse() throws IOException {
            Optional<MemoryControl> control = launcher.capability(MemoryControl.class);
            return control.isPresent() ? control.get().memoryUse(handle) : Optional.empty();
        }

        public Usage usage() throws IOException {
            return launcher.usage(handle);
        }

        @Override
        public void close() {
            endOrWarn(id, Optional.of(handle));
        }
    }
}
