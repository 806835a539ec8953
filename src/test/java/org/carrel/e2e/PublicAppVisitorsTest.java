package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// The scenario `public-apps`: an app is opened on one node, visited on another, and closed on the third.
@LongScenario("public-apps")
@Needs(Needs.Thing.R)
class PublicAppVisitorsTest {
    private static final String TEXT = "High tide at noon";
    private static final String APP = "shiny::shinyApp(shiny::p('" + TEXT + "'), function(input) {})";

    @Test
    void visitors_use_an_app_within_the_limit_and_only_while_it_is_public() throws Exception {
        try (LocalCluster cluster = new LocalCluster(
                "127.0.192.", 3, _ -> "", "publishing: {users: [ada], visitors: 1, cran: /var/empty}\n")) {
            PublishClient ada = PublishClient.of(cluster.nodes().getFirst(), "ada");
            int port = cluster.nodes().get(1).port;
            String guid = ada.create("tides");
            assertThat(ada.publish(guid, Map.of("manifest.json", PublishClient.manifest("shiny"), "app.R", APP))
                            .error())
                    .isEmpty();
            AnonymousBrowser visitor = new AnonymousBrowser(port, "/app/tides");
            assertAskedToSignIn(visitor);

            assertThat(ada.call("PATCH", "/v1/content/" + guid, Map.of("access_type", "all"))
                            .get("access_type")
                            .asText())
                    .isEqualTo("all");
            assertThat(visitor.at("/content/" + guid + "/").awaitApp()).contains(TEXT);
            String session = visitor.session();
            AnonymousBrowser second = new AnonymousBrowser(port, "/app/tides");
            assertThat(second.load()).doesNotContain(TEXT);
            assertThat(second.statuses.getLast()).isEqualTo(503);

            RunningCarrel third = cluster.nodes().getLast();
            assertThat(third.command("published", "disallow", "tides", "--visitors")
                            .output())
                    .contains("owners only");
            third.awaitState("admin", session, "ended");
            assertThat(visitor.load()).doesNotContain(TEXT);
            assertAskedToSignIn(visitor);

            // The portal's IP address always uses path mode, and the app is not trusted.
            assertThat(third.command("published", "allow", "tides", "--visitors")
                            .output())
                    .contains("anyone");
            AnonymousBrowser byAddress = new AnonymousBrowser(third.port, "/app/tides").onHost("127.0.0.1");
            assertThat(byAddress.awaitApp()).doesNotContain(TEXT);
            assertThat(byAddress.statuses.getLast()).as(byAddress.toString()).isEqualTo(403);
        }
    }

    private static void assertAskedToSignIn(AnonymousBrowser visitor) throws IOException {
        assertThat(visitor.at("/app/tides").load()).doesNotContain(TEXT).contains("password");
    }
}
