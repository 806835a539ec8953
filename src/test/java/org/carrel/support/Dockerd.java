package org.carrel.support;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A real Docker Engine that is private to one test. The engine has its own data directory, socket and network
/// namespace, so that it affects neither other engines nor the machine's firewall. This class requires root.
public final class Dockerd implements AutoCloseable {
    static final String PROGRAM = "/usr/sbin/dockerd";
    static final String REGISTRY_PROGRAM = "/usr/bin/docker-registry";
    static final String BUSYBOX = "/bin/busybox";

    /// A small image that contains only `busybox` and needs no registry.
    public static final String TINY = "tiny:1";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /// The user who may pull from the test registry. `USERS` contains the bcrypt hash of the password "quiet".
    private static final String USER = "reader";

    private static final String USERS = USER + ":$2b$04$hCBpczWKsB74CGMTfzshGO7dV5/nf/DOxG6MvJ31R.dS6OOETG86S";
    private static final String REGISTRY = "127.0.0.1:5000";

    private final Path root;
    private final Process process;
    private Optional<Process> registry = Optional.empty();

    private Dockerd(Path root, Process process) {
        this.root = root;
        this.process = process;
    }

    /// Starts an engine that has the image `TINY`.
    public static Dockerd open() throws Exception {
        return open("");
    }

    /// Starts an engine that remaps container uids to a range of 65,536 other host uids.
    public static Dockerd remapping() throws Exception {
        return open("nobody:nogroup");
    }

    private static Dockerd open(String remap) throws Exception {
        Path root = Files.createTempDirectory("dockerd");
        Files.setAttribute(root, "unix:mode", 0711);
        Dockerd engine = start(root, remap);
        Path image = root.resolve("tiny");
        Files.createDirectories(image.resolve("bin"));
        Files.createDirectories(image.resolve("tmp"));
        Files.copy(Path.of(BUSYBOX), image.resolve("bin/busybox"));
        image.resolve("bin/busybox").toFile().setExecutable(true, false);
        run("/", BUSYBOX, "--install", "-s", image.resolve("bin").toString());
        try (Stream<Path> links = Files.list(image.resolve("bin"))) {
            for (Path link : links.filter(Files::isSymbolicLink).toList()) {
                Files.delete(link);
                Files.createSymbolicLink(link, Path.of("busybox"));
            }
        }
        engine.load(image, TINY, "ENV PATH=/bin");
        return engine;
    }

    /// @param remap the user and group whose subordinate IDs the containers use; the IDs are visible only in the
    ///     engine's mount namespace
    private static Dockerd start(Path root, String remap) throws Exception {
        List<String> command = new ArrayList<>(List.of("/usr/bin/unshare", "--net"));
        if (!remap.isEmpty()) {
            // Another test's useradd replaces both files, which would remove a bind mount.
            Path upper = Files.createDirectories(root.resolve("etc"));
            for (String name : List.of("subuid", "subgid"))
                Files.writeString(upper.resolve(name), "nobody:200000:65536\nnogroup:200000:65536\n");
            String script = "mount -t overlay overlay -o lowerdir=/etc,upperdir=%s,workdir=%s /etc || exit"
                    .formatted(upper, Files.createDirectories(root.resolve("etc-work")));
            command.addAll(List.of("--mount", "/bin/sh", "-c", script + "; exec \"$@\"", "sh"));
        }
        command.addAll(List.of(
                PROGRAM,
                "--userns-remap=" + remap,
                "--data-root",
                root + "/data",
                "--exec-root",
                root + "/exec",
                "--pidfile",
                root + "/pid",
                "--host",
                "unix://" + socketOf(root),
                "--storage-driver",
                "overlay2",
                "--iptables=false",
                "--ip6tables=false",
                "--ip-masq=false",
                "--ip-forward=false",
                "--bip",
                "10.97.0.1/24",
                "--shutdown-timeout",
                "3"));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(root.resolve("log").toFile()))
                .start();
        Dockerd engine = new Dockerd(root, process);
        Await.until("dockerd listens, see " + root + "/log", TIMEOUT, engine::isListening);
        return engine;
    }

    private boolean isListening() throws IOException {
        if (!process.isAlive()) throw new AssertionError("dockerd ended: " + Files.readString(root.resolve("log")));
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return channel.connect(UnixDomainSocketAddress.of(socket()));
        } catch (IOException notYet) {
            return false;
        }
    }

    private static Path socketOf(Path root) {
        return root.resolve("s");
    }

    public Path socket() {
        return socketOf(root);
    }

    /// Creates a directory for image or volume contents, which is deleted when the engine is closed.
    public Path directory(String name) throws IOException {
        return Files.createDirectories(root.resolve(name));
    }

    /// Starts a real registry that requires authentication, pushes `TINY` to it, and removes the image from the
    /// engine.
    /// @return the image's name in the registry
    public String startRegistry() throws Exception {
        Path users = Files.writeString(root.resolve("users"), USERS);
        Path settings = Files.writeString(root.resolve("registry.yml"), """
                version: 0.1
                storage: {filesystem: {rootdirectory: %s/registry}}
                http: {addr: "%s"}
                auth: {htpasswd: {realm: test, path: %s}}
                """.formatted(root, REGISTRY, users));
        String network = "--net=/proc/" + process.pid() + "/ns/net";
        run("/", "nsenter", network, "ip", "link", "set", "lo", "up");
        registry = Optional.of(new ProcessBuilder("nsenter", network, REGISTRY_PROGRAM, "serve", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(root.resolve("registry.log").toFile())
                .start());
        Await.until("the registry lets its reader in", TIMEOUT, () -> {
            try {
                docker("--config", root.toString(), "login", "-u", USER, "-p", "quiet", REGISTRY);
                return true;
            } catch (AssertionError notYet) {
                return false;
            }
        });
        String name = REGISTRY + "/" + TINY;
        docker("tag", TINY, name);
        docker("--config", root.toString(), "push", name);
        docker("rmi", TINY, name);
        return name;
    }

    /// Returns the credentials file that `docker login` wrote.
    public Path login() {
        return root.resolve("config.json");
    }

    /// Returns the engine's log.
    public String log() throws IOException {
        return Files.readString(root.resolve("log"));
    }

    /// Imports a directory as an image.
    /// @param changes Dockerfile instructions, such as `CMD ["sh"]`
    public void load(Path directory, String name, String... changes) throws Exception {
        Path archive = root.resolve("image.tar");
        run("/", "tar", "-C", directory.toString(), "-cf", archive.toString(), ".");
        List<String> command = new ArrayList<>(List.of("import"));
        for (String change : changes) command.addAll(List.of("--change", change));
        command.addAll(List.of(archive.toString(), name));
        docker(command.toArray(String[]::new));
        Files.delete(archive);
    }

    /// Builds an image with one of this project's image scripts.
    public void build(String recipe, String name) throws Exception {
        run(
                "/",
                "env",
                "DOCKER_HOST=unix://" + socket(),
                Path.of(recipe).toAbsolutePath().toString(),
                name);
    }

    /// Runs the Docker client against this engine and returns the output.
    public String docker(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("docker", "--host", "unix://" + socket()));
        command.addAll(List.of(arguments));
        return run("/", command.toArray(String[]::new));
    }

    private static String run(String directory, String... command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(Path.of(directory).toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) throw new AssertionError(String.join(" ", command) + ": " + output);
        return output;
    }

    /// Stops the engine and all of its containers, and deletes its data.
    @Override
    public void close() throws Exception {
        if (registry.isPresent()) registry.get().destroyForcibly().waitFor();
        process.destroy();
        if (!process.waitFor(60, TimeUnit.SECONDS)) process.destroyForcibly().waitFor();
        run("/", "rm", "-rf", "--one-file-system", root.toString());
    }
}
