package org.carrel.web;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.PlaywrightException;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.FilePayload;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.api.AppInfo;
import org.carrel.api.BatchRow;
import org.carrel.api.ProgressInfo;
import org.carrel.api.QueueInfo;
import org.carrel.base.json.Json;
import org.carrel.domain.DurationFormat;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.LimitScope;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Termination;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.web.PoolInfo;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.Tables;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the pages in a real Chromium with the production Content-Security-Policy, served by [PortalStandIn].
@Tag("browser")
@Needs(Thing.CHROMIUM)
@TestInstance(Lifecycle.PER_CLASS)
class PagesInBrowserTest {
    private static final List<String> PATHS = List.of(
            "/sign-in",
            "/sign-in/uni/callback",
            "/",
            "/cluster",
            "/admin",
            "/pools",
            "/usage",
            "/history",
            "/audit",
            "/apps/faithful",
            "/people",
            "/account",
            "/invitation",
            "/forgot-password",
            "/wait/waitwaitwaitwait",
            "/ended",
            "/full",
            "/away",
            "/silent",
            "/consent",
            "/join",
            "/join-by-asking",
            "/onward",
            "/sign-out");
    private static final String WAITING = "/api/v1/sessions/slowslowslowslow/events";
    private static final String SESSION = "/s/" + "a".repeat(16) + "/";

    private Playwright playwright;
    private Browser browser;
    private PortalStandIn portal;
    private BrowserContext context;
    private Page page;
    private final ConsoleErrors console = new ConsoleErrors();

    @BeforeAll
    void openBrowser() {
        playwright = Chromium.playwright();
        browser = Chromium.launchShell(playwright);
    }

    @AfterAll
    void closeBrowser() {
        if (playwright != null) playwright.close();
    }

    @BeforeEach
    void openPage() throws IOException {
        portal = new PortalStandIn(0);
        context = browser.newContext(
                new Browser.NewContextOptions().setViewportSize(1280, 800).setLocale("en-GB"));
        page = console.watch(context).newPage();
        context.onRequestFailed(it -> {
            // Pages load some scripts lazily, and a test may have navigated away by then.
            boolean late = it.url().contains("said.js") || it.url().endsWith("/translate.js");

            boolean left = it.url().matches(".*(\\.js|/(fields|dialogs)\\.css|/\\.carrel/web/).*")
                    && "net::ERR_ABORTED".equals(it.failure());
            if (it.url().contains("/web/") && !late && !left) console.add("not loaded: " + it.url());
        });
    }

    @AfterEach
    void closePage() {
        // The cluster page keeps sending requests, and a route cannot answer them while its context closes.
        if (!page.isClosed() && page.url().endsWith("/cluster")) page.unrouteAll();
        context.close();
        portal.close();
        console.assertNoOthers();
    }

    @Test
    void the_notices_feature_adds_its_form_to_the_administration_page() {
        open("/admin");
        page.getByText("Post an announcement").click();
        page.locator("#announce-text").fill("Closed on Monday");
        page.locator("dialog button.primary").click();
        await(() -> portal.unsafeCalls.stream().anyMatch(it -> it.startsWith("POST /api/v1/notices")));
    }

    @Test
    void the_home_and_administration_pages_work_without_courses_pools_and_notices() {
        portal.deletedFeatures = List.of("courses", "pools", "notices");
        // Each page loads its data twice: at once, and when its event stream opens.
        for (String route : List.of("machines", "machines")) console.expectFailure(404, portal.url("/api/v1/" + route));
        open("/");
        assertThat(page.locator(".app h4").first()).hasText("Old Faithful");
        open("/admin");
        assertThat(page.locator("tbody tr").first()).isVisible();
        assertThat(page.getByText("Post an announcement")).hasCount(0);
    }

    @Test
    void a_keyboard_user_can_sign_in_find_an_app_and_start_it() {
        page.navigate(portal.url("/sign-in"));
        assertThat(page.locator("#user")).isFocused();
        page.keyboard().type("ada");
        page.keyboard().press("Tab");
        page.keyboard().type("wrong");
        page.keyboard().press("Enter");
        assertThat(page.getByRole(AriaRole.ALERT)).hasText("Incorrect user name or password.");
        assertThat(page.locator("#user")).hasValue("ada");
        assertThat(page.locator("#password")).isFocused();
        page.keyboard().type("reading");
        page.keyboard().press("Enter");
        assertThat(page.locator(".app h4").first()).hasText("Old Faithful");
        page.keyboard().press("/");
        assertThat(page.locator("#search")).isFocused();
        page.keyboard().type("histogram");
        assertThat(page.locator(".app")).hasCount(1);
        page.keyboard().press("Enter");
        assertThat(page.locator("h1")).hasText("Starting Old Faithful");
    }

    @Test
    void the_wait_page_shows_each_stage_and_then_opens_the_session() {
        page.navigate(portal.url("/app/faithful"));
        await(() -> portal.listeners(WAITING) > 0);
        portal.progress("queued", 1, null, null);
        assertThat(page.locator("[aria-current=step]")).hasText("Waiting in the queue: 1 session is ahead of yours");
        portal.progress("fetching", 0, null, null);
        assertThat(page.locator("[aria-current=step]")).hasText("Downloading the app: 43%");
        portal.progress("answering", 0, null, null);
        assertThat(page.locator("[aria-current=step]")).hasText("Loading the app");
        portal.emit(WAITING, "session", portal.samples.sessions().getFirst());
        page.waitForURL("**" + SESSION);
    }

    @Test
    void the_pages_explain_a_wait_for_an_engine_and_the_reason_of_an_end() {
        portal.hasEngines = true;
        QueueInfo queue =
                new QueueInfo("All <b>GPUs</b> are in use.", 2, Instant.now().plusSeconds(5400), null);
        Map<String, Object> waiting = Map.of(
                "id",
                "q".repeat(16),
                "app",
                "faithful",
                "name",
                "default",
                "owner",
                "ada",
                "node",
                "n1",
                "state",
                "starting",
                "since",
                Instant.now(),
                "queue",
                queue);
        page.route(
                url -> url.matches(".*/api/v1/sessions(\\?.*)?"),
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody(Json.text(Map.of("items", List.of(waiting))))));
        String summary = "All <b>GPUs</b> are in use. Place in the queue: 3. Estimated start:";
        open("/");
        assertThat(page.locator(".fate").first()).containsText(summary);
        open("/admin");
        assertThat(page.locator(".c-state .queue")).containsText(summary);

        page.navigate(portal.url("/app/faithful"));
        await(() -> portal.listeners(WAITING) > 0);
        portal.emit(WAITING, "progress", new ProgressInfo("waiting", 0, null, null, null, queue, null));
        assertThat(page.locator(".queue p")).containsText(new String[] {
            queue.reason(), "Place in the queue: 3.", "Estimated start:", "You can close this page."
        });
        assertThat(page.getByText("Cancel")).isVisible();
        assertThat(page.locator(".steps .past")).hasText("Submitted to the cluster");
        portal.progress("answering", 0, null, null);
        assertThat(page.locator(".queue")).hasCount(0);
        assertThat(page.locator("progress")).isVisible();
        End end =
                new Termination(Termination.Cause.EVICTION, Message.plain("The disk is full.")).toEnd(true, List.of());
        portal.progress("failed", 0, end.message(), null);
        assertThat(page.locator(".cause"))
                .hasText("The cluster evicted the session. Start the session again. Details: The disk is full.");
    }

    @Test
    void a_queued_visitor_polls_with_the_ticket_after_receiving_one() {
        String ticket = "/app/show?carrel-enter&carrel-ticket=t1";
        page.route(
                url -> url.contains("/app/show"),
                asked -> asked.fulfill(new Route.FulfillOptions()
                        .setContentType("text/html")
                        .setBody(
                                queuePage(asked.request().isNavigationRequest() ? "/app/show?carrel-enter" : ticket))));
        page.waitForRequest(asked -> asked.url().endsWith(ticket), () -> page.navigate(portal.url("/app/show")));
        // Playwright fails to close a page whose request is being routed, so the polling must end first.
        page.navigate("about:blank");
    }

    /// Returns a visitor's queue page that polls the given URL.
    private static String queuePage(String next) {
        return WebFiles.read("visit.html")
                .replace("{{facts}}", Json.text(Map.of("state", "line", "next", next, "pauseMs", 20)))
                .replace("{{state}}", "line")
                .replaceAll("\\{\\{\\w+}}", "");
    }

    @Test
    void a_failed_start_shows_the_cause_the_last_log_lines_and_a_retry_link() {
        page.navigate(portal.url("/app/faithful"));
        await(() -> portal.listeners(WAITING) > 0);
        portal.progress("failed", 0, PortalSampleData.CRASH, List.of("no package called <b>sf</b>"));
        assertThat(page.locator("h1")).hasText("Old Faithful failed to start");
        assertThat(page.locator(".cause")).hasText("The app crashed (exit status 1).");
        assertThat(page.locator("pre.log")).hasText("no package called <b>sf</b>");
        assertThat(page.locator("a.primary")).hasAttribute("href", "/app/faithful");
    }

    @Test
    void the_last_visit_of_a_user_from_the_users_file_is_shown_as_not_recorded() {
        open("/people");
        assertThat(page.locator("td.c-seen").first()).hasText("Not recorded");
    }

    @Test
    void a_notice_page_at_an_apps_url_shows_the_user_menu() {
        page.addInitScript("history.replaceState(null, '', '/app/faithful')");
        open("/full");
        assertThat(page.locator(".who")).isVisible();
    }

    @Test
    void stopping_a_session_requires_confirmation_and_sends_the_csrf_token() throws IOException {
        page.navigate(portal.url("/"));
        Locator menu = page.getByLabel("More options for Old Faithful");
        menu.click();
        page.getByLabel("Stop: Old Faithful").click();
        assertThat(page.locator("dialog")).isVisible();
        assertAccessible();
        page.keyboard().press("Escape");
        assertThat(page.locator("dialog")).hasCount(0);
        assertThat(menu).isFocused();
        assertThat(page.getByLabel("Stop: Old Faithful")).isHidden();
        assertThat(portal.unsafeCalls).isEmpty();
        page.keyboard().press("Enter");
        page.getByLabel("Stop: Old Faithful").click();
        page.locator("dialog .danger").click();
        await(() -> !portal.unsafeCalls.isEmpty());
        assertThat(portal.unsafeCalls).containsExactly("DELETE /api/v1/sessions/" + "a".repeat(16) + " sample-token");
    }

    @Test
    void an_unreachable_session_offers_a_restart_and_a_recovered_session_is_explained() {
        portal.samples.extraSessions = portal.samples.sessionsAfterOutage();
        page.navigate(portal.url("/"));
        assertThat(page.getByLabel("Restart on another server: Hello"))
                .hasAttribute("href", "/app/hello?carrel-elsewhere=1");
        assertThat(page.getByLabel("Stop: Hello")).hasCount(0);
        assertThat(page.getByText("The server n3 is responding again, and this session is still running."))
                .hasCount(1);
    }

    @Test
    void a_user_whose_home_node_is_down_can_continue_with_the_replica() {
        page.navigate(portal.url("/away"));
        assertThat(page.locator(".copy p"))
                .containsText(
                        "n3 last responded 3 minutes ago. The server n2 has a copy of your files, made 5 minutes ago.");
        assertThat(page.locator(".copy p")).containsText("R objects and notebook variables");
        page.locator(".copy button").click();
        page.waitForURL("**/away?carrel-elsewhere=1");
        assertThat(portal.unsafeCalls).containsExactly("POST /api/v1/homes/ada/restore sample-token");

        page.navigate(portal.url("/silent-with-files"));
        assertThat(page.locator(".copy button")).isVisible();
        assertThat(page.locator("a.primary")).hasCount(0);
    }

    @Test
    void the_buttons_and_the_progress_of_the_waiting_page_follow_its_reason() {
        String events = "/api/v1/tickets/desk/events";
        page.navigate(portal.url("/away"));
        assertThat(page.locator(".copy button")).isVisible();
        await(() -> portal.listeners(events) > 0);

        portal.emit(
                events, "waiting", Map.of("kind", "moving-home", "sentence", "", "percent", 40, "actions", List.of()));
        assertThat(page.locator("h1")).hasText("Moving your files");
        assertThat(page.locator("progress")).hasAttribute("value", "40");
        assertThat(page.locator(".copy button")).isHidden();

        portal.emit(
                events, "waiting", Map.of("kind", "holder-silent", "sentence", "", "actions", List.of("elsewhere")));
        assertThat(page.getByText("Start on another server")).isVisible();
        assertThat(page.locator("progress")).isHidden();
    }

    @Test
    void a_pool_machine_can_be_resumed_or_released_from_its_tile() {
        page.navigate(portal.url("/"));
        assertThat(page.getByLabel("Resume: RStudio")).hasAttribute("href", "/app/desk");
        page.getByLabel("Release machine: RStudio").click();
        page.locator("dialog .danger").click();
        await(() -> !portal.unsafeCalls.isEmpty());
        assertThat(portal.unsafeCalls).containsExactly("DELETE /api/v1/machines/desk sample-token");
        assertThat(page.getByLabel("Start: RStudio")).isVisible();
        assertThat(page.getByLabel("Start another…: RStudio")).hasCount(0);
    }

    @Test
    void editors_lead_the_home_page_and_a_thousand_published_items_are_in_the_library() {
        List<Object> apps = new ArrayList<>(portal.samples.apps());
        for (int i = 1; i <= 1000; i++) {
            var content = new AppInfo.ContentInfo(
                    i % 10 == 0 ? "api" : "report", List.of(i == 7 ? "zoe" : "ben"), Instant.EPOCH.plusSeconds(i));
            apps.add(Map.of(
                    "id",
                    "item" + i,
                    "title",
                    "Item " + i,
                    "startUrl",
                    "/app/faithful",
                    "available",
                    true,
                    "content",
                    content));
        }
        apps.add(Map.of("id", "code", "kind", "vscode", "title", "VS Code", "available", true));
        serveList("apps", apps);
        page.navigate(portal.url("/"));
        assertThat(page.locator(".app h4").first()).hasText("VS Code");
        assertThat(page.locator(".app")).hasCount(7);
        assertThat(page.locator("#library th a").first()).hasText("Item 1000");
        page.locator("#library select").selectOption("api");
        assertThat(page.locator("#library")).containsText("100 items");
        page.locator("#library select").selectOption("");
        page.locator("#search").fill("zoe report");
        assertThat(page.locator("#library th a")).hasText(new String[] {"Item 7"});
        page.keyboard().press("Enter");
        assertThat(page.locator("h1")).hasText("Starting Old Faithful");
    }

    @Test
    void a_student_sees_the_next_deadline_and_feedback_and_is_asked_only_for_what_is_missing() throws IOException {
        Instant now = Instant.now();
        serveList(
                "course-memberships",
                List.of(
                        Map.of("id", "c", "role", "student", "accepted", true, "unconfirmedAddress", "ada@uni.example"),
                        Map.of("id", "d", "role", "student", "accepted", false, "title", "Algebra")));
        serveList(
                "deadlines",
                List.of(
                        assignment("Week 1", Map.of("feedbackAt", now, "feedbackUrl", "/files")),
                        assignment("Week 2", Map.of("deadline", now.plusSeconds(7200), "extended", true)),
                        assignment("Week 3", Map.of("deadline", now.plusSeconds(720_000)))));
        page.navigate(portal.url("/"));
        assertThat(page.locator("#deadlines > ul > li"))
                .containsText(new String[] {"Extended for you", "Read feedback", "AlgebraYou are invited"});
        assertThat(page.getByLabel("Open in RStudio: Week 2")).hasAttribute("href", "/app/r?carrel-folder=w");
        assertThat(page.getByText("1 more assignment")).isVisible();
        assertThat(page.getByText("Confirm your email address")).isVisible();
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
    }

    private static Map<String, Object> assignment(String name, Map<String, Object> fields) {
        Map<String, Object> all = new HashMap<>(fields);
        all.putAll(Map.of("course", "c", "courseTitle", "Statistics", "assignment", name, "name", name));
        all.putAll(Map.of("appTitle", "RStudio", "url", "/app/r?carrel-folder=w"));
        return all;
    }

    private void serveList(String resource, List<?> items) {
        String body = Json.tree(Map.of("items", items)).toString();
        page.route(
                "**/api/v1/" + resource,
                route -> route.fulfill(new Route.FulfillOptions()
                        .setContentType("application/json")
                        .setBody(body)));
    }

    @Test
    void a_french_phone_has_french_units_and_a_header_of_two_rows() {
        portal.language = "fr";
        page.addInitScript("localStorage.setItem('carrel.language', 'fr')");
        page.setViewportSize(390, 800);
        open("/");
        page.locator(".brand span").evaluate("name => name.textContent = 'Laboratoire de statistique'");
        assertThat(page.locator(".language")).isVisible();
        assertThat(page.locator(".head").boundingBox().height).isLessThan(110);
        assertThat(page.evaluate("""
                async () => {
                  const { loadTemplates, translate } = await import("/web/translate.js");
                  await loadTemplates("fr", []);
                  const fromServer = translate({ full: "{size}" }, { key: "full", values: { size: "1.5 GiB" } });
                  return [fromServer, (await import("/web/words.js")).bytes(2 ** 21)];
                }""")).isEqualTo(List.of("1,5 Gio", "2 Mio"));
    }

    @Test
    void apps_are_grouped_and_can_be_filtered_by_category() {
        page.navigate(portal.url("/"));
        assertThat(page.locator(".category")).hasText(new String[] {"Maps and series", "Workbenches", "Other apps"});
        page.locator(".categories").getByText("Workbenches").press("Enter");
        assertThat(page.locator(".category")).hasText(new String[] {"Workbenches"});
        assertThat(page.locator(".app h4")).hasText(new String[] {"Notebook", "RStudio"});
        page.getByLabel("Search apps").fill("hello");
        assertThat(page.locator(".app h4")).hasText(new String[] {"Hello"});
    }

    @Test
    void the_sign_in_page_shows_the_logo_and_the_contact() {
        portal.branding = Map.of("logo", true, "contact", "Help desk, help@lab.example, or https://lab.example/help.");
        page.navigate(portal.url("/sign-in"));
        assertThat(page.locator("h1")).hasText("Sign in to Carrel");
        assertThat(page.locator("img.logo")).hasJSProperty("complete", true);
        assertThat(page.locator("img.signin-logo")).isVisible();
        assertThat(page.locator(".contact"))
                .hasText("Questions? Help desk, help@lab.example, or https://lab.example/help.");
        assertThat(page.locator(".contact a").first()).hasAttribute("href", "mailto:help@lab.example");
        assertThat(page.locator(".contact a").last()).hasAttribute("href", "https://lab.example/help");
    }

    @Test
    void a_notice_is_shown_in_the_portal_and_in_an_app_until_it_is_dismissed() {
        Map<String, Object> notice = Map.of("text", "Maintenance at <b>18:00</b>", "kind", "warning");
        page.navigate(portal.url("/"));
        await(() -> portal.listeners("/api/v1/events") > 0);
        portal.emit("/api/v1/events", "notices", List.of(notice));
        assertThat(page.locator(".told .warning")).hasText("Maintenance at <b>18:00</b>");
        portal.emit("/api/v1/events", "notices", List.of());
        assertThat(page.locator(".told p")).hasCount(0);

        String app = portal.url("/s/" + "a".repeat(16) + "/");
        portal.toolbarState = portal.samples.toolbarState("ready", null, List.of(notice));
        page.waitForRequest("**/.carrel/web/told.js", () -> page.navigate(app));
        // The toolbar's shadow root is closed, so the test renders the notice into an open one.
        String showNotices = """
                notices => import('/web/told.js').then(({ tell }) => {
                  const root = document.body.appendChild(document.createElement('div')).attachShadow({ mode: 'open' });
                  tell(root, notices, 'en', 'Dismiss');
                })""";
        page.evaluate(showNotices, List.of(notice));
        assertThat(page.locator(".told p")).containsText("Maintenance at <b>18:00</b>");
        page.getByLabel("Dismiss").click();
        assertThat(page.locator(".told p")).hasCount(0);
        page.reload();
        page.evaluate(showNotices, List.of(notice));
        assertThat(page.locator(".told p")).hasCount(0);
        Map<String, Object> nextWeek = new HashMap<>(notice);
        nextWeek.put("until", "2026-10-16T20:00:00Z");
        page.evaluate(showNotices, List.of(nextWeek));
        assertThat(page.locator(".told p")).containsText("Maintenance at <b>18:00</b>");
    }

    @Test
    void a_hanging_node_does_not_delay_the_list_of_sessions_and_apps() {
        page.route(url -> url.endsWith("/api/v1/history"), asked -> {
            // The request never gets a response.
        });
        page.navigate(portal.url("/"));
        assertThat(page.getByLabel("Open: Old Faithful")).isVisible();
    }

    @Test
    void an_app_manager_sees_the_session_history_of_all_its_users() {
        page.navigate(portal.url("/apps/faithful"));
        assertThat(page.locator(".summary")).containsText("2 sessions ended in the last month, 2 with errors.");
        assertThat(page.locator(".troubles strong")).containsText(new String[] {"ada", "anonymous visitor"});

        portal.samples.admin = false;
        page.waitForRequest(
                asked -> asked.url().contains("/api/v1/history?app=faithful&all=true"),
                () -> page.navigate(portal.url("/history?app=faithful")));
        assertThat(Tables.column(page, "owner")).hasText(new String[] {"ada", "anonymous visitor"});
        // Only the manager's own session has a log button.
        assertThat(page.locator("tbody button")).hasCount(1);
    }

    @Test
    void the_audit_log_shows_readable_events_pages_by_keyboard_and_filters_by_user() {
        open("/audit");
        assertThat(page.locator("tbody th")).containsText(new String[] {
            "Announcement posted", "Incorrect user name or password.", "Node returned to service"
        });
        assertThat(page.locator("td.c-subject").first()).containsText("Text: <b>long");
        assertThat(page.locator("td.c-who").first()).hasText("carrel");
        button("Next").press("Enter");
        assertThat(page.locator("tbody tr").nth(3)).isFocused();
        assertThat(page.locator("tbody tr").nth(3)).containsText("Students’ work downloadedAssignment: Week 1");
        assertThat(page.locator("tbody th").last()).hasText("of-a-newer-version");
        assertThat(button("Next")).isHidden();
        assertThat(page.locator(".attention")).containsText("Entries from n3 are not shown");

        page.locator("[name=user]").fill(" Ada");
        page.waitForRequest(
                asked -> asked.url().endsWith("/api/v1/audit?user=ada"),
                () -> page.keyboard().press("Enter"));
        assertThat(page.locator("tbody tr")).hasCount(3);
        page.locator("[name=from]").fill("2026-12-01");
        assertThat(page.getByText("Export as CSV"))
                .hasAttribute("href", "/api/v1/audit/export?user=ada&from=2026-12-01");
    }

    @Test
    void gauges_show_warm_sessions_separately_from_user_sessions() {
        for (String path : List.of("/admin", "/cluster")) {
            open(path);
            Locator memory =
                    page.locator(".level:has([aria-label='Memory reserved: 11 GiB / 28 GiB, 7 GiB in warm sessions'])");
            assertThat(memory.locator("meter").last()).hasAttribute("value", "0.393");
            assertThat(memory.locator("meter.warm")).hasAttribute("value", "0.643");
            assertThat(page.getByText("11 GiB + 7 GiB / 28 GiB")).isVisible();
            assertThat(page.getByText("Carrel stops them when a user")).isVisible();
        }
    }

    @Test
    void the_card_of_an_unreachable_node_shows_a_warning_instead_of_stale_gauges() {
        String unreachable = Json.text(Map.of("items", portal.samples.nodes())).replace("\"up\"", "\"unreachable\"");
        page.route("**/api/v1/nodes", asked -> asked.fulfill(new Route.FulfillOptions().setBody(unreachable)));
        open("/cluster");
        assertThat(page.locator(".node")).containsText("n1 is not responding.");
        assertThat(page.locator(".node .gauges")).hasCount(0);
        assertThat(page.locator(".node")).containsText("6 sessions are affected.");
        assertThat(page.locator(".tags")).isHidden();
        page.getByLabel("Details: n1").press("Enter");
        assertThat(page.locator(".tags")).isVisible();
    }

    @Test
    void the_cluster_page_says_when_its_list_is_incomplete() {
        open("/cluster");
        assertThat(page.locator(".attention")).isHidden();
        String partial = Json.text(Map.of("items", portal.samples.nodes(), "missing", List.of("n2", "n3")));
        page.route("**/api/v1/nodes", asked -> asked.fulfill(new Route.FulfillOptions().setBody(partial)));
        open("/cluster");
        assertThat(page.locator(".attention")).containsText("have not been seen since Carrel started: n2, n3.");
    }

    @Test
    void an_administrator_can_post_an_announcement() {
        page.navigate(portal.url("/admin"));
        page.getByText("Post an announcement").click();
        page.getByLabel("Message to show").fill("Back at 19:00");
        page.locator("dialog")
                .getByText("Post", new Locator.GetByTextOptions().setExact(true))
                .click();
        await(() -> !portal.unsafeCalls.isEmpty());
        assertThat(portal.unsafeCalls).containsExactly("POST /api/v1/notices sample-token");
        assertThat(page.getByText("The announcement is now visible to all users."))
                .isVisible();
    }

    @Test
    void an_unavailable_app_shows_the_reason_and_no_start_button() {
        page.navigate(portal.url("/"));
        assertThat(page.locator(".shut .obstacle")).containsText("R package sf is missing on n1");
        assertThat(page.locator(".shut a, .shut button")).hasCount(0);
    }

    @Test
    void a_live_event_changes_a_card_without_taking_the_focus() {
        page.navigate(portal.url("/"));
        page.getByLabel("Open: Old Faithful").focus();
        await(() -> portal.listeners("/api/v1/events") > 0);
        var thesis = page.locator(".session strong")
                .filter(new com.microsoft.playwright.Locator.FilterOptions().setHasText("thesis"));
        // Repeat the event, because an earlier request may still return a list that contains the session.
        await(() -> {
            portal.emit("/api/v1/events", "gone", "{\"id\":\"" + "b".repeat(16) + "\"}");
            return thesis.count() == 0;
        });
        assertThat(page.getByLabel("Open: Old Faithful")).isFocused();
    }

    @Test
    void every_page_fits_a_phone_in_every_language() {
        page.setViewportSize(360, 740);
        for (String language : List.of("en", "fr")) {
            portal.language = language;
            for (String path : PATHS) {
                open(path);
                assertThat((int) page.evaluate("document.documentElement.scrollWidth"))
                        .as("%s in %s", path, language)
                        .isLessThanOrEqualTo(360);
            }
        }
    }

    @Test
    void an_administrators_header_fits_two_lines_on_a_phone_with_the_full_user_name() {
        page.setViewportSize(360, 740);
        portal.language = "fr";
        portal.samples.user = "admin";
        open("/people");
        assertThat(page.locator(".language option")).hasCount(2);
        assertThat(page.locator(".head-row").boundingBox().height).isLessThan(100);
        assertThat(page.locator(".who").boundingBox().y)
                .isLessThan(page.locator(".brand").boundingBox().y + 30);
        assertThat(page.locator(".who").evaluate("it => it.scrollWidth - it.clientWidth"))
                .isEqualTo(0);
    }

    @Test
    void the_tabs_and_the_user_menu_work_by_keyboard_on_a_phone() throws IOException {
        open("/audit");
        page.setViewportSize(390, 740);
        Locator current = page.locator(".tab[aria-current]");
        assertThat(current).hasText(new String[] {"Administration", "Audit log"});
        for (Locator tab : current.all())
            assertThat(tab).isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(0.99));
        page.keyboard().press("Tab");
        assertThat(page.locator(".skip")).isFocused();

        tabTo(page.locator("summary.user"));
        page.keyboard().press("Enter");
        assertThat(button("Sign out")).isInViewport();
        assertAccessible();
        page.keyboard().press("Tab");
        page.keyboard().press("Escape");
        assertThat(page.locator(".leave")).isHidden();
        assertThat(page.locator("summary.user")).isFocused();

        page.keyboard().press("Tab");
        page.keyboard().press("Enter");
        assertThat(current).hasText(new String[] {"Administration", "Overview"});
        open("/apps/faithful");
        assertThat(current).hasText("Home");
        assertThat(page.locator(".subtabs")).hasCount(0);
    }

    /// Layout shifts make users tap the wrong control. A score below 0.1 is good: https://web.dev/articles/cls
    @Test
    void late_content_causes_no_significant_layout_shift() {
        for (int width : List.of(360, 1280)) {
            page.setViewportSize(width, 740);
            open("/");
            assertThat(page.locator(".quota")).isVisible();
            assertThat(((Number) page.evaluate(LAYOUT_SHIFT)).doubleValue())
                    .as("layout shift at %s px", width)
                    .isLessThan(0.1);
        }
    }

    @Test
    void every_page_has_labeled_controls_one_main_heading_and_no_accessibility_violations() throws IOException {
        for (String path : PATHS) {
            open(path);
            assertThat((List<?>) page.evaluate(UNLABELED_CONTROLS)).as(path).isEmpty();
            assertThat(page.locator("h1")).hasCount(1);
            assertThat((List<?>) page.evaluate(DUPLICATE_IDS)).as(path).isEmpty();
            assertThat(Chromium.accessibilityViolations(page.mainFrame()))
                    .as(path)
                    .isEmpty();
        }
    }

    @Test
    void the_toolbar_and_its_dialogs_and_cards_have_no_accessibility_violations() throws IOException {
        portal.toolbarState = portal.samples
                .toolbarState("ready", Duration.ofMinutes(4))
                .replaceFirst("\\{", "{\"roles\":[\"view\",\"work\"],");
        page.addInitScript(RECORD_TOOLBAR);
        page.navigate(portal.url(SESSION));
        await(() -> portal.listeners(SESSION + ".carrel/events") > 0);
        assertToolbarAccessible("[data-act=keep]");
        page.locator("[data-act=stop]").press("Enter");
        assertToolbarAccessible("[data-act=yes]");
        page.keyboard().press("Enter");
        page.locator("[data-act=share]").press("Enter");
        assertToolbarAccessible("dialog");
        tabTo(page.locator("dialog form button"));
        page.keyboard().press("Enter");
        assertToolbarAccessible(".made input:focus");
        page.keyboard().press("Escape");
        askToJoin("ben", "view");
        assertToolbarAccessible("[data-act=let-in]");
        tabTo(page.locator("[data-act=agree]"));
        page.keyboard().press("Space");
        tabTo(page.locator("[data-act=let-in]"));
        page.keyboard().press("Enter");
        await(() -> portal.unsafeCalls.contains("POST " + SESSION + ".carrel/answer bar"));
        String link = "detail => document.dispatchEvent(new CustomEvent('carrel:link', { detail }))";
        page.evaluate(link, Map.of("state", "gone", "reason", "error: boom"));
        assertToolbarAccessible("[data-act=copy]");
        publishState(portal, portal.samples.toolbarState(new End.Stopped("ada")));
        assertToolbarAccessible("[data-act=again]");
        assertThat(page.locator("#why")).hasText("Stopped by you.");
    }

    @Test
    void sharing_and_approving_warn_if_the_session_has_secrets() throws IOException {
        String state = portal.samples.toolbarState("ready", null).replaceFirst("\\{", "{\"roles\":[\"work\"],");
        portal.toolbarState = state.replaceFirst("\\{", "{\"hasSecrets\":true,");
        page.addInitScript(RECORD_TOOLBAR);
        page.navigate(portal.url(SESSION));
        await(() -> portal.listeners(SESSION + ".carrel/events") > 0);
        Locator warning = page.locator("dialog[open]").getByText("This session has your personal secrets");

        page.locator("[data-act=share]").press("Enter");
        assertThat(warning).isVisible();
        page.keyboard().press("Escape");
        String asking = "{\"sharing\":{\"participants\":[],\"links\":[],\"asking\":[{\"user\":\"ben\"}]},";
        publishState(portal, portal.toolbarState.replaceFirst("\\{", asking));
        assertToolbarAccessible("[data-act=let-in]");
        assertThat(warning).isVisible();

        publishState(portal, state);
        page.locator("[data-act=share]").click();
        assertToolbarAccessible("dialog form");
        assertThat(warning).isHidden();
    }

    private void askToJoin(String user, String role) {
        String sharing =
                "{\"sharing\":{\"participants\":[],\"links\":[],\"asking\":[{\"user\":\"%s\",\"role\":\"%s\"}]},";
        publishState(
                portal, portal.samples.toolbarState("ready", null).replaceFirst("\\{", sharing.formatted(user, role)));
    }

    @Test
    void stray_clicks_and_keys_do_not_accept_a_request_to_join() {
        List<String> answers = new ArrayList<>();
        page.onRequest(request -> {
            if (request.url().endsWith("/answer")) answers.add(request.postData());
        });
        page.addInitScript(RECORD_TOOLBAR);
        page.navigate(portal.url(SESSION));
        await(() -> portal.listeners(SESSION + ".carrel/events") > 0);
        askToJoin("ben", "view");
        assertThat(page.locator("dialog:modal")).containsText("ben wants to view");
        Locator allow = page.locator("[data-act=let-in]");
        for (String key : "Enter Space Tab Space x Tab Tab y Tab Enter".split(" "))
            page.keyboard().press(key);
        allow.dblclick(new Locator.DblclickOptions().setForce(true));
        assertThat(allow).isDisabled();

        page.locator("[data-act=agree]").check();
        askToJoin("ben", "work");
        assertThat(page.locator("dialog")).containsText(new String[] {"ben wants to work"});
        assertThat(page.locator("dialog:modal [data-act=let-in]")).isDisabled();
        page.keyboard().press("Escape");
        await(() -> !answers.isEmpty());
        assertThat(answers).containsExactly("{\"user\":\"ben\",\"yes\":false}");
    }

    /// Notifications are up to 460 pixels wide, and RStudio's warning bar is the highest bar at the bottom.
    @Test
    void the_toolbar_leaves_room_for_the_notifications_and_bars_of_editors() {
        page.addInitScript(RECORD_TOOLBAR);
        page.setViewportSize(1280, 800);
        for (String kind : List.of("rstudio", "vscode", "jupyter")) {
            if (kind.equals("jupyter"))
                page.addInitScript(
                        "addEventListener('DOMContentLoaded', () => document.body.id = 'jupyter-config-data')");
            portal.toolbarState =
                    portal.samples.toolbarState("ready", null).replaceFirst("}\\s*$", ",\"kind\":\"" + kind + "\"}");
            page.navigate(portal.url(SESSION));
            var box = page.locator("carrel-bar .bar").boundingBox();
            assertThat(box.y + box.height).as(kind).isLessThan(800 - 28);
            if (!kind.equals("rstudio")) assertThat(box.x + box.width).as(kind).isLessThan(1280 - 460);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"jupyter", "rstudio", "vscode"})
    void typing_in_an_editor_reveals_a_lost_connection_that_the_event_stream_has_not_noticed(String kind) {
        openEditor(kind);
        portal.toolbarRefusal = 502;
        page.keyboard().press("x");
        assertThat(page.locator(".line")).hasText("Changes are not being saved · Reconnecting…");

        // An event on the open stream does not show that the editor's new requests succeed.
        publishState(portal, portal.toolbarState.replace("Old Faithful", "Renamed"));
        assertThat(page.locator("carrel-bar .bar")).containsText("Renamed");
        assertThat(page.locator(".line")).hasText("Changes are not being saved · Reconnecting…");

        portal.toolbarRefusal = 0;
        page.getByText("Connected again. Save your work").waitFor();
    }

    @Test
    void a_signed_out_editor_offers_a_sign_in_that_loads_no_second_editor() {
        openEditor("rstudio");
        portal.toolbarRefusal = 401;
        page.keyboard().press("x");
        assertThat(page.locator("#unsaved")).containsText("Keep this tab open");
        assertThat(page.locator("[data-act=sign-in]")).hasAttribute("href", portal.url(SESSION) + "?carrel-signed-in");

        page.locator("[data-act=look]").click();
        assertThat(page.locator(".line")).containsText("Changes are not being saved");
        assertThat(page.locator(".bar [data-act=sign-in]")).isVisible();
    }

    @Test
    void an_ended_editor_keeps_its_page_and_the_next_session_in_the_tab_warns_again() {
        openEditor("jupyter");
        page.keyboard().press("x");
        await(() -> !portal.unsafeCalls.isEmpty());
        publishState(portal, portal.toolbarState.replace("\"ready\"", "\"ended\""));
        assertThat(page.locator("#unsaved")).containsText("To copy them");
        assertThat(page.locator("[data-act=again]")).hasAttribute("target", "_blank");
        page.locator("[data-act=look]").click();
        assertThat(page.locator(".line")).hasText("Changes are not being saved · This session has ended");

        portal.toolbarState = portal.toolbarState.replace("a".repeat(16), "b".repeat(16));
        page.reload();
        assertThat(page.locator(".veil")).isVisible();
    }

    private void openEditor(String kind) {
        page.addInitScript(RECORD_TOOLBAR);
        portal.toolbarState =
                portal.samples.toolbarState("ready", null).replaceFirst("\\{", "{\"kind\":\"" + kind + "\",");
        page.navigate(portal.url(SESSION));
        await(() -> portal.listeners(SESSION + ".carrel/events") > 0);
    }

    @Test
    void the_toolbar_reports_a_withdrawn_version_and_covers_the_page_while_its_node_is_down() throws IOException {
        page.addInitScript(RECORD_TOOLBAR);
        page.navigate(portal.url(SESSION));
        await(() -> portal.listeners(SESSION + ".carrel/events") > 0);
        publishState(portal, portal.samples.toolbarState("silent", null));
        assertToolbarAccessible(".veil [data-act=anew]");
        assertThat(page.locator(".veil")).containsText("R objects and notebook variables");
        publishState(
                portal, portal.samples.toolbarState("ready", null).replaceFirst("\\{", "{\"version\":\"withdrawn\","));
        assertThat(page.locator(".line")).containsText("This version was withdrawn");
        assertThat(page.evaluate("document.body.inert")).isEqualTo(false);
    }

    @Test
    void the_toolbar_offers_a_new_session_until_a_missing_node_is_back() {
        page.addInitScript(RECORD_TOOLBAR);
        List<Route> streams = new ArrayList<>();
        page.route("**/.carrel/events*", streams::add);
        page.navigate(portal.url(SESSION));
        page.waitForCondition(() -> !streams.isEmpty());
        page.route(
                "**/.carrel/state",
                asked -> asked.fulfill(new Route.FulfillOptions()
                        .setHeaders(Map.of("X-Carrel-Status", "503"))
                        .setBody("{\"type\":\"urn:carrel:unreachable\"}")));
        streams.getFirst().fulfill(new Route.FulfillOptions().setStatus(204));
        assertThat(page.locator(".veil [data-act=anew]")).isVisible();

        page.unroute("**/.carrel/state");
        page.evaluate("document.dispatchEvent(new CustomEvent('carrel:link', { detail: { state: 'resumed' } }))");
        assertThat(page.locator(".veil")).hasCount(0);
    }

    /// The size budget applies to each message file, so splitting a file must not let pages load more.
    @Test
    void the_messages_of_engines_are_loaded_only_where_an_engine_is_used() {
        Set<String> loaded = new HashSet<>();
        page.onRequest(request -> {
            if (request.url().contains("/messages/en."))
                loaded.add(request.url().replaceAll(".*/", ""));
        });
        page.addInitScript(RECORD_TOOLBAR);
        open("/ended");
        portal.toolbarState = portal.samples.toolbarState(
                new Termination(Termination.Cause.EVICTION, Message.EMPTY).toEnd(true, List.of()));
        page.navigate(portal.url(SESSION));
        assertThat(page.locator("#why")).isVisible();
        assertThat(loaded).containsExactlyInAnyOrder("en.json", "en.said.json");

        portal.toolbarState = portal.toolbarState.replaceFirst("\\{", "{\"onEngine\":true,");
        page.reload();
        assertThat(page.locator("#why")).hasText("The cluster evicted the session. Start the session again.");
    }

    @Test
    void the_toolbar_card_for_a_removed_participant_has_no_accessibility_violations() throws IOException {
        page.addInitScript(RECORD_TOOLBAR);
        page.navigate(portal.url(SESSION));
        await(() -> portal.listeners(SESSION + ".carrel/events") > 0);
        publishState(portal, portal.samples.toolbarState("left", null).replaceFirst("\\{", "{\"owner\":\"ben\","));
        assertToolbarAccessible(".veil");
        assertThat(page.locator(".card")).isFocused();
        page.keyboard().press("Tab");
        assertThat(page.locator("[data-act=portal]")).isFocused();
    }

    @Test
    void a_keyboard_user_can_add_users_edit_groups_and_create_links_in_accessible_dialogs() throws IOException {
        open("/people");
        Locator add = button("Add a user");
        openDialog(add);
        page.keyboard().type("cyd\n");
        assertThat(page.locator("#confirm-password")).isFocused();
        page.keyboard().type("reading\n");
        assertThat(button("Copy")).isFocused();
        assertAccessible();
        closeDialog(add);

        page.getByLabel("Actions for ben").press("Enter");
        openDialog(button("Edit groups…: ben"));
        assertThat(page.locator("#groups")).isFocused();
        page.keyboard().type("staff,\n");
        await(() -> portal.unsafeCalls.contains("POST /api/v1/users/ben/groups sample-token"));

        Locator invite = button("Invite a class");
        openDialog(invite);
        page.keyboard().type("stats\n");
        assertThat(button("Copy")).isFocused();
        closeDialog(invite);
        openDialog(button("Import a class list"));
    }

    @Test
    void stopping_several_sessions_takes_one_request_and_reports_the_row_that_failed() {
        List<String> requests = new ArrayList<>();
        page.route("**/api/v1/batch", route -> {
            String body = route.request().postData();
            requests.add(body);
            int count = body.substring(body.indexOf("\"values\"")).split(",", -1).length;
            StringBuilder events = new StringBuilder();
            for (int i = 0; i < count; i++) {
                BatchRow row = new BatchRow(i, i == 0 ? 409 : 404, Map.of(), "{\"detail\":\"not now\"}");
                events.append("event: row\ndata: ").append(Json.text(row)).append("\n\n");
            }
            route.fulfill(new Route.FulfillOptions().setBody(events.toString()));
        });
        open("/admin");
        page.getByLabel("Select this page").first().check();
        Tables.actOnSelected(page, "Stop");
        page.fill("#stop-reason", "Repair");
        page.click("dialog .danger");
        assertThat(page.locator(".toast.bad")).hasText(Pattern.compile("Done: [2-8] of [3-9].*failed for .*not now"));
        assertThat(requests).singleElement().asString().contains("DELETE", "/api/v1/sessions/{}?reason=Repair");
    }

    @Test
    void an_interrupted_action_on_several_rows_says_that_more_rows_may_be_done() {
        String event = "event: row\ndata: " + Json.text(new BatchRow(0, 200, Map.of(), "{}")) + "\n\n";
        page.route("**/api/v1/batch", route -> route.fulfill(new Route.FulfillOptions().setBody(event)));
        open("/admin");
        page.getByLabel("Select this page").first().check();
        Tables.actOnSelected(page, "Stop");
        page.fill("#stop-reason", "Repair");
        page.click("dialog .danger");
        assertThat(page.locator(".toast.bad")).hasText(Pattern.compile("Done: 1 of .*more items may have been"));
    }

    /// The status 204 leaves the page open, as a response that has not arrived does.
    @Test
    void a_sign_in_that_takes_long_says_that_it_is_waiting() {
        page.route("**/sign-in", route -> {
            if (route.request().method().equals("GET")) route.resume();
            else route.fulfill(new Route.FulfillOptions().setStatus(204));
        });
        page.navigate(portal.url("/sign-in"));
        page.fill("[name=user]", "ada");
        page.fill("[name=password]", "secret");
        page.keyboard().press("Enter");
        assertThat(page.getByText("Waiting to sign in")).isVisible();
    }

    /// This test covers the dialogs that no other test opens.
    @Test
    void dialogs_open_and_close_by_keyboard_and_have_no_accessibility_violations() throws IOException {
        open("/");
        tryDialog(button("Start another…: Old Faithful"));
        open("/admin");
        tryDialog(button("Post an announcement"));
        Locator menu = page.locator("[aria-labelledby=sessions] .menu:has(.destructive) summary:visible")
                .last();
        for (String item : List.of("Log: ", "Stop: ")) {
            menu.press("Enter");
            openDialog(button(item));
            closeDialog(menu);
        }
        open("/pools");
        tryDialog(button("Resize…"));
        tryDialog(page.locator(".slot"));
        for (Map<String, Object> reauthentication : List.<Map<String, Object>>of(
                Map.of("password", "none"), Map.of("password", "elsewhere", "again", "/sign-in/uni?anew&next="))) {
            portal.reauthentication = reauthentication;
            open("/account");
            tryDialog(page.locator("[aria-labelledby=tokens-title] button.plain"));
        }
        assertThat(portal.unsafeCalls).isEmpty();
    }

    @Test
    void the_toolbar_card_for_a_signed_out_user_has_no_accessibility_violations() throws IOException {
        page.addInitScript(RECORD_TOOLBAR + """
                document.addEventListener("readystatechange", () =>
                  document.documentElement.dataset.carrelLink = "signed-out")""");
        // An open event stream would imply that the user is signed in.
        page.route("**/.carrel/events", asked -> {});
        page.navigate(portal.url(SESSION));
        assertToolbarAccessible("[data-act=sign-in]");
    }

    @Test
    void the_toolbar_extends_a_session_without_changing_the_apps_page() {
        portal.toolbarState = portal.samples.toolbarState("ready", Duration.ofMinutes(4));
        page.navigate(portal.url(SESSION));
        page.waitForFunction("document.querySelector('carrel-bar')?.hidden === false");
        assertThat((String) page.evaluate("[...document.body.children].map((it) => it.localName).join()"))
                .isEqualTo("h1,label,p");
        assertThat(page.evaluate("document.querySelector('carrel-bar').shadowRoot"))
                .isNull();
        // The tab order is the app's slider, the toolbar's portal link, and then the "Keep running" button.
        for (int i = 0; i < 3; i++) page.keyboard().press("Tab");
        page.keyboard().press("Enter");
        await(() -> !portal.unsafeCalls.isEmpty());
        assertThat(portal.unsafeCalls).containsExactly("POST " + SESSION + ".carrel/extend bar");
    }

    /// The response may still contain the old stop time, because the session's node reports the new time slightly
    /// later.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void extending_a_session_shows_the_new_stop_time(boolean inTheAnswer) {
        portal.toolbarState = portal.samples.toolbarState("ready", Duration.ofMinutes(4));
        String later = portal.samples.toolbarState("ready", Duration.ofHours(2)).replace("warn", "keep");
        page.addInitScript(RECORD_TOOLBAR);
        page.route(
                "**/.carrel/extend",
                asked -> asked.fulfill(new Route.FulfillOptions().setBody(inTheAnswer ? later : portal.toolbarState)));
        page.navigate(portal.url(SESSION));
        await(() -> portal.listeners(SESSION + ".carrel/events") > 0);
        page.getByText("Keep running").click();
        if (!inTheAnswer) {
            page.waitForFunction("heard.includes('Session extended')");
            assertThat(page.getByText("Keep running").count()).isZero();
            publishState(portal, later);
        }
        page.waitForFunction(
                "state => heard.some((line) => line.startsWith('Extended until ') && line.endsWith("
                        + "new Date(JSON.parse(state).stopsAt).toLocaleTimeString('en-GB', { timeStyle: 'short' })"
                        + ".replace(/^0/, '')))",
                later);
    }

    @Test
    void server_messages_are_translated_to_french_and_use_the_apps_title() {
        portal.language = "fr";
        open("/account");
        AppId app = new AppId("faithful");
        Limit limit = new Limit(new LimitScope.OfUserInApp(new UserId("ada"), app), 2);
        Message idle = Message.of("end.idle", "idle for {time}", DurationFormat.message(Duration.ofDays(2)));
        List<Object> sentences = List.of(
                new QuotaExceeded.Sessions(limit, 2).message(),
                new PlacementStage.AtLimit(limit, 3).message(),
                new PlacementStage.HomeUnavailable(new NodeName("n2"), Message.of("server.lacks-app", "{app}", app))
                        .message(),
                End.Idle.because(idle.then(Message.of("rstudio.restores", "reworded")))
                        .message(),
                End.Stopped.withReason("admin", "try again; <b>{who}</b> $&").message(),
                new End.Stopped("ada").message(),
                Message.of("password.too-short", "{count}", 12),
                // Other versions send no key, an unknown key, or other values.
                "stopped by ada",
                Message.of("end.newer", "an unknown key"),
                Message.of("end.stopped", "stopped by {user}", "ben"));
        String translate = """
                sentences => import('/web/said.js').then(({ said }) =>
                  JSON.parse(sentences).map((each) => said(each, 'Old Faithful').textContent).join('\\n'))""";
        assertThat(page.evaluate(translate, Json.text(sentences))).isEqualTo("""
                Vous avez droit à 2 sessions de Old Faithful à la fois et en avez déjà 2. Arrêtez-en une, ou \
                demandez une hausse à un administrateur.
                Vous avez atteint votre limite de 2 sessions de Old Faithful. Votre session démarrera dès qu’une \
                autre se terminera.
                Vos fichiers sont sur n2, qui n’a pas Old Faithful. Votre session démarrera sur ce serveur dès que \
                possible.
                Arrêtée car la session est restée inactive pendant 2 j. RStudio restaurera vos objets R au prochain \
                démarrage.
                Arrêtée par admin : « try again; <b>{who}</b> $& »
                Arrêtée par vous.
                Le mot de passe est trop court. Utilisez au moins 12 caractères.
                stopped by ada
                an unknown key
                stopped by ben""");
        assertThat(page.evaluate("import('/web/said.js').then(({ obstacle }) => obstacle('n1 is busy')[0])"))
                .as("a reason without a key does not blame the app's setup")
                .isEqualTo("Si cette erreur persiste, signalez-la à un administrateur :");
    }

    @Test
    void a_background_tab_shows_the_idle_countdown_in_its_title_until_it_is_visible() {
        portal.toolbarState = portal.samples.toolbarState("ready", Duration.ofMinutes(4));
        page.addInitScript("Object.defineProperty(document, 'hidden', { get: () => !window.seen })");
        page.navigate(portal.url(SESSION));
        page.waitForFunction("document.title.startsWith('⏳ 3:') || document.title.startsWith('⏳ 4:')");
        String own = page.title().replaceFirst("^⏳ \\S+ · ", "");
        page.evaluate("window.seen = true; document.dispatchEvent(new Event('visibilitychange'))");
        assertThat(page.title()).isEqualTo(own).doesNotContain("⏳");
    }

    @Test
    void an_administrator_reauthenticates_and_imports_a_class_list() throws IOException {
        open("/people");
        page.getByText("Import a class list").click();
        page.locator("#file")
                .setInputFiles(
                        new FilePayload("class.csv", "text/csv", "name\nBen\n".getBytes(StandardCharsets.UTF_8)));
        button("Preview").click();
        // This is the page's first request that changes users, so it requires re-authentication.
        assertThat(page.locator("#confirm-user")).hasValue("ada");
        assertAccessible();
        page.keyboard().type("reading");
        page.keyboard().press("Enter");
        assertThat(page.locator("dialog tbody tr")).hasCount(2);
        assertAccessible();
        assertThat(page.locator("dialog")).containsText("New: 1.");
        assertThat(page.locator("dialog")).containsText("“Student” as name.Ignored or empty: Grade.");
        page.getByText("Import 1 user").click();
        assertThat(page.locator("textarea"))
                .hasValue("ben\t'=Ben\thttps://r.lab.example/invitation?code=1\tben@uni.example\t2030-01-01T00:00:00Z");
        page.mouse().click(2, 2); // A click outside the dialog must not close it.
        assertThat(page.waitForDownload(() -> button("Download CSV").click()).path())
                .content()
                .contains("\"ben\",\"'=Ben\",\"https://r.lab.example/invitation?code=1\",\"ben@uni.example\"");
        assertThat(portal.unsafeCalls)
                .containsExactly(
                        "POST /api/v1/confirmation sample-token",
                        "POST /api/v1/roster sample-token",
                        "POST /api/v1/roster sample-token");
    }

    @Test
    void each_provider_has_a_button_that_a_phones_keyboard_does_not_cover() {
        open("/sign-in/uni/callback");
        assertThat(page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Library")))
                .hasAttribute("href", "/sign-in/lib");
        assertThat(page.getByRole(AriaRole.ALERT))
                .containsText("Staff account of the University and its hospitals did not sign you in.");
        assertThat(page.locator("#user")).not().isFocused();
    }

    @Test
    void a_user_can_sign_out_of_all_other_browsers() {
        open("/account");
        page.getByText("Sign out everywhere else").click();
        assertThat(page.getByText("You have been signed out in all other browsers."))
                .isVisible();
        assertThat(portal.unsafeCalls).containsExactly("POST /api/v1/me/sign-out-elsewhere sample-token");
    }

    @Test
    void a_cli_token_is_registered_after_the_user_approves_its_code() {
        open("/account?token=abcdefgh" + "x".repeat(35) + "&scopes=use&expires=86400");
        assertThat(page.locator("section[aria-labelledby=asked-title] code")).hasText("abcdefgh");
        button("Authorize").click();
        page.locator("#confirm-password").fill("reading");
        page.keyboard().press("Enter");
        assertThat(page.getByText("You can return to the terminal")).isVisible();
        assertThat(page.locator("section[aria-labelledby=asked-title]")).hasCount(0);
        assertThat(portal.unsafeCalls)
                .containsExactly("POST /api/v1/confirmation sample-token", "POST /api/v1/tokens sample-token");
        assertThat(page.url()).endsWith("/account");
    }

    @Test
    void authorizing_a_publishing_client_shows_a_warning_and_requires_reauthentication() {
        open("/account?client=" + "x".repeat(43) + "&key=MIIB");
        assertThat(page.locator("section[aria-labelledby=asked-title]"))
                .containsText("change or delete any app you own");
        button("Authorize").click();
        page.locator("#confirm-password").fill("reading");
        page.keyboard().press("Enter");
        assertThat(page.getByText("You can return to the program")).isVisible();
        assertThat(portal.unsafeCalls)
                .containsExactly("POST /api/v1/confirmation sample-token", "POST /api/v1/signed-tokens sample-token");
    }

    @Test
    void users_see_their_quota_and_administrators_see_users_at_their_limit() {
        open("/");
        assertThat(page.locator(".quota")).hasText("2 of 2 sessions · 9:30 h of 20:00 h used this week");
        assertThat(page.locator(".files"))
                .hasText(
                        Pattern.compile(
                                "on n3\\. The latest copy, on n2, .* n1 is back online\\. .* folder “from n1 2026-01-02 08.30”"));
        open("/admin");
        Locator box = page.locator("section[aria-labelledby=limited]");
        assertThat(box.locator("tbody tr")).hasCount(1);
        assertThat(box.locator("tbody tr")).containsText("2 of 2 sessions");
        assertThat(box.locator("tbody tr")).containsText("+10:00 h");
        box.locator("tbody summary").click();
        box.locator("tbody button").click();
        await(() -> portal.unsafeCalls.contains("DELETE /api/v1/quotas/ada/grants/1f00ba4d sample-token"));
    }

    /// During an upgrade, a request may reach an older gateway that cannot multiplex streams.
    @Test
    void temporarily_uses_separate_event_streams_if_multiplexing_is_unavailable() {
        portal.multiplexes = false;
        console.expectFailure(
                404, portal.url("/.carrel/events?of=%2Fapi%2Fv1%2Fevents&of=" + WAITING.replace("/", "%2F")));
        page.clock().install();
        page.navigate(portal.url("/"));
        await(() -> portal.listeners("/api/v1/events") == 1);
        context.newPage().navigate(portal.url("/app/faithful"));
        await(() -> portal.listeners(WAITING) == 1);
        await(() -> portal.listeners("/api/v1/events") == 1);
        portal.multiplexes = true;
        page.clock().fastForward(20_000);
        await(() -> portal.listeners("/.carrel/events") == 1 && portal.listeners(WAITING) == 0);
    }

    @Test
    void a_second_user_in_the_same_browser_gets_a_separate_event_stream() {
        page.navigate(portal.url("/"));
        await(() -> portal.listeners("/api/v1/events") == 1);
        portal.samples.user = "ben";
        context.newPage().navigate(portal.url("/"));
        await(() -> portal.listeners("/api/v1/events") == 2);
    }

    @Test
    void an_open_page_redirects_to_sign_in_after_a_sign_out_elsewhere() {
        page.navigate(portal.url("/"));
        await(() -> portal.listeners("/api/v1/events") == 1);
        // The page requests each resource when it loads, and again when its event stream opens.
        await(() -> Stream.of("homes", "quotas", "machines")
                .allMatch(each -> Collections.frequency(portal.answered, each) == 2));
        portal.signedOut = true;
        portal.emit("/api/v1/events", "out", "");
        page.waitForURL("**/sign-in?out&next=%2F");
    }

    /// @param browser a script that removes features to imitate an older browser
    @ParameterizedTest
    @CsvSource({"CLOSED, ''", "CLOSED, delete window.BroadcastChannel", "FROZEN, ''", "CRASHED, ''"})
    void tabs_share_one_event_stream_and_another_tab_takes_over_when_the_leader_is_gone(TabExit way, String browser) {
        String events = SESSION + ".carrel/events";
        String signed = "document.title.startsWith('⏳')";
        context.addInitScript(browser);
        context.addInitScript("Object.defineProperty(document, 'hidden', { get: () => !window.seen })");
        page.navigate(portal.url(SESSION));
        await(() -> portal.listeners(events) == 1);
        Page other = context.newPage();
        other.navigate(portal.url(SESSION));
        other.waitForFunction("document.querySelector('carrel-bar')?.hidden === false");
        publishState(portal, portal.samples.toolbarState("ready", Duration.ofMinutes(4)));
        other.waitForFunction(signed);
        // If the first tab responds late, both tabs listen until one of them resigns.
        await(() -> portal.listeners(events) == 1);
        leave(way);
        if (way == TabExit.CRASHED) lookAt(other);
        publishState(portal, portal.samples.toolbarState("ready", null));
        other.waitForFunction("!" + signed);
    }

    private enum TabExit {
        CLOSED,
        /// The tab is frozen, as browsers do to save power.
        FROZEN,
        /// The tab crashes without notifying the other tabs.
        CRASHED
    }

    private void leave(TabExit way) {
        switch (way) {
            case CLOSED -> page.close();
            case FROZEN -> {
                JsonObject state = new JsonObject();
                state.addProperty("state", "frozen");
                context.newCDPSession(page).send("Page.setWebLifecycleState", state);
            }
            case CRASHED -> {
                try {
                    page.navigate("chrome://crash");
                } catch (PlaywrightException crashed) {
                    // The crash is intended.
                }
            }
        }
    }

    private static void lookAt(Page other) {
        other.evaluate(
                "window.seen = true; document.dispatchEvent(new Event('visibilitychange')); window.seen = false");
    }

    /// RStudio opens plots and editors in popup windows.
    @Test
    void a_popup_window_has_no_toolbar_but_a_new_tab_has_one() {
        String shown = "document.querySelector('carrel-bar')?.hidden === false";
        page.navigate(portal.url(SESSION));
        page.waitForFunction(shown);
        Page small = page.waitForPopup(() ->
                page.evaluate("() => { open('?view=plot', 'plot', 'width=400,height=300,menubar=0,toolbar=0') }"));
        small.waitForLoadState();
        Page tab = page.waitForPopup(() -> page.evaluate("() => { open('?page=2') }"));
        tab.waitForFunction(shown);
        assertThat(small.evaluate("document.querySelector('carrel-bar')")).isNull();
    }

    /// Sends the state to current listeners, and serves it to pages that connect later.
    private static void publishState(PortalStandIn portal, String state) {
        portal.toolbarState = state;
        portal.emit(SESSION + ".carrel/events", "state", state);
    }

    @Test
    void a_page_error_from_before_the_toolbar_loaded_is_shown_and_can_be_copied() {
        context.grantPermissions(List.of("clipboard-read", "clipboard-write"));
        page.addInitScript("""
                document.addEventListener("readystatechange", () =>
                  Object.assign(document.documentElement.dataset, { carrelLink: "gone", carrelReason: "error: boom" }))""");
        page.navigate(portal.url(SESSION));
        page.waitForFunction("document.body.inert");
        for (String key : List.of("Tab", "Tab", "Enter")) page.keyboard().press(key);
        await(() -> page.evaluate("navigator.clipboard.readText()").toString().endsWith("\nboom"));
    }

    @Test
    void the_toolbar_offers_a_restart_when_the_session_has_ended() {
        page.navigate(portal.url(SESSION));
        String events = SESSION + ".carrel/events";
        await(() -> portal.listeners(events) > 0);
        portal.emit(events, "state", portal.samples.toolbarState("ended", null));
        // Scripts cannot access the closed shadow root, but the keyboard can. The card's first control is "Restart".
        page.waitForFunction("document.elementFromPoint(640, 20)?.localName === 'carrel-bar'");
        assertThat((Boolean) page.evaluate("document.body.inert")).isTrue();
        page.keyboard().press("Tab");
        page.keyboard().press("Enter");
        page.waitForURL("**/wait/**");
    }

    @Test
    void an_administrator_sees_rserve_connections_and_can_end_one() {
        open("/admin");
        Locator box = page.locator("section[aria-labelledby=connections]");
        assertThat(box.locator("tbody tr")).hasCount(3);
        assertThat(box.locator("tbody tr").first()).containsText("10.0.0.5:41210 via n1");
        assertThat(box.locator("tbody tr").nth(1)).containsText("Client disconnected");
        assertThat(box.locator("tbody button")).hasCount(2);
        box.locator("tbody summary").first().click();
        box.locator("tbody button").first().click();
        page.locator("dialog .danger").click();
        await(() -> portal.unsafeCalls.contains("DELETE /api/v1/connections/n2-4711 sample-token"));
        portal.samples.connections = List.of();
        open("/admin");
        assertThat(box).isHidden();
    }

    @Test
    void an_administrator_sees_live_pool_slots_and_can_retire_one_by_keyboard() {
        open("/pools");
        Locator pool = page.locator("section[aria-labelledby=pool-rstudio]");
        assertThat(pool).containsText("3 warm because 30 users are expected");
        assertThat(pool).containsText("41.27 spent this month (limit: 50.00)");
        Locator cells = pool.locator(".slot");
        assertThat(cells).hasCount(12);
        cells.first().focus();
        page.keyboard().press("ArrowRight");
        page.keyboard().press("ArrowRight");
        page.keyboard().press("ArrowRight");
        assertThat(cells.nth(3)).isFocused();
        assertThat(cells.nth(3)).hasAttribute("aria-label", "4 · In use · ada");
        PoolInfo before = portal.samples.pools.getFirst();
        portal.samples.pools = List.of(PortalSampleData.without(before, 1));
        assertThat(cells.first()).hasAttribute("aria-label", "1 · Empty");
        assertThat(cells.nth(3)).isFocused();
        page.keyboard().press("Enter");
        page.locator("dialog .danger").click();
        assertThat(page.locator("dialog"))
                .containsText("This machine is assigned to ada. Any unsaved work will be lost.");
        page.locator("dialog .danger").click();
        await(() -> portal.unsafeCalls.contains("POST /api/v1/pools/rstudio/slots/4/retire sample-token"));
    }

    @Test
    void the_usage_page_shows_usage_per_day_and_per_user() {
        open("/usage");
        assertThat(page.locator(".chart-bars g")).hasCount(21);
        assertThat(page.locator(".chart-plot").getAttribute("aria-valuetext")).contains("Active 1 h, Idle 0.5 h");
        assertThat(page.locator("tbody tr")).hasCount(3);
        assertThat(page.locator("tbody th").first()).hasText("ada");
        assertThat(page.locator(".sums")).containsText("sessions started, with an average wait of 9 s");
        page.getByLabel("Group by").selectOption("app");
        assertThat(page.locator("thead th").first()).hasText("App");
        page.waitForRequest(
                request -> request.url().contains("&machines=true"),
                () -> page.getByLabel("Resource").selectOption("machines"));
    }

    /// The two time zones in this test never have the same date.
    @Test
    void usage_days_follow_the_servers_time_zone() {
        portal.samples.zone = ZoneId.of("Pacific/Kiritimati");
        LocalDate today = LocalDate.now(portal.samples.zone);
        try (BrowserContext remote =
                browser.newContext(new Browser.NewContextOptions().setTimezoneId("Pacific/Pago_Pago"))) {
            Page there = console.watch(remote).newPage();
            Request asked = there.waitForRequest(
                    request -> request.url().contains("/api/v1/usage?"), () -> there.navigate(portal.url("/usage")));
            assertThat(asked.url()).contains("to=" + today);
            String day = DateTimeFormatter.ofPattern("MMM d", Locale.ENGLISH).format(today);
            there.locator(".chart-plot").press("End");
            assertThat(there.locator(".chart-tip > p")).hasText(Pattern.compile("^\\w+, " + day + "$"));
            for (String path : List.of("/usage", "/history", "/audit")) {
                there.navigate(portal.url(path));
                assertThat(there.getByText("Days start at midnight in the Pacific/Kiritimati time zone."))
                        .isVisible();
            }
        }
    }

    @Test
    void an_administrator_sees_alerts_with_their_remedies() {
        open("/admin");
        assertThat(page.locator(".attention h2")).hasText("Needs attention");
        assertThat(page.locator(".troubles li")).hasCount(2);
        assertThat(page.locator(".troubles li").first())
                .containsText("Users n1 /etc/carrel/users:7: the password must be hashed");
        assertThat(page.locator(".troubles li").last().locator(".hint")).containsText("kill 4711");
        portal.language = "fr";
        open("/admin");
        assertThat(page.locator(".troubles [lang=en]").first()).containsText("the password must be hashed");
        assertThat(page.locator(".troubles .hint").last()).containsText("son journal est <b>log</b>");
        portal.samples.alerts = List.of();
        open("/admin");
        assertThat(page.locator(".attention")).isHidden();
    }

    private Locator button(String name) {
        return page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name));
    }

    private void tabTo(Locator control) {
        control.waitFor();
        await(() -> {
            page.keyboard().press("Tab");
            return (boolean) control.evaluate("it => it.getRootNode().activeElement === it");
        });
    }

    private void openDialog(Locator opener) throws IOException {
        tabTo(opener);
        page.keyboard().press("Enter");
        assertThat(page.locator("dialog:focus-within")).isVisible();
        assertAccessible();
    }

    private void closeDialog(Locator opener) {
        page.keyboard().press("Escape");
        assertThat(page.locator("dialog")).hasCount(0);
        assertThat(opener).isFocused();
    }

    private void tryDialog(Locator opener) throws IOException {
        openDialog(opener.first());
        closeDialog(opener.first());
    }

    private void assertAccessible() throws IOException {
        page.evaluate(FINISH_ANIMATIONS);
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
    }

    /// Checks accessibility except for the rules on landmarks and headings, which are the app's responsibility.
    private void assertToolbarAccessible(String shown) throws IOException {
        assertThat(page.locator(shown)).isVisible();
        page.evaluate(FINISH_ANIMATIONS);
        assertThat(Chromium.accessibilityViolations(page.mainFrame()))
                .as(shown)
                .allMatch(it -> it.toString().matches("(?s)(landmark-one-main|page-has-heading-one|region): .*"));
    }

    private void open(String path) {
        if (path.equals("/sign-in/uni/callback")) console.expectFailure(403, portal.url(path));
        page.navigate(portal.url(path));
        page.waitForSelector("main > *");
        if (path.equals("/")) page.waitForSelector(".session-acts");
        if (path.equals("/admin") || path.equals("/audit")) page.waitForSelector("tbody tr");
        if (path.equals("/pools")) page.waitForSelector(".slot");
        if (path.equals("/usage")) page.waitForSelector(".chart-bars");
        if (path.equals("/cluster")) page.waitForSelector(".nodes li");
    }

    /// Waits through Playwright, so that browser events are processed in the meantime.
    private void await(BooleanSupplier condition) {
        page.waitForCondition(condition);
    }

    /// A script that opens the toolbar's shadow root and records each status line, because the lines disappear
    /// within seconds.
    private static final String RECORD_TOOLBAR = """
            window.heard = [];
            const attach = Element.prototype.attachShadow;
            Element.prototype.attachShadow = function () {
              const root = attach.call(this, { mode: "open" });
              new MutationObserver(() => heard.push(root.querySelector(".line")?.textContent ?? ""))
                .observe(root, { childList: true });
              return root;
            };
            """;
    /// A script that finishes all finite animations, because colors have too little contrast while they fade in.
    private static final String FINISH_ANIMATIONS = """
            [document, document.querySelector("carrel-bar")?.shadowRoot]
              .flatMap((root) => root?.getAnimations() ?? [])
              .filter((it) => it.effect.getComputedTiming().endTime < Infinity)
              .forEach((it) => it.finish())
            """;
    private static final String UNLABELED_CONTROLS = """
            [...document.querySelectorAll("a, button, input:not([type=hidden]), select, meter, progress, dialog")]
              .filter((it) => !(it.getAttribute("aria-label") || it.textContent.trim() || it.labels?.length ||
                document.getElementById(it.getAttribute("aria-labelledby"))))
              .map((it) => it.outerHTML)
            """;
    private static final String LAYOUT_SHIFT = """
            new Promise((settle) => {
              new PerformanceObserver((list) => settle(list.getEntries().reduce((sum, { value }) => sum + value, 0)))
                .observe({ type: "layout-shift", buffered: true });
              setTimeout(settle, 500, 0);
            })
            """;
    private static final String DUPLICATE_IDS = """
            [...document.querySelectorAll("[id]")].map((it) => it.id).filter((id, at, all) => all.indexOf(id) !== at)
            """;
}
