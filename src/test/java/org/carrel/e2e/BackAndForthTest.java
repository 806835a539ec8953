package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// The scenario `downgrade`: one node is upgraded from an older version, rolled back, and upgraded again. The
/// parameter `from` is a built checkout of the older version. The parameter `back` selects another checkout to roll
/// back to.
@LongScenario("downgrade")
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
class BackAndForthTest {
    private final List<JsonNode> sessions = new ArrayList<>();

    @Test
    void sessions_tokens_and_files_of_each_version_go_on_in_the_next() throws Exception {
        String from = System.getProperty("carrel.from");
        String settings = "apps:\n  desk: " + StubApp.settings("files: true, ");
        try (RunningCarrel carrel = RunningCarrel.prepared(settings)) {
            carrel.program = List.of(from + "/carrel");
            carrel.startAgain();
            allGoOnBesideANewOne(carrel);
            Path thesis = Files.writeString(carrel.state().resolve("n/homes/ada/thesis"), "chapter 1");

            carrel.upgrade();
            allGoOnBesideANewOne(carrel);
            carrel.goOverTo(List.of(System.getProperty("carrel.back", from) + "/carrel"));
            allGoOnBesideANewOne(carrel);
            carrel.upgrade();
            allGoOnBesideANewOne(carrel);
            assertThat(thesis).hasContent("chapter 1");
        }
    }

    /// By the token that the first version made.
    private void allGoOnBesideANewOne(RunningCarrel carrel) throws Exception {
        sessions.add(carrel.start("ada", "desk", "s" + sessions.size()));
        for (JsonNode session : sessions) {
            String id = session.get("id").asText();
            assertThat(carrel.awaitState("ada", id, "ready").get("pid")).isEqualTo(session.get("pid"));
            assertThat(carrel.raw("ada", id, "GET", "/", "")).isEqualTo("ok");
        }
    }
}
