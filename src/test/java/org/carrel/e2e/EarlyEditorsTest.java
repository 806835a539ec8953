package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Follows the editors that a course starts for five students, of whom `s0` may not use the app.
@Tag("slow")
@Needs(Needs.Thing.PERL)
class EarlyEditorsTest {
    @Test
    void editors_start_once_and_give_way_until_they_are_opened() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared(
                "apps:\n  lab: " + StubApp.settings("files: true, sessions: 3, users: [ada, s1, s2, s3, s4], "),
                "--end-sessions")) {
            String line = RunningCarrel.USERS.lines().findFirst().orElseThrow();
            Files.write(
                    carrel.state().resolve("users"),
                    IntStream.range(0, 5)
                            .mapToObj(i -> line.replaceFirst("ada", "s" + i) + "stats")
                            .toList(),
                    StandardOpenOption.APPEND);
            carrel.startAgain();
            String plan = """
                    {"title":"Soon","apps":["lab"],"groups":["stats"],"people":9,"begins":"%s","zone":"UTC","minutes":60}
                    """.formatted(LocalDateTime.now(ZoneOffset.UTC).plusMinutes(9));
            String course = carrel.json(carrel.send("admin", "POST", "/api/v1/courses", plan)
                            .body())
                    .get("id")
                    .asText();
            assertThat(carrel.command("course-editors", "on", course).output()).containsPattern("Soon +on");
            Map<String, String> early = awaitEditors(carrel, "s1", "s2", "s3");

            assertThat(carrel.start("s1", "lab", "default").get("id").asText()).isEqualTo(early.get("s1"));
            carrel.raw("s1", early.get("s1"), "GET", "/", "");
            // With the editors turned off, the kill cannot interrupt a start.
            carrel.send("admin", "POST", "/api/v1/courses/" + course, plan);
            carrel.send("s2", "DELETE", "/api/v1/sessions/" + early.get("s2"), "");
            carrel.awaitState("s2", early.get("s2"), "ended");
            carrel.kill9();
            carrel.startAgain();
            carrel.send("admin", "POST", "/api/v1/courses/" + course, plan.replace("}", ",\"editors\":true}"));
            assertThat(awaitEditors(carrel, "s1", "s3", "s4")).containsEntry("s3", early.get("s3"));
            JsonNode attendance = carrel.get("admin", "/api/v1/courses/" + course + "/attendance");
            assertThat(attendance.get("absent")).extracting(JsonNode::asText).containsExactly("s2", "s3", "s4");

            Await.until(
                    "an unopened editor gives up its place",
                    () -> carrel.requestSession("ada", "{\"app\":\"lab\"}").statusCode() < 300);
            assertThat(editors(carrel)).containsEntry("s1", early.get("s1"));
        }
    }

    private static Map<String, String> awaitEditors(RunningCarrel carrel, String... users) throws Exception {
        Await.until(
                "editors for " + Set.of(users), () -> editors(carrel).keySet().equals(Set.of(users)));
        return editors(carrel);
    }

    private static Map<String, String> editors(RunningCarrel carrel) throws Exception {
        return carrel.get("admin", "/api/v1/sessions?all=true")
                .get("items")
                .valueStream()
                .filter(it -> it.get("state").asText().equals("ready"))
                .collect(Collectors.toMap(
                        it -> it.get("owner").asText(), it -> it.get("id").asText()));
    }
}
