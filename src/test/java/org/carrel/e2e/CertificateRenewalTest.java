package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.feature.acme.api.CertificateInfo;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Pebble;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `certificate-renewal`: three gateways and pebble, which sends every HTTP challenge to n1. The node n2
/// uses the JDK's TLS implementation, and the others use BoringSSL.
@Needs({Needs.Thing.ROOT, Needs.Thing.PEBBLE, Needs.Thing.R, Needs.Thing.CHROMIUM})
@LongScenario("certificate-renewal")
class CertificateRenewalTest {
    private static final String HOST = "r.lab.localhost";
    private static final Duration LIFETIME = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void renews_under_open_pages_even_if_the_ordering_node_is_killed() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path app = Files.createDirectory(directory.resolve("counter"));
        Files.copy(Path.of("src/test/engines/counter/app.R"), app.resolve("app.R"));
        try (LocalCluster cluster =
                        new LocalCluster("127.0.174.", 3, _ -> "", "  counter: {kind: shiny, path: " + app + "}\n");
                Pebble pebble = Pebble.start(directory, cluster.nodes().getFirst().port, LIFETIME);
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            RunningCarrel n1 = cluster.nodes().get(0);
            RunningCarrel n2 = cluster.nodes().get(1);
            RunningCarrel n3 = cluster.nodes().get(2);
            n1.startAt("n1", "ada", "counter", "default");
            enableAcme(cluster, pebble);
            try (VerifiedRequests requests = new VerifiedRequests(pebble.rootFile(), HOST, List.of(n1.port, n2.port))) {
                List<CounterPage> pages = List.of(openPage(browser, n1), openPage(browser, n2));
                String first = awaitNewCertificate(cluster.nodes(), requests, "");

                killDuringOrder(n3);
                Instant killedAt = Instant.now();
                String second = awaitNewCertificate(List.of(n1, n2), requests, first);
                System.out.println("takeover took " + Duration.between(killedAt, Instant.now()));
                pages.forEach(CounterPage::add);
                n3.startAgain();
                assertThat(requests.servedSerial(n3.port)).isEqualTo(second);

                long issued = issuedBy(pebble);
                awaitNewCertificate(cluster.nodes(), requests, second);
                assertThat(issuedBy(pebble)).as("one scheduled renewal").isEqualTo(issued + 1);
                for (CounterPage page : pages) {
                    page.add();
                    page.assertCount(2);
                }
                assertThat(requests.failures).isEmpty();
                assertThat(requests.successes).hasValueGreaterThan(100);
                System.out.println("verified requests: " + requests.successes);
            }
        }
    }

    /// The first order fails. The other gateways turn ACME on only after a certificate exists.
    private void enableAcme(LocalCluster cluster, Pebble pebble) throws Exception {
        for (RunningCarrel node : cluster.nodes()) {
            node.token("admin");
            writeHook(node, "exec " + pebble.dnsHook() + " \"$@\"");
            node.enableTls("hosts: [%s]\nsessions: {domain: '*.content.localhost'}\ntls: {acme: %s}\n"
                    .formatted(
                            HOST,
                            pebble.settingsYaml()
                                    .replace(
                                            pebble.dnsHook().toString(),
                                            hook(node).toString())));
        }
        RunningCarrel n1 = cluster.nodes().getFirst();
        String workingHook = Files.readString(hook(n1));
        writeHook(n1, "echo zone is locked; exit 1");
        n1.upgrade();
        assertThat(n1.command("certificate", "--wait").output()).contains("self-signed", "zone is locked");
        assertThat(n1.get("admin", ApiProtocol.ALERTS).toString()).contains("zone is locked");
        assertThat(n1.send("admin", "GET", "/metrics", "").body())
                .containsPattern("(?m)^carrel_certificate_order_failures\\S* 1")
                .containsPattern("(?m)^carrel_certificate_faults\\S* 1");
        Files.writeString(hook(n1), workingHook);
        RunningCarrel.CommandResult renewed = n1.command("certificate", "--renew");
        assertThat(renewed.status()).as(renewed.output()).isZero();

        RunningCarrel n2 = cluster.nodes().get(1);
        n2.stop();
        n2.environment.put("JAVA_TOOL_OPTIONS", "-Dio.netty.handler.ssl.noOpenSsl=true");
        n2.startAgain();
        cluster.nodes().get(2).upgrade();
        cluster.awaitUp();
        assertThat(issuedBy(pebble)).isEqualTo(1);
    }

    /// Kills the node while its DNS hook runs, when the authority has already created the order.
    private void killDuringOrder(RunningCarrel node) throws Exception {
        String workingHook = Files.readString(hook(node));
        Path started = Files.createFile(directory.resolve("hook-started"));
        Files.setPosixFilePermissions(started, PosixFilePermissions.fromString("rw-rw-rw-"));
        writeHook(node, "echo yes >" + started + "; exec tail --pid=$PPID -f /dev/null");
        assertThat(node.send("admin", "POST", CertificateInfo.RENEW_PATH, "").statusCode())
                .isEqualTo(202);
        Await.until("the hook runs", LIFETIME, () -> Files.size(started) > 0);
        node.kill9();
        Files.writeString(hook(node), workingHook);
    }

    /// Waits until the nodes serve the same new certificate, and returns its serial number.
    private static String awaitNewCertificate(List<RunningCarrel> nodes, VerifiedRequests requests, String previous)
            throws Exception {
        Await.until("a new certificate is issued", LIFETIME, () -> {
            JsonNode status = nodes.getFirst().get("admin", CertificateInfo.PATH);
            return status.path("state").asText().equals("valid")
                    && !status.path("serial").asText().equals(previous);
        });
        String serial = requests.servedSerial(nodes.getFirst().port);
        assertThat(serial).isNotEqualTo(previous);
        for (RunningCarrel node : nodes)
            Await.until(
                    "all gateways serve it",
                    () -> requests.servedSerial(node.port).equals(serial));
        return serial;
    }

    private static CounterPage openPage(Browser browser, RunningCarrel gateway) {
        Page page = browser.newContext(
                        new Browser.NewContextOptions().setLocale("en").setIgnoreHTTPSErrors(true))
                .newPage();
        String portal = "https://" + HOST + ":" + gateway.port;
        page.navigate(portal + "/sign-in");
        PortalSignInSteps.submit(page, "ada");
        page.waitForURL(portal + "/");
        page.navigate(portal + "/app/counter");
        CounterPage counter = new CounterPage(page);
        counter.assertCount(0);
        assertThat(page.evaluate("performance.getEntriesByType('navigation')[0].nextHopProtocol"))
                .isEqualTo("h2");
        return counter;
    }

    private static long issuedBy(Pebble pebble) throws IOException {
        return pebble.output()
                .lines()
                .filter(line -> line.contains("Issued certificate serial"))
                .count();
    }

    private Path hook(RunningCarrel node) {
        return directory.resolve("hook-" + node.port);
    }

    private void writeHook(RunningCarrel node, String command) throws IOException {
        Files.writeString(hook(node), "#!/bin/sh\n" + command + "\n");
        Files.setPosixFilePermissions(hook(node), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
