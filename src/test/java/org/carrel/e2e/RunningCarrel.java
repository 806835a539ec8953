package org.carrel.e2e;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.server.SeveralNodes;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.PemFiles;
import org.carrel.support.ProgramJar;
import org.carrel.support.TrustAllTls;

/// Runs Carrel in a separate process, with `carrel demo` or `carrel up` and a temporary directory. Closing this object
/// stops Carrel and its sessions.
public final class RunningCarrel implements AutoCloseable {
    public static final String PASSWORD = "three-quiet-desks";
    /// A hash of `PASSWORD` with minimal cost parameters, so that verifying it is fast.
    private static final String HASH =
            "$argon2id$v=19$m=8,t=1,p=1" + "$YS1zYWx0LWZvci10ZXN0cw$CG+BBDbbgWu2/UPAtmXkjXHzxWI9N77lbMMadFoJOK8";
    /// The content of the users file.
    static final String USERS = "ada:%1$s:\nben:%1$s:\nadmin:%1$s:admin\n".formatted(HASH);

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /// A demo may have to start a killed node before it can stop.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(120);

    private static final Pattern TOOK_OVER = Pattern.compile("(\\d+) took over from (\\d+)");
    private static final ObjectMapper JSON = new ObjectMapper();
    /// All open instances, whose output is included in timeout messages.
    private static final Set<RunningCarrel> OPEN = ConcurrentHashMap.newKeySet();

    private static final int LAST_LINES = 60;
    private static final boolean HAS_EARLIER_RELEASE =
            !System.getProperty("carrel.from", "").isEmpty();

    public final int port;
    private final Path state;
    private final List<String> arguments;
    private final boolean demo;
    private HttpClient client = HttpClient.newHttpClient();
    private String scheme = "http";
    private final Map<String, String> tokens = new ConcurrentHashMap<>();
    /// Environment variables for Carrel, in addition to those of the test process.
    public final Map<String, String> environment = new HashMap<>();
    /// The command that starts Carrel, without Carrel's arguments. If the list is empty, Carrel is started as by
    /// its launch script.
    public List<String> program = List.of();
    /// A prefix for the start and upgrade commands, used to enter a network namespace.
    List<String> commandPrefix = List.of();

    private ProcessHandle process;
    private boolean sharesJvm;

    private RunningCarrel(Path state, int port, boolean demo, List<String> arguments) {
        this.state = state;
        this.port = port;
        this.demo = demo;
        this.arguments = arguments;
        OPEN.add(this);
    }

    /// Starts the demo.
    /// @param extraArguments additional command-line arguments
    static RunningCarrel demo(String... extraArguments) throws Exception {
        return demoAt(FreePort.next(), extraArguments);
    }

    static RunningCarrel demoAt(int port, String... extraArguments) throws Exception {
        RunningCarrel carrel = preparedDemo(port, extraArguments);
        carrel.arguments.add("--verbose");
        carrel.startAgain();
        return carrel;
    }

    /// Starts the demo without `--verbose`, so that the log goes to files and the output is what a new user sees.
    /// @param extraArguments additional command-line arguments
    static RunningCarrel quietDemo(String... extraArguments) throws Exception {
        return quietDemoAt(FreePort.next(), extraArguments);
    }

    static RunningCarrel quietDemoAt(int port, String... extraArguments) throws Exception {
        RunningCarrel carrel = preparedDemo(port, extraArguments);
        carrel.startAgain();
        return carrel;
    }

    static RunningCarrel preparedDemoWithSamples(int port, String... extraArguments) throws Exception {
        RunningCarrel carrel = preparedDemo(port, extraArguments);
        carrel.arguments.remove("--no-samples");
        return carrel;
    }

    static RunningCarrel preparedDemo(int port, String... extraArguments) throws Exception {
        Path directory = newDirectory();
        List<String> arguments =
                new ArrayList<>(List.of("demo", "--port", Integer.toString(port), "--password", PASSWORD));
        arguments.addAll(List.of("--state", directory.toString(), "--no-install", "--no-samples"));
        arguments.addAll(List.of(extraArguments));
        if (!arguments.contains("--nodes")) arguments.addAll(List.of("--nodes", "1"));
        if (!arguments.contains("--rserve-port")) arguments.addAll(List.of("--rserve-port", "0"));
        return new RunningCarrel(directory, port, true, arguments);
    }

    /// Starts `carrel up` with the users ada, ben and admin, and an empty `apps` directory.
    /// @param settings additional lines for `carrel.yaml`
    /// @param extraArguments additional command-line arguments
    public static RunningCarrel up(String settings, String... extraArguments) throws Exception {
        RunningCarrel carrel = prepared(settings, extraArguments);
        carrel.startAgain();
        return carrel;
    }

    /// Sets up an instance in the same way as `up`, but does not start it.
    static RunningCarrel prepared(String settings, String... extraArguments) throws Exception {
        Path directory = newDirectory();
        int port = FreePort.next();
        Path users = Files.writeString(directory.resolve("users"), USERS);
        Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-r-----"));
        Files.createDirectory(directory.resolve("apps"));
        Path file = Files.writeString(
                directory.resolve("carrel.yaml"),
                "listen: 127.0.0.1:" + port + "\nstate-directory: n\nrun-directory: r\nsign-in: {file: users}\n"
                        + settings);
        List<String> arguments = new ArrayList<>(List.of("up", "--config", file.toString()));
        arguments.addAll(List.of(extraArguments));
        return new RunningCarrel(directory, port, false, arguments);
    }

    /// Writes a custom configuration for a test.
    interface SettingsWriter {
        /// Writes `carrel.yaml` and a users file into the directory, which will also contain Carrel's state.
        void write(Path directory, int port) throws Exception;
    }

    /// Starts Carrel with the settings that `writer` creates. Stopping Carrel also stops its sessions.
    static RunningCarrel upWithSettings(SettingsWriter writer) throws Exception {
        Path directory = newDirectory();
        int port = FreePort.next();
        writer.write(directory, port);
        List<String> arguments =
                List.of("up", "--config", directory.resolve("carrel.yaml").toString(), "--end-sessions");
        RunningCarrel carrel = new RunningCarrel(directory, port, false, arguments);
        carrel.startAgain();
        return carrel;
    }

    /// Creates a directory with a short path, because it will contain Unix sockets, whose path length is limited.
    private static Path newDirectory() throws IOException {
        Path directory = Files.createTempDirectory(Path.of("/tmp"), "c");
        // Carrel and its sessions run as separate system users.
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        return directory;
    }

    public Path state() {
        return state;
    }

    /// Returns the apps directory, in which each subdirectory becomes an app.
    Path apps() {
        return demo ? state.resolve("demo/n1/apps") : state.resolve("apps");
    }

    public String portal() {
        return scheme + "://localhost:" + port;
    }

    /// Enables TLS. This method must be called before Carrel is started.
    void enableTls(PemFiles files) throws Exception {
        PemFiles own = files.copy(state);
        for (Path file : List.of(own.certificate(), own.key())) // Carrel drops root privileges.
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        enableTls("tls: {certificate: %s, key: %s}\n".formatted(own.certificate(), own.key()));
    }

    /// Adds settings that enable TLS at the next start or upgrade.
    void enableTls(String settings) throws Exception {
        Files.writeString(state.resolve("carrel.yaml"), settings, StandardOpenOption.APPEND);
        client.close();
        client = HttpClient.newBuilder().sslContext(TrustAllTls.context()).build();
        scheme = "https";
    }

    public Path output() {
        return state.resolve("output");
    }

    public long pid() {
        return process.pid();
    }

    /// Kills only the Carrel process with SIGKILL, so that no shutdown hook runs.
    public void kill9() throws InterruptedException {
        process.destroyForcibly();
        process.onExit().join();
    }

    /// Simulates a power failure by killing Carrel together with its starter and the sessions that it has started.
    void killWithSessions() {
        List<ProcessHandle> all =
                Stream.concat(Stream.of(process), process.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(each -> each.onExit().join());
    }

    /// Replaces the process by running `carrel upgrade`.
    /// @return the command's output, whose last line contains the PID of the new process
    public String upgrade() throws Exception {
        CommandResult done = tryUpgrade();
        if (done.status() != 0) throw new AssertionError("not upgraded: " + done.output() + outputText());
        trackSuccessor(done.output());
        return done.output();
    }

    /// Switches to the process that took over in an upgrade.
    /// @param output the output of the upgrade command
    void trackSuccessor(String output) {
        Matcher took = TOOK_OVER.matcher(output);
        if (!took.find()) throw new AssertionError("nobody took over: " + output);
        process = ProcessHandle.of(Long.parseLong(took.group(1))).orElseThrow();
    }

    /// The result of a command.
    /// @param output the combined standard output and standard error
    public record CommandResult(int status, String output) {}

    CommandResult tryUpgrade() throws Exception {
        return resultOf(startUpgrade());
    }

    /// Tries to upgrade to another version.
    /// @param version the command that runs that version
    CommandResult tryUpgradeTo(List<String> version) throws Exception {
        return resultOf(startUpgrade(version));
    }

    private static CommandResult resultOf(Process command) throws Exception {
        String output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandResult(command.waitFor(), output);
    }

    Process startUpgrade() throws IOException {
        return startUpgrade(ProgramJar.withScript(ProgramJar.cachedCommand()));
    }

    private Process startUpgrade(List<String> version) throws IOException {
        List<String> command = new ArrayList<>(version);
        command.addAll(0, commandPrefix);
        command.addAll(List.of("upgrade", "--state", (demo ? state : state.resolve("n")).toString()));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /// Runs a local Carrel command with this instance's settings and without a token.
    public CommandResult command(String... arguments) throws Exception {
        return commandOf(ProgramJar.cachedCommand(), arguments);
    }

    /// @param version the command that runs a version of Carrel
    public CommandResult commandOf(List<String> version, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(version);
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("CARREL_"));
        builder.environment().put("CARREL_CONFIG", state.resolve("carrel.yaml").toString());
        builder.environment().put("XDG_CONFIG_HOME", state.toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandResult(process.waitFor(), output);
    }

    /// Starts several nodes in one JVM. Stopping any of them stops all.
    static void startTogether(List<RunningCarrel> nodes) throws Exception {
        List<String> command = ProgramJar.testMainCommand(SeveralNodes.class, "-XX:+UseParallelGC", "-Xmx2g");
        for (RunningCarrel node : nodes)
            command.add(node.state.resolve("carrel.yaml").toString());
        ProcessHandle together = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(nodes.getFirst().output().toFile())
                .start()
                .toHandle();
        for (RunningCarrel node : nodes) {
            node.process = together;
            node.sharesJvm = true;
            node.awaitReady(TIMEOUT);
        }
    }

    public void startAgain() throws Exception {
        startAgain(TIMEOUT);
    }

    public void startAgain(Duration timeout) throws Exception {
        process = spawn().toHandle();
        awaitReady(timeout);
    }

    JsonNode get(String user, String path) throws Exception {
        return JSON.readTree(send(user, "GET", path, "").body());
    }

    /// Sends an API request as the given user.
    /// @param body JSON text, or an empty string for no body
    HttpResponse<String> send(String user, String method, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(portal() + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token(user))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!body.isEmpty()) request.header("Content-Type", "application/json");
        return client.send(request.build(), BodyHandlers.ofString());
    }

    /// Returns the lines of an event stream as they arrive. The caller must close the stream.
    Stream<String> follow(String user, String path) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(portal() + path))
                .timeout(TIMEOUT)
                .header("Authorization", "Bearer " + token(user));
        return client.send(request.build(), BodyHandlers.ofLines()).body();
    }

    /// Starts a session and waits until it is ready.
    JsonNode start(String user, String app, String name) throws Exception {
        return ready(user, requestSession(user, "{\"app\":\"" + app + "\",\"name\":\"" + name + "\"}"));
    }

    /// Returns the state of each node by name, as this node sees it.
    Map<String, String> nodeStates() {
        Map<String, String> states = new HashMap<>();
        try {
            for (JsonNode node : get("ada", "/api/v1/nodes").get("items"))
                states.put(node.get("name").asText(), node.get("state").asText());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return states;
    }

    /// Drains a node, and waits until all the given nodes know it.
    static void drain(List<RunningCarrel> nodes, String name) throws Exception {
        HttpResponse<String> response = nodes.getFirst().send("admin", "POST", "/api/v1/nodes/" + name + "/drain", "");
        if (response.statusCode() != 200) throw new AssertionError("drain refused: " + response.body());
        for (RunningCarrel node : nodes)
            await(
                    name + " is draining",
                    () -> "draining".equals(node.nodeStates().get(name)));
    }

    /// Waits until this gateway sees that the node is up and can start the app.
    void awaitApp(String node, String app) throws Exception {
        Await.until(node + " is up and has " + app, () -> {
            JsonNode info = get("admin", "/api/v1/nodes/" + node);
            return info.path("state").asText().equals("up")
                    && info.path("apps")
                            .valueStream()
                            .anyMatch(it -> it.asText().equals(app));
        });
    }

    /// Starts a session on the given node, and waits until it is ready.
    JsonNode startAt(String node, String user, String app, String name) throws Exception {
        String body = "{\"app\":\"" + app + "\",\"name\":\"" + name + "\",\"node\":\"" + node + "\"}";
        return ready(user, requestSession(user, body, "no server can run"));
    }

    /// Requests a session once. Only scenarios with an earlier release repeat the request, because releases up to
    /// 0.17.0 refuse a start that comes too early.
    /// @param earlyErrors parts of further responses that such a release gives too early
    HttpResponse<String> requestSession(String user, String body, String... earlyErrors) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            HttpResponse<String> answer = send(user, "POST", "/api/v1/sessions", body);
            boolean isEarly = answer.statusCode() == 503 && answer.body().contains("try again in a moment")
                    || Stream.of(earlyErrors).anyMatch(answer.body()::contains);
            if (!HAS_EARLIER_RELEASE || !isEarly || System.nanoTime() > deadline) return answer;
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    /// Waits until the journal records the session as ready, which happens shortly after the API reports that
    /// state.
    void awaitJournaled(String id) throws Exception {
        Path records = state.resolve(demo ? "demo/n1" : "n").resolve("agent/journal/" + id);
        for (String record : List.of("record", "record.bak"))
            Await.until(
                    "the start of " + id + " is written down",
                    () -> Files.readString(records.resolve(record), StandardCharsets.ISO_8859_1)
                            .contains("\"readyAt\""));
    }

    private JsonNode ready(String user, HttpResponse<String> response) throws Exception {
        if (response.statusCode() / 100 != 2) throw new AssertionError("start refused: " + response.body());
        return awaitState(user, JSON.readTree(response.body()).get("id").asText(), "ready");
    }

    /// Opens a WebSocket to the session's origin with the user's bearer token.
    RawWebSocket webSocket(String user, String session, String path) throws Exception {
        String host = session + ".localhost:" + port;
        return new RawWebSocket(port, host, path, "Authorization: Bearer " + token(user), "Origin: http://" + host);
    }

    /// Sends a request to the app on the session's origin, and returns the response body.
    String raw(String user, String session, String method, String path, String body) throws Exception {
        String host = session + ".localhost:" + port;
        return RawHttp.send(
                        port,
                        host,
                        method,
                        path,
                        body,
                        "Authorization: Bearer " + token(user),
                        "Origin: http://" + host,
                        "Content-Type: application/json")
                .body();
    }

    JsonNode awaitState(String user, String id, String state) throws Exception {
        JsonNode[] last = new JsonNode[1];
        await("session " + id + " " + state, () -> {
            try {
                last[0] = get(user, "/api/v1/sessions/" + id);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
            String now = last[0].path("state").asText();
            if (now.equals("ended") && !state.equals("ended")) throw new AssertionError("ended instead: " + last[0]);
            return now.equals(state);
        });
        return last[0];
    }

    static void await(String what, BooleanSupplier condition) throws Exception {
        await(what, TIMEOUT, condition);
    }

    private static void await(String what, Duration timeout, BooleanSupplier condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(Await.underLoad(timeout)) > 0)
                throw new TimeoutException("waited " + waited + " for: " + what + recentOutput());
            Thread.sleep(Await.pauseAfter(waited).plusMillis(40));
        }
    }

    static String recentOutput() {
        StringBuilder output = new StringBuilder();
        for (RunningCarrel each : OPEN) {
            List<String> lines = each.outputText().lines().toList();
            output.append("\n--- ").append(each.portal()).append('\n');
            output.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
        }
        return output.toString();
    }

    public synchronized String token(String user) throws Exception {
        String known = tokens.get(user);
        if (known != null) return known;
        String token = tokenAt(port, user);
        tokens.put(user, token);
        return token;
    }

    JsonNode json(String text) throws IOException {
        return JSON.readTree(text);
    }

    /// Creates a token on the node that listens on port `at`.
    String tokenAt(int at, String user) throws Exception {
        return tokenAt(at, user, user.equals("admin") ? "\"use\",\"admin\"" : "\"use\"");
    }

    /// Creates a new token with a single scope.
    String tokenOf(String user, String scope) throws Exception {
        return tokenAt(port, user, "\"" + scope + "\"");
    }

    private String tokenAt(int at, String user, String scopes) throws Exception {
        String basic = Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(StandardCharsets.UTF_8));
        var request = HttpRequest.newBuilder(URI.create("http://localhost:" + at + "/api/v1/tokens"))
                .header("Authorization", "Basic " + basic)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"scopes\":[" + scopes + "]}"))
                .build();
        HttpResponse<String> answer = client.send(request, BodyHandlers.ofString());
        if (answer.statusCode() / 100 != 2) throw new AssertionError("no token for " + user + ": " + answer.body());
        return JSON.readTree(answer.body()).get("token").asText();
    }

    Process spawn() throws IOException {
        List<String> command = new ArrayList<>(program.isEmpty() ? ProgramJar.withScript(ProgramJar.java()) : program);
        command.addAll(0, commandPrefix);
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output().toFile()));
        builder.environment().putAll(environment);
        return builder.start();
    }

    private void awaitReady(Duration timeout) throws Exception {
        await("the program to be ready", timeout, () -> {
            if (!process.isAlive()) throw new AssertionError("carrel ended: " + outputText());
            try {
                var request = HttpRequest.newBuilder(URI.create(portal() + "/health/ready"))
                        .timeout(Duration.ofSeconds(5))
                        .build();
                return client.send(request, BodyHandlers.discarding()).statusCode() == 200;
            } catch (IOException notYet) {
                return false;
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    int health() throws Exception {
        var request = HttpRequest.newBuilder(URI.create(portal() + "/health/live"))
                .timeout(TIMEOUT)
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    String outputText() {
        try {
            return Files.readString(output());
        } catch (IOException e) {
            return "(no output: " + e + ")";
        }
    }

    /// Returns the failure with Carrel's output and the session logs added to its message.
    AssertionError withLogs(AssertionError failure) throws IOException {
        StringBuilder output = new StringBuilder(failure.getMessage() + "\n" + outputText());
        try (Stream<Path> all = Files.walk(state)) {
            for (Path log : all.filter(file -> file.endsWith("log")).toList())
                output.append(log).append(":\n").append(Files.readString(log));
        }
        return new AssertionError(output.toString(), failure);
    }

    /// Stops Carrel with SIGTERM. As with Ctrl-C, a demo also stops its sessions.
    void stop() throws Exception {
        process.destroy();
        try {
            process.onExit().get(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException tooLong) {
            process.destroyForcibly();
            throw new AssertionError("carrel did not stop within " + STOP_TIMEOUT + " after TERM: " + outputText());
        }
    }

    /// Stops all sessions as the administrator, because sessions normally outlive Carrel.
    private void endSessions() throws Exception {
        for (JsonNode session : get("admin", "/api/v1/sessions?all=true").path("items")) {
            String id = session.get("id").asText();
            if (session.path("state").asText().equals("ended")) continue;
            send("admin", "DELETE", "/api/v1/sessions/" + id, "");
            awaitState("admin", id, "ended");
        }
    }

    @Override
    public void close() throws Exception {
        try {
            // Nodes that share a JVM all stop when the first one is closed, so the test must stop their sessions
            // beforehand.
            boolean isRunning = process != null && process.isAlive();
            if (isRunning && !demo && !sharesJvm && !arguments.contains("--end-sessions")) endSessions();
        } finally {
            if (process != null) stop();
        }
        OPEN.remove(this);
        // The directory is about to be deleted, and the log of a failed test should show what the program logged.
        System.out.println("--- output of " + portal() + "\n" + outputText());
        client.close();
        try (Stream<Path> all = Files.walk(state)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(path);
        }
    }
}
