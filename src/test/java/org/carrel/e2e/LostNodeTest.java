package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.e2e.RunningCarrel.CommandResult;
import org.carrel.peer.membership.MemberProcesses;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.carrel.support.tier.FillsMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests recovery after two nodes are backed up and then lose power. Only n1 comes back, and is restored with the files
/// of both. Finally, n2 returns with a wrong clock.
@Tag("slow")
@Needs({Needs.Thing.ROOT, Needs.Thing.FAKETIME})
@FillsMachine
class LostNodeTest {
    @TempDir
    Path directory;

    @Test
    void the_remaining_node_says_what_is_missing_and_a_restore_brings_the_homes_back() throws Exception {
        try (LocalCluster cluster = new LocalCluster(MemberProcesses.loopbackPrefix(), 2, _ -> "", appWithFiles())) {
            RunningCarrel n1 = cluster.nodes().getFirst();
            RunningCarrel n2 = cluster.nodes().getLast();
            // Each user gets a home on one node, and an empty directory on the other.
            use(n1, "ada", "desk", "n1");
            use(n1, "ada", "hello", "n2");
            use(n1, "ben", "desk", "n2");
            use(n1, "ben", "hello", "n1");
            assertThat(alerts(n1)).doesNotContain("\"clock\"", "\"cluster\"");

            CommandResult backup = withBackup(n1, "backup");
            assertThat(backup.status()).as(backup.output()).isEqualTo(5);
            assertThat(backup.output().lines().filter(line -> line.startsWith("missing: ")))
                    .containsExactly(
                            "missing: n1: could not read a file in the home directory of ada: locked: Cannot open: Permission denied",
                            "missing: n2: could not read a file in the home directory of ben: locked: Cannot open: Permission denied");

            RunningCarrel.await(
                    "n1 has stored its members",
                    () -> read(n1.state().resolve("n/cluster/members")).contains("member n2"));
            n1.kill9();
            n2.kill9();
            n1.startAgain();
            reportsThatN2IsMissing(n1);
            staysReadyAfterATypo(n1);

            n1.kill9();
            Files.move(n1.state().resolve("n"), n1.state().resolve("lost"));
            Path settings = n1.state().resolve("carrel.yaml");
            Files.writeString(settings, read(settings).replace("lisen: 80", "# corrected"));
            CommandResult restored =
                    withBackup(n1, "restore", "--yes", "--node", "n1", "--also", "n2", "--keep-settings");
            assertThat(settings).content().contains("# corrected");
            assertThat(restored.status()).as(restored.output()).isZero();
            assertThat(restored.output()).contains("the files of 2 users").doesNotContain("Set aside");
            for (String user : List.of("ada", "ben"))
                assertThat(n1.state().resolve("n/homes/" + user + "/thesis")).hasContent("text");
            n1.startAgain();
            use(n1, "ben", "desk", "n1");
            assertThat(n1.state().resolve("n/homes/ben/thesis")).hasContent("text\ntext");

            reportsAWrongClock(n1, n2);
        }
    }

    private static void reportsThatN2IsMissing(RunningCarrel n1) throws Exception {
        assertThat(n1.command("ledger", "--csv").output()).contains("the report is incomplete", "n2");
        RunningCarrel.await(
                "n1 has formed a cluster of its own", () -> metrics(n1).contains("\ncarrel_cluster_member 1"));
        assertThat(n1.command("nodes", "--ansible").output()).contains("the list is incomplete", "n2");
        assertThat(alerts(n1)).contains("carrel forget n2");
        assertThat(n1.command("forget", "n2", "--yes").status()).isZero();
        assertThat(n1.get("admin", "/api/v1/nodes").get("missing")).isEmpty();
    }

    private static void staysReadyAfterATypo(RunningCarrel n1) throws Exception {
        Files.writeString(n1.state().resolve("carrel.yaml"), "lisen: 80\n", StandardOpenOption.APPEND);
        RunningCarrel.await("the typo is noticed", () -> metrics(n1).contains("\ncarrel_settings_faults 1"));
        assertThat(n1.send("admin", "GET", "/health/ready", "")).satisfies(ready -> {
            assertThat(ready.statusCode()).isEqualTo(200);
            assertThat(ready.body()).contains("warnings", "lisen");
        });
    }

    private static void reportsAWrongClock(RunningCarrel n1, RunningCarrel n2) throws Exception {
        n2.environment.putAll(Map.of(
                "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
                "FAKETIME", "+600",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0"));
        n2.startAgain();
        RunningCarrel.await("n1 reports the clock", () -> alerts(n1).contains("the clock of n2 is"));
        assertThat(alerts(n1)).containsPattern("(59\\d|600) seconds ahead");
    }

    private String appWithFiles() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path hello = Files.copy(Path.of(ProgramJar.classPath().split(":")[0]), directory.resolve("hello.jar"));
        Files.setPosixFilePermissions(hello, PosixFilePermissions.fromString("rw-r--r--"));
        return """
                  desk:
                    kind: web
                    files: true
                    command: [sh, -c, 'echo text >> ~/thesis; touch ~/locked; chmod 0 ~/locked; exec "$@"', desk,
                        %s, -Xmx64m, -cp, %s, org.carrel.tools.hello.Hello, --socket, "{socket}"]
                homes: {replicas: {every: never}}
                """.formatted(Path.of(System.getProperty("java.home"), "bin/java"), hello);
    }

    private static void use(RunningCarrel gateway, String user, String app, String node) throws Exception {
        String id = gateway.startAt(node, user, app, "one").get("id").asText();
        gateway.send(user, "DELETE", "/api/v1/sessions/" + id, "");
        gateway.awaitState(user, id, "ended");
    }

    private CommandResult withBackup(RunningCarrel node, String... command) throws Exception {
        Path passphrase = Files.writeString(directory.resolve("passphrase"), "three quiet desks\n");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of(directory.resolve("lab.age").toString(), "--passphrase-file", passphrase.toString()));
        return node.command(arguments.toArray(String[]::new));
    }

    private static String alerts(RunningCarrel node) {
        return body(node, "/api/v1/troubles");
    }

    private static String metrics(RunningCarrel node) {
        return body(node, "/metrics");
    }

    private static String body(RunningCarrel node, String path) {
        try {
            return node.send("admin", "GET", path, "").body();
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
