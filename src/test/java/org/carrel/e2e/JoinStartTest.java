package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.e2e.RunningCarrel.CommandResult;
import org.carrel.peer.membership.MemberProcesses;
import org.carrel.server.command.TemporaryService;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `carrel join --start` with the init script. The scenario `setup` covers systemd and HTTPS.
@Tag("slow")
@LongScenario("join-start")
@Needs(Needs.Thing.ROOT)
class JoinStartTest {
    private final String net = MemberProcesses.loopbackPrefix();
    private RunningCarrel first;
    private RunningCarrel second;
    private Path service;

    @BeforeEach
    void startCluster() throws Exception {
        first = RunningCarrel.prepared(settings(1));
        second = RunningCarrel.prepared(settings(2));
        first.commandPrefix = withOwnLibrary(first);
        service = TemporaryService.install(second.state(), withOwnLibrary(second));
        ClusterKey.create(first.state().resolve("key"), new ClusterName("lab"), Instant.now());
        installPackage(first);
        addApp(first, "plots");
        first.startAgain();
        succeeded(first.command("apply", "--yes"));
    }

    @AfterEach
    void close() throws Exception {
        try (RunningCarrel _ = second) {
            try {
                first.close();
            } finally {
                run(List.of(service.toString(), "stop"));
                System.out.println(run(List.of("cat", "log")).output());
            }
        }
    }

    @Test
    void an_invited_agent_gets_sessions_only_after_its_missing_package_is_installed() throws Exception {
        assertThat(succeeded(join(invite("agent"))))
                .contains("Found n1", "Received revision 1", "apps.plots: missing R packages: labtools; run: ")
                .doesNotContain("This machine serves");
        assertThat(succeeded(second.command("check"))).contains("missing R packages: labtools");
        assertThat(second.state().resolve("carrel.yaml")).content().contains("agent");
        // The second session would go to the empty node if that node had the package.
        for (String user : List.of("ada", "ben"))
            assertThat(first.start(user, "plots", "default").path("node").asText())
                    .isEqualTo("n1");

        installPackage(second);
        assertThat(succeeded(second.command("check"))).doesNotContain("labtools");
        RunningCarrel.await("a session starts on n2", () -> nodeOfNewSession().equals("n2"));
    }

    @Test
    void a_machine_in_use_is_warned_and_keeps_serving_after_each_failure() throws Exception {
        addApp(second, "own");
        Path file = second.state().resolve("carrel.yaml");
        String before = Files.readString(file);

        // Carrel does not start while `cluster.key` names a missing directory.
        Files.writeString(file, before.replace("key: key, ", ""));
        succeeded(run(List.of(service.toString(), "start")));
        Files.writeString(file, before);
        String token = invite("agent,gateway");
        assertThat(failed(join(token))).contains("already in use", "--yes");
        assertThat(failed(join("--yes", "nonsense"))).contains("token");
        assertThat(second.state().resolve("key")).doesNotExist();

        int port = FreePort.next();
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(failed(join("--yes", "--listen", "127.0.0.1:" + port, token)))
                    .contains("No new token is needed", "could not listen");
        }
        assertThat(file).hasContent(before);
        assertThat(second.health()).isEqualTo(200);

        assertThat(succeeded(join("--listen", "127.0.0.1:" + port))).contains("already joined", "on 127.0.0.1:" + port);
        assertThat(first.tokenAt(port, "ada")).isNotEmpty();
    }

    private String nodeOfNewSession() {
        try {
            JsonNode session = first.start("admin", "plots", "default");
            String id = session.path("id").asText();
            first.send("admin", "DELETE", "/api/v1/sessions/" + id, "");
            first.awaitState("admin", id, "ended");
            return session.path("node").asText();
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
    }

    private String settings(int number) {
        return "node: {name: n%1$d}\ncluster: {key: key, address: %2$s%1$d, mdns: off}\n".formatted(number, net);
    }

    /// Gives a node its own R site library, in a mount namespace.
    private static List<String> withOwnLibrary(RunningCarrel node) throws IOException {
        Path library = Files.createDirectory(node.state().resolve("library"));
        return List.of(
                "unshare",
                "--mount",
                "sh",
                "-c",
                "mount --bind \"$0\" /usr/local/lib/R/site-library && exec \"$@\"",
                library.toString());
    }

    private void installPackage(RunningCarrel node) throws Exception {
        Path source = Files.createDirectory(node.state().resolve("labtools"));
        Files.writeString(source.resolve("DESCRIPTION"), "Package: labtools\nVersion: 1.0\n");
        Files.writeString(source.resolve("NAMESPACE"), "");
        succeeded(run(
                List.of("R", "CMD", "INSTALL", "--no-test-load", "-l", node.state() + "/library", source.toString())));
    }

    private static void addApp(RunningCarrel node, String name) throws IOException {
        Files.writeString(
                Files.createDirectory(node.apps().resolve(name)).resolve("app.R"),
                "library(labtools)\nshiny::shinyApp('plots', function(input, output) {})\n");
    }

    private String invite(String roles) throws Exception {
        return first.json(succeeded(first.command("invite", "--roles", roles, "--json")))
                .path("token")
                .asText();
    }

    private CommandResult join(String... arguments) throws Exception {
        List<String> command = ProgramJar.testMainCommand(TemporaryService.class);
        command.addAll(List.of("--start", "--config", "carrel.yaml"));
        command.addAll(List.of(arguments));
        CommandResult result = run(command);
        System.out.println(result.output());
        return result;
    }

    private CommandResult run(List<String> command) throws Exception {
        Process process = new ProcessBuilder(command)
                .directory(second.state().toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandResult(process.waitFor(), output);
    }

    private static String succeeded(CommandResult result) {
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private static String failed(CommandResult result) {
        assertThat(result.status()).as(result.output()).isOne();
        return result.output();
    }
}
