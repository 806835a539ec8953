package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The scenario `documents`: two nodes of 0.10.0 are upgraded one after the other, and Chromium then reads their
/// documents. The parameter `from` is a built checkout of that release.
@LongScenario("documents")
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
class DocumentsInClusterTest {
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void documents_stay_readable_during_an_upgrade_and_need_no_session_afterwards() throws Exception {
        List<String> release = List.of(System.getProperty("carrel.from") + "/carrel");
        try (LocalCluster cluster =
                new LocalCluster("127.0.153.", 2, _ -> "", "publishing: {users: [ada]}\n", release)) {
            RunningCarrel first = cluster.nodes().getFirst();
            RunningCarrel second = cluster.nodes().getLast();
            publish(first, "tides");
            List<JsonNode> opened = new ArrayList<>(List.of(first.startAt("n1", "ada", "tides", "before")));

            first.upgrade();
            cluster.awaitUp();
            Await.until(
                    "the old gateway has reported its version",
                    () -> !first.get("ada", "/api/v1/apps/tides").has("documentId"));
            opened.add(first.startAt("n2", "ada", "tides", "by-new"));
            opened.add(second.startAt("n1", "ada", "tides", "by-old"));
            assertReadable(cluster, opened);

            second.upgrade();
            Await.until(
                    "all gateways know documents",
                    () -> first.get("ada", "/api/v1/apps/tides").has("documentId"));
            cluster.awaitUp();
            assertThat(first.start("ada", "tides", "before").get("id"))
                    .isEqualTo(opened.getFirst().get("id"));
            opened.add(first.start("ada", "tides", "after"));
            assertReadable(cluster, opened);

            String host = opened.getLast().get("id").asText() + ".localhost";
            signInThroughBothGateways(first.port, second.port, host);
            publish(first, "winds");
            readInChromium(first.portal(), "http://" + host + ":" + first.port);
            assertThat(first.get("ada", "/api/v1/sessions?state=ready").get("items"))
                    .hasSize(3);
        }
    }

    private static void publish(RunningCarrel node, String name) throws Exception {
        PublishClient ada = PublishClient.of(node, "ada");
        var files = Map.of(
                "manifest.json",
                PublishClient.manifest("static"),
                "index.html",
                name,
                "b.html",
                "<body><script src=data.js></script>",
                "data.js",
                "document.body.append('figures')");
        assertThat(ada.publish(ada.create(name), files).error()).isEmpty();
    }

    private static void assertReadable(LocalCluster cluster, List<JsonNode> opened) throws Exception {
        for (RunningCarrel gateway : cluster.nodes())
            for (JsonNode it : opened)
                Await.until(
                        gateway.portal() + " serves " + it,
                        () -> gateway.raw("ada", it.get("id").asText(), "GET", "/", "")
                                .equals("tides"));
    }

    private static void signInThroughBothGateways(int first, int second, String host) throws Exception {
        SignedInBrowser browser = SignedInBrowser.at(first, "ada");
        String handover = SignedInBrowser.target(browser.visit(second, host, "/"));
        browser.visit(second, host, SignedInBrowser.target(browser.visit(first, "localhost", handover)));
        assertThat(browser.visit(second, host, "/").body()).isEqualTo("tides");
    }

    private static void readInChromium(String portal, String tides) {
        try (Playwright playwright = Chromium.playwright()) {
            PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
            Page page = Chromium.launchShell(playwright).newPage();
            String bookmark = tides + "/b.html?day=3#noon";
            page.navigate(bookmark);
            page.fill("input[name=user]", "ada");
            page.fill("input[name=password]", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            assertThat(page.locator("body")).hasText("figures");
            assertThat(page).hasURL(bookmark);

            page.navigate(portal);
            page.getByLabel("Open: winds").click();
            assertThat(page.locator("body")).hasText("winds");
            assertThat(page.url()).doesNotStartWith(portal).doesNotStartWith(tides);
        }
    }
}
