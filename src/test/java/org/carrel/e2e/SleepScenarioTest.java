package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.carrel.e2e.editors.Sitting;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Dockerd;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.TemporarySwap;
import org.carrel.support.engines.TestImage;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Lets real sessions sleep in a swap file. The parameter `from` is a built checkout of the latest release.
/// `OrdinaryWeekTest` covers each editor in a browser.
@LongScenario("sleep")
@Needs(Thing.ROOT)
class SleepScenarioTest {
    private static final long SWAP_BYTES = 2L << 30;
    private static final int DATA_BYTES = 100_000_000;
    private static final String CHECKSUM = "__import__('hashlib').sha256(data).hexdigest()";
    private static final String CREATE = "data = __import__('os').urandom(" + DATA_BYTES + "); " + CHECKSUM;

    @Test
    @Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.PERL})
    void variables_survive_a_restart_an_upgrade_and_a_gateway_of_0_10_0() throws Exception {
        try (var _ = TemporarySwap.of(SWAP_BYTES);
                ThreeMachines lab = new ThreeMachines(0)) {
            for (int number : ThreeMachines.NUMBERS) {
                lab.node(number).program = List.of(System.getProperty("carrel.from") + "/carrel");
                edit(lab.node(number), "\napps:\n", "\napps:\n  notebook: {kind: jupyter}\n");
            }
            lab.start();
            RunningCarrel node = lab.node(1);
            RunningCarrel oldGateway = lab.node(2);
            // Nodes that have just started can miss the deadline of a placement.
            ThreeMachines.awaitLong(
                    "the start is accepted",
                    () -> oldGateway
                                    .requestSession("ada", "{\"app\":\"notebook\",\"node\":\"n1\"}")
                                    .statusCode()
                            != 503);
            String id = oldGateway
                    .startAt("n1", "ada", "notebook", "default")
                    .get("id")
                    .asText();
            String kernel = startKernel(oldGateway, id);
            String checksum = evaluate(oldGateway, id, kernel, CREATE);
            node.upgrade();
            edit(node, "name: n1", "name: n1, overcommit: true");
            edit(node, "kind: jupyter", "kind: jupyter, sleep: 20s");
            node.upgrade();
            JsonNode since = awaitSleep(node, id, DATA_BYTES).get("asleepSince");

            node.program = List.of();
            node.kill9();
            node.startAgain();
            node.upgrade();
            lab.awaitUp();
            assertThat(awaitSleep(node, id, DATA_BYTES).get("asleepSince")).isEqualTo(since);
            oldGateway.awaitState("ada", id, "ready");
            assertThat(oldGateway.get("admin", "/api/v1/usage").toString()).contains("ada");
            assertThat(evaluate(oldGateway, id, kernel, CHECKSUM)).isEqualTo(checksum);
            awaitWaking(node, id);
        }
    }

    @Test
    @Needs(Thing.DOCKER)
    void a_notebook_in_a_container_keeps_its_variables() throws Exception {
        try (var _ = TemporarySwap.of(SWAP_BYTES);
                Dockerd engine = Dockerd.open()) {
            engine.docker(
                    "import",
                    "--change=ENV PATH=/usr/local/bin:/usr/bin:/bin",
                    TestImage.APPS.archive().toString(),
                    "apps:1");
            try (RunningCarrel carrel = RunningCarrel.up("""
                    node: {overcommit: true, docker: {socket: %s}}
                    apps: {notebook: {kind: jupyter, image: "apps:1", sleep: 20s}}
                    """.formatted(engine.socket()))) {
                String id = carrel.start("ada", "notebook", "default").get("id").asText();
                String kernel = startKernel(carrel, id);
                String checksum = evaluate(carrel, id, kernel, CREATE);
                awaitSleep(carrel, id, DATA_BYTES);
                assertThat(evaluate(carrel, id, kernel, CHECKSUM)).isEqualTo(checksum);
                awaitWaking(carrel, id);
            }
        }
    }

    @Test
    @Needs({Thing.R, Thing.CHROMIUM})
    void an_open_shiny_page_keeps_its_values_and_offers_a_restart_for_new_settings() throws Exception {
        try (var _ = TemporarySwap.of(SWAP_BYTES);
                RunningCarrel carrel = RunningCarrel.prepared("node: {overcommit: true}\n");
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright)) {
            ThreeMachines.run("cp", "-r", ThreeMachines.DIARY, carrel.apps());
            Path settings = Files.writeString(carrel.apps().resolve("diary/carrel.yaml"), "sleep: 20s\n");
            carrel.startAgain();
            String id = carrel.start("ada", "diary", "default").get("id").asText();
            Page page = browser.newPage();
            page.addInitScript(Sitting.OPEN_TOOLBAR);
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.navigate(carrel.portal() + "/app/diary");
            page.locator("#page:text-is('0')").waitFor();
            page.click("#count");
            Files.writeString(settings, "sleep: 20s\nenv: {COURSE_DATA: harvest}\n");
            awaitSleep(carrel, id, 30_000_000);
            page.click("#count");
            page.locator("#page:text-is('2')").waitFor();
            awaitWaking(carrel, id);

            Locator restart = page.locator("carrel-bar [data-act=restart]");
            restart.click();
            page.getByText("Unsaved work will be lost").waitFor();
            restart.click();
            page.locator("#page:text-is('0')").waitFor(new Locator.WaitForOptions().setTimeout(120_000));
            assertThat(page.url()).doesNotContain(id);
        }
    }

    private static void edit(RunningCarrel node, String from, String to) throws Exception {
        Path file = node.state().resolve("carrel.yaml");
        assertThat(file).content().contains(from);
        Files.writeString(file, Files.readString(file).replace(from, to));
    }

    /// Returns the path of the kernel's WebSocket.
    private static String startKernel(RunningCarrel gateway, String id) throws Exception {
        String kernels = "/s/" + id + "/api/kernels";
        return kernels + "/"
                + gateway.json(gateway.raw("ada", id, "POST", kernels, "{}"))
                        .get("id")
                        .asText() + "/channels";
    }

    private static String evaluate(RunningCarrel gateway, String id, String kernel, String code) throws Exception {
        try (RawWebSocket channels = gateway.webSocket("ada", id, kernel + "?session_id=" + UUID.randomUUID())) {
            channels.sendText(JupyterTest.executeRequest(code));
            String result =
                    channels.await(text -> text.contains("\"execute_result\"")).orElseThrow();
            return gateway.json(result).findValue("text/plain").asText();
        }
    }

    private static JsonNode awaitSleep(RunningCarrel node, String id, long swapBytes) throws Exception {
        Await.until(
                "the session is in swap",
                Duration.ofMinutes(3),
                () -> session(node, id).path("swapBytes").asLong() > swapBytes);
        return session(node, id);
    }

    private static void awaitWaking(RunningCarrel node, String id) throws Exception {
        Await.until("the session wakes", () -> !session(node, id).has("asleepSince"));
    }

    private static JsonNode session(RunningCarrel node, String id) throws Exception {
        return node.get("ada", "/api/v1/sessions/" + id);
    }
}
