package org.carrel.support;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.util.List;

/// Operates the tables of `web/table.js` as a user does. A row's name is the table's `name` option, or else its key.
/// On a page with several tables, pass an element that contains only one of them.
public final class Tables {
    private Tables() {}

    public static Locator row(Page page, String name) {
        return page.locator("tr[data-name=\"" + name.replace("\\", "\\\\").replace("\"", "\\\"") + "\"]");
    }

    /// Chooses an item from a row's menu, by keyboard.
    public static void act(Page page, String row, String item) {
        act(row(page, row), item);
    }

    public static void act(Locator row, String item) {
        if (row.locator(".menu").getAttribute("open") == null)
            row.locator(".menu summary").press("Enter");
        row.locator(".menu-matter")
                .getByText(item, new Locator.GetByTextOptions().setExact(true))
                .press("Enter");
    }

    /// Returns the items of a row's menu, without opening it.
    public static Locator actions(Page page, String row) {
        return actions(row(page, row));
    }

    public static Locator actions(Locator row) {
        return row.locator(".menu-matter :is(a, button)");
    }

    public static void select(Page page, String... rows) {
        for (String name : List.of(rows))
            row(page, name).locator(".c-select input").check();
    }

    public static void actOnSelected(Page page, String label) {
        button(page.locator(".table-summary"), label).click();
    }

    public static void sortBy(Page page, String heading) {
        sortBy(page.locator("main"), heading);
    }

    public static void sortBy(Locator scope, String heading) {
        button(scope.locator("thead"), heading).click();
    }

    public static void filter(Page page, String text) {
        filter(page.locator("main"), text);
    }

    public static void filter(Locator scope, String text) {
        scope.locator(".table-tools").getByRole(AriaRole.SEARCHBOX).fill(text);
    }

    public static void nextPage(Page page) {
        page.locator(".pager button:last-child:visible").click();
    }

    /// Returns a column's cells on the current page.
    public static Locator column(Page page, String id) {
        return column(page.locator("main"), id);
    }

    public static Locator column(Locator scope, String id) {
        return scope.locator("tbody .c-" + id);
    }

    private static Locator button(Locator scope, String name) {
        return scope.getByRole(
                AriaRole.BUTTON, new Locator.GetByRoleOptions().setName(name).setExact(true));
    }
}
