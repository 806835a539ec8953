package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions.ContainsTextOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.Assertions;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("browser")
@Needs({Thing.PERL, Thing.CHROMIUM, Thing.CGROUPS})
class OutOfMemoryTest {
    private static final String REASON = "ran out of memory: it reached its limit of 32 MiB";
    private static final ContainsTextOptions IN_TEN_SECONDS = new ContainsTextOptions().setTimeout(10_000);

    @Test
    void the_open_page_names_the_limit_through_the_gateway_of_another_node(@TempDir Path directory) throws Exception {
        Files.setAttribute(directory, "unix:mode", 0755);
        Path program = Files.copy(Path.of("src/test/resources/machine/taker.pl"), directory.resolve("taker.pl"));
        String app = "  taker: {kind: web, command: [perl, %s, \"{socket}\"], memory: 32M}\n".formatted(program);
        try (LocalCluster cluster = new LocalCluster("127.0.188.", 2, _ -> "", app);
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launchShell(playwright)) {
            RunningCarrel gateway = cluster.nodes().getFirst();
            JsonNode session = gateway.startAt("n2", "ada", "taker", "default");
            String id = session.path("id").asText();
            Page page = browser.newPage(new Browser.NewPageOptions().setLocale("en"));
            page.addInitScript("const attach = Element.prototype.attachShadow;"
                    + " Element.prototype.attachShadow = function () { return attach.call(this, { mode: 'open' }); };");
            PortalSignInSteps.signIn(page, gateway, "ada");
            page.navigate(session.path("url").asText() + "page");
            page.locator(".bar").waitFor();

            page.evaluate("fetch('child')");
            assertThat(page.locator(".told")).containsText(REASON, IN_TEN_SECONDS);
            page.reload();
            page.getByText(REASON).waitFor();
            page.getByLabel("Dismiss").click();
            assertThat(page.locator(".told")).hasCount(0);
            Assertions.assertThat(gateway.awaitState("ada", id, "ready")
                            .at("/outOfMemory/limit")
                            .asText())
                    .isEqualTo("session");
            Assertions.assertThat(gateway.send("ada", "GET", "/api/v1/sessions/" + id + "/logs", "")
                            .body())
                    .contains(REASON);

            page.evaluate("fetch('memory')");
            assertThat(page.locator(".card")).containsText(REASON, IN_TEN_SECONDS);
            Assertions.assertThat(gateway.awaitState("ada", id, "ended")
                            .path("reason")
                            .asText())
                    .endsWith(REASON);
        }
    }
}
