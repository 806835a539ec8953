package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.base.file.MountPoints;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Container.Volume;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.MemoryUse;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.AppImages;
import org.carrel.launch.Cgroup;
import org.carrel.launch.CgroupMemory;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ContainerSpec;
import org.carrel.launch.ContainerSpec.Mount;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LocalLauncher;
import org.carrel.launch.LocalProcesses;
import org.carrel.launch.MemoryAccounting;
import org.carrel.launch.MemoryControl;
import org.carrel.launch.MemoryRules;
import org.carrel.launch.PortRelay;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.UserHomes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs sessions in containers of the local Docker Engine (docs/adr/0033).
///
/// The session's usual directories, including its socket directory, are mounted at the same paths in the container. The
/// gateway can therefore reach the session's Unix socket, and the container needs no published port.
///
/// The launcher stores no state of its own. It finds its containers by their labels, even after Carrel restarts.
public final class DockerLauncher implements LocalLauncher, LocalProcesses, AppImages, MemoryAccounting {
    static final String NAME = "docker";

    private static final Logger log = LoggerFactory.getLogger(DockerLauncher.class);
    private static final int VERSION = 1;
    private static final String RUNNING = "running";
    private static final String CREATED = "created";
    private static final String DEFAULT_NETWORK = "bridge";
    private static final String NO_NETWORK = "none";
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);
    /// How long the list of containers is cached.
    private static final Duration LIST_CACHE_TTL = Duration.ofMillis(200);

    private static final String ROOTLESS = "this node's container engine is rootless, so it cannot run each"
            + " user's sessions under a separate uid. To use containers, set"
            + " node.docker.socket to the socket of an engine that runs as root";
    /// The first API version in which read-only mounts are recursive. Source: Engine API, "Version history", v1.44.
    private static final Version RECURSIVE_READ_ONLY_VERSION = Version.parse("1.44");

    /// A wrapper script that sets the usual session umask of 007. With this umask, only the session's user and the
    /// gateway can access the session's socket.
    private static final String UMASK_SCRIPT = """
            umask 7; exec {$ARGV[0]} @ARGV; print STDERR "the program $ARGV[0] was not found in the image or is not executable\n"; exit 127""";

    /// A wrapper script for sessions that run under a personal system account. The files of such an account must
    /// not be group-writable, but the gateway needs group access to the session's socket. A detached process
    /// therefore changes the mode of the socket alone.
    private static final String SHARE_SOCKET_SCRIPT = """
            umask 18; my $socket=shift; my $one=fork();
            if(defined $one && !$one){ fork() and exit; for(1..3000){ if(-S $socket){ chmod 0775,$socket; last } select undef,undef,undef,0.2 } exit }
            waitpid $one,0 if $one; exec {$ARGV[0]} @ARGV; print STDERR "the program $ARGV[0] was not found in the image or is not executable\\n"; exit 127""";

    private final ContainerHost host;
    private final DockerApi engine;
    private final EngineProbe probe;
    private final DockerImages images;
    private final ContainerLogs logs;
    private final ContainerCgroups cgroups;
    private final CgroupMemory memory;
    private final ImageUsers users;
    private Optional<HostPerl> perl = Optional.empty();
    private Map<SessionId, String> listed = Map.of();
    /// Whether the engine is unreachable. The flag ensures that an outage is logged only once.
    private volatile boolean isUnreachable;

    private long listedAt = System.nanoTime() - LIST_CACHE_TTL.toNanos();

    /// @param login the credentials file, in the format that `docker login` writes
    public DockerLauncher(ContainerHost host, Optional<Path> login) {
        this.host = host;
        this.engine = new DockerApi(host::engine);
        this.probe = new EngineProbe(engine, PROBE_TIMEOUT);
        this.images = new DockerImages(engine, login);
        this.logs = new ContainerLogs(engine);
        this.cgroups = new ContainerCgroups(engine);
        this.memory = new CgroupMemory(host.cgroupWriter(), true, DockerLauncher::id, it -> cgroups.find(id(it)));
        this.users = new ImageUsers(engine);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean supports(App app) {
        return app.runsInContainer();
    }

    @Override
    public Optional<String> problem(App app) {
        try {
            if (isRootless(probe.version())) return Optional.of(ROOTLESS);
            perl();
            Container container = app.launching().container().orElseThrow();
            return images.problem(container);
        } catch (IOException unavailable) {
            return Optional.of("this node cannot run containers: " + unavailable.getMessage());
        }
    }

    /// Detects a rootless engine. Source: moby, `fillRootlessVersion`.
    private static boolean isRootless(JsonNode version) {
        return version.path("Components").findValuesAsText("Name").contains("rootlesskit");
    }

    @Override
    public Optional<String> contentVersion(App app) {
        return app.launching().container().flatMap(container -> images.idOf(container.image()));
    }

    @Override
    public void prepare(App app, ProgressListener progress) throws LaunchException, InterruptedException {
        images.prepare(app.launching().container().orElseThrow(), progress);
    }

    @Override
    public Handle launch(LaunchSpec spec) throws LaunchException, InterruptedException {
        Container container = spec.options()
                .container()
                .orElseThrow(() -> new LaunchException("the app's settings do not specify a container image"));
        if (!(spec.endpoint() instanceof Endpoint.Unix(var socket))
                || !host.sockets(spec.id()).equals(Path.of(socket).getParent()))
            throw new LaunchException("a container must listen on a socket in " + host.sockets(spec.id()) + ", not on "
                    + spec.endpoint());
        long startNanos = System.nanoTime();
        JsonNode image = images.inspect(container);
        Map<String, String> etcFiles = users.of(image.path("Id").asText(), instanceDirectory());
        Map<String, String> files = new HashMap<>(etcFiles);
        files.putAll(spec.program().files());
        ContainerHost.RunAs runAs =
                host.createDirectories(spec.id(), spec.user(), spec.storage().keepsFiles(), files);
        try {
            ContainerSpec containerSpec =
                    containerSpec(spec, container, image.path("Config"), runAs, socket, etcFiles.keySet());
            String made = "/containers/create?name=" + ContainerSpec.name(spec.id());
            engine.request("POST", made, Optional.of(containerSpec.json()));
            engine.request("POST", containerPath(spec.id()) + "/start", Optional.empty());
            invalidateList();
        } catch (IOException e) {
            // If the container cannot be removed, it may be running. Return its handle, so that the caller can probe or
            // stop it normally.
            if (!discard(spec.id())) return handle(spec.id());
            throw new LaunchException("the container engine could not start the container: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            discard(spec.id());
            throw new LaunchException("the app cannot be started in a container: " + e.getMessage(), e);
        }
        log.info(
                "container started session={} user={} image={} uid={} took_ms={}",
                spec.id(),
                spec.user(),
                container.image(),
                runAs.uid(),
                (System.nanoTime() - startNanos) / 1_000_000);
        return handle(spec.id());
    }

    private static Handle handle(SessionId id) {
        return new Handle(NAME, VERSION, Map.of("session", id.value()));
    }

    /// @param etcFiles the session's files that replace the image's files in `/etc`
    private ContainerSpec containerSpec(
            LaunchSpec spec,
            Container container,
            JsonNode image,
            ContainerHost.RunAs runAs,
            String socket,
            Set<String> etcFiles)
            throws IOException {
        Path own = host.directory(spec.id());
        String temporary = own.resolve("tmp").toString();
        List<Mount> mounts = new ArrayList<>(perl().mounts());
        mounts.add(new Mount(own.toString(), own.toString(), true));
        mounts.add(new Mount(temporary, temporary, false));
        mounts.add(new Mount(
                host.sockets(spec.id()).toString(), host.sockets(spec.id()).toString(), false));
        for (String file : etcFiles) mounts.add(new Mount(own.resolve(file).toString(), "/etc/" + file, true));
        // A visitor's home is the temporary directory, which is already mounted.
        if (!runAs.home().equals(temporary)) mounts.add(new Mount(runAs.home(), runAs.home(), false));
        // An app's downloaded files are in the home of the app's system user, which is already mounted if the session
        // runs as that user.
        if (!spec.program().directory().isEmpty()
                && container.path().isEmpty()
                && !Path.of(spec.program().directory()).startsWith(runAs.home()))
            mounts.add(new Mount(
                    realPath(spec.program().directory()), spec.program().directory(), true));
        for (Volume volume : container.volumes()) {
            Volume users = volume.of(spec.user());
            Mount mount = new Mount(realPath(users.source()), users.target(), users.readOnly());
            if (mount.readOnly()) warnAboutWritableSubmounts(mount);
            mounts.add(mount);
        }
        List<String> entrypoint = new ArrayList<>(perl().command());
        if (spec.options().port().isPresent())
            entrypoint.addAll(PortRelay.script(socket, spec.options().port().getAsInt()));
        else if (runAs.isPersonalAccount()) entrypoint.addAll(List.of("-e", SHARE_SOCKET_SCRIPT, socket));
        else entrypoint.addAll(List.of("-e", UMASK_SCRIPT));
        image.path("Entrypoint").forEach(word -> entrypoint.add(word.asText()));
        List<String> command = new ArrayList<>(spec.program().argv());
        if (command.isEmpty()) image.path("Cmd").forEach(word -> command.add(word.asText()));
        if (command.isEmpty() && image.path("Entrypoint").isEmpty())
            throw new IllegalArgumentException("the image " + container.image()
                    + " has no default command, and the app's settings do not specify a command");
        Map<String, String> labels = new HashMap<>(container.labels());
        labels.putAll(
                spec.options().labels()); // The app must not override the labels that identify the session's user.
        Optional<Cgroup> cap = prepareCap(spec);
        ContainerSpec result = new ContainerSpec(
                spec.id(),
                instanceDirectory(),
                container.image(),
                new ContainerSpec.Program(
                        entrypoint,
                        command,
                        environment(spec, runAs, temporary),
                        // The image's default command runs in the image's working directory.
                        spec.program().argv().isEmpty() ? "" : spec.program().directory()),
                new ContainerSpec.User(runAs.uid(), runAs.gid(), runAs.groups()),
                container.network().orElse(spec.options().port().isPresent() ? NO_NETWORK : DEFAULT_NETWORK),
                mounts,
                new ContainerSpec.Allocation(
                        spec.limits(),
                        spec.options().gpus(),
                        cap.map(Cgroup::engineName).orElse(""),
                        cap.map(it -> MemoryRules.of(spec.limits(), it.isV1())).orElse(MemoryRules.DEFAULT)),
                labels,
                container.skipsHealthCheck());
        return host.hasPrivateTmp() ? ContainerTmp.mount(result, image, temporary) : result;
    }

    private Optional<Cgroup> prepareCap(LaunchSpec spec) throws IOException {
        if (!spec.limits().isCapped()) return Optional.empty();
        Optional<Cgroup> cap = host.cgroupWriter().capGroup(true);
        if (cap.isPresent())
            host.cgroupWriter().prepareCap(spec.id(), spec.limits().capBytes());
        return cap;
    }

    /// Logs a warning if a read-only volume contains nested mounts that the engine leaves writable. Normal file
    /// permissions still apply to those mounts.
    private void warnAboutWritableSubmounts(Mount mount) throws IOException {
        List<String> below = MountPoints.below(mount.source());
        if (below.isEmpty()) return;
        Version version =
                Version.parse(engine.get("/version").path("ApiVersion").asText("1"));
        if (version.compareTo(RECURSIVE_READ_ONLY_VERSION) >= 0) return;
        log.warn(
                "file systems mounted inside a read-only volume are still writable; Docker"
                        + " Engine 25 or later would make them read-only volume={} writable_mounts={}",
                mount.source(),
                below);
    }

    /// Resolves the symbolic links in a mount source. If a link such as `current` later points to a new release of
    /// the app, a running session keeps its original release.
    private static String realPath(String path) {
        try {
            return Path.of(path).toRealPath().toString();
        } catch (IOException unknown) {
            return path; // The engine will report what is wrong with the path.
        }
    }

    private static Map<String, String> environment(LaunchSpec spec, ContainerHost.RunAs runAs, String temporary) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "HOME",
                runAs.home(),
                "USER",
                runAs.name(),
                "LOGNAME",
                runAs.name(),
                "TMPDIR",
                temporary,
                "PERL_BADLANG",
                "0",
                // Deliver signals to all processes of the session.
                "TINI_KILL_PROCESS_GROUP",
                "1"));
        environment.putAll(spec.program().environment());
        return environment;
    }

    private synchronized HostPerl perl() throws IOException {
        if (perl.isEmpty()) perl = Optional.of(HostPerl.ofThisMachine());
        return perl.get();
    }

    /// Returns the parent of all session directories. Several Carrel instances may share a container engine, and
    /// this path identifies the containers of this instance.
    private String instanceDirectory() {
        return String.valueOf(
                host.directory(new SessionId("a".repeat(SessionId.LENGTH))).getParent());
    }

    private static String containerPath(SessionId id) {
        return "/containers/" + ContainerSpec.name(id);
    }

    /// Removes a container that failed to start. Returns false if the container may still exist.
    private boolean discard(SessionId id) {
        try {
            remove(id);
        } catch (IOException e) {
            log.warn("could not remove a container that failed to start session={} cause={}", id, e.toString());
            return false;
        }
        try {
            host.forget(id);
        } catch (IOException e) {
            log.warn(
                    "could not remove the directories of a container that failed to start session={} cause={}",
                    id,
                    e.toString());
        }
        return true;
    }

    private void remove(SessionId id) throws IOException {
        try {
            engine.request("DELETE", containerPath(id) + "?force=1&v=1", Optional.empty());
        } catch (DockerApi.Refused refused) {
            if (refused.status != 404) throw refused;
        } finally {
            invalidateList();
        }
    }

    /// The container sees the replaced file, because the container mounts the whole session directory instead of
    /// individual files.
    @Override
    public void replaceFile(SessionId id, String name, String text) throws IOException {
        host.replaceFile(id, name, text);
    }

    @Override
    public Path directory(SessionId id) {
        return host.directory(id);
    }

    @Override
    public Path sockets(SessionId id) {
        return host.sockets(id);
    }

    /// Copies the container's new output to the log file, and returns the file's path.
    @Override
    public Path log(SessionId id) {
        Path file = host.log(id);
        logs.update(id, file);
        return file;
    }

    /// Reports a workload as alive while the engine is unreachable, because containers can outlive the engine.
    @Override
    public WorkloadStatus status(Handle handle) {
        SessionId id = id(handle);
        try {
            if (isRunning(id)) return new WorkloadStatus.Alive();
            Optional<JsonNode> found = engine.find(containerPath(id) + "/json");
            if (found.isEmpty()) return new WorkloadStatus.Vanished();
            JsonNode state = found.get().path("State");
            // A container that never started also has the exit code 0.
            if (state.path("Status").asText().equals(CREATED)) return new WorkloadStatus.Vanished();
            return state.path("Running").asBoolean()
                    ? new WorkloadStatus.Alive()
                    : new WorkloadStatus.Exited(state.path("ExitCode").asInt());
        } catch (IOException unreachable) {
            if (!isUnreachable)
                log.warn(
                        "the container engine is not responding; Carrel assumes that"
                                + " the sessions in containers are still running cause={}",
                        unreachable.toString());
            isUnreachable = true;
            return new WorkloadStatus.Alive();
        }
    }

    private static SessionId id(Handle handle) {
        if (!handle.launcher().equals(NAME) || handle.version() != VERSION)
            throw new IllegalArgumentException(
                    "this session belongs to the wrong launcher: expected " + NAME + ", but got " + handle.launcher());
        return new SessionId(handle.fields().getOrDefault("session", ""));
    }

    private boolean isRunning(SessionId id) throws IOException {
        return RUNNING.equals(states().get(id));
    }

    /// Returns the engine's state string for each of this instance's containers.
    private synchronized Map<SessionId, String> states() throws IOException {
        if (System.nanoTime() - listedAt < LIST_CACHE_TTL.toNanos()) return listed;
        long asked = System.nanoTime();
        Map<SessionId, String> now = new HashMap<>();
        for (JsonNode one : engine.get(ContainerSpec.LIST_TARGET))
            if (isOurs(one))
                now.put(
                        new SessionId(label(one, ContainerSpec.SESSION_LABEL)),
                        one.path("State").asText());
        listed = now;
        listedAt = asked;
        if (isUnreachable) log.info("container engine is responding again containers={}", now.size());
        isUnreachable = false;
        return now;
    }

    private synchronized void invalidateList() {
        listedAt = System.nanoTime() - LIST_CACHE_TTL.toNanos();
    }

    private boolean isOurs(JsonNode container) {
        return label(container, ContainerSpec.INSTANCE_LABEL).equals(instanceDirectory())
                && SessionId.isWellFormed(label(container, ContainerSpec.SESSION_LABEL));
    }

    private static String label(JsonNode container, String name) {
        return container.path("Labels").path(name).asText();
    }

    /// The result includes containers that were created but never started. Carrel later sees from their status that
    /// they are not running, and removes them.
    @Override
    public List<Found> scan() throws IOException {
        invalidateList();
        try {
            Map<SessionId, String> all = states();
            return all.keySet().stream()
                    .filter(id -> Set.of(RUNNING, CREATED).contains(all.get(id)))
                    .map(id -> new Found(id, handle(id)))
                    .toList();
        } catch (IOException unavailable) {
            log.info("could not list the running containers cause=\"{}\"", unavailable.toString());
            return List.of();
        }
    }

    @Override
    public void signal(Handle handle, Signal signal) throws IOException {
        try {
            engine.request("POST", containerPath(id(handle)) + "/kill?signal=SIG" + signal, Optional.empty());
        } catch (DockerApi.Refused refused) {
            // The statuses 404 and 409 mean that the container has already exited.
            if (refused.status != 404 && refused.status != 409) throw refused;
        } finally {
            invalidateList();
        }
    }

    @Override
    public OptionalLong pid(Handle handle) {
        try {
            long pid = engine.find(containerPath(id(handle)) + "/json")
                    .map(found -> found.path("State").path("Pid").asLong())
                    .orElse(0L);
            return pid > 0 ? OptionalLong.of(pid) : OptionalLong.empty();
        } catch (IOException unknown) {
            return OptionalLong.empty();
        }
    }

    /// The memory usage excludes inactive file cache, which the kernel can reclaim.
    @Override
    public Usage usage(Handle handle) throws IOException {
        JsonNode stats = engine.get(containerPath(id(handle)) + "/stats?stream=false&one-shot=true");
        JsonNode charged = stats.path("memory_stats");
        JsonNode details = charged.path("stats");
        long files = details.path("total_inactive_file")
                .asLong(details.path("inactive_file").asLong());
        return new Usage(
                stats.path("cpu_stats").path("cpu_usage").path("total_usage").asLong(),
                Math.max(0, charged.path("usage").asLong() - files)
                        + memory.memoryUse(handle).map(MemoryUse::swapBytes).orElse(0L),
                stats.path("pids_stats").path("current").asInt(),
                host.runsTerminalCommand(cgroups.pids(id(handle))));
    }

    @Override
    public MemoryCounters memoryCounters(Handle handle) throws IOException {
        return cgroups.counters(id(handle));
    }

    @Override
    public void enforceMemoryLimit(Handle handle) throws IOException {
        memory.enforceLimit(handle);
    }

    @Override
    public void clean(SessionId id, Handle handle) throws IOException {
        if (!id(handle).equals(id))
            throw new IOException(
                    "the stored container reference belongs to session " + id(handle) + ", not to session " + id);
        log(id);
        remove(id);
        host.deleteAllButLog(id);
    }

    @Override
    public void forget(SessionId id) throws IOException {
        invalidateList();
        if (isRunning(id)) throw new IOException("session " + id + " is still running");
        remove(id);
        host.forget(id);
        logs.forget(id);
        cgroups.forget(id);
    }

    /// Containers mount the homes of the host.
    @Override
    public <T> Optional<T> capability(Class<T> type) {
        if (type == MemoryControl.class) return Optional.of(type.cast(memory));
        return type == UserHomes.class ? Optional.of(type.cast(host)) : LocalLauncher.super.capability(type);
    }
}
