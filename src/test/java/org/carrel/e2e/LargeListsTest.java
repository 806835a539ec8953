package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Tables;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The scenario `large-lists`: one real Carrel has many users, files, published items and sessions at the same time.
/// Every list's names count from 1, so the last one comes first only if the whole list is sorted naturally.
@LongScenario("large-lists")
@Needs({Thing.ROOT, Thing.PERL, Thing.CHROMIUM})
class LargeListsTest {
    private static final int SESSIONS = Integer.getInteger("carrel.sessions", 500);
    private static final int USERS = 10 * SESSIONS;
    private static final int ITEMS = 2 * SESSIONS;
    private static final int FILES = 20 * SESSIONS;
    /// These users own the sessions and the published items.
    private static final int STAFF = 25;
    /// Long enough for an action on hundreds of rows.
    private static final int TIMEOUT_MS = 300_000;
    private static final int MAX_GROWTH = 12;
    private static final Duration OBSERVATION = Duration.ofSeconds(30);
    private static final String SETTINGS =
            """
            node: {name: n1, capacity: {sessions: %d, memory: %dM, cpu: 64}}
            publishing: {groups: [staff]}
            apps:
              stub: %s  desk: %s
            """.formatted(SESSIONS + 10, SESSIONS * 16 + 4096, StubApp.settings(""), StubApp.settings("files: true, "));
    private static final String COUNT_WORK = """
            window.work = { elements: 0, events: 0 };
            const create = document.createElement.bind(document);
            document.createElement = (tag) => (work.elements++, create(tag));
            const parse = JSON.parse;
            JSON.parse = (text) => (/"app":"stub"/.test(text) && work.events++, parse(text));
            """;

    private record Work(int events, int elements, long cpuMillis) {}

    private interface Step {
        void take(int number) throws Exception;
    }

    private RunningCarrel carrel;
    private Page page;

    @Test
    @Timeout(3600)
    void large_lists_can_be_sorted_and_filtered_and_the_browsers_work_grows_at_most_linearly() throws Exception {
        ConsoleErrors console = new ConsoleErrors();
        try (RunningCarrel prepared = RunningCarrel.prepared(SETTINGS);
                Playwright playwright = Chromium.playwright()) {
            carrel = prepared;
            startWithUsers();
            page = console.watch(Chromium.launchShell(playwright)
                            .newContext(new Browser.NewContextOptions().setLocale("en")))
                    .newPage();
            page.setDefaultTimeout(TIMEOUT_MS);
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MS);
            PortalSignInSteps.signIn(page, carrel, "admin");
            page.navigate("about:blank");
            createFiles();
            publishItems();
            compareWork();

            checkList("/", "#library", "title", "Title", "item", ITEMS);
            checkList("/published", "main", "title", "Title", "item", ITEMS);
            checkList("/files?path=many", "main", "name", "Name", "file", FILES);
            checkList("/people", "main", "owner", "User", "user", USERS);
            changeSeveralUsers();
            checkList("/admin", "[aria-labelledby=sessions] > .data-table", "app", "App", "run", SESSIONS);
            stopAllSessions();
            checkHistory();
            console.assertNoOthers();
        }
    }

    private void startWithUsers() throws Exception {
        String hash = RunningCarrel.USERS.split(":", 3)[1];
        Files.write(
                carrel.state().resolve("users"),
                numbered("staff%d:" + hash + ":staff", STAFF),
                StandardOpenOption.APPEND);
        carrel.startAgain();
        Path list = Files.writeString(
                carrel.state().resolve("class.csv"), "username\n" + String.join("\n", numbered("user%d", USERS)));
        var imported = carrel.command("user", "import", list.toString(), "--group", "class", "--yes");
        assertThat(imported.status()).as(imported.output()).isZero();
    }

    private void createFiles() throws Exception {
        assertThat(carrel.send("admin", "POST", "/api/v1/files/folders?path=many", "")
                        .statusCode())
                .isEqualTo(204);
        Path folder = carrel.state().resolve("n/homes/admin/many");
        for (String name : numbered("file%d", FILES))
            Files.setOwner(Files.createFile(folder.resolve(name)), Files.getOwner(folder));
    }

    private void publishItems() throws Exception {
        inParallel("published items", 1, STAFF, staff -> {
            PublishClient client = PublishClient.of(carrel, "staff" + staff);
            for (int number = staff; number <= ITEMS; number += STAFF) {
                String guid = client.create("item" + number);
                client.permit(guid, "admin", "viewer");
                var files = Map.of("manifest.json", PublishClient.manifest("static"), "index.html", guid);
                assertThat(client.publish(guid, files).error()).isEmpty();
            }
        });
    }

    private void compareWork() throws Exception {
        startSessions(1, SESSIONS / 10);
        Work few = observeAdministration(SESSIONS / 10);
        startSessions(SESSIONS / 10 + 1, SESSIONS);
        Work many = observeAdministration(SESSIONS);
        assertThat(many.elements()).isLessThanOrEqualTo(MAX_GROWTH * few.elements());
        if (Timings.ARE_CHECKED) assertThat(many.cpuMillis()).isLessThanOrEqualTo(MAX_GROWTH * few.cpuMillis());
    }

    private void startSessions(int first, int last) throws Exception {
        inParallel("started sessions", first, last, number -> {
            String user = "staff" + (number % STAFF + 1);
            carrel.awaitState(user, StartBurstTest.requestSession(carrel, user, "stub", "run" + number), "ready");
        });
    }

    /// Measures the page's main thread while it loads and then follows the sessions' measurements for a fixed time.
    private Work observeAdministration(int sessions) {
        try (Page tab = page.context().newPage()) {
            tab.addInitScript(COUNT_WORK);
            CDPSession devTools = tab.context().newCDPSession(tab);
            devTools.send(
                    "Performance.enable",
                    JsonParser.parseString("{timeDomain: threadTicks}").getAsJsonObject());
            tab.navigate(carrel.portal() + "/admin");
            assertThat(tab.locator(".table-summary").first()).hasText(sessions + " sessions");
            tab.waitForTimeout((double) OBSERVATION.toMillis());
            double seconds = devTools.send("Performance.getMetrics").getAsJsonArray("metrics").asList().stream()
                    .map(JsonElement::getAsJsonObject)
                    .filter(it -> it.get("name").getAsString().equals("TaskDuration"))
                    .findFirst()
                    .orElseThrow()
                    .get("value")
                    .getAsDouble();
            Work work = new Work(
                    (int) tab.evaluate("work.events"), (int) tab.evaluate("work.elements"), Math.round(seconds * 1000));
            System.out.println(sessions + " sessions: " + work);
            assertThat(work.events()).as("session events").isGreaterThanOrEqualTo(sessions);
            return work;
        }
    }

    private void checkList(String path, String selector, String column, String heading, String prefix, int size)
            throws Exception {
        page.navigate(carrel.portal() + path);
        Locator table = page.locator(selector);
        Locator cells = Tables.column(table, column);
        Tables.filter(table, prefix + size);
        assertThat(cells).containsText(prefix + size);
        Tables.filter(table, "");
        sortDescending(table, column, heading);
        assertThat(cells.nth(0)).containsText(prefix + size);
        assertThat(cells.nth(1)).containsText(prefix + (size - 1));
        Tables.filter(table, prefix + 1);
        long matches =
                numbered("%d", size).stream().filter(it -> it.startsWith("1")).count();
        assertThat(table.locator(".table-summary"))
                .hasText(Pattern.compile(String.format(Locale.ENGLISH, "^%,d ", matches)));
        assertThat(cells.count()).isLessThanOrEqualTo(50);
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).as(path).isEmpty();
    }

    private static void sortDescending(Locator table, String column, String heading) {
        if (table.locator("thead .c-" + column).getAttribute("aria-sort") == null) Tables.sortBy(table, heading);
        Tables.sortBy(table, heading);
    }

    private void changeSeveralUsers() {
        Tables.filter(page, "user12");
        String count = page.innerText(".table-summary");
        selectAll();
        Tables.actOnSelected(page, "Edit groups…");
        page.fill("#added", "alumni");
        page.keyboard().press("Enter");
        page.fill("#confirm-password", RunningCarrel.PASSWORD);
        page.keyboard().press("Enter");
        assertThat(Tables.column(page, "groups").last()).containsText("alumni");
        Tables.actOnSelected(page, "Disable");
        page.click("dialog .danger");
        Tables.filter(page, "disabled alumni");
        assertThat(page.locator(".table-summary")).hasText(count);
        selectAll();
        Tables.actOnSelected(page, "Remove");
        assertThat(page.locator("dialog h2")).hasText("Remove " + count + "?");
        page.click("dialog .danger");
        assertThat(page.locator(".table-summary")).hasText("0 users");
    }

    private void stopAllSessions() {
        Tables.filter(page, "");
        selectAll();
        Tables.actOnSelected(page, "Stop");
        List<String> changes = new ArrayList<>();
        page.onRequest(request -> {
            if (!request.method().equals("GET")) changes.add(request.method() + " " + request.url());
        });
        long start = System.nanoTime();
        page.click("dialog .danger");
        assertThat(page.getByText("No active sessions.").first()).isVisible();
        System.out.println("stopped " + SESSIONS + " sessions with " + changes.size() + " requests in "
                + (System.nanoTime() - start) / 1_000_000 + " ms");
        assertThat(changes).as("the requests that stopped the sessions").hasSize(1);
    }

    private void checkHistory() {
        page.navigate(carrel.portal() + "/history?app=stub");
        sortDescending(page.locator("main"), "app", "App");
        assertThat(page.locator(".pager p")).hasText("1–50 of " + SESSIONS);
        assertThat(Tables.column(page, "app").first()).containsText("run" + SESSIONS);
        assertThat(page.locator("option[value^=item]")).hasCount(ITEMS);
    }

    private void selectAll() {
        page.locator("tbody .c-select input").first().check();
        page.getByText("Select all").click();
    }

    private static List<String> numbered(String format, int count) {
        return IntStream.rangeClosed(1, count).mapToObj(format::formatted).toList();
    }

    private static void inParallel(String what, int first, int last, Step step) throws Exception {
        long start = System.nanoTime();
        List<Callable<Void>> steps = IntStream.rangeClosed(first, last)
                .<Callable<Void>>mapToObj(number -> () -> {
                    step.take(number);
                    return null;
                })
                .toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(5)) {
            for (Future<Void> done : threads.invokeAll(steps)) done.get();
        }
        System.out.println(what + " in " + (System.nanoTime() - start) / 1_000_000 + " ms");
    }
}
