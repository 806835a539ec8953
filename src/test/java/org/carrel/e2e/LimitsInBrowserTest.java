package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions.HasTextOptions;
import com.microsoft.playwright.options.AriaRole;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests end to end what users see in the browser when they reach a limit.
@Tag("browser")
@Needs({Thing.PERL, Thing.CHROMIUM})
class LimitsInBrowserTest {
    private static final double TIMEOUT_MILLIS = 60_000;

    private static Playwright playwright;
    private static Browser browser;
    private static RunningCarrel carrel;

    private final ConsoleErrors console = new ConsoleErrors();

    @BeforeAll
    static void open() throws Exception {
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
        carrel = RunningCarrel.prepared("groups: {admin: {per-user: 1}}\nnode: {capacity: {gpus: 1}}\n");
        installApp("desk", "title: Desk, sessions: 2");
        installApp("lab", "title: Lab, choices: {size: {options: {small: , large: {title: With a GPU, gpus: 1}}}}");
        carrel.startAgain();
    }

    @AfterEach
    void no_console_shows_an_error() {
        console.assertNoOthers();
    }

    @AfterAll
    static void close() throws Exception {
        carrel.close();
        browser.close();
        playwright.close();
    }

    @Test
    void a_user_at_the_limit_can_stop_a_session_and_other_users_are_queued() throws Exception {
        String first = carrel.start("admin", "desk", "default").get("id").asText();
        carrel.start("ada", "desk", "default");

        Page admin = signedIn(browser, carrel, "admin");
        admin.navigate(carrel.portal() + "/app/desk/second");
        assertThat(admin.locator("h1")).hasText("You have reached your limit");
        Assertions.assertThat(Chromium.accessibilityViolations(admin.mainFrame()))
                .isEmpty();
        admin.getByText("Stop and continue").click();
        button(admin, "Stop session").click();
        awaitAppPage(admin);
        Assertions.assertThat(admin.url()).doesNotContain(first);

        Page ben = signedIn(browser, carrel, "ben");
        ben.navigate(carrel.portal() + "/app/desk");
        Locator place = ben.locator("h1");
        assertThat(place).hasText("You are next in line", new HasTextOptions().setTimeout(TIMEOUT_MILLIS));
        ben.reload();
        assertThat(place).hasText("You are next in line", new HasTextOptions().setTimeout(TIMEOUT_MILLIS));
        // A user who switches to another tab keeps the position in the queue.
        ben.context().newPage().navigate("about:blank");
        String running = carrel.get("admin", "/api/v1/sessions?state=ready")
                .at("/items/0/id")
                .asText();
        carrel.send("admin", "DELETE", "/api/v1/sessions/" + running, "");
        awaitAppPage(ben);
    }

    @Test
    void a_student_picks_a_size_sees_the_wait_and_gets_it() throws Exception {
        String wanted = "{\"app\":\"lab\",\"choices\":{\"size\":\"large\"}}";
        carrel.send("ada", "POST", "/api/v1/sessions", wanted);
        Page ben = signedIn(browser, carrel, "ben");
        ben.setViewportSize(360, 740);
        ben.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Start: Lab"))
                .click();
        Locator large = ben.getByLabel("With a GPU");
        assertThat(ben.getByText("you would be number 1 in line")).isVisible();
        Assertions.assertThat(Chromium.accessibilityViolations(ben.mainFrame())).isEmpty();
        large.check();
        button(ben, "Start").click();
        assertThat(ben.locator("h1")).hasText("You are next in line", new HasTextOptions().setTimeout(TIMEOUT_MILLIS));
        String taken =
                carrel.get("ada", "/api/v1/sessions?app=lab").at("/items/0/id").asText();
        carrel.send("ada", "DELETE", "/api/v1/sessions/" + taken, "");
        awaitAppPage(ben);
        Assertions.assertThat(ben.url()).endsWith("?size=large");
        JsonNode own = carrel.get("ben", "/api/v1/sessions?app=lab").at("/items/0");
        Assertions.assertThat(own.at("/choices/size").asText()).isEqualTo("large");
        Assertions.assertThat(own.at("/gpus/0").asText()).isEqualTo("0");
    }

    private static void installApp(String name, String settings) throws Exception {
        Path app = Files.createDirectory(carrel.apps().resolve(name));
        Files.setPosixFilePermissions(app, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path program = Files.copy(Path.of("src/test/resources/apps/desk/serve.pl"), app.resolve("serve.pl"));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rw-r--r--"));
        Files.writeString(
                app.resolve("carrel.yaml"),
                "{kind: web, command: [perl, serve.pl, \"{socket}\"], memory: 32M, " + settings + "}");
    }

    private Page signedIn(Browser browser, RunningCarrel carrel, String user) {
        BrowserContext context = browser.newContext(new Browser.NewContextOptions().setLocale("en"));
        context.setDefaultTimeout(TIMEOUT_MILLIS);
        Page page = console.watch(context).newPage();
        PortalSignInSteps.signIn(page, carrel, user);
        return page;
    }

    private static void awaitAppPage(Page page) {
        page.waitForURL(Pattern.compile("http://[a-z2-7]{16}\\.localhost.*"));
        page.getByText(Pattern.compile("desk \\d+ of")).first().waitFor();
    }

    private static Locator button(Page page, String name) {
        return page.getByRole(
                AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }
}
