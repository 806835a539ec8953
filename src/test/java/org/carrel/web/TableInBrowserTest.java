package org.carrel.web;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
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

/// Tests `table.js` and the loading indicator. The tests share one page, and each gets a new table.
@Tag("browser")
@Needs(Thing.CHROMIUM)
@TestInstance(Lifecycle.PER_CLASS)
class TableInBrowserTest {
    /// Shows the rows `f1` to `f12`, three on a page. `built` lists the rows that were rendered since then.
    private static final String NEW_TABLE = """
            async () => {
              const { dataTable } = await import("/web/table.js");
              const built = [], draws = []; // The previous table may still redraw.
              Object.assign(window, { built, draws, deleted: [], failure: "" });
              window.files = (length) => Array.from({ length }, (_, i) => ({ name: `f${i + 1}`, size: i + 1 }));
              const remove = (rows) => {
                if (failure) throw new Error(failure);
                deleted.push(...rows.map(({ name }) => name));
                table.set(files(12).filter(({ name }) => !deleted.includes(name)));
              };
              window.table = dataTable({
                label: "Files", key: (row) => row.name, sort: "name", filter: "Filter", pageSize: 3,
                columns: [
                  { id: "name", label: "Name", header: true, value: (row) => row.name,
                    cell: (row) => (built.push(row.name), row.name) },
                  { id: "size", label: "Size", descending: true, value: (row) => row.size }],
                count: (total) => (draws.push(total), `${total} files`),
                actions: (row) => [{ label: "Delete", danger: true, run: () => remove([row]) }, { label: "Open", href: "#" }],
                bulkActions: [{ label: "Delete", danger: true, run: remove, applies: (row) => row.name !== "f11" }],
                more: async () => table.set(files(8)),
              });
              document.querySelector("main").replaceChildren(document.querySelector("h1"), table.element);
              table.set(files(12));
              built.length = draws.length = 0;
            }""";

    private final ConsoleErrors console = new ConsoleErrors();
    private final List<Route> held = new ArrayList<>();
    private Playwright playwright;
    private PortalStandIn portal;
    private Page page;

    @BeforeAll
    void openPage() throws IOException {
        portal = new PortalStandIn(0);
        playwright = Chromium.playwright();
        Browser browser = Chromium.launchShell(playwright);
        page = console.watch(browser.newContext()).newPage();
        page.route(Pattern.compile("/nodes\\?held"), held::add);
        page.navigate(portal.url("/history"));
        page.waitForSelector("tbody tr");
    }

    @AfterAll
    void closePage() {
        if (playwright != null) playwright.close();
        portal.close();
    }

    @BeforeEach
    void showTable() {
        page.evaluate(NEW_TABLE);
    }

    @AfterEach
    void checkConsole() {
        console.assertNoOthers();
    }

    @Test
    void the_whole_list_is_sorted_naturally_with_missing_values_last() {
        page.evaluate("table.set([{ name: 'g' }, ...files(12).reverse()])");
        assertRows("f1", "f2", "f3");
        Tables.sortBy(page, "Size");
        assertRows("f12", "f11", "f10");
        Tables.sortBy(page, "Size");
        assertRows("f1", "f2", "f3");
        assertThat(page.locator("[aria-sort=ascending]")).hasText("Size");
    }

    @Test
    void the_filter_needs_every_word_and_ignores_case_and_accents() {
        page.evaluate("table.set([...files(12), { name: '<b>Zoé</b> 2' }, { name: 'Zoé 3' }])");
        Tables.filter(page, "2 ZOE");
        assertRows("<b>Zoé</b> 2");
        Tables.filter(page, "absent");
        assertThat(page.locator(".empty")).hasText("Nothing matches the filter.");
    }

    @Test
    void a_burst_of_updates_is_drawn_once_and_rebuilds_only_visible_rows_that_changed() {
        page.evaluate("[...files(500), { name: 'f2', size: 77 }].forEach((row) => table.put(row))");
        assertThat(Tables.row(page, "f2")).containsText("77");
        assertThat(page.evaluate("[draws.length, ...built]")).isEqualTo(List.of(1, "f2"));
    }

    @Test
    void an_open_menu_keeps_its_place_and_its_focus_until_it_closes() {
        Tables.row(page, "f3").locator("summary").press("Enter");
        page.keyboard().press("Tab");
        page.evaluate("table.set([{ name: 'a' }, ...files(2), { name: 'f3', size: 77 }])");
        assertRows("f1", "f2", "f3");
        assertThat(Tables.row(page, "f3")).containsText("77");
        assertThat(page.getByLabel("Open: f3")).isFocused();
        page.keyboard().press("Escape");
        assertRows("a", "f1", "f2");
        assertThat(Tables.row(page, "f2")).isFocused();
    }

    @Test
    void a_row_that_moves_keeps_its_focus_and_selection() {
        Tables.sortBy(page, "Size");
        Tables.select(page, "f10");
        page.evaluate("table.set([...files(12), { name: 'f10', size: 77 }])");
        assertRows("f10", "f12", "f11");
        assertThat(page.getByLabel("Select f10")).isFocused();
        assertThat(page.getByLabel("Select f10")).isChecked();
    }

    @Test
    void a_bulk_action_reaches_all_pages_but_no_row_that_the_filter_hides() {
        Tables.select(page, "f1", "f2");
        Tables.filter(page, "f1");
        Tables.actOnSelected(page, "Select all 4");
        Tables.actOnSelected(page, "Delete");
        assertThat(page.evaluate("deleted")).isEqualTo(List.of("f1", "f10", "f12"));
        assertThat(page.locator(".table-summary")).hasText("1 files");
    }

    @Test
    void a_failed_bulk_action_shows_its_error_and_keeps_the_selection() {
        page.evaluate("failure = 'The disk is full.'");
        Tables.select(page, "f1");
        Tables.actOnSelected(page, "Delete");
        assertThat(page.locator(".toast")).hasText("The disk is full.");
        assertThat(page.getByLabel("Select f1")).isChecked();
    }

    @Test
    void a_new_row_does_not_inherit_the_selection_of_a_removed_row() {
        Tables.select(page, "f3");
        page.evaluate("table.set(files(2)), table.set(files(3))");
        assertThat(page.getByLabel("Select f3")).not().isChecked();
    }

    @Test
    void paging_fetches_more_rows_and_skips_none() {
        page.evaluate("table.set(files(2), { hasMore: true })");
        Tables.nextPage(page);
        assertThat(Tables.row(page, "f3")).isFocused();
        Tables.nextPage(page);
        assertRows("f4", "f5", "f6");
        assertThat(page.locator(".pager p")).hasText("4–6 of 8");
        page.evaluate("table.set(files(1))");
        assertRows("f1");
    }

    @Test
    void sorting_includes_the_rows_that_are_still_on_the_server() {
        page.evaluate("table.set(files(2), { hasMore: true })");
        Tables.sortBy(page, "Size");
        assertRows("f8", "f7", "f6");
    }

    @Test
    void the_last_rows_menu_is_not_clipped_and_ends_with_the_destructive_action() {
        Tables.row(page, "f3").locator("summary").click();
        Locator items = Tables.actions(page, "f3");
        assertThat(items).hasText(new String[] {"Open", "Delete"});
        assertThat(items.last()).isInViewport();
        assertThat(items.last()).not().hasCSS("color", (String)
                items.first().evaluate("it => getComputedStyle(it).color"));
    }

    @Test
    void a_kept_table_survives_a_redraw_of_its_surroundings() {
        Object outcome = page.evaluate("""
                async () => {
                  const { fill, h, keep } = await import("/web/dom.js");
                  const draw = async (tag) => fill(document.querySelector("main"), h("h1"), h(tag, {}, keep(table.element)));
                  await draw("div");
                  await draw("section");
                  table.reveal("f7");
                  await draw("section");
                  return document.activeElement.dataset.name;
                }""");
        assertThat(outcome).isEqualTo("f7");
    }

    @Test
    void the_page_shows_that_it_is_loading_until_a_slow_request_ends() {

        page.evaluate("void import('/web/api.js').then(({ list }) => list('/nodes?held'))");
        page.waitForCondition(() -> !held.isEmpty());
        assertThat(page.locator(".loading")).isVisible();
        assertThat(page.locator("main")).hasAttribute("aria-busy", "true");
        held.getFirst().resume();
        assertThat(page.locator(".loading")).isHidden();
    }

    @Test
    void a_bar_is_shown_before_the_pages_script_has_drawn_anything() {
        try (Page other = page.context().newPage()) {
            other.route(
                    "**/history.js", it -> it.fulfill(new Route.FulfillOptions().setContentType("text/javascript")));
            other.navigate(portal.url("/history"));
            String height = "getComputedStyle(document.body, '::before').height";
            assertThat(other.evaluate(height)).isEqualTo("3px");
            assertThat(page.evaluate(height)).isEqualTo("auto");
        }
    }

    private void assertRows(String... names) {
        assertThat(Tables.column(page, "name")).hasText(names);
    }
}
