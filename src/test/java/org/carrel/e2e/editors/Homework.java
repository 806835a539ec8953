package org.carrel.e2e.editors;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ScreenshotAnimations;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipFile;
import org.carrel.api.ApiClient;
import org.carrel.base.json.Json;
import org.carrel.e2e.RunningCarrel;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Tables;

/// One assignment from start to end, in the browser. One student works, and another never opens the folder.
/// The parameter `pictures` names a directory for screenshots.
final class Homework {
    static final String LECTURER = "lea";
    private static final String STUDENT = "sam";
    private static final String ABSENT = "abe";
    private static final String COURSE = "Économie 101";
    private static final String MARKUP = "<img src=x onerror=document.title=42>";

    private final ClassServer server;
    private final Origin origin;
    private final Editor editor = Editor.selected().contains(Editor.RSTUDIO)
            ? Editor.RSTUDIO
            : Editor.selected().getFirst();
    private String course;
    private JsonNode assignment;

    Homework(ClassServer server, Origin origin) {
        this.server = server;
        this.origin = origin;
    }

    void handOut() throws Exception {
        server.enroll(List.of(LECTURER, STUDENT, ABSENT));
        createProject();
        visit(LECTURER, "en", "/courses", page -> {
            createCourse(page);
            press(page, "Hand out a folder");
            press(page, "Browse");
            press(page, "week1");
            page.locator("dialog").getByText("renv").waitFor();
            press(page, "Choose");
            assertThat(page.locator("#assignment-folder")).hasValue("week1");
            page.fill("#assignment-start", inDays(2));
            page.fill("#assignment-deadline", inDays(7));
            assertUsable(page, "handout");
            submit(page, "name", "Week 1");
            press(page, "Reschedule");
            submit(page, "start", "");
            page.getByText("Handed out to 2 of 2").waitFor();
            assertThat(page.getByText("Left out:")).containsText(".Renviron");
            upload(page, "week1/task.R", "# Compute six times seven.\n");
            press(page, "Correct handout");
            submit(page, "folder", "week1/task.R");
            page.getByText("Corrected (").waitFor();
        });
        assignment = server.api()
                .get("/api/v1" + course + "/assignments", JsonNode.class)
                .at("/items/0");
    }

    private void createProject() throws Exception {
        String library = Objects.requireNonNull(System.getProperty("carrel.renv"), "the parameter renv is missing");
        try (Sitting sitting = server.open(LECTURER, editor, origin, "")) {
            String init = "options(repos = c(CRAN = \"file://" + ClassServer.REPOSITORY + "\")); renv::init()";
            assertThat(sitting.shell("mkdir week1; cd week1; echo 'library(own)' >setup.R; echo '# typo' >task.R;"
                            + " echo 'Version: 1.0' >week1.Rproj; echo KEY=secret >.Renviron; R_LIBS=" + library
                            + " Rscript -e '" + init + "'; cat .Rprofile"))
                    .contains("source(\"renv/activate.R\")");
            server.stop(sitting.id);
        }
    }

    private void createCourse(Page page) throws IOException {
        press(page, "Schedule a course");
        page.fill("#course-title", COURSE);
        page.fill("[name=people]", "2");
        page.fill("[name=day]", LocalDate.now(ZoneOffset.UTC).plusDays(7).toString());
        page.check("dialog [value=" + editor.app + "]");
        press(page, "Save");
        page.getByText("Open course").press("Enter");
        page.waitForURL("**/courses/*");
        course = URI.create(page.url()).getPath();
        for (String user : List.of(STUDENT, ABSENT)) {
            server.passwordApiOf(LECTURER).post("/api/v1" + course + "/members", Map.of("user", user));
            try (Page own = server.signIn(user, origin, "en", "/courses")) {
                press(own, "Accept");
                own.waitForURL("**/courses/*");
            }
        }
    }

    void work() throws Exception {
        visit(STUDENT, "en", course, page -> {
            page.getByText("Corrected (").waitFor();
            page.setDefaultTimeout((double) Sitting.TIMEOUT.toMillis());
            page.getByText("Open in").press("Enter");
            Sitting sitting = Sitting.awaitEditor(page, editor);
            if (editor == Editor.RSTUDIO)
                page.getByText("loaded. [renv").first().waitFor();
            assertThat(evaluate(sitting, "renv::project()")).endsWith(folder());
            assertThat(evaluate(sitting, "{ renv::restore(prompt = FALSE); dir(.libPaths()[1]) }"))
                    .endsWith("own renv");
            assertThat(server.apiOf(LECTURER)
                            .get(api() + "/students/" + STUDENT + "/status", JsonNode.class)
                            .path("status")
                            .asText())
                    .as("opening a project is not work")
                    .isEqualTo("untouched");
            assertThat(evaluate(sitting, "{ write(6 * 7, \"task.R\", append = TRUE); readLines(\"task.R\") }"))
                    .endsWith("six times seven. 42");
            server.stop(sitting.id);
        });
    }

    private String evaluate(Sitting sitting, String code) throws Exception {
        return editor == Editor.RSTUDIO
                ? sitting.evaluate(code)
                : sitting.shell("cd ~/Courses/*/*; Rscript -e 'cat(" + code + ")'");
    }

    void extendCollectAndReturn() throws Exception {
        visit(LECTURER, "en", course, page -> {
            missDeadline(page);
            press(page, "Show students");
            awaitStatus(page, ABSENT, "Untouched");
            awaitStatus(page, STUDENT, "Late");
            assertUsable(page, "late");
            Tables.act(row(page, STUDENT), "Extend deadline");
            submit(page, "deadline", inDays(3));
            awaitStatus(page, STUDENT, "Changed");
            press(page, "Collect now");
            page.getByText("Changed: 1. Untouched: 1.").nth(1).waitFor();
            readWork(page);
            upload(page, "marked/" + STUDENT + "/task.R", "42 # Well done.");
            press(page, "Return feedback to all");
            assertUsable(page, "return");
            submit(page, "folder", "marked");
            page.getByText("get nothing: " + ABSENT).waitFor();
            page.keyboard().press("Escape");
            page.getByText("1 student has received feedback").waitFor();
        });
        visit(LECTURER, "fr", course, page -> {
            press(page, "Afficher les étudiants");
            awaitStatus(page, STUDENT, "Modifié");
            assertUsable(page, "students-fr");
            Tables.act(row(page, ABSENT), "Rendre des commentaires");
            submit(page, "folder", "typo");
            page.getByText("Ce dossier n’existe pas").waitFor();
            assertUsable(page, "return-fr");
        });
    }

    /// The form takes whole minutes, which would make the test wait longer.
    private void missDeadline(Page lecturer) throws Exception {
        ApiClient client = server.apiOf(LECTURER);
        Instant deadline = Instant.now().plusSeconds(5);
        client.post(api() + "/deadline", Map.of("deadline", deadline));
        lecturer.getByText("Download archive").waitFor();
        Await.until("a file's time is after the deadline", () -> Instant.now().isAfter(deadline.plusSeconds(2)));
        var output = Map.of("data", Map.of("text/html", MARKUP));
        var cell = Map.of("cell_type", "code", "source", List.of("6 * ", "7"), "outputs", List.of(output));
        visit(STUDENT, "en", course, page -> {
            upload(page, folder() + "/notes.ipynb", Json.text(Map.of("cells", List.of(cell))));
            upload(page, folder() + "/report.html", MARKUP);
        });
    }

    private static void readWork(Page page) throws IOException {
        // A new table has certainly loaded the new collection.
        page.reload();
        press(page, "Show students");
        Tables.act(row(page, STUDENT), "Read work");
        Locator reader = page.locator(".reader");
        reader.getByText("6 * 7").waitFor();
        assertThat(reader).containsText(MARKUP);
        assertUsable(page, "reader");
        page.selectOption("#reader-file", "report.html (changed)");
        reader.getByText(MARKUP).waitFor();
        page.selectOption("#reader-file", "task.R (changed)");
        reader.getByText("seven. 42").waitFor();
        assertThat(page.title()).contains(COURSE);
        Path download = page.waitForDownload(
                        () -> page.getByText("Download all").press("Enter"))
                .path();
        try (ZipFile zip = new ZipFile(download.toFile())) {
            assertThat(zip.stream().map(it -> it.getName()))
                    .contains(".Rprofile", "renv.lock", "task.R")
                    .noneMatch(it -> it.contains("library") || it.contains(".Rproj.user"));
        }
        page.keyboard().press("Escape");
    }

    void readFeedback() throws Exception {
        visit(STUDENT, "en", course, page -> {
            page.getByText("Your extended deadline").waitFor();
            assertUsable(page, "student");
            press(page, "Read feedback");
            page.getByText("Well done.").waitFor();
            assertUsable(page, "feedback");
        });
    }

    /// The administrator never needs the name of the course's group.
    void endTerm() throws Exception {
        server.enroll(List.of("chief"));
        server.api().post("/api/v1/users/chief/groups", Map.of("add", List.of("admin")));
        visit("chief", "en", "/people", page -> {
            page.getByText(COURSE + " (course)").nth(1).waitFor();
            Tables.act(page.locator("tr[data-key=chief]"), "Edit groups…");
            page.fill("dialog [name=groups]", "admin, " + COURSE);
            page.keyboard().press("Enter");
            page.fill("input[type=password]", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            page.getByText("admin, " + COURSE + " (course)").waitFor();
            assertUsable(page, "users");
            page.locator("nav").getByText("Disk use").press("Enter");
            page.selectOption("main select", COURSE + " (course)");
            assertUsable(page, "disk");
        });
        assertThat(server.machine.run("carrel end-term '" + COURSE + "' --delete --yes"))
                .contains("Removed 2 of 2", "keeps its meetings");
        visit(
                LECTURER,
                "en",
                course,
                page -> page.getByText("Collected from 2 students").nth(1).waitFor());
    }

    private interface Visit {
        void run(Page page) throws Exception;
    }

    private void visit(String user, String language, String path, Visit steps) throws Exception {
        try (Page page = server.signIn(user, origin, language, path)) {
            Sitting.withScreenshots(page, () -> {
                steps.run(page);
                return null;
            });
        }
    }

    private String api() {
        return "/api/v1" + course + "/assignments/" + assignment.get("id").asText();
    }

    private String folder() {
        return assignment.get("folder").asText();
    }

    private static String inDays(int days) {
        return LocalDate.now(ZoneOffset.UTC).plusDays(days) + "T12:00";
    }

    private static void upload(Page page, String path, String text) {
        page.evaluate(
                "async ([path, text]) => { await (await import('/web/api.js')).upload("
                        + "'/files/content?overwrite=true&path=' + encodeURIComponent(path), new Blob([text])) }",
                List.of(path, text));
    }

    private static void press(Page page, String button) {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(button))
                .press("Enter");
    }

    private static void submit(Page page, String field, String value) {
        page.fill("#assignment-" + field, value);
        page.press("dialog[open] button.primary", "Enter");
        page.waitForCondition(() -> page.locator("dialog[open] button:disabled").count() == 0);
    }

    private static Locator row(Page page, String user) {
        return page.locator(".assignment tr[data-key=" + user + "]");
    }

    private static void awaitStatus(Page page, String user, String text) {
        row(page, user).locator(".c-now").getByText(text).waitFor();
    }

    private static void assertUsable(Page page, String name) throws IOException {
        for (int width : List.of(390, 1280))
            for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
                page.setViewportSize(width, 900);
                page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
                // The screenshot also finishes the transitions, during which colors have less contrast.
                page.screenshot(new Page.ScreenshotOptions()
                        .setFullPage(page.locator("dialog[open]").count() == 0)
                        .setAnimations(ScreenshotAnimations.DISABLED)
                        .setPath(Path.of(
                                System.getProperty("carrel.pictures", "target/screenshots"),
                                name + "-" + width + "-" + scheme + ".png")));
                assertThat(Chromium.accessibilityViolations(page.mainFrame()))
                        .as(name)
                        .isEmpty();
                assertThat(
                                page.evaluate(
                                        "[...document.querySelectorAll('html, dialog')].some((it) => it.scrollWidth > it.clientWidth)"))
                        .as("%s is wider than %d", name, width)
                        .isEqualTo(false);
            }
    }
}
