package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.support.Await;
import org.carrel.support.MachineAccount;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs Carrel in a network namespace of its own, where sessions open ports and connect to each other's.
@Needs({Thing.ROOT, Thing.NAMESPACES, Thing.NFTABLES, Thing.PYTHON})
@Timeout(300)
class PrivatePortsTest {
    private static final String APP = "src/test/resources/e2e/ports.py";
    private static final String NOT_PRIVATE = "loopback ports are not private";
    private static final String LOOPBACK = "127.0.0.1";

    /// Another firewall, which overwrites all connection marks and drops a packet if its mark was changed.
    private static final String OTHER_FIREWALL = """
            table inet other {
                chain before { type filter hook output priority -10; ct mark set 7; }
                chain after { type filter hook output priority 10; ct mark != 7 drop; }
            }""";

    private final List<AutoCloseable> opened = new ArrayList<>();
    private Path namespace;

    /// A source port below the ephemeral range. Reusing the ports of a refused connection would delay the next one.
    private int sourcePort = 2000;

    @BeforeEach
    void createNamespace() throws Exception {
        Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo ready; exec cat").start();
        opened.add(holder::destroy);
        assertThat(holder.inputReader().readLine()).isEqualTo("ready");
        namespace = Path.of("/proc/" + holder.pid() + "/ns/net");
        run("sh", "-ec", """
                ip link set lo up; ip link add v0 type veth peer v1; ip link set v0 up; ip link set v1 up
                ip address add 192.0.2.1/24 dev v0; ip address add 2001:db8::1/64 dev v0 nodad""");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened.reversed()) each.close();
    }

    @Test
    void a_new_installation_refuses_only_the_sessions_of_other_users() throws Exception {
        run("nft", OTHER_FIREWALL);
        run("nft", "add table inet carrel/deleted/boxes");
        RunningCarrel carrel = prepare("--end-sessions");
        configure(
                carrel,
                "  helper: {kind: web, service: true, per-node: 1, command: [/usr/bin/python3, %s, '{socket}']}\n"
                        .formatted(carrel.state().resolve("ports.py")));
        carrel.startAgain();
        Path ada = start(carrel, "ada", "one");
        Path ben = start(carrel, "ben", "one");
        Path service = service(carrel);
        Path outside = outside(carrel);
        List<Path> allowed = List.of(start(carrel, "ada", "two"), service, outside);

        for (String[] route :
                new String[][] {{LOOPBACK, LOOPBACK}, {"::1", "::1"}, {"0.0.0.0", "192.0.2.1"}, {"::", "2001:db8::1"}
                }) {
            String port = listen(ada, "tcp", route[0], route[1]);
            assertThat(read(ben, port)).as(port).isEqualTo("refused");
            for (Path client : allowed) assertThat(read(client, port)).as(port).isEqualTo("note");
        }
        for (Path server : List.of(service, outside))
            assertThat(read(ben, listen(server))).isEqualTo("note");
        verifyUdp(ada, ben, outside);
        verifySynCookies(ada, ben, outside);
        assertThat(check(carrel)).doesNotContain(NOT_PRIVATE);
        assertThat(run("nft", "list tables")).contains("other").doesNotContain("deleted");

        for (Path session : List.of(ada, ben, allowed.getFirst()))
            carrel.send(
                    "admin", "DELETE", "/api/v1/sessions/" + session.getParent().getFileName(), "");
        awaitRules(false);
        verifySystemAccountOnSecondNode(carrel);
    }

    private void verifySystemAccountOnSecondNode(RunningCarrel first) throws Exception {
        RunningCarrel second = prepare();
        opened.addFirst(MachineAccount.open("carrel-t-ports", RunningCarrel.PASSWORD, second.state()));
        configure(second, "sessions: {accounts: {ben: carrel-t-ports}}\n");
        second.startAgain();
        Path ada = start(first, "ada", "three");
        Path ben = start(second, "ben", "one");

        assertThat(read(ben, listen(ada))).isEqualTo("refused");
        assertThat(read(ada, listen(ben))).isEqualTo("refused");
        assertThat(read(ben, listen(ben))).isEqualTo("note");
    }

    private void verifyUdp(Path ada, Path ben, Path outside) throws Exception {
        for (String address : List.of(LOOPBACK, "::1")) {
            String port = listen(ada, "udp", address, address);
            assertThat(read(ada, port)).isEqualTo("note");
            assertThat(read(ben, port, sourcePort, 1)).isEqualTo("no reply");
            String resolver = listen(outside, "udp", address, address);
            for (Path client : List.of(ada, ben))
                assertThat(read(client, resolver, sourcePort, 20))
                        .as("from the same source port")
                        .isEqualTo("note");
        }
    }

    private void verifySynCookies(Path ada, Path ben, Path outside) throws Exception {
        String port = listen(ada);
        assertThat(read(ada, port)).isEqualTo("note");
        run("sysctl", "net.ipv4.tcp_syncookies=2"); // All listeners now reply as if their queues were full.
        assertThat(read(ben, port, ++sourcePort, 1)).isEqualTo("not connected");
        assertThat(read(outside, port)).isEqualTo("note");
        run("sysctl", "net.ipv4.tcp_syncookies=1");
    }

    @Test
    void the_setting_protects_the_running_sessions_of_an_upgraded_installation() throws Exception {
        RunningCarrel carrel = prepare();
        Files.createDirectories(carrel.state().resolve("n/auth"));
        carrel.startAgain();
        Path ada = start(carrel, "ada", "one");
        Path ben = start(carrel, "ben", "one");
        String port = listen(ada);
        assertThat(read(ben, port)).isEqualTo("note");

        configure(carrel, "sessions: {private-ports: true}\n");
        carrel.upgrade();
        awaitRules(true);
        run("nft", "flush ruleset");
        awaitRules(true);

        carrel.stop();
        assertThat(read(ben, port)).as("while Carrel is down").isEqualTo("refused");
        assertThat(read(ada, port)).isEqualTo("note");
        run("nft", "flush ruleset");
        assertThat(check(carrel)).contains(NOT_PRIVATE, "is missing or outdated");
        Path firewall = Files.writeString(
                carrel.state().resolve("nftables.conf"),
                "flush ruleset\ninclude \"%s/r/ports-*.nft\"\n".formatted(carrel.state()));
        for (int reload = 0; reload < 2; reload++) run("nft", "--file", firewall.toString());
        assertThat(read(ben, port)).as("after a reload that includes the rules").isEqualTo("refused");

        carrel.environment.put("CARREL_SESSIONS_PRIVATE_PORTS", "false");
        carrel.startAgain();
        awaitRules(false);
        assertThat(read(ben, port)).isEqualTo("note");
    }

    @Test
    void sessions_start_without_the_capability_and_the_check_names_it() throws Exception {
        RunningCarrel carrel = prepare();
        carrel.commandPrefix = inside("setpriv", "--bounding-set=-net_admin");
        carrel.startAgain();
        start(carrel, "ada", "one");
        start(carrel, "ben", "one");

        assertThat(check(carrel)).contains(NOT_PRIVATE, "CAP_NET_ADMIN");
        assertThat(carrel.outputText()).containsOnlyOnce("could not update the rules for private ports");
    }

    private RunningCarrel prepare(String... arguments) throws Exception {
        RunningCarrel carrel = RunningCarrel.prepared("", arguments);
        opened.add(new NamespacePortForwarder(namespace, carrel.port));
        opened.add(carrel);
        carrel.commandPrefix = inside();
        configure(carrel, """
                apps:
                  ports: {kind: web, memory: 64M, per-user: 2, command: [/usr/bin/python3, %s, "{socket}"]}
                """.formatted(Files.copy(Path.of(APP), carrel.state().resolve("ports.py"))));
        return carrel;
    }

    private static void configure(RunningCarrel carrel, String settings) throws Exception {
        Files.writeString(carrel.state().resolve("carrel.yaml"), settings, StandardOpenOption.APPEND);
    }

    /// Starts a session, and returns its socket, which also works while Carrel is down.
    private static Path start(RunningCarrel carrel, String user, String name) throws Exception {
        return carrel.state()
                .resolve("r", carrel.start(user, "ports", name).get("id").asText(), "s");
    }

    private static Path service(RunningCarrel carrel) throws Exception {
        List<Path> sockets = new ArrayList<>();
        Await.until("the service", () -> {
            for (var session : carrel.get("admin", "/api/v1/sessions?all=true").path("items"))
                if (session.path("app").asText().equals("helper")
                        && session.path("state").asText().equals("ready"))
                    sockets.add(carrel.state().resolve("r", session.get("id").asText(), "s"));
            return !sockets.isEmpty();
        });
        return sockets.getFirst();
    }

    /// Starts the app as a program that belongs to no session.
    private Path outside(RunningCarrel carrel) throws Exception {
        Path socket = carrel.state().resolve("outside");
        opened.add(new ProcessBuilder(inside("/usr/bin/python3", APP, socket.toString())).start()::destroy);
        Await.until("the program's socket", () -> run("ss", "-xl").contains(socket.toString()));
        return socket;
    }

    private String listen(Path app) throws Exception {
        return listen(app, "tcp", LOOPBACK, LOOPBACK);
    }

    /// Opens a port, and returns the argument for `read`.
    private String listen(Path app, String protocol, String bound, String dialed) throws Exception {
        return protocol + "/" + dialed + "/" + request(app, "listen/" + protocol + "/" + bound);
    }

    private String read(Path app, String port) throws Exception {
        return read(app, port, ++sourcePort, 20);
    }

    private String read(Path app, String port, int from, int timeoutSeconds) throws Exception {
        return request(app, "read/" + port + "/" + from + "/" + timeoutSeconds);
    }

    private String request(Path app, String path) throws Exception {
        return run("curl", "-sS", "--noproxy", "*", "--unix-socket", app.toString(), "http://localhost/" + path);
    }

    private void awaitRules(boolean exist) throws Exception {
        Await.until(
                "the rules to change",
                Duration.ofMinutes(1),
                () -> run("nft", "list tables").contains("carrel") == exist);
    }

    private String check(RunningCarrel carrel) throws Exception {
        List<String> arguments =
                List.of("check", carrel.state().resolve("carrel.yaml").toString());
        return run(Stream.of(carrel.commandPrefix, ProgramJar.cachedCommand(), arguments)
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    private String run(String... command) throws Exception {
        Process process =
                new ProcessBuilder(inside(command)).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private List<String> inside(String... command) {
        return Stream.concat(Stream.of("nsenter", "--net=" + namespace), Stream.of(command))
                .toList();
    }
}
