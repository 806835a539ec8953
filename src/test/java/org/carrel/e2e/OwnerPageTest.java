package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.PublishedPageTest.assertUsable;

import com.microsoft.playwright.Download;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.carrel.api.ApiClient;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.feature.publishing.details.DetailsFixture;
import org.carrel.feature.publishing.web.PublishedInfo;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Publishes an app, an API and a report through one node, and opens their pages on another node.
@LongScenario("owner-page")
@Needs({Needs.Thing.R, Needs.Thing.CHROMIUM})
class OwnerPageTest {
    private static final String SETTINGS = "publishing: {users: [ada], memory: 300M, visitors: true}\n";

    @Test
    void the_page_covers_the_cluster_and_survives_the_node_that_received_the_uploads(@TempDir Path directory)
            throws Exception {
        try (LocalCluster cluster = new LocalCluster("127.0.197.", 2, _ -> "", SETTINGS);
                Playwright playwright = Chromium.playwright()) {
            PlaywrightAssertions.setDefaultAssertionTimeout(60_000);
            RunningCarrel first = cluster.nodes().getFirst();
            RunningCarrel second = cluster.nodes().getLast();
            PublishClient ada = PublishClient.of(second, "ada");
            String report = new CountedReport(directory).publish(ada);
            ApiClient.withToken(ServerAddress.parse(ada.portal()), ada.key())
                    .postFile(
                            "/api/v1/published/sales/picture",
                            "application/octet-stream",
                            DetailsFixture.PNG,
                            PublishedInfo.class);
            String api = publish(ada, "prices", "api", "plumber.R", "#* @get /price\nfunction() 7\n");
            for (PublishClient caller : List.of(ada, ada.at(first)))
                assertThat(caller.send("GET", "/content/prices/price", BodyPublishers.noBody())
                                .body())
                        .isEqualTo("[7]");
            String app =
                    publish(ada, "tides", "shiny", "app.R", "shiny::shinyApp('tides', function(input, output) {})");
            first.startAt("n2", "admin", "tides", "one");

            Page page = Chromium.launchShell(playwright).newPage();
            page.navigate(first.portal() + "/published/" + app);
            page.fill("input[name=user]", "ada");
            page.fill("input[name=password]", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            assertThat(page.locator(".chart")).containsText("1 visit in the last 30 days.");
            assertThat(page.locator("section[aria-labelledby=memory] dd").last())
                    .containsText("MiB");
            assertUsable(page, "owner-app");
            page.navigate(first.portal() + "/published/" + api);
            assertThat(page.locator(".chart")).containsText("2 calls in the last 30 days.");
            assertThat(page.locator("main")).containsText(first.portal() + "/content/prices/");
            assertUsable(page, "owner-api");

            second.kill9();
            try {
                showReport(page, first.portal() + "/published/" + report);
            } finally { // Only the node itself can stop its sessions.
                second.startAgain();
            }
        }
    }

    private static void showReport(Page page, String url) throws IOException {
        page.navigate(url);
        assertThat(page.locator("main img")).hasJSProperty("naturalWidth", 1);
        assertThat(page.locator("main")).containsText("these nodes are not responding: n2");
        assertUsable(page, "owner-report");
        Download bundle = page.waitForDownload(() -> Tables.act(page, "Version 1", "Download"));
        try (InputStream tar = new GZIPInputStream(bundle.createReadStream())) {
            assertThat(tar).asString(StandardCharsets.ISO_8859_1).contains("index.Rmd");
        }
    }

    private static String publish(PublishClient client, String name, String mode, String file, String code)
            throws Exception {
        String guid = client.create(name);
        assertThat(client.publish(guid, Map.of("manifest.json", PublishClient.manifest(mode), file, code))
                        .error())
                .isEmpty();
        client.permit(guid, "admin", "viewer");
        return guid;
    }
}
