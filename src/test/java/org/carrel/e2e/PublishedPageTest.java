package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ScreenshotAnimations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Tables;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the publishing pages in path mode. The user ada publishes an app using only the keyboard, and ben uses it.
/// With `-Dcarrel.pictures=DIRECTORY`, the test saves screenshots of each page at both widths.
@Tag("browser")
@Tag("real")
@Tag("slow")
@Needs({Needs.Thing.R, Needs.Thing.CHROMIUM})
class PublishedPageTest {
    /// A file path that is too long for a standard tar header.
    private static final String DATA = "Umsätze " + "x".repeat(60) + "/" + "y".repeat(60) + ".txt";
    private static final String APP = """
            if (Sys.getenv("KEY") == "wrong") stop("refused: KEY=", Sys.getenv("KEY"))
            data <- readLines(list.files(pattern = "txt$", recursive = TRUE))
            said <- paste(data, nchar(list.files(pattern = "txt$", recursive = TRUE), "bytes"), file.exists(".Renviron"))
            shiny::shinyApp(shiny::p(id = "said", said, Sys.getenv("KEY")), function(input, output) {
              shiny::observeEvent(input$crash, stop("no such column"))
            })
            """;

    /// The timeout for each step. Most steps wait for R to start, for which Carrel allows one minute.
    private static final int START_MS = 90_000;

    private final ConsoleErrors console = new ConsoleErrors();
    private RunningCarrel carrel;
    private Browser browser;
    private Path folder;
    private Page ada;

    @Test
    void an_app_is_uploaded_previewed_switched_rolled_back_shared_and_deleted(@TempDir Path directory)
            throws Exception {
        folder = directory.resolve("Q3 <b>1");
        try (RunningCarrel started = RunningCarrel.up(
                        "sessions: {domain: none}\npublishing: {users: [ada], visitors: 5, memory: 400M}\n",
                        "--end-sessions");
                Playwright playwright = Chromium.playwright()) {
            PlaywrightAssertions.setDefaultAssertionTimeout(START_MS);
            carrel = started;
            browser = Chromium.launchShell(playwright);
            ada = signedIn("ada", "en");
            makeKey();
            upload();
            previewSwitchAndGoBack();
            failToBuild();
            setSecret();
            share();
            breakForVisitor();
            delete();
            console.assertNoOthers();
        }
    }

    private void makeKey() {
        ada.navigate(carrel.portal() + "/account");
        press(ada, "Create a publishing key (1 year)");
        reauthenticate(ada);
        assertThat(ada.locator("[aria-labelledby=tokens-title] li"))
                .containsText(Pattern.compile("expires .* \\d{4} "));
        ada.navigate(carrel.portal());
    }

    private void upload() throws IOException {
        ada.locator("a.tab").getByText("Published apps").press("Enter");
        assertThat(ada.locator(".clients")).containsText(carrel.portal() + "/__api__");
        assertUsable(ada, "empty");
        press(ada, "Upload an app");
        reauthenticate(ada);
        ada.locator("#upload-files").setInputFiles(Files.writeString(folder.resolveSibling("torn.tar.gz"), "half"));
        assertThat(ada.locator("#upload-name")).hasValue("torn");
        submit();
        assertThat(ada.locator("dialog .problem")).not().isEmpty();
        assertThat(ada.evaluate("async () => (await (await fetch('/api/v1/published')).json()).items.length"))
                .as("apps after an upload that was refused")
                .isEqualTo(0);
        ada.locator("#upload-name").clear();
        choose("one");
        assertThat(ada.locator("dialog")).containsText("Shiny: 2 files");
        assertThat(ada.locator("dialog .problem")).isEmpty();
        assertUsable(ada, "upload");
        submit();
        assertThat(ada.locator("h1")).hasText("Q3 <b>1");
        assertThat(ada.locator(".summary")).containsText("Version 1 is live.");
        assertThat(ada.locator(".build .log")).containsText("Version 1 is live.");
        assertThat(ada.locator("#link")).hasValue(carrel.portal() + "/app/q3-b-1");
    }

    private void previewSwitchAndGoBack() throws IOException {
        press(ada, "Upload a version");
        reauthenticate(ada);
        choose("two");
        submit();
        assertThat(ada.locator("dialog")).hasCount(0);
        Page preview = ada.context().waitForPage(() -> Tables.act(ada, "Version 2", "Preview"));
        assertThat(preview.locator("#said")).hasText("two 134 FALSE");
        preview.close();
        assertThat(ada.locator(".summary")).containsText("Version 1 is live.");
        Tables.act(ada, "Version 2", "Make live");
        assertThat(ada.locator(".summary")).containsText("Version 2 is live.");
        assertThat(ada.getByLabel("Actions for Version 2")).isFocused();
        Tables.act(ada, "Version 1", "Roll back");
        assertThat(ada.locator(".summary")).containsText("Version 1 is live.");
        Tables.act(ada, "ada", "Log");
        assertThat(ada.locator("dialog .log")).containsText("Listening");
        ada.keyboard().press("Escape");
    }

    private void failToBuild() throws IOException {
        press(ada, "Upload a version");
        Path notes = Files.writeString(folder.resolveSibling("notes.txt"), "no app");
        ada.locator("#upload-files").setInputFiles(notes);
        assertThat(ada.locator("dialog")).containsText("No app was found.");
        ada.locator("#upload-files").setInputFiles(Files.writeString(folder.resolveSibling("app.R"), "stop('boom')"));
        ada.getByLabel("Upload as a preview").press("Space");
        submit();
        assertThat(ada.locator(".build .chip")).hasText("Failed");
        assertThat(ada.locator("#state .chip")).hasText("Last build failed");
        assertThat(ada.locator(".build .log")).containsText("boom");
        assertThat(ada.locator(".summary")).containsText("Version 1 is live.");
    }

    private void setSecret() throws IOException {
        press(ada, "Add a secret");
        ada.locator("#secret-name").fill("KEY");
        ada.locator("#secret-value").fill("sesame");
        assertUsable(ada, "secret");
        submit();
        assertThat(ada.locator(".secrets")).containsText("KEY");
        assertThat(ada.content()).doesNotContain("sesame");
    }

    private void share() throws IOException {
        press(ada, "Edit details");
        ada.locator("#app-description").fill("Sales by <i>region");
        ada.locator("#app-picture").setInputFiles(Files.write(folder.resolveSibling("sales.png"), ada.screenshot()));
        submit();
        assertThat(ada.locator("dialog")).hasCount(0);
        assertThat(ada.locator("main img")).hasJSProperty("naturalWidth", 256);
        press(ada, "Edit: Memory");
        ada.locator("#memory-limit").fill("390");
        submit();
        assertThat(ada.locator("section[aria-labelledby=memory]")).containsText("390 MiB");
        Download bundle = ada.waitForDownload(() -> Tables.act(ada, "Version 3", "Download"));
        assertThat(bundle.suggestedFilename()).isEqualTo("q3-b-1-3.tar.gz");
        assertThat(ada.locator(".chart")).containsText("0 visits in the last 30 days.");
        assertThat(ada.locator("main")).containsText("Sales by <i>region");
        press(ada, "Edit: Access");
        ada.getByLabel("Anyone, without signing in").press("Space");
        submit();
        assertThat(ada.locator("[aria-labelledby=audience] dl")).containsText("Anyone, without signing in");
        press(ada, "Edit: Access");
        ada.getByLabel("Anyone, without signing in").press("Space");
        ada.locator("#audience-users").fill("Ben, zed");
        submit();
        assertThat(ada.locator("dialog .problem")).containsText("User not found: \"zed\"");
        assertUsable(ada, "audience");
        ada.locator("#audience-users").fill("Ben");
        ada.locator("#audience-groups").fill("stast");
        submit();
        assertThat(ada.locator("dialog .problem")).containsText("No known user is in stast.");
        submit();
        assertThat(ada.locator("main"))
                .containsText("An administrator must trust this app before other users can open it");
        assertUsable(ada, "app");

        Page admin = signedIn("admin", "fr");
        admin.getByText("Applications publiées").press("Enter");
        assertThat(admin.locator("tbody")).containsText("En attente de l’approbation d’un administrateur");
        assertUsable(admin, "list");
        admin.getByText("Q3 <b>1").press("Enter");
        assertThat(admin.locator(".secrets")).containsText("KEY");
        assertUsable(admin, "admin");
        press(admin, "Approuver l’application");
        admin.locator("dialog .danger").press("Enter");
        reauthenticate(admin);
        assertThat(admin.getByText("Retirer l’approbation")).isVisible();
        admin.navigate(carrel.portal() + "/audit");
        assertThat(admin.locator("tbody")).containsText("Aperçu de la version : 2");
        admin.close();
    }

    private void breakForVisitor() throws IOException {
        Page ben = signedIn("ben", "en");
        assertThat(ben.getByText("My sessions")).isVisible();
        assertThat(ben.locator("main")).containsText("Sales by <i>region");
        assertThat(ben.locator(".app-top img[src*=q3-b-1]")).hasJSProperty("naturalWidth", 256);
        assertThat(ben.getByText("Published apps")).hasCount(0);
        console.expectFailure(404, ada.url());
        assertThat(ben.navigate(ada.url()).status()).isEqualTo(404);
        assertThat(ben.locator("main")).containsText("ask them for access");
        String preview = carrel.portal() + "/app/q3-b-1/version-2";
        console.expectFailure(503, preview);
        ben.navigate(preview);
        assertThat(ben.locator("main")).containsText("This link opens a preview");
        ben.navigate(carrel.portal() + "/app/q3-b-1");
        assertThat(ben.locator("#said")).hasText("one 134 FALSE sesame");
        crashAndStopOutdated(ben);

        press(ada, "Replace: KEY");
        ada.locator("#secret-value").fill("wrong");
        submit();
        assertThat(ada.locator("dialog")).hasCount(0);
        ben.navigate(carrel.portal() + "/app/q3-b-1/second");
        assertThat(ben.locator("main")).containsText("contact the app’s owners (ada)");
        assertThat(ben.content()).doesNotContain("KEY=wrong");
        assertUsable(ben, "visitor");
        ben.close();
        press(ada, "Remove: KEY");
        ada.locator("dialog .danger").press("Enter");
        assertThat(ada.locator(".secrets")).hasCount(0);
        assertThat(ada.locator(".troubles")).containsText("KEY=wrong");
    }

    private void crashAndStopOutdated(Page ben) throws IOException {
        ben.waitForFunction("window.Shiny?.shinyapp?.isConnected()");
        ben.evaluate("Shiny.setInputValue('crash', 1)");
        Tables.act(ada, "Version 2", "Make live");
        assertThat(ada.locator(".troubles")).containsText("The page crashed.no such column");
        assertThat(ada.locator(".use tbody")).containsText("ben · version 1Had an error");
        assertUsable(ada, "crash");
        ben.navigate(carrel.portal());
        press(ada, "Stop outdated sessions");
        ada.locator("dialog .danger").press("Enter");
        assertThat(ada.locator(".use tbody")).not().containsText("ben");
    }

    private void delete() throws IOException {
        press(ada, "Delete app");
        assertThat(ada.locator("dialog")).containsText("including 3 versions, its secrets and its access settings");
        assertUsable(ada, "delete");
        ada.locator("dialog .danger").press("Enter");
        assertThat(ada.getByText("No apps have been published yet.")).isVisible();
    }

    private void choose(String data) throws IOException {
        Files.createDirectories(folder.resolve(DATA).getParent());
        Files.writeString(folder.resolve(DATA), data + "\n");
        Files.writeString(folder.resolve(".Renviron"), "KEY=of-her-computer\n");
        Files.writeString(folder.resolve("app.R"), APP);
        ada.locator("#upload-folder").setInputFiles(folder);
    }

    private Page signedIn(String user, String language) {
        Page page = console.watch(browser.newContext(new Browser.NewContextOptions().setLocale(language)))
                .newPage();
        page.context().setDefaultTimeout(START_MS);
        page.navigate(carrel.portal());
        page.fill("input[name=user]", user);
        page.fill("input[name=password]", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        page.locator("#mine").waitFor();
        return page;
    }

    static void reauthenticate(Page page) {
        Locator password = page.locator("#confirm-password");
        password.fill(RunningCarrel.PASSWORD);
        password.press("Enter");
    }

    static void press(Page page, String button) {
        page.getByRole(
                        AriaRole.BUTTON,
                        new Page.GetByRoleOptions().setName(button).setExact(true))
                .press("Enter");
    }

    private void submit() {
        ada.locator("dialog [type=submit]").press("Enter");
    }

    static void assertUsable(Page page, String name) throws IOException {
        String pictures = System.getProperty("carrel.pictures", "");
        for (int width : new int[] {360, 1280}) {
            page.setViewportSize(width, 800);
            if (!pictures.isEmpty())
                for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
                    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
                    page.screenshot(new Page.ScreenshotOptions()
                            .setFullPage(true)
                            .setAnimations(ScreenshotAnimations.DISABLED)
                            .setPath(Path.of(pictures, name + "-" + width + "-" + scheme + ".png")));
                    assertThat(Chromium.accessibilityViolations(page.mainFrame()))
                            .as(name)
                            .isEmpty();
                }
            assertThat(
                            page.evaluate(
                                    "[...document.querySelectorAll('html, dialog')].some((it) => it.scrollWidth > it.clientWidth)"))
                    .as("%s is wider than %d", name, width)
                    .isEqualTo(false);
        }
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).as(name).isEmpty();
    }
}
