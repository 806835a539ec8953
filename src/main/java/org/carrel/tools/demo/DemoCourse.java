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

/// The demo's course, in which ben teaches ada. At every start of a demo with an editor, ada has a deadline.
/// @param benByPassword for the invitation, which a token cannot make
record DemoCourse(ApiClient ben, ApiClient benByPassword, ApiClient ada) {
    private static final String COURSES = ApiProtocol.ROOT + "/courses";
    private static final String MEMBERSHIPS = ApiProtocol.ROOT + "/course-memberships";
    private static final String TITLE = "Statistics 101";
    private static final String FOLDER = "geyser-exercise";

    /// @param app the app in which the assignment opens
    /// @param handout the files of the assignment, or an empty list for a course without assignments
    void add(String app, List<Path> handout) throws IOException {
        ZonedDateTime nextWeek = ZonedDateTime.now(ZoneId.systemDefault())
                .plusWeeks(1)
                .withHour(17)
                .truncatedTo(ChronoUnit.HOURS);
        Optional<JsonNode> existing = membershipOf(ben);
        String course = COURSES + "/"
                + (existing.isPresent() ? existing.get() : ben.post(COURSES, schedule(app, nextWeek), JsonNode.class))
                        .path("id")
                        .asText();
        Optional<JsonNode> student = membershipOf(ada);
        if (student.isEmpty()) benByPassword.post(course + "/members", Map.of("user", "ada"));
        if (student.filter(it -> it.path("accepted").asBoolean()).isEmpty()) ada.post(course + "/membership", Map.of());

        if (handout.isEmpty()) return;
        List<JsonNode> assignments = ben.list(course + "/assignments", JsonNode.class);
        if (assignments.stream().anyMatch(DemoCourse::isDue)) return;
        // An earlier demo may have created the course when the machine had no editor.
        if (existing.isPresent() && assignments.isEmpty()) ben.post(course, schedule(app, nextWeek));
        for (Path file : handout) uploadIfMissing(file);
        String name = assignments.isEmpty() ? "Geyser exercise" : "Geyser exercise " + nextWeek.toLocalDate();
        ben.post(course + "/assignments", Map.of("name", name, "folder", FOLDER, "deadline", nextWeek.toInstant()));
    }

    private static Optional<JsonNode> membershipOf(ApiClient user) throws IOException {
        return user.list(MEMBERSHIPS, JsonNode.class).stream()
                .filter(it -> it.path("title").asText().equals(TITLE))
                .findFirst();
    }

    private static Map<String, Object> schedule(String app, ZonedDateTime meeting) {
        return Map.ofEntries(
                Map.entry("title", TITLE),
                Map.entry("apps", List.of(app)),
                Map.entry("people", 1),
                Map.entry("begins", meeting.toLocalDateTime().toString()),
                Map.entry("zone", meeting.getZone().getId()),
                Map.entry("minutes", 90),
                Map.entry("weeks", 12),
                Map.entry("warm", false));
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
