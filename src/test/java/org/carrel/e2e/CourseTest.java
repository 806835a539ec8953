package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a lecturer who is not an administrator schedules courses on a node with capacity for 50 sessions.
@Tag("browser")
@Tag("slow")
@Needs({Needs.Thing.PERL, Needs.Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CourseTest {
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private RunningCarrel carrel;
    private Playwright playwright;
    private Page page;

    @BeforeAll
    void open() throws Exception {
        carrel = RunningCarrel.prepared(
                """
                node: {capacity: {memory: 800M, cpu: 8, sessions: 100}}
                apps:
                  broken: {kind: web, memory: 16M, managers: [ada], command: [sh, -c, "echo no package xyz; exit 1", "{socket}"]}
                  quiz: %s
                """.formatted(StubApp.settings("managers: [ada], groups: [stats], ")), "--end-sessions");
        String adas = RunningCarrel.USERS.lines().findFirst().orElseThrow();
        Files.write(
                carrel.state().resolve("users"),
                IntStream.range(0, 60)
                        .mapToObj(i -> adas.replaceFirst("ada", "s" + i) + "stats")
                        .toList(),
                StandardOpenOption.APPEND);
        carrel.startAgain();
        playwright = Chromium.playwright();
        page = Chromium.launchShell(playwright)
                .newPage(new Browser.NewPageOptions().setLocale("en").setTimezoneId("Europe/Paris"));
        page.onPageError(errors::add);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error")) errors.add(message.text());
        });
        page.navigate(carrel.portal());
        page.fill("input[name=user]", "ada");
        page.fill("input[name=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        page.locator("a.tab").getByText("Courses").press("Enter");
    }

    @AfterEach
    void delete() {
        press("Delete");
        page.locator("dialog .danger").press("Enter");
        assertThat(page.locator("article")).hasCount(0);
        assertThat(errors).isEmpty();
    }

    @AfterAll
    void close() throws Exception {
        if (playwright != null) playwright.close();
        if (carrel != null) carrel.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1280, 360})
    void the_page_reports_a_shortage_of_ten_seats_and_lets_the_lecturer_fix_it(int width) throws IOException {
        page.setViewportSize(width, 800);
        press("Schedule a course");
        page.locator("#course-title").fill("Übung <b>1");
        page.getByLabel("Quiz").press("Space");
        page.getByLabel("stats (60)").press("Space");
        assertUsable();
        press("Save");
        assertThat(page.locator("article h2")).hasText("Übung <b>1");
        assertThat(page.locator("article")).containsText("9:00");
        assertThat(page.locator(".summary")).hasText("60 expected, room for 50: 10 seats short.");
        assertUsable();
        press("Reserve less");
        page.locator("dialog .danger").press("Enter");
        assertThat(page.locator(".summary")).hasText("60 expected, and there is room for everyone.");
    }

    @Test
    void a_course_gets_warm_sessions_and_its_lecturer_sees_attendance_and_failures() throws Exception {
        carrel.send("ada", "POST", "/api/v1/courses", """
                {"title":"Now","apps":["quiz","broken"],"groups":["stats"],"people":3,"begins":"%s","zone":"UTC","minutes":60,"reserve":50}
                """.formatted(
                        LocalDateTime.now(ZoneOffset.UTC).minusMinutes(1)));
        page.reload();
        assertThat(page.locator("article")).containsText("3 sessions are ready");
        List<String> warm = carrel.get("admin", "/api/v1/sessions?all=true").findValuesAsText("id");
        assertThat(carrel.start("s1", "quiz", "default").get("id").asText()).isIn(warm);
        carrel.send("s2", "POST", "/api/v1/sessions", "{\"app\":\"broken\"}");

        press("Attendance");
        assertThat(page.locator("dialog")).containsText("2 of 3 attended, 1 active now, 1 had an error.");
        assertThat(page.locator("dialog details")).containsText(Pattern.compile("s2, Broken.*no package xyz"));
        assertThat(page.locator("dialog")).containsText("Absent (58)");
        Await.until(
                "administrators see the failed start",
                () -> carrel.get("admin", "/api/v1/troubles")
                        .toString()
                        .contains("the app broken failed to start once"));
        assertUsable();
        page.keyboard().press("Escape");
    }

    private void press(String button) {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(button))
                .press("Enter");
    }

    private void assertUsable() throws IOException {
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
        assertThat(page.evaluate(
                        "[...document.querySelectorAll('html, dialog')].some((it) => it.scrollWidth > it.clientWidth)"))
                .isEqualTo(false);
    }
}
