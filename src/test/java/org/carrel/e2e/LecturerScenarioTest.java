package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.FilePayload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.carrel.support.Chromium;
import org.carrel.support.Needs;
import org.carrel.support.SmtpServer;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Follows a lecturer and the students of a course through the pages, on two nodes and without an administrator.
@LongScenario("lecturer")
@Needs({Needs.Thing.PERL, Needs.Thing.CHROMIUM})
class LecturerScenarioTest {
    private static final String CLASS_LIST = """
            First name,Last name,Email address
            Student,<b>One,s1@uni.example
            Student,Twö,s2@uni.example
            Existing,User,ben@uni.example
            Listed,Name,listed@uni.example
            Future,Lecturer,future@uni.example
            """;

    private final List<String> errors = new CopyOnWriteArrayList<>();

    @Test
    void a_lecturer_imports_and_helps_a_class_but_cannot_sign_in_as_a_student() throws Exception {
        try (SmtpServer mail = new SmtpServer(Optional.empty());
                LocalCluster cluster = new LocalCluster("127.0.171.", 2, _ -> "", settings(mail));
                Playwright playwright = Chromium.playwright()) {
            RunningCarrel first = cluster.nodes().getFirst();
            RunningCarrel second = cluster.nodes().getLast();
            Browser browser = Chromium.launchShell(playwright);
            Page lecturer = newPage(browser);
            Page student = newPage(browser);
            List<String> links = importClass(lecturer, first);
            assertThat(links).as("only s1 and s2 get an account").hasSize(2);

            setPassword(student, links.getFirst().replace(first.portal(), second.portal()));
            student.waitForURL(second.portal() + "/");
            Page anonymous = newPage(browser);
            anonymous.navigate(links.getFirst());
            assertThat(anonymous.locator("h1")).containsText("no longer valid");
            recoverPassword(lecturer, student, mail);
            acceptAndLeave(newPage(browser), second);
            help(lecturer, second);

            second.kill9();
            setPassword(anonymous, links.getLast());
            assertThat(anonymous.locator("main")).containsText("Some servers have not responded");
            second.startAgain();
            cluster.awaitUp();
            setPassword(anonymous, links.getLast());
            anonymous.waitForURL(first.portal() + "/");
            assertThat(errors).isEmpty();
        }
    }

    private static String settings(SmtpServer mail) {
        return """
                  broken: {kind: web, memory: 16M, command: [sh, -c, "exit 1", "{socket}"]}
                  quiz: %s
                teaching: {users: [ada, future], apps: [quiz, broken]}
                mail: {server: "smtp://127.0.0.1:%d", from: carrel@uni.example}
                """.formatted(StubApp.settings("users: [listed], admins-enter: true, "), mail.port());
    }

    private static List<String> importClass(Page page, RunningCarrel carrel) throws IOException {
        PortalSignInSteps.signIn(page, carrel, "ada");
        page.locator("a.tab").getByText("Courses").press("Enter");
        press(page, "Schedule a course");
        page.fill("#course-title", "Statistics");
        page.fill("[name=people]", "5");
        page.getByLabel("Quiz").press("Space");
        page.getByLabel("Broken").press("Space");
        press(page, "Save");
        page.getByText("Open course").press("Enter");
        press(page, "Import class list");
        page.setInputFiles(
                "#file", new FilePayload("class.csv", "text/csv", CLASS_LIST.getBytes(StandardCharsets.UTF_8)));
        press(page, "Preview");
        enterPassword(page);
        assertThat(page.locator("dialog[open]")).containsText("must accept the invitation: 3");
        assertUsable(page, "preview");
        press(page, "Import 5 users");
        String table = page.locator("dialog textarea").inputValue();
        page.keyboard().press("Escape");
        return table.lines().map(line -> line.split("\t")[2]).toList();
    }

    private static void recoverPassword(Page lecturer, Page student, SmtpServer mail) throws IOException {
        Tables.act(lecturer.locator("#class tr[data-name^='Student <b>One']"), "Create password link");
        assertThat(lecturer.locator("body")).containsText("has not confirmed an email address");
        student.navigate(student.url() + "courses");
        student.getByText("Confirm address").press("Enter");
        press(student, "Confirm address");
        ForgottenPasswordTest.enter(student, "#confirm-password", RunningCarrel.PASSWORD);
        assertThat(student.locator("#email")).containsText("you can get a link at s1@uni.example");
        Tables.act(lecturer.locator("#class tr[data-name^='Student <b>One']"), "Create password link");
        assertThat(lecturer.locator("body")).containsText("A link was sent");
        assertThat(mail.mails()).singleElement().asString().contains("s1@uni.example", "Choose a new password");
    }

    private static void acceptAndLeave(Page page, RunningCarrel carrel) throws Exception {
        PortalSignInSteps.signIn(page, carrel, "ben");
        page.getByText("View invitation").press("Enter");
        assertThat(page.locator("article")).containsText("You are invited");
        assertUsable(page, "invitation");
        assertThat(carrel.get("ben", "/api/v1/apps").findValuesAsText("id")).doesNotContain("quiz");
        press(page, "Accept");
        assertThat(page.getByText("Open Quiz")).isVisible();
        assertUsable(page, "student");
        String session = carrel.start("ben", "quiz", "default").get("id").asText();
        assertThat(carrel.raw("ben", session, "GET", "/", "")).isEqualTo("ok");
        String coursePage = page.url();
        page.navigate(carrel.portal() + "/courses");
        press(page, "Leave course");
        page.locator("dialog .danger").press("Enter");
        assertThat(page.locator("article")).hasCount(0);
        assertThat(carrel.raw("ben", session, "GET", "/", "")).isNotEqualTo("ok");
        assertThat(page.navigate(coursePage).text()).doesNotContain("Statistics");
    }

    private static void help(Page lecturer, RunningCarrel other) throws Exception {
        String session = other.startAt("n2", "s1", "quiz", "default").get("id").asText();
        other.send("s1", "POST", "/api/v1/sessions", "{\"app\":\"broken\"}");
        String coursePage = lecturer.url();
        lecturer.reload();
        assertThat(lecturer.locator("#class .remark")).containsText("status 1");
        assertUsable(lecturer, "class");

        lecturer.getByText("Ask to join").press("Enter");
        lecturer.selectOption("[name=role]", "work");
        lecturer.locator("form .primary").press("Enter");
        assertThat(lecturer.locator("form [role=status]")).isVisible();
        assertThat(other.raw("ada", session, "GET", "/", "")).isNotEqualTo("ok");
        other.send("s1", "POST", "/api/v1/sessions/" + session + "/sharing/requests/ada", "{\"yes\":true}");
        assertThat(lecturer.locator("body")).hasText("ok");

        lecturer.navigate(coursePage);
        lecturer.locator("#class .row:has(> .chip.ready) button").press("Enter");
        assertThat(lecturer.waitForResponse(
                                "**/restart",
                                () -> lecturer.locator("dialog .danger").press("Enter"))
                        .status())
                .isEqualTo(204);
        other.awaitState("s1", session, "ended");
        assertThat(lecturer.getByText("Ask to join"))
                .hasAttribute("href", Pattern.compile("session=(?!" + session + ")"));
    }

    private Page newPage(Browser browser) {
        Page page = browser.newPage(new Browser.NewPageOptions().setLocale("en"));
        page.onPageError(errors::add);
        return page;
    }

    static void setPassword(Page page, String link) {
        page.navigate(link);
        enterPassword(page);
    }

    static void enterPassword(Page page) {
        page.fill("input[type=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
    }

    static void press(Page page, String button) {
        page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(button))
                .press("Enter");
    }

    static void assertUsable(Page page, String name) throws IOException {
        for (int width : List.of(390, 1280)) {
            page.setViewportSize(width, 800);
            page.screenshot(new Page.ScreenshotOptions()
                    .setFullPage(true)
                    .setPath(Path.of("target/lecturer", name + "-" + width + ".png")));
            assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
            assertThat(
                            page.evaluate(
                                    "[...document.querySelectorAll('html, dialog')].some((it) => it.scrollWidth > it.clientWidth)"))
                    .isEqualTo(false);
        }
    }
}
