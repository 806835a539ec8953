package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Response;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.FilePayload;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.carrel.support.Await;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Tests the main user workflows with a real browser and real R.
@Tag("browser")
@Needs({Thing.R, Thing.CHROMIUM})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BrowserTest {
    private static final double TIMEOUT_MILLIS = 60_000;

    private final ConsoleErrors console = new ConsoleErrors();
    private DemoInBrowser demo;
    private RunningCarrel carrel;

    @BeforeAll
    void open() throws Exception {
        demo = new DemoInBrowser();
        carrel = demo.carrel;
    }

    @AfterEach
    void assertNoConsoleErrors() {
        console.assertNoOthers();
    }

    @AfterAll
    void close() throws Exception {
        if (demo != null) demo.close();
    }

    @Test
    void old_faithful_from_sign_in_to_sign_out() {
        try (BrowserContext context = console.watch(demo.newVisitor())) {
            Page page = context.newPage();
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(Pattern.compile("Old Faithful")))
                    .first()
                    .click();
            Locator plot = page.locator("#plot img, #distPlot img, .shiny-plot-output img")
                    .first();
            assertThat(plot).isVisible(visibleWithin());
            assertThat(page).hasURL(Pattern.compile("http://[a-z2-7]{16}\\.localhost:" + carrel.port + "/.*"));

            String before = plot.getAttribute("src");
            page.locator(".irs-handle").first().click();
            page.keyboard().press("ArrowRight");
            assertThat(plot).not().hasAttribute("src", before, attributeWithin());

            String address = page.url();
            Locator chosen = page.locator(".irs-single").first();
            String bins = chosen.innerText();
            page.reload();
            assertThat(plot).isVisible(visibleWithin());
            assertThat(chosen).hasText(bins);
            assertThat(page.url()).isEqualTo(address);

            try (BrowserContext other = console.watch(demo.newVisitor())) {
                Page stranger = other.newPage();
                PortalSignInSteps.signIn(stranger, carrel, "ben");
                Response answer = stranger.navigate(address);
                assertThat(answer.status()).isEqualTo(404);
                console.expectFailure(404, answer.url());
                assertThat(stranger.locator(".shiny-plot-output").count()).isZero();
            }

            Page portal = context.newPage();
            portal.navigate(carrel.portal() + "/");
            PortalSignInSteps.signOut(portal);
            portal.waitForURL(Pattern.compile(".*/sign-in.*"));
            page.waitForFunction("document.documentElement.dataset.carrelLink === 'signed-out'");
            portal.navigate(address);
            assertThat(portal).hasURL(Pattern.compile(".*/sign-in\\?next=.*"));
        }
    }

    @Test
    void a_user_opens_a_pool_machine_and_releases_it() {
        try (BrowserContext context = console.watch(demo.newVisitor())) {
            Page page = context.newPage();
            PortalSignInSteps.signIn(page, carrel, "ada");
            page.getByLabel("Start: A machine of your own").click();
            // The machine may still be booting. In that case, the waiting page reconnects automatically.
            Locator machine = page.getByText("It is assigned to you, ada");
            assertThat(machine).isVisible(visibleWithin());
            String address = page.url();

            page.getByText("My sessions").click();
            page.getByLabel("Resume: A machine of your own").click();
            assertThat(machine).isVisible(visibleWithin());
            assertThat(page.url()).isEqualTo(address);

            page.navigate(carrel.portal() + "/");
            page.getByLabel("Release machine: A machine of your own").click();
            page.locator("dialog .danger").click();
            assertThat(page.getByLabel("Start: A machine of your own")).isVisible();
            page.reload();
            assertThat(page.getByLabel("Start: A machine of your own")).isVisible();
            assertThat(page.getByLabel("Release machine: A machine of your own"))
                    .hasCount(0);
        }
    }

    @Test
    void two_users_edit_one_shiny_session_until_the_owner_ends_the_sharing() throws Exception {
        TestApp.install(carrel, "apps/together");
        try (BrowserContext wide = console.watch(demo.newVisitor());
                BrowserContext phone = console.watch(demo.newVisitor())) {
            Page ada = withAccessibleToolbar(wide.newPage(), 1280);
            Page ben = withAccessibleToolbar(phone.newPage(), 360);
            PortalSignInSteps.signIn(ada, carrel, "ada");
            ada.navigate(carrel.portal() + "/app/together");
            assertThat(ada.locator("#said")).containsText("5 FALSE", containsWithin());
            ada.fill("#name", "first");

            ada.locator("carrel-bar [data-act=share]").click();
            ada.locator("carrel-bar input[value=work]").check();
            ada.locator("carrel-bar dialog form button").click();
            String link = ada.locator("carrel-bar .made input").inputValue();
            ada.keyboard().press("Escape");

            PortalSignInSteps.signIn(ben, carrel, "ben");
            ben.navigate(link);
            ben.locator("button.primary").click();
            assertThat(ben.locator("#said")).containsText("first 5 FALSE", containsWithin());
            ben.fill("#name", "from ben");
            assertThat(ada.locator("#said")).containsText("from ben 5", containsWithin());
            assertThat(ada.locator("#name")).hasValue("from ben");
            assertThat(savedInputs(ada)).contains("from ben");
            ada.check("#more");
            ada.selectOption("#kind", "b");
            ada.click("#go");
            assertThat(ben.locator("#said")).containsText("from ben 5 TRUE b 1", containsWithin());
            assertThat(ben.locator("#more")).isChecked();

            ada.locator("carrel-bar [data-act=share]").click();
            ada.locator("carrel-bar li", new Page.LocatorOptions().setHasText("ben"))
                    .locator("button")
                    .click();
            assertThat(ben.locator("carrel-bar .veil")).containsText("no longer have access to this session");
            ada.keyboard().press("Escape");

            phone.clearCookies();
            PortalSignInSteps.signIn(ben, carrel, "admin");
            ben.navigate(carrel.portal() + "/join?session=" + ada.url().replaceAll("http://(\\w+).*", "$1"));
            ben.locator("button.primary").click();
            ada.locator("carrel-bar [data-act=agree]").check();
            ada.locator("carrel-bar [data-act=let-in]").click();
            assertThat(ben.locator("#said")).containsText("from ben 5 TRUE b 1", containsWithin());
            ben.locator("#more").dispatchEvent("click");
            ben.locator("#go").click();
            ada.fill("#name", "seen");
            assertThat(ben.locator("#said")).containsText("seen 5 TRUE b 1", containsWithin());
            assertThat(ada.locator("#said")).containsText("seen 5 TRUE b 1");
            ada.fill("#name", "fatal");
            assertThat(ada.locator("carrel-bar #why")).containsText("boom", containsWithin());
            assertThat(savedInputs(ada)).contains("more").doesNotContain("fatal");
        }
    }

    @Test
    void a_reload_restores_inputs_and_neither_reloads_nor_guests_repeat_button_clicks() throws Exception {
        TestApp.install(carrel, "apps/inputs");
        try (BrowserContext first = console.watch(demo.newVisitor());
                BrowserContext second = console.watch(demo.newVisitor())) {
            Page ada = withAccessibleToolbar(first.newPage(), 1280);
            PortalSignInSteps.signIn(ada, carrel, "ada");
            ada.navigate(carrel.portal() + "/app/inputs");
            assertThat(ada.locator("#values")).containsText("2020-03-01 fr Paris g1 stay 1", containsWithin());
            ada.click(".irs-handle");
            ada.keyboard().press("ArrowRight");
            ada.locator("#country").press("ArrowDown");
            assertThat(ada.locator("#values")).containsText("de Berlin", containsWithin());
            ada.locator("#city").press("ArrowDown");
            ada.locator(".selectize-input input").press("Backspace");
            ada.locator(".selectize-input input").pressSequentially("g1999");
            ada.click(".option[data-value=g1999]");
            ada.locator("#fleeting").press("ArrowDown");
            ada.click("#lopsided");
            ada.click("#add");
            assertThat(ada.locator("#values"))
                    .containsText("2020-03-02 de Bonn g1999 page1 2 rows: 1", containsWithin());
            ada.reload();
            String restored = "2020-03-02 de Bonn g1999 stay 1 rows: ";
            assertThat(ada.locator("#values")).containsText(restored + 1, containsWithin());

            ada.click("#add");
            ada.locator("carrel-bar [data-act=share]").click();
            ada.locator("carrel-bar input[value=work]").check();
            ada.locator("carrel-bar dialog form button").click();
            String link = ada.locator("carrel-bar .made input").inputValue();
            ada.keyboard().press("Escape");
            Page ben = second.newPage();
            PortalSignInSteps.signIn(ben, carrel, "ben");
            ben.navigate(link);
            ben.locator("button.primary").click();
            assertThat(ben.locator("#values")).containsText(restored + 2, containsWithin());
            assertThat(ben.locator("#city")).hasValue("Bonn");
            assertThat(ben.locator("#gene")).containsText("g1999", containsWithin());
            ben.click("#indirect");
            assertThat(ada.locator("#values")).containsText(restored + 3, containsWithin());
            ben.getByText("Upload").click();
            ben.setInputFiles("#file", new FilePayload("data.csv", "text/csv", new byte[3]));
            assertThat(ada.locator("#uploaded")).containsText("data.csv", containsWithin());
            ada.reload();
            assertThat(ada.locator("#uploaded")).isVisible(visibleWithin());
            ada.click("#add");
            ada.locator("#city").press("ArrowUp");
            for (Page page : List.of(ada, ben))
                assertThat(page.locator("#values")).containsText("de Berlin g1999 stay 1 rows: 4", containsWithin());
        }
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void a_bookmark_outlives_its_session_and_the_manager_gets_the_written_files() throws Exception {
        TestApp.install(carrel, "apps/survey");
        try (BrowserContext first = console.watch(demo.newVisitor());
                BrowserContext second = console.watch(demo.newVisitor())) {
            Page ada = first.newPage();
            PortalSignInSteps.signIn(ada, carrel, "ada");
            ada.navigate(carrel.portal() + "/app/survey?to=2020-01-31");
            assertThat(ada.locator("#echo")).containsText("word start 2020-01-31", containsWithin());
            ada.fill("#word", "marked");
            assertThat(ada.locator("#echo")).containsText("marked", containsWithin());
            ada.getByText("Bookmark...").click();
            String link = ada.locator(".modal textarea").inputValue();
            assertThat(link).startsWith(carrel.portal() + "/app/survey?_state_id_=");
            String session = ada.url().replaceAll("http://(\\w+).*", "$1");
            String query = link.substring(link.indexOf('?'));
            String fromAddressBar = ada.url().replaceAll("\\?.*", query);
            ada.close();
            carrel.send("ada", "DELETE", "/api/v1/sessions/" + session, "");
            String written = "/api/v1/apps/survey/written-files";
            Await.until(
                    "the files are reported",
                    Duration.ofMinutes(1),
                    () -> !carrel.get("ben", written).path("items").isEmpty());
            assertThat(carrel.get("ada", written).path("items")).isEmpty();
            String archive = carrel.get("ben", written).at("/items/0/url").asText();
            assertThat(carrel.send("ada", "GET", archive, "").statusCode()).isEqualTo(404);

            Page ben = second.newPage();
            PortalSignInSteps.signIn(ben, carrel, "ben");
            for (String address : List.of(link, fromAddressBar, carrel.portal() + "/s/" + session + "/" + query)) {
                ben.navigate(address);
                assertThat(ben.locator("#echo")).containsText("word marked", containsWithin());
            }
            ben.navigate(carrel.portal() + "/apps/survey");
            assertThat(ben.locator("[aria-labelledby=written]")).containsText("answers.csv", containsWithin());
            Path download = ben.waitForDownload(() -> ben.click("[aria-labelledby=written] li button"))
                    .path();
            try (FileSystem zip = FileSystems.newFileSystem(download)) {
                assertThat(zip.getPath("answers.csv")).hasContent("word\nstart\nmarked");
            }
        }
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void managers_are_informed_while_a_session_runs_in_an_outdated_copy() throws Exception {
        TestApp.install(carrel, "apps/survey", "edited", settings -> settings);
        try (BrowserContext context = console.watch(demo.newVisitor())) {
            Page ben = context.newPage();
            PortalSignInSteps.signIn(ben, carrel, "ben");
            ben.navigate(carrel.portal() + "/app/edited");
            assertThat(ben.locator("#echo")).containsText("word start", containsWithin());
            String session = ben.url().replaceAll("http://(\\w+).*", "$1");
            Callable<Boolean> hasAlert =
                    () -> carrel.get("admin", "/api/v1/troubles").toString().contains("working-copy: false");

            Files.writeString(carrel.apps().resolve("edited/answers.csv"), "word\nedited\n");

            Await.until("the alert is raised", Duration.ofMinutes(1), hasAlert::call);
            ben.navigate(carrel.portal() + "/apps/edited");
            for (String text : List.of("answers.csv", "working-copy: false"))
                assertThat(ben.locator("[aria-labelledby=outdated]")).containsText(text, containsWithin());
            carrel.send("ben", "DELETE", "/api/v1/sessions/" + session, "");
            Await.until("the alert clears", Duration.ofMinutes(1), () -> !hasAlert.call());
        }
    }

    @Test
    void a_signed_out_page_resumes_when_its_user_signs_in_at_the_portal() {
        try (BrowserContext context = console.watch(demo.newVisitor())) {
            Page portal = context.newPage();
            PortalSignInSteps.signIn(portal, carrel, "admin");
            Page app = withAccessibleToolbar(context.newPage(), 1280);
            // Simulate a background tab, because every tab has the focus in the test browser.
            app.addInitScript("document.hasFocus = () => false");
            List<String> asked = new ArrayList<>();
            app.onDialog(dialog -> {
                asked.add(dialog.type());
                dialog.dismiss();
            });
            app.navigate(carrel.portal() + "/app/hello");
            app.locator("#say").click();
            app.locator("#say").fill("not sent yet");
            assertThat(app.locator("carrel-bar .bar")).isVisible();
            // Simulate a notebook with unsaved changes.
            app.evaluate("addEventListener('beforeunload', (event) => event.preventDefault())");

            PortalSignInSteps.signOut(portal);
            portal.waitForURL("**/sign-in?out");
            assertThat(app.locator("carrel-bar .veil")).containsText("will reconnect automatically");
            PortalSignInSteps.signIn(portal, carrel, "admin");
            app.waitForFunction("!document.body.inert");
            assertThat(app.evaluate("document.querySelector('#say').value")).isEqualTo("not sent yet");
            assertThat(app.evaluate("fetch('/').then(({ status }) => status)")).isEqualTo(200);
            String tick = app.locator("#tick").innerText();
            assertThat(app.locator("#tick")).not().hasText(tick);
            assertThat(asked).isEmpty();
        }
    }

    /// Returns the saved input values that a reload would restore.
    private static String savedInputs(Page page) {
        return (String) page.evaluate("localStorage.getItem('carrel.inputs')");
    }

    /// Makes the toolbar's normally closed shadow DOM accessible, so that the test can click its buttons.
    private static Page withAccessibleToolbar(Page page, int width) {
        page.setViewportSize(width, 800);
        page.addInitScript("const attach = Element.prototype.attachShadow;"
                + "Element.prototype.attachShadow = function () { return attach.call(this, { mode: 'open' }); }");
        return page;
    }

    private static LocatorAssertions.ContainsTextOptions containsWithin() {
        return new LocatorAssertions.ContainsTextOptions().setTimeout(TIMEOUT_MILLIS);
    }

    @Test
    void a_wrong_password_gets_a_message_and_no_session() {
        try (BrowserContext context = console.watch(demo.newVisitor())) {
            Page page = context.newPage();
            page.navigate(carrel.portal() + "/sign-in");
            page.locator("input[name=user]").fill("ada");
            page.locator("input[name=password]").fill("not this");
            page.keyboard().press("Enter");
            assertThat(page.getByRole(AriaRole.ALERT).first()).isVisible();
            page.navigate(carrel.portal() + "/");
            page.waitForURL(Pattern.compile(".*/sign-in.*"));
        }
    }

    @Test
    void a_token_is_made_after_a_wrong_password_and_another_tab_follows_the_sign_out() {
        try (BrowserContext context = console.watch(demo.newVisitor())) {
            Page home = context.newPage();
            PortalSignInSteps.signIn(home, carrel, "ben");
            Page account = context.newPage();
            // This invalid confirmation is rejected in the same way as an expired one.
            account.navigate(carrel.portal() + "/account#confirmed=over");
            account.getByText("Create a token (30 days)").press("Enter");
            account.locator("#confirm-password").fill("not this");
            account.keyboard().press("Enter");
            assertThat(account.locator("dialog [role=alert]")).containsText("Incorrect user name or password");
            account.keyboard().type(RunningCarrel.PASSWORD + "\n");
            assertThat(account.locator("#token")).isVisible();
            // Sessions have their own origins here, so the next page does not ask again.
            account.reload();
            account.getByText("Create a token (30 days)").press("Enter");
            assertThat(account.locator("#token")).isVisible();
            PortalSignInSteps.signOut(account);
            home.waitForURL(Pattern.compile(".*/sign-in\\?.*"));
        }
    }

    @Test
    void hello_shows_the_user_counts_clicks_and_echoes_over_a_websocket() {
        try (BrowserContext context = console.watch(demo.newVisitor())) {
            Page page = context.newPage();
            PortalSignInSteps.signIn(page, carrel, "ben");
            page.navigate(carrel.portal() + "/app/hello");
            assertThat(page.locator("#user")).hasText("ben", textWithin());
            page.locator("#add").click();
            assertThat(page.locator("#count")).hasText("1", textWithin());
            page.locator("#say").fill("a desk of my own");
            page.locator("#form button").click();
            assertThat(page.locator("#heard")).hasText("a desk of my own", textWithin());
            assertThat(page.locator("#tick")).hasText(Pattern.compile("[1-9]\\d*"), textWithin());
        }
    }

    private static LocatorAssertions.IsVisibleOptions visibleWithin() {
        return new LocatorAssertions.IsVisibleOptions().setTimeout(TIMEOUT_MILLIS);
    }

    private static LocatorAssertions.HasTextOptions textWithin() {
        return new LocatorAssertions.HasTextOptions().setTimeout(TIMEOUT_MILLIS);
    }

    private static LocatorAssertions.HasAttributeOptions attributeWithin() {
        return new LocatorAssertions.HasAttributeOptions().setTimeout(TIMEOUT_MILLIS);
    }
}
