package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.assertj.core.api.SoftAssertions;
import org.carrel.support.Await;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses *My files* by keyboard, on a single machine in path mode. With `-Dcarrel.pictures=DIRECTORY`, the test saves
/// screenshots.
@LongScenario("my-files")
@Needs({Needs.Thing.ROOT, Needs.Thing.RSYNC, Needs.Thing.CHROMIUM})
class MyFilesPageTest {
    private static final String NAME = "Übung <b>1.html";
    private static final String KEPT = "Übung <b>1 (before restore).html";
    private static final String FIRST = "<p>first</p>";
    private static final int LARGE_FOLDER_TIMEOUT_MS = 180_000;

    @TempDir
    Path computer;

    private final SoftAssertions appearance = new SoftAssertions();
    private RunningCarrel carrel;
    private Page page;
    private CDPSession devTools;

    @Test
    void a_user_uploads_downloads_renames_deletes_and_restores_files() throws Exception {
        ConsoleErrors console = new ConsoleErrors();
        try (RunningCarrel started = RunningCarrel.up("""
        sessions: {domain: none}
        homes: {replicas: {every: 2s, free-percent: 0}}
        folders:
          lab: {groups: [admin], writable: true}
        apps:
          desk: {kind: web, files: true, command: [sleep, "{port}"]}
        """);
                Playwright playwright = Chromium.playwright()) {
            carrel = started;
            page = console.watch(Chromium.launchShell(playwright)
                            .newContext(new Browser.NewContextOptions().setLocale("en")))
                    .newPage();
            devTools = page.context().newCDPSession(page);
            page.navigate(carrel.portal());
            page.fill("input[name=user]", "admin");
            page.fill("input[name=password]", RunningCarrel.PASSWORD);
            page.keyboard().press("Enter");
            follow("My files");
            replaceAndRestore();
            restoreDeletedFile();
            uploadFolders();
            createAndRename();
            unpackAndMove();
            useGroupFolder();
            findLargeFiles();
            page.selectOption(".language", "fr");
            assertThat(page.locator("tbody")).containsText("Télécharger");
            assertUsable("french");
            act(NAME, "Copier");
            page.locator(".picker li button").first().waitFor();
            assertUsable("french-picker");
            page.keyboard().press("Escape");
            page.selectOption(".language", "en");
            useLargeFolder();
            cancelUpload();
            deleteLargeFolder();
            appearance.assertAll();
            console.assertNoOthers();
        }
    }

    private void replaceAndRestore() throws Exception {
        upload(FIRST);
        assertThat(page.locator("tbody")).containsText(NAME);
        String query = "?path=" + URLEncoder.encode(NAME, StandardCharsets.UTF_8);
        // Even a browser that navigates to an uploaded page only saves it.
        Download saved = page.waitForDownload(
                () -> page.evaluate("url => { location.href = url }", "/api/v1/files/content" + query));
        assertThat(saved.suggestedFilename()).startsWith("Übung ");
        assertThat(saved.path()).hasContent(FIRST);
        awaitVersion(NAME, FIRST);
        upload("second");
        page.locator("dialog").waitFor();
        assertUsable("replace");
        press("Replace");
        assertThat(page.locator("tbody")).containsText("6 B");
        act(NAME, "Versions");
        page.locator(".versions").waitFor();
        assertUsable("versions");
        page.locator(".versions button").last().press("Enter");
        assertThat(page.locator(".file-notes")).containsText(KEPT);
        page.locator("dialog[open] button").press("Enter");
        assertThat(download(KEPT)).hasContent("second");
        assertThat(page.locator("tbody")).containsText("12 B");
        assertThat(download(NAME)).hasContent(FIRST);
    }

    private void awaitVersion(String name, String content) throws Exception {
        String versions = "/api/v1/files/versions?path=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
        Await.until(
                "a version is saved",
                Duration.ofMinutes(1),
                () -> carrel.get("admin", versions).at("/items/0/size").asInt() == content.length());
    }

    private void restoreDeletedFile() throws Exception {
        awaitVersion(KEPT, "second");
        awaitVersion(NAME, FIRST);
        act(NAME, "Delete");
        press("Delete");
        assertThat(page.locator("main section")).not().containsText(NAME);
        press("Versions");
        page.locator(".versions a").last().press("Enter");
        assertThat(Tables.row(page, NAME)).containsText("Deleted");
        assertUsable("earlier");
        follow("Back to your files");
        follow("Deleted files");
        Tables.row(page, NAME).waitFor();
        assertUsable("deleted");
        act(NAME, "Restore");
        assertThat(Tables.row(page, NAME)).hasCount(0);
        follow("Back to your files");
        assertThat(download(NAME)).hasContent(FIRST);
    }

    private void uploadFolders() throws Exception {
        Path folder = computer.resolve("data");
        Files.createDirectories(folder.resolve("empty"));
        Files.writeString(folder.resolve("a.csv"), "old");
        page.waitForFileChooser(() -> press("Upload folder")).setFiles(folder);
        assertThat(page.locator("tbody")).containsText("data/");
        Files.writeString(folder.resolve("a.csv"), "new");
        Path hidden = Files.write(computer.resolve(".big"), new byte[3 << 20]);
        var data = Map.of(
                "items", List.of(), "files", List.of(folder.toString(), hidden.toString()), "dragOperationsMask", 1);
        for (String type : List.of("dragEnter", "dragOver", "drop"))
            send("Input.dispatchDragEvent", Map.of("type", type, "x", 300, "y", 300, "data", data));
        press("Skip");
        assertThat(page.locator(".upload")).isHidden();
        try (ZipFile zip = new ZipFile(download("data").toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName))
                    .containsExactlyInAnyOrder("data/", "data/a.csv", "data/empty/");
            assertThat(zip.getInputStream(zip.getEntry("data/a.csv"))).hasContent("old");
        }
    }

    private void createAndRename() throws Exception {
        press("New folder");
        enterName("data");
        assertThat(page.locator("dialog")).containsText("already exists");
        assertUsable("name");
        enterName("drafts");
        act("drafts", "Rename");
        enterName("thesis");
        follow("thesis/");
        assertThat(page.locator(".trail")).containsText("thesis");
        page.goBack();
    }

    private void unpackAndMove() throws Exception {
        Path archive = computer.resolve("week.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (String name : List.of("a.csv", "b.csv", "c.csv", "../outside")) zip.putNextEntry(new ZipEntry(name));
        }
        page.setInputFiles("#upload-files", archive);
        act("week.zip", "Unpack");
        assertThat(page.locator(".file-notes")).containsText("../outside");
        assertUsable("unpacked");
        page.locator("dialog[open] button").press("Enter");
        follow("week/");
        for (String name : List.of("a.csv", "b.csv"))
            Tables.row(page, name).locator("input").press("Space");
        assertUsable("selected");
        assertThat(page.waitForDownload(() -> press("Download")).suggestedFilename())
                .isEqualTo("week.zip");
        press("Move");
        press("Home folder");
        press("data/");
        choose("Move here");
        assertThat(page.locator(".file-notes")).containsText("a.csv: A file or folder with this name already exists");
        page.locator("dialog[open] button").press("Enter");
        assertThat(Tables.column(page, "name")).hasText(new String[] {"a.csv", "c.csv"});
    }

    private void useGroupFolder() throws Exception {
        act("c.csv", "Copy");
        page.selectOption("#picker-root", "lab");
        page.fill("#picker-search", "results");
        press("Create the folder “results”");
        assertThat(page.locator(".picker nav")).containsText("results");
        choose("Copy here");
        assertThat(page.locator("#toasts")).containsText("copied to “lab/results”");
        follow("lab");
        follow("results/");
        upload(FIRST);
        assertThat(Tables.column(page, "name")).hasText(new String[] {"c.csv", NAME});
        assertUsable("group");
        act("c.csv", "Share with the group");
        page.locator("dialog .danger").press("Enter");
        assertThat(page.locator("#toasts")).containsText("is now shared with the group");
        follow("Home folder");
    }

    private void useLargeFolder() throws Exception {
        Path archive = computer.resolve("many.zip");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(archive))) {
            for (int i = 1; i <= 10_001; i++) {
                zip.putNextEntry(new ZipEntry("run" + i));
                if (i == 9999) zip.write('x');
            }
        }
        assertThat(page.locator("tbody")).containsText("Download");
        page.setInputFiles("#upload-files", archive);
        page.setDefaultTimeout(LARGE_FOLDER_TIMEOUT_MS);
        PlaywrightAssertions.setDefaultAssertionTimeout(LARGE_FOLDER_TIMEOUT_MS);
        act("many.zip", "Unpack");

        follow("many/");
        assertThat(Tables.column(page, "name").nth(1)).hasText("run2");
        Tables.sortBy(page, "Size");
        // The server sends this name on its second page.
        assertThat(Tables.column(page, "name").first()).hasText("run9999");
        Tables.filter(page, "run99");
        page.locator("thead input").press("Space");
        press("Select all 111");
        press("Delete");
        page.locator("dialog .danger").press("Enter");
        assertThat(page.locator("#toasts")).containsText("111 items were deleted");
    }

    /// A snapshot of the large folder would still be running while the test deletes Carrel's directory.
    private void deleteLargeFolder() throws Exception {
        assertThat(carrel.send("admin", "DELETE", "/api/v1/files?path=many", "").statusCode())
                .isEqualTo(204);
        carrel.send("admin", "POST", "/api/v1/files/content?path=last", FIRST);
        awaitVersion("last", FIRST);
    }

    private void choose(String button) {
        assertThat(page.locator(".picker .primary")).isEnabled();
        press(button);
    }

    private void act(String name, String action) {
        Tables.row(page, name).locator("summary").press("Enter");
        Tables.actions(page, name)
                .filter(new Locator.FilterOptions().setHasText(action))
                .press("Enter");
    }

    private void cancelUpload() throws Exception {
        send("Network.enable", Map.of());
        send(
                "Network.emulateNetworkConditions",
                Map.of("offline", false, "latency", 0, "downloadThroughput", -1, "uploadThroughput", 100_000));
        page.setInputFiles("#upload-files", Files.write(computer.resolve("slow"), new byte[20 << 20]));
        assertThat(page.locator(".upload")).containsText("iB of 20 MiB");
        assertUsable("upload");
        press("Cancel upload");
        assertThat(page.locator("#toasts")).containsText("canceled");
        assertThat(carrel.send("admin", "GET", "/api/v1/files/content?path=many/slow", "")
                        .statusCode())
                .isEqualTo(404);
    }

    private void findLargeFiles() throws Exception {
        assertThat(page.locator("tbody")).not().containsText(".big");
        page.getByLabel("Show hidden files").press("Space");
        assertThat(page.locator("tbody")).containsText(".big");
        assertThat(page.locator("#used")).containsText("MiB used");
        follow("Find large files");
        assertThat(page.locator("tbody tr").first()).containsText(".big");
        assertUsable("largest");
        follow("Back to your files");
    }

    private void upload(String content) throws IOException {
        page.waitForFileChooser(() -> press("Upload files"))
                .setFiles(Files.writeString(computer.resolve(NAME), content));
    }

    private Path download(String name) {
        return page.waitForDownload(() -> act(name, "Download")).path();
    }

    private void enterName(String name) {
        page.fill("dialog[open] input", name);
        page.keyboard().press("Enter");
    }

    private void press(String button) {
        page.getByRole(
                        AriaRole.BUTTON,
                        new Page.GetByRoleOptions().setName(button).setExact(true))
                .press("Enter");
    }

    private void follow(String link) {
        page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(link).setExact(true))
                .press("Enter");
    }

    private void send(String command, Map<String, ?> arguments) {
        devTools.send(command, new Gson().toJsonTree(arguments).getAsJsonObject());
    }

    private void assertUsable(String name) throws IOException {
        for (ColorScheme scheme : List.of(ColorScheme.DARK, ColorScheme.LIGHT)) {
            page.emulateMedia(
                    new Page.EmulateMediaOptions().setColorScheme(scheme).setReducedMotion(ReducedMotion.REDUCE));
            assertFitsAndIsAccessible(name + "-" + scheme);
        }
    }

    private void assertFitsAndIsAccessible(String name) throws IOException {
        String pictures = System.getProperty("carrel.pictures", "");
        for (int width : new int[] {390, 1280}) {
            page.setViewportSize(width, 800);
            if (!pictures.isEmpty())
                page.screenshot(new Page.ScreenshotOptions().setPath(Path.of(pictures, name + "-" + width + ".png")));
            appearance
                    .assertThat(
                            page.evaluate(
                                    "[...document.querySelectorAll('html, dialog, .table-box')].some((it) => it.scrollWidth > it.clientWidth)"))
                    .as("%s is wider than %d", name, width)
                    .isEqualTo(false);
        }
        appearance
                .assertThat(Chromium.accessibilityViolations(page.mainFrame()))
                .as(name)
                .isEmpty();
    }
}
