package org.carrel.web;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.carrel.base.json.Json;
import org.carrel.support.Chromium;
import org.carrel.support.ConsoleErrors;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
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

/// Tests the cards of the Cluster page. `EventsTest` checks whose sessions the server sends to the page.
@Tag("browser")
@Needs(Thing.CHROMIUM)
@TestInstance(Lifecycle.PER_CLASS)
class ClusterPageInBrowserTest {
    private static final String EVENTS = "/api/v1/events";

    private final ConsoleErrors console = new ConsoleErrors();
    /// The URLs with which the page asked for sessions or events.
    private final List<String> requested = new ArrayList<>();

    private Playwright playwright;
    private Browser browser;
    private PortalStandIn portal;
    private BrowserContext context;
    private Page page;
    private List<ObjectNode> nodes;
    private List<ObjectNode> sessions;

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
        context = browser.newContext(new Browser.NewContextOptions().setViewportSize(1280, 800));
        page = console.watch(context).newPage();
        nodes = List.of(node(1, 3), node(2, 3));
        sessions = List.of();
        requested.clear();
        page.route("**/api/v1/nodes", route -> answer(route, nodes));
        page.route(url -> url.contains("/api/v1/sessions"), route -> answer(route, sessions));
        page.onRequest(it -> {
            if (it.url().matches(".*/(sessions|events)\\b.*")) requested.add(it.url());
        });
    }

    @AfterEach
    void closePage() {
        // The cluster page keeps sending requests, and a route cannot answer them while its context closes.
        page.unrouteAll();
        context.close();
        portal.close();
        console.assertNoOthers();
    }

    @Test
    void every_card_shows_phi_against_the_threshold_without_a_click() {
        nodes = List.of(
                node(1, 0).put("reportedPhi", 0.5),
                node(2, 0).put("phi", 8.5),
                node(3, 0).without(List.of("phi", "phiThreshold")));
        open();
        assertThat(page.locator(".phi.low").first()).hasText("phi 0.5threshold 8");
        assertThat(card("n2").locator(".phi.over")).hasText("phi 8.5threshold 8");
        assertThat(card("n2").locator(".phi circle").boundingBox().x)
                .isGreaterThan(card("n2").locator(".phi .limit").boundingBox().x);
        assertThat(card("n3").locator(".phi")).hasText("phi –threshold 8");
    }

    @Test
    void a_single_node_has_no_phi() {
        nodes = List.of(node(1, 3));
        open();
        assertThat(page.locator("main")).not().containsText("phi");
    }

    @Test
    void the_dots_show_the_sessions_by_kind() {
        nodes = List.of(node(1, 10).put("starting", 1).put("queued", 1).put("sleepingSessions", 3));
        sessions = List.of(session("a", "ada", "n1"));
        open();
        assertThat(card("n1").locator(".names")).containsText("You");
        assertThat(List.of("own", "ready", "asleep", "starting"))
                .map(kind -> dots("n1", kind))
                .containsExactly(1, 4, 3, 2);
    }

    @Test
    void arrivals_and_departures_are_marked() {
        keepMarks();
        open();
        portal.emit(EVENTS, "node", node(2, 7));
        assertThat(card("n2").locator(".change")).hasText("↑4");
        assertThat(dots("n2", "arrived")).isEqualTo(4);
        portal.emit(EVENTS, "node", node(2, 5));
        assertThat(card("n2").locator(".change")).hasText("↓2");
        assertThat(dots("n2", "left")).isEqualTo(2);
        assertThat(card("n1").locator(".change")).hasCount(0);
    }

    @Test
    void an_arrival_is_animated_unless_the_user_prefers_reduced_motion() {
        keepMarks();
        open();
        portal.emit(EVENTS, "node", node(2, 7));
        assertThat(page.locator(".arrived")).hasCSS("animation-name", "fade");
        page.emulateMedia(new Page.EmulateMediaOptions().setReducedMotion(ReducedMotion.REDUCE));
        portal.emit(EVENTS, "node", node(2, 9));
        assertThat(card("n2").locator(".change")).hasText("↑2");
        assertThat(page.evaluate("document.getAnimations().length")).isEqualTo(0);
    }

    @Test
    void a_session_is_named_as_text_until_it_leaves() {
        open();
        portal.emit(EVENTS, "session", session("b", "ben", "n2").put("ownerName", "<b>Ben</b>"));
        assertThat(card("n2").locator(".names li"))
                .hasText(new String[] {"<b>Ben</b> (ben) Old Faithful", "and 2 more"});
        portal.emit(EVENTS, "gone", Map.of("id", "b"));
        assertThat(page.locator(".names")).hasCount(0);
    }

    @ParameterizedTest
    @CsvSource({"true, ?all=true&newest=true, ?all=true&newest=true", "false, '', ?newest=true"})
    void the_page_never_asks_for_all_sessions(boolean admin, String eventsQuery, String sessionsQuery) {
        portal.samples.admin = admin;
        open();
        assertThat(requested)
                .containsOnly(portal.url(EVENTS + eventsQuery), portal.url("/api/v1/sessions" + sessionsQuery));
    }

    @Test
    void a_card_keeps_an_appended_button_and_its_focus_across_updates() {
        open();
        card("n2").evaluate("it => it.appendChild(document.createElement('button')).id = 'added'");
        page.locator("#added").focus();
        nodes = List.of(node(0, 0), node(1, 3), node(2, 3).put("state", "unreachable"));
        portal.emit(EVENTS, "node", nodes.getLast());
        assertThat(card("n0")).isVisible();
        assertThat(card("n2")).containsText("n2 has not responded since");
        assertThat(card("n2").locator("#added")).isFocused();
        assertThat(page.locator(".node h2")).hasText(new String[] {"n0", "n1", "n2"});
    }

    @Test
    void a_node_that_does_not_respond_claims_no_recent_report() {
        nodes = List.of(node(1, 3), node(2, 3), node(3, 3).put("state", "unreachable"));
        open();
        page.getByLabel("Details: n2").click();
        page.getByLabel("Details: n3").click();
        assertThat(card("n2")).containsText("last report just now");
        assertThat(card("n3").locator(".tags")).isVisible();
        assertThat(card("n3")).not().containsText("last report");
        assertThat(page.locator(".totals")).hasText("3 nodes · 6 sessionsn3 is not responding.");
    }

    @Test
    void a_dot_stands_for_several_sessions_on_a_very_busy_node() {
        nodes = List.of(node(1, 500));
        open();
        assertThat(dots("n1", "ready")).isEqualTo(500);
        portal.emit(EVENTS, "node", node(1, 2000));
        assertThat(page.locator(".legend")).containsText("Each dot is up to 4 sessions");
        assertThat(dots("n1", "ready")).isEqualTo(500);
    }

    @ParameterizedTest
    @CsvSource({"3, 3, en, LIGHT, 1280", "3, 500, fr, DARK, 390", "50, 500, fr, DARK, 1280", "50, 3, en, LIGHT, 390"})
    void the_page_fits_and_is_accessible(int size, int load, String language, ColorScheme scheme, int width)
            throws IOException {
        nodes = IntStream.rangeClosed(1, size).mapToObj(it -> node(it, load)).toList();
        nodes.get(1).put("state", "unreachable").put("phi", 100);
        sessions = List.of(session("a", "ada", "n1"), session("b", "b".repeat(80), "n1"), session("c", "ben", "n2"));
        portal.language = language;
        page.setViewportSize(width, 800);
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        open();
        card("n1").locator("summary").click();
        assertThat(card("n1").locator(".names")).isVisible();
        assertThat(card("n1").locator(".trends")).isVisible();
        assertThat(card("n1").locator("button")).isVisible();
        assertThat(page.locator("[data-node]")).hasCount(size);
        assertThat((int) page.evaluate("document.documentElement.scrollWidth")).isLessThanOrEqualTo(width);
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"LIGHT, 1280", "DARK, 390"})
    void homes_and_moves_are_shown_accessibly(ColorScheme scheme, int width) throws IOException {
        String report =
                """
                {"local": true, "automaticMovesOff": "the setting is off",
                 "nodes": [{"node": "n1", "homes": 12, "replicas": 1}],
                 "moves": [{"user": "ada", "state": "copying", "percent": 40, MOVE},
                           {"user": "ben", "state": "done", "reason": "full", MOVE},
                           {"user": "di", "state": "done", "to": "n1", "bytes": 0, "at": "2026-12-01T09:00:00Z"},
                           {"user": "cy", "state": "failed", "problem": "<b>x</b> is unreadable", MOVE}]}
                """.replace("MOVE", "\"from\": \"n1\", \"to\": \"n2\", \"bytes\": 9, \"at\": \"2026-12-01T09:00:00Z\"");
        page.route("**/api/v1/home-moves", route -> route.fulfill(new Route.FulfillOptions().setBody(report)));
        page.setViewportSize(width, 800);
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
        open();
        assertThat(card("n1").locator(".node-homes")).hasText("12 homes · 1 replica");
        assertThat(page.locator(".home-moves > .hint")).containsText("the setting is off");
        assertThat(page.locator("td.c-outcome"))
                .hasText(new String[] {"40 %", "Moved because n1 was full", "Not moved: <b>x</b> is unreadable"});
        assertThat((int) page.evaluate("document.documentElement.scrollWidth")).isLessThanOrEqualTo(width);
        assertThat(Chromium.accessibilityViolations(page.mainFrame())).isEmpty();
    }

    /// Stops the page's clock, because the marks of a change expire within seconds.
    private void keepMarks() {
        page.addInitScript("{ const now = Date.now(); Date.now = () => now; }");
    }

    /// Returns when the page has drawn its dots and follows the events.
    private void open() {
        page.navigate(portal.url("/cluster"));
        page.waitForSelector(".node .dots");
        // The page lists the nodes at its start and again when the stream opens. An emitted event must come later.
        page.waitForFunction("""
                () => performance.getEntriesByType("resource").filter(({ name }) => name.endsWith("/timeline")).length > 1
                """);
        page.waitForCondition(
                () -> portal.listeners(EVENTS) > 0 && requested.stream().anyMatch(it -> it.contains("/sessions")));
    }

    private Locator card(String node) {
        return page.locator("[data-node=" + node + "]");
    }

    private int dots(String node, String kind) {
        return (int) card(node).locator(".dots ." + kind).evaluate("it => it.getAttribute('d').split('M').length - 1");
    }

    /// Returns a node's JSON. The node `n1` serves the page and monitors the others.
    private ObjectNode node(int number, int sessionCount) {
        ObjectNode node = (ObjectNode) Json.tree(portal.samples.nodes().getFirst());
        node.put("name", "n" + number).put("sessions", sessionCount).put("maxSessions", 2000);
        node.put("starting", 0).put("queued", 0);
        if (number == 1) return node;
        return node.put("phi", 0)
                .put("phiThreshold", 8)
                .put("heard", Instant.now().toString());
    }

    private ObjectNode session(String id, String owner, String node) {
        ObjectNode session = (ObjectNode) Json.tree(portal.samples.sessions().getFirst());
        return session.put("id", id).put("owner", owner).put("node", node);
    }

    private static void answer(Route route, List<ObjectNode> items) {
        route.fulfill(new Route.FulfillOptions().setBody(Json.text(Map.of("items", items))));
    }
}
