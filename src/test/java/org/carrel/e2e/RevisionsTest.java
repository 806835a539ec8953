package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.carrel.api.ApiProtocol;
import org.carrel.api.RevisionStatus;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Applies settings and apps to three nodes, of which `n3` is only an agent. The steps share one cluster and build on
/// each other.
@LongScenario("revisions")
@Needs({Thing.NAMESPACES, Thing.IPTABLES})
class RevisionsTest {
    private static final Duration START_LIMIT = Duration.ofSeconds(10);
    private static final String SECRET = "only-for-the-mail-server";

    private ThreeMachines machines;
    private RunningCarrel n1;
    private RunningCarrel n2;
    private RunningCarrel n3;
    private final SoftAssertions timings = new SoftAssertions();

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void all_nodes_follow_the_applied_revision() throws Exception {
        try (ThreeMachines three = new ThreeMachines(0)) {
            machines = three;
            n1 = three.node(1);
            n2 = three.node(2);
            n3 = three.node(3);
            for (RunningCarrel node : List.of(n1, n2, n3))
                PrivateDirectory.remove(node.apps().resolve("diary"));
            n3.environment.put("CARREL_NODE_ROLES", "agent");
            // This override is valid only as long as the app is not a service.
            n3.environment.put("CARREL_APPS_DESK_SHARE", "false");
            three.start();

            addAnApp();
            keepSecretsFromTheAgent();
            refuseAndRollBack();
            exportTheCurrentFiles();
            catchUpAfterBeingOff();
            settleAConflict();
            restoreABackup();
            returnToOwnFiles();
            timings.assertAll();
        }
    }

    private void addAnApp() throws Exception {
        addApp(n1, "first");
        assertThat(apply(n1, 0, "--dry-run")).contains("+ apps/first/");
        assertThat(apply(n1, 1)).contains("add --yes");
        Instant start = Instant.now();
        assertThat(apply(n1, 0, "--yes")).contains("n1: uses revision 1", "n2: uses revision 1", "n3: uses revision 1");
        startEverywhere("first", start);
        assertThat(n2.command("nodes").output())
                .containsPattern("(?m)REVISION$")
                .containsPattern("(?m)^n3 .* 1$");
        assertThat(n2.apps()).isEmptyDirectory();
    }

    private void keepSecretsFromTheAgent() throws Exception {
        AtomicFile.replace(n1.state().resolve("password"), SECRET.getBytes(StandardCharsets.UTF_8));
        int port = FreePort.next();
        edit(
                n1,
                text -> text + "mail: {server: 'smtp://127.0.0.1:" + port
                        + "', from: carrel@example.org, user: carrel, password-file: password}\n");
        assertThat(apply(n1, 0, "--yes"))
                .contains("+ mail.password-file: (file)", "need a restart: mail.", "n2: uses revision 2; run")
                .doesNotContain(SECRET);
        assertThat(storesSecret(n2)).isTrue();
        assertThat(storesSecret(n3)).isFalse();
        n2.upgrade();
        Await.until(
                "n2 needs no restart",
                () -> n2.get("admin", RevisionStatus.PATH).get("restart").isEmpty());
        machines.awaitUp();
    }

    private void refuseAndRollBack() throws Exception {
        edit(n1, text -> text.replace("files: true", "service: true"));
        assertThat(apply(n1, 1, "--yes"))
                .contains("n2: uses revision 3", "n3: refused the revision, and keeps revision 2");
        awaitAlert(n2, "n3 cannot use revision 3");
        startAndStop("n3", "first");

        assertThat(apply(n2, 0, "--rollback", "--yes")).contains("- apps.desk.service", "n3: uses revision 4");
        assertThat(alerts(n2)).doesNotContain("cannot use revision");
        edit(n1, text -> text.replace("service: true", "files: true"));
    }

    private void exportTheCurrentFiles() throws Exception {
        assertThat(apply(n2, 1, "--yes")).contains("- apps/first/", "came from n1", "--export");
        Path export = n2.state().resolve("export");
        apply(n2, 0, "--export", export.toString());
        ThreeMachines.run("cp", export.resolve("carrel.yaml"), n2.state());
        ThreeMachines.run("cp", "-a", export.resolve("apps"), export.resolve("files"), n2.state());
        assertThat(apply(n2, 0, "--yes")).contains("Nothing has changed since revision 4");
    }

    private void catchUpAfterBeingOff() throws Exception {
        n3.stop();
        addApp(n2, "second");
        assertThat(apply(n2, 0, "--yes")).contains("n1: uses revision 5");
        n3.startAgain();
        startEverywhere("second", Instant.now());
    }

    private void settleAConflict() throws Exception {
        machines.lan.unplug(1);
        addApp(n1, "left");
        addApp(n2, "right");
        assertThat(apply(n1, 0, "--yes", "--force")).contains("n1: uses revision 6", "n2: is unreachable");
        assertThat(apply(n2, 0, "--yes")).contains("n3: uses revision 6", "n1: is unreachable");
        machines.lan.reconnect(1);
        Instant healed = Instant.now();

        awaitAlert(n1, "lost a conflict");
        boolean hasLeftLost = alerts(n1).contains("revision 6 from n1 lost");
        startEverywhere(hasLeftLost ? "right" : "left", healed);
        awaitAlert(n2, "revision 6 from " + (hasLeftLost ? "n1" : "n2") + " lost");
        assertThat(apply(n3, 0, "--list")).containsPattern("6 +current").containsPattern("6 +lost");
        apply(n1, 0, "--rollback", "6", "--yes");
        assertThat(alerts(n2)).doesNotContain("lost a conflict");
    }

    private void restoreABackup() throws Exception {
        // A backup reports the files that Carrel's user cannot read.
        ThreeMachines.run(
                "chmod", "a+r", n1.state().resolve("password"), n2.state().resolve("files/mail.password-file"));
        Path passphrase = n1.state().resolve("passphrase");
        AtomicFile.replace(passphrase, RunningCarrel.PASSWORD.getBytes(StandardCharsets.UTF_8));
        String archive = n1.state().resolve("backup.age").toString();
        run(n1, 0, "backup", archive, "--passphrase-file", passphrase.toString());
        n3.stop();
        PrivateDirectory.remove(n3.state().resolve("n"));
        run(n3, 0, "restore", archive, "--yes", "--node", "n3", "--passphrase-file", passphrase.toString());

        machines.lan.unplug(3);
        n3.startAgain();
        Await.until(
                "n3 uses the revision without its peers",
                () -> n3.command("apply", "--list").output().contains("n3: uses revision 7"));
        assertThat(n3.command("apps").output()).contains("first");
        machines.lan.reconnect(3);
        machines.awaitUp();
    }

    private void returnToOwnFiles() throws Exception {
        assertThat(apply(n1, 0, "--detach", "--yes"))
                .contains("n1: uses its own files", "n2: uses its own files", "n3: uses its own files");
        assertThat(n1.get("ada", "/api/v1/nodes/n1").get("apps").toString())
                .contains("left")
                .doesNotContain("right");
        assertThat(n2.get("ada", "/api/v1/nodes/n2").get("apps").toString())
                .contains("right")
                .doesNotContain("left");
    }

    private void startEverywhere(String app, Instant since) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var starts = Stream.of("n1", "n2", "n3")
                    .map(node -> threads.submit(() -> {
                        startAndStop(node, app);
                        return node;
                    }))
                    .toList();
            for (var start : starts) start.get();
        }
        Duration took = Duration.between(since, Instant.now());
        System.out.println("started on all nodes app=" + app + " took_ms=" + took.toMillis());
        timings.assertThat(took).as(app).isLessThan(START_LIMIT);
    }

    private void startAndStop(String node, String app) throws Exception {
        // After a partition, the gateway may receive the revision later than the node.
        n1.awaitApp("n1", app);
        n1.awaitApp(node, app);
        JsonNode session = n1.startAt(node, "admin", app, "s" + RandomBytes.hex(4));
        assertThat(session.get("node").asText()).isEqualTo(node);
        n1.send("admin", "DELETE", "/api/v1/sessions/" + session.get("id").asText(), "");
    }

    /// Adds an app that starts only if its session can read the app's files.
    static void addApp(RunningCarrel node, String name) throws IOException {
        Path app = PrivateDirectory.makeReadable(node.apps().resolve(name));
        String settings = StubApp.settings("").replace("use sigtrap", "open(F,q(carrel.yaml))||die;use sigtrap");
        AtomicFile.replace(app.resolve("carrel.yaml"), settings.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
    }

    private static void edit(RunningCarrel node, UnaryOperator<String> change) throws IOException {
        Path file = node.state().resolve("carrel.yaml");
        Files.writeString(file, change.apply(Files.readString(file)));
    }

    private static boolean storesSecret(RunningCarrel node) throws Exception {
        String encoded = Base64.getEncoder().encodeToString(SECRET.getBytes(StandardCharsets.UTF_8));
        return new ProcessBuilder(
                                "grep",
                                "-rqF",
                                "-e",
                                SECRET,
                                "-e",
                                encoded,
                                node.state().toString())
                        .start()
                        .waitFor()
                == 0;
    }

    private static String alerts(RunningCarrel node) throws Exception {
        return node.get("admin", ApiProtocol.ALERTS).toString();
    }

    private static void awaitAlert(RunningCarrel node, String text) throws Exception {
        Await.until(text, () -> alerts(node).contains(text));
    }

    private static String apply(RunningCarrel node, int status, String... options) throws Exception {
        return run(
                node,
                status,
                Stream.concat(Stream.of("apply"), Stream.of(options)).toArray(String[]::new));
    }

    private static String run(RunningCarrel node, int status, String... arguments) throws Exception {
        RunningCarrel.CommandResult result = node.command(arguments);
        System.out.println("$ carrel " + String.join(" ", arguments) + "\n" + result.output());
        assertThat(result.status()).as(result.output()).isEqualTo(status);
        return result.output();
    }
}
