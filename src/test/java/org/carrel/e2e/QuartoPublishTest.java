package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.carrel.e2e.RunningCarrel.Said;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `publishing-clients`: `quarto publish connect` publishes to three nodes, and each request goes to a
/// different gateway.
@LongScenario("publishing-clients")
@Needs(Thing.HAPROXY)
class QuartoPublishTest {
    /// conda's Quarto finds its parts by variables that its scripts set. It makes an app only at a terminal,
    /// where Enter takes the account that it offers.
    private static final String AT_A_TERMINAL = """
            for script in "$CONDA_PREFIX"/etc/conda/activate.d/*.sh; do . "$script"; done
            printf '\r' | script -qec "$CONDA_PREFIX/bin/quarto publish connect tides/tides.qmd --no-browser $*" /dev/null
            """;

    @TempDir
    Path directory;

    @Test
    void a_document_is_published_and_published_again_and_a_wrong_key_is_told() throws Exception {
        try (LocalCluster cluster = new LocalCluster("127.0.126.", 3, _ -> "", "publishing: {users: [ada]}\n");
                RoundRobin balancer = new RoundRobin(directory, cluster.nodes())) {
            PublishClient ada = PublishClient.of(cluster.nodes().getFirst(), "ada");
            for (RunningCarrel node : cluster.nodes()) ada.at(node);
            Laptop laptop = new Laptop(Files.createTempDirectory(directory, "home"));
            laptop.environment.putAll(Map.of("CONNECT_SERVER", balancer.portal(), "CONNECT_API_KEY", ada.key()));

            Said first = publish(laptop, "Low water", "");
            assertThat(first.status()).as(first.said()).isZero();
            assertThat(page(cluster.nodes().get(1), "first")).contains("Low water");

            Said second = publish(laptop, "High water", "--no-prompt");
            assertThat(second.status()).as(second.said()).isZero();
            assertThat(page(cluster.nodes().get(2), "second")).contains("High water");

            laptop.environment.put("CONNECT_API_KEY", "wrong");
            assertThat(publish(laptop, "None", "--no-prompt").said()).contains("401 - Unauthorized");
        }
    }

    private static Said publish(Laptop laptop, String text, String options) throws Exception {
        Path quarto = Path.of(PublishingClientsTest.client("quarto", "quarto"));
        laptop.environment.put("CONDA_PREFIX", quarto.getParent().getParent().toString());
        laptop.write("tides", Map.of("tides.qmd", "---\ntitle: Tides\ntheme: none\n---\n\n" + text + "\n"));
        return laptop.run("bash", "-c", AT_A_TERMINAL, "-", options);
    }

    /// Of ada's only app, in a new session.
    private static String page(RunningCarrel node, String session) throws Exception {
        JsonNode apps = node.get("ada", "/api/v1/published").get("items");
        assertThat(apps).hasSize(1);
        String id = node.start("ada", apps.get(0).get("app").asText(), session)
                .get("id")
                .asText();
        return node.raw("ada", id, "GET", "/", "");
    }
}
