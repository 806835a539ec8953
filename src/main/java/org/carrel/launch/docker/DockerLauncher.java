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
import org.carrel.domain.app.App;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Container.Volume;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.Boxes;
import org.carrel.launch.Contained;
import org.carrel.launch.Contained.Mount;
import org.carrel.launch.EngineGate;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.PortRelay;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sessions in containers of this machine's Docker Engine (docs/adr/0033). A session's directories are those of every
/// session, seen inside under the same paths; so it listens on its socket as a process would, and no port is published.
/// The engine's list of containers with our labels is the only record: it outlives this program.
public final class DockerLauncher implements Launcher {
    static final String NAME = "docker";

    private static final Logger log = LoggerFactory.getLogger(DockerLauncher.class);
    private static final int VERSION = 1;
    private static final String RUNNING = "running";
    private static final String CREATED = "created";
    private static final String USUAL_NETWORK = "bridge";
    private static final String NO_NETWORK = "none";
    /// of what the engine said about which containers run
    private static final Duration LIST_AGE = Duration.ofMillis(200);

    private static final String ROOTLESS = "this node's container engine is rootless, so it cannot run each"
            + " user's sessions under a separate uid. To use containers, set"
            + " node.docker.socket to the socket of an engine that runs as root";
    /// From here on what is mounted below a read-only mount is read-only too.
    /// Source: Engine API, "Version history", v1.44
    private static final Version ALL_BELOW = Version.parse("1.44");

    /// 007, as for every session: the socket is for its user and the gateway.
    private static final String UMASK = """
            umask 7; exec {$ARGV[0]} @ARGV; print STDERR "the program $ARGV[0] was not found in the image or is not executable\n"; exit 127""";

    /// For an account of the machine, whose files a group may not share: the socket alone is opened to the gateway, by
    /// a
    /// process that is nobody's child.
    private static final String OPENED = """
            umask 18; my $socket=shift; my $one=fork();
            if(defined $one && !$one){ fork() and exit; for(1..3000){ if(-S $socket){ chmod 0775,$socket; last } select undef,undef,undef,0.2 } exit }
            waitpid $one,0 if $one; exec {$ARGV[0]} @ARGV; print STDERR "the program $ARGV[0] was not found in the image or is not executable\\n"; exit 127""";

    private final Boxes boxes;
    private final DockerApi engine;
    private final Images images;
    private final ContainerLogs logs;
    private final ImageUsers users;
    private Optional<Perl> perl = Optional.empty();
    private Map<SessionId, String> listed = Map.of();
    /// so that it is told of once
    private volatile boolean isSilent;

    private long listedAt = System.nanoTime() - LIST_AGE.toNanos();

    /// @param login a file as `docker login` writes it
    public DockerLauncher(Boxes boxes, Optional<Path> login) {
        this.boxes = boxes;
        this.engine = new DockerApi(boxes::engine);
        this.images = new Images(engine, login);
        this.logs = new ContainerLogs(engine);
        this.users = new ImageUsers(engine);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean takes(App app) {
        return app.isContained();
    }

    @Override
    public Optional<String> obstacle(App app) {
        try {
            if (isRootless(engine.get("/version"))) return Optional.of(ROOTLESS);
            perl();
            Container container = app.launching().container().orElseThrow();
            return images.obstacle(container);
        } catch (IOException without) {
            return Optional.of("this node cannot run containers: " + without.getMessage());
        }
    }

    /// Source: moby, `fillRootlessVersion`
    private static boolean isRootless(JsonNode version) {
        return version.path("Components").findValuesAsText("Name").contains("rootlesskit");
    }

    @Override
    public Optional<String> edition(App app) {
        return app.launching().container().flatMap(container -> images.idOf(container.image()));
    }

    @Override
    public void awaitHome(Owner user) throws LaunchException, InterruptedException {
        boxes.awaitHome(user);
    }

    @Override
    public void prepare(App app, Fetched told) throws LaunchException, InterruptedException {
        images.prepare(app.launching().container().orElseThrow(), told);
    }

    @Override
    public Handle launch(LaunchSpec spec) throws LaunchException, InterruptedException {
        Container container = spec.container()
                .orElseThrow(() -> new LaunchException("the app's settings do not specify a container image"));
        if (!(spec.endpoint() instanceof Endpoint.Unix(var socket))
                || !boxes.sockets(spec.id()).equals(Path.of(socket).getParent()))
            throw new LaunchException("a container must listen on a socket in " + boxes.sockets(spec.id()) + ", not on "
                    + spec.endpoint());
        long began = System.nanoTime();
        JsonNode image = images.present(container);
        Map<String, String> named = users.of(image.path("Id").asText(), mark());
        Map<String, String> files = new HashMap<>(named);
        files.putAll(spec.files());
        Boxes.Box box = boxes.make(spec.id(), spec.user(), spec.keepsFiles(), files);
        try {
            Contained contained = contained(spec, container, image.path("Config"), box, socket, named.keySet());
            String made = "/containers/create?name=" + Contained.name(spec.id());
            engine.ask("POST", made, Optional.of(contained.json()));
            engine.ask("POST", container(spec.id()) + "/start", Optional.empty());
            forgetList();
        } catch (IOException e) {
            // it may run: whoever has its handle ends it as any other, or sees it answer after all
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
                box.uid(),
                (System.nanoTime() - began) / 1_000_000);
        return handle(spec.id());
    }

    private static Handle handle(SessionId id) {
        return new Handle(NAME, VERSION, Map.of("session", id.value()));
    }

    /// @param named files of the session that stand for the image's in `/etc`
    private Contained contained(
            LaunchSpec spec, Container container, JsonNode image, Boxes.Box box, String socket, Set<String> named)
            throws IOException {
        Path own = boxes.directory(spec.id());
        String temporary = own.resolve("tmp").toString();
        List<Mount> mounts = new ArrayList<>(perl().mounts());
        mounts.add(new Mount(own.toString(), own.toString(), true));
        mounts.add(new Mount(temporary, temporary, false));
        mounts.add(new Mount(
                boxes.sockets(spec.id()).toString(), boxes.sockets(spec.id()).toString(), false));
        for (String file : named) mounts.add(new Mount(own.resolve(file).toString(), "/etc/" + file, true));
        // a visitor's is the same
        if (!box.home().equals(temporary)) mounts.add(new Mount(box.home(), box.home(), false));
        // files fetched for an app lie in its own user's home, which is there already when it runs as that
        if (!spec.directory().isEmpty() && !Path.of(spec.directory()).startsWith(box.home()))
            mounts.add(new Mount(real(spec.directory()), spec.directory(), true));
        for (Volume volume : container.volumes()) {
            Volume users = volume.of(spec.user());
            Mount mount = new Mount(real(users.source()), users.target(), users.readOnly());
            if (mount.readOnly()) tellWhatStaysOpen(mount);
            mounts.add(mount);
        }
        List<String> entrypoint = new ArrayList<>(perl().command());
        if (spec.port().isPresent())
            entrypoint.addAll(PortRelay.script(socket, spec.port().getAsInt()));
        else if (box.isPersons()) entrypoint.addAll(List.of("-e", OPENED, socket));
        else entrypoint.addAll(List.of("-e", UMASK));
        image.path("Entrypoint").forEach(word -> entrypoint.add(word.asText()));
        List<String> command = new ArrayList<>(spec.argv());
        if (command.isEmpty()) image.path("Cmd").forEach(word -> command.add(word.asText()));
        if (command.isEmpty() && image.path("Entrypoint").isEmpty())
            throw new IllegalArgumentException("the image " + container.image()
                    + " has no default command, and the app's settings do not specify a command");
        Map<String, String> labels = new HashMap<>(container.labels());
        labels.putAll(spec.labels()); // who a session is for is not the app's to say
        return new Contained(
                spec.id(),
                mark(),
                container.image(),
                entrypoint,
                command,
                environment(spec, box, temporary),
                box.uid(),
                box.gid(),
                box.groups(),
                spec.argv().isEmpty() ? "" : spec.directory(), // the image's own command begins where that says
                container.network().orElse(spec.port().isPresent() ? NO_NETWORK : USUAL_NETWORK),
                mounts,
                spec.limits(),
                labels,
                spec.gpus());
    }

    /// Within the user's own rights, as everywhere on the machine.
    private void tellWhatStaysOpen(Mount mount) throws IOException {
        List<String> below = MountPoints.below(mount.source());
        if (below.isEmpty()) return;
        Version version =
                Version.parse(engine.get("/version").path("ApiVersion").asText("1"));
        if (version.compareTo(ALL_BELOW) >= 0) return;
        log.warn(
                "file systems mounted inside a read-only volume are still writable; Docker"
                        + " Engine 25 or later would make them read-only volume={} writable_mounts={}",
                mount.source(),
                below);
    }

    /// Where a link leads now, as `current` to the newest of several releases: a session keeps the one it began with.
    private static String real(String path) {
        try {
            return Path.of(path).toRealPath().toString();
        } catch (IOException unknown) {
            return path; // the engine says what is wrong with it
        }
    }

    private static Map<String, String> environment(LaunchSpec spec, Boxes.Box box, String temporary) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "HOME",
                box.home(),
                "USER",
                box.name(),
                "LOGNAME",
                box.name(),
                "TMPDIR",
                temporary,
                "PERL_BADLANG",
                "0",
                // a signal is for all of a session
                "TINI_KILL_PROCESS_GROUP",
                "1"));
        environment.putAll(spec.environment());
        return environment;
    }

    private synchronized Perl perl() throws IOException {
        if (perl.isEmpty()) perl = Optional.of(Perl.ofThisMachine());
        return perl.get();
    }

    /// Several Carrels may share an engine.
    private String mark() {
        return String.valueOf(
                boxes.directory(new SessionId("a".repeat(SessionId.LENGTH))).getParent());
    }

    private static String container(SessionId id) {
        return "/containers/" + Contained.name(id);
    }

    /// @return false while there may be a container
    private boolean discard(SessionId id) {
        try {
            remove(id);
        } catch (IOException e) {
            log.warn("could not remove a container that failed to start session={} cause={}", id, e.toString());
            return false;
        }
        try {
            boxes.forget(id);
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
            engine.ask("DELETE", container(id) + "?force=1&v=1", Optional.empty());
        } catch (DockerApi.Refused refused) {
            if (refused.status != 404) throw refused;
        } finally {
            forgetList();
        }
    }

    /// In the container too: it has the directory, not the file.
    @Override
    public void replaceFile(SessionId id, String name, String text) throws IOException {
        boxes.replaceFile(id, name, text);
    }

    @Override
    public Path directory(SessionId id) {
        return boxes.directory(id);
    }

    /// Brought up to date first: the engine keeps it meanwhile.
    @Override
    public Path log(SessionId id) {
        Path file = boxes.log(id);
        logs.bringUpToDate(id, file);
        return file;
    }

    @Override
    public String isolation() {
        return "each session runs in its own container, as the user who owns the session";
    }

    /// While the engine is silent nothing is known to have ended, and containers may outlive it.
    @Override
    public Life look(Handle handle) {
        SessionId id = id(handle);
        try {
            if (isRunning(id)) return new Life.Alive();
            Optional<JsonNode> found = engine.find(container(id) + "/json");
            if (found.isEmpty()) return new Life.Vanished();
            JsonNode state = found.get().path("State");
            return state.path("Running").asBoolean()
                    ? new Life.Alive()
                    : new Life.Exited(state.path("ExitCode").asInt());
        } catch (IOException silent) {
            if (!isSilent)
                log.warn(
                        "the container engine is not responding; Carrel assumes that"
                                + " the sessions in containers are still running cause={}",
                        silent.toString());
            isSilent = true;
            return new Life.Alive();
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

    /// In the engine's words, of all that are ours.
    private synchronized Map<SessionId, String> states() throws IOException {
        if (System.nanoTime() - listedAt < LIST_AGE.toNanos()) return listed;
        long asked = System.nanoTime();
        Map<SessionId, String> now = new HashMap<>();
        for (JsonNode one : engine.get(EngineGate.LIST))
            if (isOurs(one)) now.put(id(one), one.path("State").asText());
        listed = now;
        listedAt = asked;
        if (isSilent) log.info("container engine is responding again containers={}", now.size());
        isSilent = false;
        return now;
    }

    private synchronized void forgetList() {
        listedAt = System.nanoTime() - LIST_AGE.toNanos();
    }

    private boolean isOurs(JsonNode container) {
        return container.path("Labels").path(Contained.BOXES).asText().equals(mark())
                && SessionId.isWellFormed(
                        container.path("Labels").path(Contained.SESSION).asText());
    }

    private static SessionId id(JsonNode container) {
        return new SessionId(container.path("Labels").path(Contained.SESSION).asText());
    }

    /// Also those whose start was broken off: they are known to have ended, and removed, once they have a handle.
    @Override
    public List<Found> scan() throws IOException {
        forgetList();
        try {
            Map<SessionId, String> all = states();
            return all.keySet().stream()
                    .filter(id -> Set.of(RUNNING, CREATED).contains(all.get(id)))
                    .map(id -> new Found(id, handle(id)))
                    .toList();
        } catch (IOException without) {
            log.info("could not list the running containers cause=\"{}\"", without.toString());
            return List.of();
        }
    }

    @Override
    public void signal(Handle handle, Signal signal) throws IOException {
        try {
            engine.ask("POST", container(id(handle)) + "/kill?signal=SIG" + signal, Optional.empty());
        } catch (DockerApi.Refused refused) {
            if (refused.status != 404 && refused.status != 409) throw refused; // gone already
        } finally {
            forgetList();
        }
    }

    @Override
    public OptionalLong pid(Handle handle) {
        try {
            long pid = engine.find(container(id(handle)) + "/json")
                    .map(found -> found.path("State").path("Pid").asLong())
                    .orElse(0L);
            return pid > 0 ? OptionalLong.of(pid) : OptionalLong.empty();
        } catch (IOException unknown) {
            return OptionalLong.empty();
        }
    }

    /// Memory without the files it has read, which the kernel takes back when it needs to.
    @Override
    public Usage usage(Handle handle) throws IOException {
        JsonNode stats = engine.get(container(id(handle)) + "/stats?stream=false&one-shot=true");
        JsonNode memory = stats.path("memory_stats");
        JsonNode details = memory.path("stats");
        long files = details.path("total_inactive_file")
                .asLong(details.path("inactive_file").asLong());
        return new Usage(
                stats.path("cpu_stats").path("cpu_usage").path("total_usage").asLong(),
                Math.max(0, memory.path("usage").asLong() - files),
                stats.path("pids_stats").path("current").asInt());
    }

    @Override
    public void clean(SessionId id, Handle handle) throws IOException {
        if (!id(handle).equals(id))
            throw new IOException(
                    "the stored container reference belongs to session " + id(handle) + ", not to session " + id);
        log(id);
        remove(id);
        boxes.empty(id);
    }

    @Override
    public void forget(SessionId id) throws IOException {
        forgetList();
        if (isRunning(id)) throw new IOException("session " + id + " is still running");
        remove(id);
        boxes.forget(id);
        logs.forget(id);
    }

    @Override
    public void close() {}
}
