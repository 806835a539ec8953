package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.carrel.api.ApiProtocol;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.PemFiles;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Follows a node that was started as root from its own files to revisions. The steps build on each other.
@LongScenario("effective-settings")
@Needs({Needs.Thing.NAMESPACES, Needs.Thing.PERL})
class EffectiveSettingsTest {
    private ThreeMachines machines;
    private RunningCarrel source;
    private RunningCarrel node;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void a_node_combines_its_own_file_with_revisions() throws Exception {
        try (ThreeMachines three = new ThreeMachines(0)) {
            machines = three;
            source = three.node(1);
            node = three.node(2);
            source.startAgain();
            node.startAgain();
            RunningCarrel.await(
                    "n1 sees n2", () -> "up".equals(source.nodeStates().get("n2")));
            RunningCarrel.await(
                    "n2 sees n1", () -> "up".equals(node.nodeStates().get("n1")));
            String session = node.startAt("n2", "ada", "stub", "one").get("id").asText();

            reportDifferences();
            checkAsRoot();
            fallBack();
            assertThat(three.requestStatus(2, "ada", session)).isEqualTo(200);
            serveHttpsOnPrivilegedPort();
        }
    }

    private void reportDifferences() throws Exception {
        assertThat(alerts()).doesNotContain("differ");
        edit(source, "  stub:", "  renamed:");
        assertThat(alerts()).contains("on n1 differ from those on this node: apps.renamed, apps.stub");
        edit(source, "apps:\n", "apps:\n  stub: " + StubApp.settings("title: Changed, "));
        run(source, "apply", "--yes");
        assertThat(alerts()).doesNotContain("differ", "shared-settings");
    }

    private void checkAsRoot() throws Exception {
        edit(node, "apps:", "portal: {name: Edited}\napps:");
        assertThat(run(node, "check")).contains("renamed (web)", "uses revision 1: portal.name");
        assertThat(run(node, "check", "--user", "ada")).contains("renamed");
    }

    private void fallBack() throws Exception {
        PemFiles pem = PemFiles.make(source.state(), "portal");
        edit(source, "apps:", "tls: {certificate: %s, key: %s}\napps:".formatted(pem.certificate(), pem.key()));
        run(source, "apply", "--yes");
        Path stored = node.state().resolve("n/settings/revisions.json");
        Files.writeString(
                stored,
                Files.readString(stored)
                        .replace(Base64.getEncoder().encodeToString(Files.readAllBytes(pem.key())), ""));
        assertThat(node.upgrade()).contains("could not start with revision 2");
    }

    private void serveHttpsOnPrivilegedPort() throws Exception {
        PemFiles pem = PemFiles.make(source.state(), "renewed");
        edit(source, "/portal.", "/renewed.");
        run(source, "apply", "--yes");
        Await.until("n2 asks for a restart", () -> alerts().contains("restart of this node: tls.certificate"));
        edit(node, "listen: 127.0.0.1:" + node.port, "listen: [0.0.0.0:443, 0.0.0.0:80]");
        node.upgrade();
        ThreeMachines.run(
                "nsenter",
                "--net=" + machines.lan.namespace(2),
                "curl",
                "-fsL",
                "--noproxy",
                "*",
                "--cacert",
                pem.certificate(),
                "https://localhost/health/live",
                "http://localhost/health/live");
        assertThat(run(node, "check")).contains("0 errors", "uses revision 3", "listens on 0.0.0.0:443");
    }

    private String alerts() throws Exception {
        return node.get("admin", ApiProtocol.ALERTS).toString();
    }

    private static void edit(RunningCarrel carrel, String before, String after) throws IOException {
        Path file = carrel.state().resolve("carrel.yaml");
        Files.writeString(file, Files.readString(file).replace(before, after));
    }

    private static String run(RunningCarrel carrel, String... arguments) throws Exception {
        RunningCarrel.CommandResult result = carrel.command(arguments);
        System.out.println(result.output());
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }
}
