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
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.server.SeveralNodes;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.PemFiles;
import org.carrel.support.ProgramJar;
import org.carrel.support.Trusting;

/// The whole program as a process of its own, started as a user starts it: `carrel demo` or `carrel up` on a directory
/// of its own. Closing it stops it and its sessions.
public final class RunningCarrel implements AutoCloseable {
    public static final String PASSWORD = "three-quiet-desks";
    /// The same as a stored one, which takes nobody any time to check.
    private static final String HASH =
            "$argon2id$v=19$m=8,t=1,p=1" + "$YS1zYWx0LWZvci10ZXN0cw$CG+BBDbbgWu2/UPAtmXkjXHzxWI9N77lbMMadFoJOK8";
    /// a users file
    static final String USERS = "ada:%1$s:\nben:%1$s:\nadmin:%1$s:admin\n".formatted(HASH);

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern TOOK_OVER = Pattern.compile("(\\d+) took over from (\\d+)");
    private static final ObjectMapper JSON = new ObjectMapper();
    /// what they said stands in the failure of who waited in vain
    private static final Set<RunningCarrel> OPEN = ConcurrentHashMap.newKeySet();

    private static final int LAST_LINES = 60;

    public final int port;
    private final Path state;
    private final List<String> words;
    private final boolean demo;
    private HttpClient client = HttpClient.newHttpClient();
    private String scheme = "http";
    private final Map<String, String> tokens = new ConcurrentHashMap<>();
    /// of the program, beside this process's own
    public final Map<String, String> environment = new HashMap<>();
    /// what it is started with, before its own words; empty: as the script does it
    public List<String> program = List.of();
    /// words before it and before its upgrade, which lead into its network
    List<String> within = List.of();

    private ProcessHandle process;
    private boolean sharesProgram;

    private RunningCarrel(Path state, int port, boolean demo, List<String> words) {
        this.state = state;
        this.port = port;
        this.demo = demo;
        this.words = words;
        OPEN.add(this);
    }

    /// @param more words after `demo`
    static RunningCarrel demo(String... more) throws Exception {
        return demoAt(FreePort.next(), more);
    }

    static RunningCarrel demoAt(int port, String... more) throws Exception {
        RunningCarrel carrel = preparedDemo(port, more);
        carrel.words.add("--verbose");
        carrel.startAgain();
        return carrel;
    }

    /// Without `--verbose`: the log goes to files, and the output is what a newcomer sees.
    /// @param more words after `demo`
    static RunningCarrel quietDemo(String... more) throws Exception {
        return quietDemoAt(FreePort.next(), more);
    }

    static RunningCarrel quietDemoAt(int port, String... more) throws Exception {
        RunningCarrel carrel = preparedDemo(port, more);
        carrel.startAgain();
        return carrel;
    }

    private static RunningCarrel preparedDemo(int port, String... more) throws Exception {
        Path directory = newDirectory();
        List<String> words = new ArrayList<>(List.of("demo", "--port", Integer.toString(port), "--password", PASSWORD));
        words.addAll(List.of("--state", directory.toString(), "--no-install"));
        words.addAll(List.of(more));
        if (!words.contains("--nodes")) words.addAll(List.of("--nodes", "1"));
        if (!words.contains("--rserve-port")) words.addAll(List.of("--rserve-port", "0"));
        return new RunningCarrel(directory, port, true, words);
    }

    /// With the users ada, ben and admin, and an empty `apps` directory.
    /// @param settings more lines of `carrel.yaml`
    /// @param more words after `up`
    static RunningCarrel up(String settings, String... more) throws Exception {
        RunningCarrel carrel = prepared(settings, more);
        carrel.startAgain();
        return carrel;
    }

    /// The same before it is started the first time.
    static RunningCarrel prepared(String settings, String... more) throws Exception {
        Path directory = newDirectory();
        int port = FreePort.next();
        Path users = Files.writeString(directory.resolve("users"), USERS);
        Files.setPosixFilePermissions(users, PosixFilePermissions.fromString("rw-r-----"));
        Files.createDirectory(directory.resolve("apps"));
        Path file = Files.writeString(
                directory.resolve("carrel.yaml"),
                "listen: 127.0.0.1:" + port + "\nstate-directory: n\nrun-directory: r\nsign-in: {file: users}\n"
                        + settings);
        List<String> words = new ArrayList<>(List.of("up", "--config", file.toString()));
        words.addAll(List.of(more));
        return new RunningCarrel(directory, port, false, words);
    }

    /// What a test does instead of a user who writes the settings.
    interface Writer {
        /// Leaves a `carrel.yaml` with its users file in the directory, where its state will lie too.
        void write(Path directory, int port) throws Exception;
    }

    /// By settings of somebody else's making. A stop ends the sessions too.
    static RunningCarrel upBy(Writer writer) throws Exception {
        Path directory = newDirectory();
        int port = FreePort.next();
        writer.write(directory, port);
        List<String> words =
                List.of("up", "--config", directory.resolve("carrel.yaml").toString(), "--end-sessions");
        RunningCarrel carrel = new RunningCarrel(directory, port, false, words);
        carrel.startAgain();
        return carrel;
    }

    /// With a short name: sockets lie in it, and the path of a socket has few bytes.
    private static Path newDirectory() throws IOException {
        Path directory = Files.createTempDirectory(Path.of("/tmp"), "c");
        // the program and its sessions are users of their own
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        return directory;
    }

    public Path state() {
        return state;
    }

    /// a directory dropped there becomes an app
    Path apps() {
        return demo ? state.resolve("demo/n1/apps") : state.resolve("apps");
    }

    public String portal() {
        return scheme + "://localhost:" + port;
    }

    /// Before it is started.
    void encrypt(PemFiles files) throws Exception {
        PemFiles own = files.copy(state);
        for (Path file : List.of(own.certificate(), own.key())) // the program gives up root
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        Files.writeString(
                state.resolve("carrel.yaml"),
                "tls: {certificate: %s, key: %s}\n".formatted(own.certificate(), own.key()),
                StandardOpenOption.APPEND);
        client.close();
        client = HttpClient.newBuilder().sslContext(Trusting.context()).build();
        scheme = "https";
    }

    Path output() {
        return state.resolve("output");
    }

    long pid() {
        return process.pid();
    }

    /// As a power cut would for the program alone: no hook runs.
    public void kill9() throws InterruptedException {
        process.destroyForcibly();
        process.onExit().join();
    }

    /// Another program takes the place of this one, as `carrel upgrade` does it.
    /// @return what the command said; its last line names the new program
    public String upgrade() throws Exception {
        Said done = tryUpgrade();
        if (done.status() != 0) throw new AssertionError("not upgraded: " + done.said() + outputText());
        isNow(done.said());
        return done.said();
    }

    /// @param said by an upgrade: names the program that took over
    void isNow(String said) {
        Matcher took = TOOK_OVER.matcher(said);
        if (!took.find()) throw new AssertionError("nobody took over: " + said);
        process = ProcessHandle.of(Long.parseLong(took.group(1))).orElseThrow();
    }

    /// @param said by the command, both outputs
    public record Said(int status, String said) {}

    Said tryUpgrade() throws Exception {
        return resultOf(startUpgrade());
    }

    /// @param version how another version of the program is called
    Said tryUpgradeTo(List<String> version) throws Exception {
        return resultOf(startUpgrade(version));
    }

    private static Said resultOf(Process command) throws Exception {
        String said = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Said(command.waitFor(), said);
    }

    Process startUpgrade() throws IOException {
        return startUpgrade(ProgramJar.withScript(ProgramJar.command()));
    }

    private Process startUpgrade(List<String> version) throws IOException {
        List<String> command = new ArrayList<>(version);
        command.addAll(0, within);
        command.addAll(List.of("upgrade", "--state", (demo ? state : state.resolve("n")).toString()));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /// A command on this machine with the settings of this program, and without a token.
    /// @return the exit code, and both outputs
    public Said command(String... words) throws Exception {
        List<String> command = new ArrayList<>(ProgramJar.command());
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("CARREL_"));
        builder.environment().put("CARREL_CONFIG", state.resolve("carrel.yaml").toString());
        builder.environment().put("XDG_CONFIG_HOME", state.toString());
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Said(process.waitFor(), said);
    }

    /// Several of them in one JVM; they end together.
    static void startTogether(List<RunningCarrel> nodes) throws Exception {
        List<String> command = ProgramJar.beside(SeveralNodes.class, "-XX:+UseParallelGC", "-Xmx2g");
        for (RunningCarrel node : nodes)
            command.add(node.state.resolve("carrel.yaml").toString());
        ProcessHandle together = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(nodes.getFirst().output().toFile())
                .start()
                .toHandle();
        for (RunningCarrel node : nodes) {
            node.process = together;
            node.sharesProgram = true;
            node.awaitReady();
        }
    }

    public void startAgain() throws Exception {
        process = spawn().toHandle();
        awaitReady();
    }

    JsonNode get(String user, String path) throws Exception {
        return JSON.readTree(send(user, "GET", path, "").body());
    }

    /// @param body JSON; empty for none
    HttpResponse<String> send(String user, String method, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(portal() + path))
                .timeout(PATIENCE)
                .header("Authorization", "Bearer " + token(user))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!body.isEmpty()) request.header("Content-Type", "application/json");
        return client.send(request.build(), BodyHandlers.ofString());
    }

    /// The lines of a stream of events, as they come; to be closed.
    Stream<String> follow(String user, String path) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(portal() + path))
                .timeout(PATIENCE)
                .header("Authorization", "Bearer " + token(user));
        return client.send(request.build(), BodyHandlers.ofLines()).body();
    }

    /// Asks for a session and waits until it is ready.
    JsonNode start(String user, String app, String name) throws Exception {
        return ready(user, begin(user, "{\"app\":\"" + app + "\",\"name\":\"" + name + "\"}"));
    }

    /// Machines by name, as this program sees them.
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

    /// On a certain machine of its cluster. One that has just joined is up before it has told which apps it has.
    JsonNode startAt(String node, String user, String app, String name) throws Exception {
        String body = "{\"app\":\"" + app + "\",\"name\":\"" + name + "\",\"node\":\"" + node + "\"}";
        return ready(user, begin(user, body, answer -> answer.body().contains("no server can run")));
    }

    /// Asks for a session; again when it is told to, as by a machine that is busy.
    HttpResponse<String> begin(String user, String body) throws Exception {
        return begin(user, body, _ -> false);
    }

    private HttpResponse<String> begin(String user, String body, Predicate<HttpResponse<String>> early)
            throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            HttpResponse<String> answer = send(user, "POST", "/api/v1/sessions", body);
            boolean later = answer.statusCode() == 503 && answer.body().contains("try again in a moment");
            if (!later && !early.test(answer) || System.nanoTime() > deadline) return answer;
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    /// A session is shown as ready a moment before its journal says so.
    void awaitWrittenDown(String id) throws Exception {
        Path records = state.resolve(demo ? "demo/n1" : "n").resolve("agent/journal/" + id);
        for (String record : List.of("record", "record.bak"))
            Await.until(
                    "the start of " + id + " is written down",
                    () -> Files.readString(records.resolve(record), StandardCharsets.ISO_8859_1)
                            .contains("\"readyAt\""));
    }

    private JsonNode ready(String user, HttpResponse<String> begun) throws Exception {
        if (begun.statusCode() / 100 != 2) throw new AssertionError("start refused: " + begun.body());
        return awaitState(user, JSON.readTree(begun.body()).get("id").asText(), "ready");
    }

    /// A WebSocket to a session on its own origin, with the user's bearer token.
    RawWebSocket webSocket(String user, String session, String path) throws Exception {
        String host = session + ".localhost:" + port;
        return new RawWebSocket(port, host, path, "Authorization: Bearer " + token(user), "Origin: http://" + host);
    }

    /// A request to a session's workload on the session's own origin. @return the body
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
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            Duration waited = Duration.ofNanos(System.nanoTime() - start);
            if (waited.compareTo(PATIENCE) > 0)
                throw new TimeoutException("waited " + PATIENCE + " for: " + what + lastWords());
            Thread.sleep(Await.pauseAfter(waited).plusMillis(40));
        }
    }

    static String lastWords() {
        StringBuilder said = new StringBuilder();
        for (RunningCarrel each : OPEN) {
            List<String> lines = each.outputText().lines().toList();
            said.append("\n--- ").append(each.portal()).append('\n');
            said.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
        }
        return said.toString();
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

    /// @param at another node's port
    String tokenAt(int at, String user) throws Exception {
        return tokenAt(at, user, user.equals("admin") ? "\"use\",\"admin\"" : "\"use\"");
    }

    /// A new one for one scope.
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
        command.addAll(0, within);
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output().toFile()));
        builder.environment().putAll(environment);
        return builder.start();
    }

    private void awaitReady() throws Exception {
        await("the program to be ready", () -> {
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
                .timeout(PATIENCE)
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

    /// A failure with what the program and its sessions said.
    AssertionError explained(AssertionError failure) throws IOException {
        StringBuilder said = new StringBuilder(failure.getMessage() + "\n" + outputText());
        try (Stream<Path> all = Files.walk(state)) {
            for (Path log : all.filter(file -> file.endsWith("log")).toList())
                said.append(log).append(":\n").append(Files.readString(log));
        }
        return new AssertionError(said.toString(), failure);
    }

    /// As Ctrl-C does: the demo ends, and its sessions with it.
    void stop() throws Exception {
        process.destroy();
        try {
            process.onExit().get(40, TimeUnit.SECONDS);
        } catch (TimeoutException tooLong) {
            process.destroyForcibly();
            throw new AssertionError("carrel did not stop in 40 s after TERM: " + outputText());
        }
    }

    /// As the administrator does it; sessions outlive most programs.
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
            // with the first of several in one program all end; whoever began sessions on them has to end them before
            boolean isRunning = process != null && process.isAlive();
            if (isRunning && !demo && !sharesProgram && !words.contains("--end-sessions")) endSessions();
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
