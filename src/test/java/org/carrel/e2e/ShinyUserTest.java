package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `session$user` and `session$groups`, which apps written for Shiny Server Pro or Posit Connect use for access
/// control.
@Tag("real")
@Needs(Thing.R)
class ShinyUserTest {
    private static final String APP = """
            library(shiny)
            shinyApp(fluidPage(), function(input, output, session)
              session$sendCustomMessage("who", paste("user", session$user, "of", toString(session$groups))))
            """;

    @Test
    void shiny_gets_the_signed_in_user_and_ignores_credentials_forged_by_the_browser() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared("", "--end-sessions")) {
            Path app = Files.createDirectory(carrel.apps().resolve("who"));
            Files.writeString(app.resolve("app.R"), APP);
            carrel.startAgain();
            String id = carrel.start("admin", "who", "main").get("id").asText();
            String host = id + ".localhost:" + carrel.port;
            try (RawWebSocket page = new RawWebSocket(
                    carrel.port,
                    host,
                    "/websocket/",
                    "Authorization: Bearer " + carrel.token("admin"),
                    "Origin: http://" + host,
                    "Shiny-Server-Credentials: {\"user\":\"boss\",\"groups\":[\"payroll\"]}")) {
                page.sendText("{\"method\":\"init\",\"data\":{}}");
                assertThat(page.await(text -> text.contains("\"who\"")))
                        .hasValueSatisfying(message -> assertThat(message).contains("user admin of admin"));
            }
        }
    }
}
