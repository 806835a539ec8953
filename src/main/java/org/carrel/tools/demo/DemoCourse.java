package org.carrel.tools.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiException;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AppInfo;

/// The demo's course, in which ben teaches ada. At every start of the demo, ada has a deadline ahead of her.
/// @param benByPassword for the invitation, which a token cannot make
record DemoCourse(ApiClient ben, ApiClient benByPassword, ApiClient ada) {
    private static final String COURSES = ApiProtocol.ROOT + "/courses";
    private static final String MEMBERSHIPS = ApiProtocol.ROOT + "/course-memberships";
    private static final String TITLE = "Statistics 101";
    private static final String FOLDER = "geyser-exercise";
    /// The course uses the first of these apps that the machine can run.
    private static final List<String> APPS = List.of("rstudio", "notebook", "vscode", "hello");

    void add(Path handout) throws IOException {
        ZonedDateTime nextWeek = ZonedDateTime.now(ZoneId.systemDefault())
                .plusWeeks(1)
                .withHour(17)
                .truncatedTo(ChronoUnit.HOURS);
        Optional<JsonNode> existing = membershipOf(ben);
        String course = COURSES + "/"
                + (existing.isPresent() ? existing.get() : create(nextWeek))
                        .path("id")
                        .asText();
        Optional<JsonNode> student = membershipOf(ada);
        if (student.isEmpty()) benByPassword.post(course + "/members", Map.of("user", "ada"));
        if (student.filter(it -> it.path("accepted").asBoolean()).isEmpty()) ada.post(course + "/membership", Map.of());

        List<JsonNode> assignments = ben.list(course + "/assignments", JsonNode.class);
        if (assignments.stream().anyMatch(DemoCourse::isDue)) return;
        for (String file : List.of("README.md", "eruptions.csv")) uploadIfMissing(handout.resolve(file));
        String name = assignments.isEmpty() ? "Geyser exercise" : "Geyser exercise " + nextWeek.toLocalDate();
        ben.post(course + "/assignments", Map.of("name", name, "folder", FOLDER, "deadline", nextWeek.toInstant()));
    }

    private static Optional<JsonNode> membershipOf(ApiClient user) throws IOException {
        return user.list(MEMBERSHIPS, JsonNode.class).stream()
                .filter(it -> it.path("title").asText().equals(TITLE))
                .findFirst();
    }

    private JsonNode create(ZonedDateTime meeting) throws IOException {
        List<String> offered = ben.list(ApiProtocol.APPS, AppInfo.class).stream()
                .map(AppInfo::id)
                .toList();
        Map<String, Object> course = Map.ofEntries(
                Map.entry("title", TITLE),
                Map.entry(
                        "apps", APPS.stream().filter(offered::contains).limit(1).toList()),
                Map.entry("people", 1),
                Map.entry("begins", meeting.toLocalDateTime().toString()),
                Map.entry("zone", meeting.getZone().getId()),
                Map.entry("minutes", 90),
                Map.entry("weeks", 12),
                Map.entry("warm", false));
        return ben.post(COURSES, course, JsonNode.class);
    }

    private static boolean isDue(JsonNode assignment) {
        return assignment.hasNonNull("deadline")
                && Instant.parse(assignment.path("deadline").asText()).isAfter(Instant.now());
    }

    private void uploadIfMissing(Path file) throws IOException {
        try {
            ben.postFile(
                    ApiProtocol.ROOT + "/files/content?path=" + FOLDER + "/" + file.getFileName(),
                    "application/octet-stream",
                    Files.readAllBytes(file));
        } catch (ApiException refused) {
            if (refused.status() != 409) throw refused;
        }
    }
}
