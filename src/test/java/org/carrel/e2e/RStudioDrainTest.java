package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Playwright;
import java.nio.file.Path;
import org.carrel.e2e.editors.Editor;
import org.carrel.e2e.editors.Sitting;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.PemFiles;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Takes a node out of service under a real RStudio Server, which the user reaches over TLS through another node.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("rstudio-drain")
class RStudioDrainTest {

    @Test
    void objects_are_back_after_a_drain_and_a_move_of_the_home(@TempDir Path directory) throws Exception {
        String app = "  rstudio: {kind: rstudio, command: [%s]}\n".formatted(System.getProperty("carrel.rstudio"));
        try (LocalCluster cluster = new LocalCluster("127.0.149.", 2, _ -> "", app);
                Playwright playwright = Chromium.playwright();
                Browser browser = Chromium.launch(playwright)) {
            RunningCarrel gateway = cluster.nodes().getFirst();
            // The fixture gets its tokens over plain HTTP.
            gateway.token("admin");
            gateway.enableTls(PemFiles.make(directory, "localhost"));
            gateway.upgrade();
            cluster.awaitUp();
            String first = gateway.startAt("n2", "ada", "rstudio", "default")
                    .path("id")
                    .asText();

            String sum;
            try (Sitting sitting = Sitting.open(browser, gateway.portal() + "/app/rstudio", "ada", Editor.RSTUDIO)) {
                assertThat(sitting.id).isEqualTo(first);
                sitting.submit("dir.create('thesis'); setwd('thesis'); writeLines('draft', 'notes')");
                sum = sitting.evaluate("sum(numbers <- runif(1e6))");
                gateway.send("admin", "POST", "/api/v1/nodes/n2/drain", "");
                assertThat(gateway.awaitState("ada", first, "ended")
                                .path("reason")
                                .asText())
                        .contains("drained");
            }
            RunningCarrel.CommandResult move = gateway.command("home", "move", "ada", "n1");
            assertThat(move.status()).as(move.output()).isZero();

            try (Sitting sitting = Sitting.open(browser, gateway.portal() + "/app/rstudio", "ada", Editor.RSTUDIO)) {
                assertThat(gateway.get("ada", "/api/v1/sessions/" + sitting.id)
                                .path("node")
                                .asText())
                        .isEqualTo("n1");
                assertThat(sitting.evaluate("sum(numbers)")).isEqualTo(sum).matches("[\\d.]+");
                assertThat(sitting.evaluate("readLines('notes')")).isEqualTo("draft");
            }
        }
    }
}
