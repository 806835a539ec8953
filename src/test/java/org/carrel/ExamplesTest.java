package org.carrel;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the scripts in `examples/` behave as documented.
class ExamplesTest {
    private static final Path CARD = Path.of("examples/raspberry-pi/prepare-card");
    private static final Path BALANCER = Path.of("examples/nginx/balancer");

    @TempDir
    private Path tempDir;

    private Path root;
    private Path release;

    private record CommandResult(int status, String text) {}

    @BeforeEach
    void createCardKeyAndRelease() throws Exception {
        root = tempDir.resolve("root");
        for (String part : List.of("root/etc", "root/usr", "key", "carrel-0.1.0/lib"))
            Files.createDirectories(tempDir.resolve(part));
        Files.writeString(tempDir.resolve("key/ca.key"), "secret");
        Path program = Files.writeString(tempDir.resolve("carrel-0.1.0/carrel"), "#!/bin/sh\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        release = tempDir.resolve("carrel-0.1.0.tar.gz");
        assertThat(run(Map.of(), "tar", "-czf", release.toString(), "-C", tempDir.toString(), "carrel-0.1.0")
                        .status())
                .isZero();
    }

    @Test
    void prepare_card_installs_program_key_and_boot_service_and_is_repeatable() throws Exception {
        for (int time = 0; time < 2; time++) {
            CommandResult result = prepareCard("--name", "pi1", root.toString());
            assertThat(result.text()).contains("prepared").contains("as pi1");
            assertThat(result.status()).isZero();
            assertThat(root.resolve("opt/carrel/carrel")).isExecutable();
            assertThat(root.resolve("opt/carrel.new")).doesNotExist();
            Path key = root.resolve("etc/carrel/key");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                    .isEqualTo("rwx------");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key.resolve("ca.key"))))
                    .isEqualTo("rw-------");
            assertThat(root.resolve("etc/hostname")).hasContent("pi1\n");
            assertThat(root.resolve("etc/systemd/system/multi-user.target.wants/carrel-first-boot.service"))
                    .isRegularFile();
        }
    }

    @Test
    void prepare_card_leaves_a_package_for_the_first_boot() throws Exception {
        release = Files.writeString(tempDir.resolve("carrel_0.1.0_arm64.deb"), "package");
        assertThat(prepareCard(root.toString()).status()).isZero();
        assertThat(root.resolve("var/cache/carrel.deb")).hasContent("package");
        assertThat(root.resolve("etc/systemd/system/carrel-first-boot.service"))
                .content()
                .contains("apt-get install -y /var/cache/carrel.deb");
    }

    @Test
    void prepare_card_rejects_invalid_arguments_and_the_running_machine() throws Exception {
        assertThat(prepareCard("/").text()).contains("the running machine");
        assertThat(prepareCard(tempDir.toString()).text()).contains("not a root filesystem");
        assertThat(prepareCard("--name", "A b", root.toString()).text()).contains("invalid --name");
        assertThat(prepareCard("--key", tempDir.resolve("none").toString(), root.toString())
                        .text())
                .contains("the cluster key", "does not exist");
        assertThat(prepareCard().status()).isEqualTo(2);
        assertThat(root.resolve("opt")).doesNotExist();
    }

    @Test
    void the_balancer_uses_the_upstreams_that_the_cluster_reports() throws Exception {
        Path token = Files.writeString(tempDir.resolve("token"), "carrel_token\n");
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        List<String> asked = new ArrayList<>();
        node.createContext("/", exchange -> {
            asked.add(exchange.getRequestURI() + " "
                    + exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] answer =
                    "[{\"ip\":\"192.168.86.121\",\"services\":[\"nginx\"]},{\"ip\":\"fd00::3\",\"services\":[\"nginx\"]}]"
                            .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        node.start();
        try {
            Map<String, String> environment = Map.of(
                    "CARREL_URL",
                    "http://127.0.0.1:" + node.getAddress().getPort(),
                    "CARREL_TOKEN_FILE",
                    token.toString(),
                    "TMPDIR",
                    tempDir.toString());
            CommandResult result = run(environment, "sh", BALANCER.toString(), "nginx", "--to", "8088", "--once");
            assertThat(result.text()).isEqualTo("""
                    upstream copies {
                        server 192.168.86.121:8088 max_fails=1 fail_timeout=5s;
                        server [fd00::3]:8088 max_fails=1 fail_timeout=5s;
                    }
                    """);
            assertThat(result.status()).isZero();
            assertThat(asked).containsExactly("/nodes/workingService/nginx Bearer carrel_token");
        } finally {
            node.stop(0);
        }
    }

    private CommandResult prepareCard(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", CARD.toString(), "--release", release.toString()));
        if (!List.of(arguments).contains("--key"))
            command.addAll(List.of("--key", tempDir.resolve("key").toString()));
        command.addAll(List.of(arguments));
        return run(Map.of(), command.toArray(String[]::new));
    }

    private static CommandResult run(Map<String, String> environment, String... command)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new CommandResult(process.waitFor(), output);
    }
}
