package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.carrel.e2e.RunningCarrel.CommandResult;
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
    /// A script that runs Quarto in a pseudo-terminal. Conda's Quarto needs the variables that its activation
    /// scripts set. Quarto creates an app only interactively, where Enter accepts the suggested account.
    private static final String AT_A_TERMINAL = """
            for script in "$CONDA_PREFIX"/etc/conda/activate.d/*.sh; do . "$script"; done
            printf '\r' | script -qec "$CONDA_PREFIX/bin/quarto publish connect tides/tides.qmd --no-browser $*" /dev/null
            """;

    @TempDir
    Path directory;

    @Test
    void publishes_and_republishes_a_document_and_reports_a_wrong_key() throws Exception {
        try (LocalCluster cluster = new LocalCluster("127.0.126.", 3, _ -> "", "publishing: {users: [ada]}\n");
                RoundRobinBalancer balancer = new RoundRobinBalancer(directory, cluster.nodes())) {
            PublishClient ada = PublishClient.of(cluster.nodes().getFirst(), "ada");
            for (RunningCarrel node : cluster.nodes()) ada.at(node);
            PublisherComputer laptop = new PublisherComputer(Files.createTempDirectory(directory, "home"));
            laptop.environment.putAll(Map.of("CONNECT_SERVER", balancer.portal(), "CONNECT_API_KEY", ada.key()));

            CommandResult first = publish(laptop, "Low water", "");
            assertThat(first.status()).as(first.output()).isZero();
            assertThat(page(cluster.nodes().get(1), "first")).contains("Low water");

            CommandResult second = publish(laptop, "High water", "--no-prompt");
            assertThat(second.status()).as(second.output()).isZero();
            assertThat(page(cluster.nodes().get(2), "second")).contains("High water");

            laptop.environment.put("CONNECT_API_KEY", "wrong");
            assertThat(publish(laptop, "None", "--no-prompt").output()).contains("401 - Unauthorized");
        }
    }

    private static CommandResult publish(PublisherComputer laptop, String text, String options) throws Exception {
        Path quarto = Path.of(PublishingClientsTest.client("quarto", "quarto"));
        laptop.environment.put("CONDA_PREFIX", quarto.getParent().getParent().toString());
        laptop.write("tides", Map.of("tides.qmd", "---\ntitle: Tides\ntheme: none\n---\n\n" + text + "\n"));
        return laptop.run("bash", "-c", AT_A_TERMINAL, "-", options);
    }

    /// Returns the page of ada's only app through the session API.
    private static String page(RunningCarrel node, String session) throws Exception {
        JsonNode apps = node.get("ada", "/api/v1/published").get("items");
        assertThat(apps).hasSize(1);
        String id = node.start("ada", apps.get(0).get("app").asText(), session)
                .get("id")
                .asText();
        return node.raw("ada", id, "GET", "/", "");
    }
}
