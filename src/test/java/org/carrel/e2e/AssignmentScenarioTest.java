package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.LecturerScenarioTest.assertUsable;
import static org.carrel.e2e.LecturerScenarioTest.enterPassword;
import static org.carrel.e2e.LecturerScenarioTest.press;
import static org.carrel.e2e.LecturerScenarioTest.setPassword;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.FilePayload;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Follows a lecturer who imports a class, hands out a notebook and collects it, on three nodes. The gateway that
/// handed out the notebook is killed before the deadline.
@LongScenario("assignments")
@Needs({Needs.Thing.ROOT, Needs.Thing.RSYNC, Needs.Thing.CHROMIUM})
class AssignmentScenarioTest {
    private static final int STUDENTS = Integer.getInteger("carrel.students", 60);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String NOTEBOOK = "Übung 1.ipynb";
    private static final String TASK = "{\"cells\": [], \"metadata\": {}, \"nbformat\": 4, \"nbformat_minor\": 5}";
    private static final String SETTINGS = """
      broken: {kind: web, files: true, memory: 16M, command: [sh, -c, "exit 1", "{socket}"]}
    teaching: {users: [ada]}
    homes: {replicas: {every: 5s, free-percent: 0}}
    """;

    private final List<String> errors = new CopyOnWriteArrayList<>();
    private List<RunningCarrel> nodes = List.of();

    @Test
    void a_lecturer_collects_the_whole_class_although_a_node_is_down() throws Exception {
        try (LocalCluster cluster = new LocalCluster("127.0.172.", 3, _ -> "", SETTINGS);
                Playwright playwright = Chromium.playwright()) {
            nodes = cluster.nodes();
            // A node is listed as up shortly before its address is known.
            for (RunningCarrel node : nodes)
                Await.until(
                        "files are available",
                        TIMEOUT,
                        () -> node.send("ada", "GET", "/api/v1/files", "").statusCode() == 200);
            upload(nodes.getFirst(), "ada", "week1/" + NOTEBOOK, TASK);
            RunningCarrel surviving = nodeOf("ada");
            RunningCarrel failing = nodes.get((nodes.indexOf(surviving) + 1) % nodes.size());
            Browser browser = Chromium.launchShell(playwright);
            Page lecturer = newPage(browser);
            Map<String, String> links = importClass(lecturer, failing, "Broken", STUDENTS);
            String course = URI.create(lecturer.url()).getPath();
            handOut(lecturer, STUDENTS);
            JsonNode assignment =
                    surviving.get("ada", "/api/v1" + course + "/assignments").at("/items/0");
            String folder = assignment.get("folder").asText();

            List<String> affected =
                    links.keySet().stream().filter(it -> nodeOf(it) == failing).toList();
            String user = affected.getFirst();
            Page student = newPage(browser);
            setPassword(student, links.get(user));
            student.waitForURL(failing.portal() + "/");
            upload(failing, user, "private.txt", "private");
            Files.createSymbolicLink(home(failing, user).resolve(folder + "/link"), Path.of("../../../private.txt"));
            upload(failing, user, folder + "/answer.R", "42");
            failing.send(user, "POST", "/api/v1/sessions", "{\"app\":\"broken\"}");
            awaitText(lecturer, "status 1");

            for (String each : affected) awaitReplica(each, folder + "/" + NOTEBOOK);
            awaitReplica(user, folder + "/answer.R");
            failing.kill9();
            // The form takes whole minutes, which would make the test wait longer.
            String deadline =
                    "/api/v1" + course + "/assignments/" + assignment.get("id").asText() + "/deadline";
            assertThat(surviving
                            .send(
                                    "ada",
                                    "POST",
                                    deadline,
                                    "{\"deadline\":\"" + Instant.now().plusSeconds(5) + "\"}")
                            .statusCode())
                    .isEqualTo(200);
            lecturer.navigate(surviving.portal() + course);
            checkArchive(lecturer, links.keySet(), affected);
            try (Stream<Path> stored = Files.walk(home(surviving, "ada"))) {
                assertThat(stored.filter(it -> it.toString().endsWith(".zip"))).hasSize(1);
            }

            student.navigate(surviving.portal() + course);
            student.getByText("Collected files").press("Enter");
            assertThat(student.locator("#assignments"))
                    .containsText(Pattern.compile("2 files were collected.*a copy was used.*answer.R"));
            assertUsable(student, "receipt");

            String linking = links.keySet().stream()
                    .filter(it -> !affected.contains(it))
                    .findFirst()
                    .orElseThrow();
            checkLinkedFolderIsNotCollected(
                    lecturer, home(nodeOf(linking), linking).resolve(folder));
            upload(surviving, "ada", "example/<b>.R", "42");
            checkWorkNeedsConfirmation(lecturer, user);
            assertThat(errors).isEmpty();
        }
    }

    /// Lets `ada` schedule a course, and import the students `s0`, `s1` and so on.
    /// @param app the title of the course's app
    /// @return the students' password links by user name
    static Map<String, String> importClass(Page page, RunningCarrel gateway, String app, int students) {
        PortalSignInSteps.signIn(page, gateway, "ada");
        page.locator("a.tab").getByText("Courses").press("Enter");
        press(page, "Schedule a course");
        page.fill("#course-title", "Statistics");
        page.fill("[name=people]", Integer.toString(students));
        page.getByLabel(app).check();
        press(page, "Save");
        page.getByText("Open course").press("Enter");
        press(page, "Import class list");
        String export = IntStream.range(0, students)
                .mapToObj(i -> "Student,\"Nö %d\",s%d@uni.example,\n".formatted(i, i))
                .collect(Collectors.joining("", "\uFEFF\"First name\",\"Last name\",\"Email address\",Groups\n", ""));
        page.setInputFiles(
                "#file",
                new FilePayload("courseid_2_participants.csv", "text/csv", export.getBytes(StandardCharsets.UTF_8)));
        press(page, "Preview");
        enterPassword(page);
        press(page, "Import " + students + " users");
        String table = page.locator("dialog textarea").inputValue();
        page.keyboard().press("Escape");
        return table.lines().map(line -> line.split("\t")).collect(Collectors.toMap(it -> it[0], it -> it[2]));
    }

    /// Hands out the lecturer's folder `week1`.
    static void handOut(Page page, int students) throws IOException {
        press(page, "Hand out a folder");
        page.fill("#assignment-name", "Week <b>1");
        page.fill("#assignment-deadline", LocalDate.now(ZoneOffset.UTC).plusDays(7) + "T12:00");
        page.fill("#assignment-folder", "typo");
        page.keyboard().press("Enter");
        awaitText(page, "no such folder");
        assertUsable(page, "handout");
        page.fill("#assignment-folder", "week1");
        page.keyboard().press("Enter");
        awaitText(page, "Handed out to " + students + " of " + students);
        assertThat(page.locator(".assignment h3")).hasText("Week <b>1");
    }

    private static void checkArchive(Page page, Set<String> students, List<String> affected) throws IOException {
        awaitText(page, "Download archive");
        assertThat(page.locator("#assignments")).containsText("Collected from " + STUDENTS + " students");
        page.getByText("Remarks (" + affected.size() + ")").press("Enter");
        assertThat(page.getByText("a copy was used")).hasCount(affected.size());
        assertUsable(page, "collected");
        Path download = page.waitForDownload(
                        () -> page.getByText("Download archive").press("Enter"))
                .path();
        try (ZipFile zip = new ZipFile(download.toFile())) {
            for (String student : students)
                assertThat(text(zip, "students/" + student + "/" + NOTEBOOK)).isEqualTo(TASK);
            assertThat(text(zip, "students/" + affected.getFirst() + "/answer.R"))
                    .isEqualTo("42");
            assertThat(zip.stream().filter(it -> !it.isDirectory())).hasSize(STUDENTS + 2);
            assertThat(text(zip, "summary.csv")
                            .lines()
                            .map(line -> line.split(",", -1))
                            .filter(cells -> cells[7].matches("\\d+"))
                            .map(cells -> cells[0]))
                    .containsExactlyInAnyOrderElementsOf(affected);
        }
    }

    private static void checkLinkedFolderIsNotCollected(Page page, Path folder) throws IOException {
        Files.move(folder, folder.resolveSibling("private"));
        Files.createSymbolicLink(folder, Path.of("private"));
        press(page, "Collect now");
        awaitText(page, "Collected from " + (STUDENTS - 1) + " students");
    }

    private static void checkWorkNeedsConfirmation(Page page, String author) throws IOException {
        press(page, "Hand out a folder");
        page.fill("#assignment-name", "Example");
        page.fill("#assignment-folder", "example");
        page.keyboard().press("Enter");
        awaitText(page, "1 in total");
        assertThat(page.locator("dialog li p"))
                .hasText(new String[] {"<b>.R", "Identical to work or feedback of " + author});
        assertUsable(page, "confirmation");
        page.getByLabel("I have checked these files").check();
        page.locator("dialog button.primary").press("Enter");
        page.locator(".assignment h3:text-is('Example')").waitFor();
    }

    static String text(ZipFile zip, String name) throws IOException {
        return new String(zip.getInputStream(zip.getEntry(name)).readAllBytes(), StandardCharsets.UTF_8);
    }

    static void upload(RunningCarrel gateway, String user, String path, String text) throws Exception {
        var response = gateway.send(
                user, "POST", "/api/v1/files/content?path=" + URLEncoder.encode(path, StandardCharsets.UTF_8), text);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
    }

    private void awaitReplica(String user, String path) throws Exception {
        Await.until(
                "the replica of " + user + " has " + path,
                TIMEOUT,
                () -> nodes.stream()
                        .anyMatch(node ->
                                Files.exists(home(node, ".replica." + user).resolve("files/" + path))));
    }

    private RunningCarrel nodeOf(String user) {
        return nodes.stream()
                .filter(it -> Files.exists(home(it, user).resolve(user.equals("ada") ? "week1" : "Courses")))
                .findFirst()
                .orElseThrow();
    }

    private static Path home(RunningCarrel node, String user) {
        return node.state().resolve("n/homes").resolve(user);
    }

    private static void awaitText(Page page, String text) {
        page.getByText(text).waitFor();
    }

    private Page newPage(Browser browser) {
        Page page = browser.newPage(new Browser.NewPageOptions().setLocale("en"));
        page.setDefaultTimeout((double) TIMEOUT.toMillis());
        page.onPageError(errors::add);
        return page;
    }
}
