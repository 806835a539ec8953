package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;

/// Tests that an operator can administer Carrel from a shell on its machine without a password or token.
@Needs(Thing.PERL)
class LocalSocketTest {
    @Test
    void local_commands_need_no_token_and_are_recorded_in_the_audit_log() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up("")) {
            TestApp.install(carrel, "apps/traffic");
            String id = carrel.start("ada", "traffic", "default").get("id").asText();
            assertListed(carrel, id);
            carrel.upgrade();
            assertListed(carrel, id);
            carrel.kill9();
            carrel.startAgain();
            assertListed(carrel, id);
            RunningCarrel.CommandResult refused = carrel.command("start", "traffic");
            assertThat(refused.status()).as(refused.output()).isEqualTo(3);
            assertThat(refused.output()).contains("send a token");
            RunningCarrel.CommandResult stopped = carrel.command("stop", "traffic", "--yes");
            assertThat(stopped.status()).as(stopped.output()).isZero();
            assertThat(carrel.get("ada", "/api/v1/sessions/" + id).path("state").asText())
                    .isEqualTo("ended");
            Path audit = carrel.state().resolve("n/audit/audit.jsonl");
            RunningCarrel.await(
                    "the audit log", () -> lineOf(audit, "session-stop").contains("\"local\""));
        }
    }

    private static void assertListed(RunningCarrel carrel, String id) throws Exception {
        RunningCarrel.CommandResult result = carrel.command("sessions", "--json");
        assertThat(result.status()).as(result.output()).isZero();
        JsonNode session =
                new ObjectMapper().readTree(result.output()).path("items").path(0);
        assertThat(session.path("id").asText()).isEqualTo(id);
        assertThat(session.path("owner").asText()).isEqualTo("ada");
        assertThat(session.path("url").asText()).contains(id + ".localhost:" + carrel.port);
    }

    private static String lineOf(Path file, String what) {
        try (var lines = Files.lines(file)) {
            return lines.filter(line -> line.contains(what)).findFirst().orElse("");
        } catch (java.io.IOException notYet) {
            return "";
        }
    }
}
