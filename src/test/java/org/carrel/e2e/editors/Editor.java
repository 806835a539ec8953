package org.carrel.e2e.editors;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.WaitUntilState;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.support.Await;

/// The real editors, and the clicks and keys with which a user works in each of them.
public enum Editor {
    JUPYTERLAB("jupyter", Language.PYTHON, "#jp-main-dock-panel .lm-TabBar-tab") {
        @Override
        void prepare(Page page) {
            // JupyterLab asks for the kernel of a restored notebook that was never saved. The next
            // notebook's dialog follows at once, so Playwright must not wait for the dialog to disappear.
            page.addLocatorHandler(
                    page.locator(".jp-Dialog:has-text('Select Kernel') .jp-mod-accept"),
                    Locator::click,
                    new Page.AddLocatorHandlerOptions().setNoWaitAfter(true));
        }

        @Override
        Page openTerminal(Page page) {
            launch(page, "Start a new terminal session");
            return page;
        }

        @Override
        void showTerminal(Page terminal) {
            tab(terminal, "terminal").click();
        }

        @Override
        Page startConsole(Page page) {
            launch(page, "Python 3");
            return page;
        }

        @Override
        Page openConsole(Page page) {
            startConsole(page).locator("#jp-main-statusbar").getByText("| Idle").waitFor();
            return page;
        }

        @Override
        void submit(Page console, String code) {
            tab(console, "notebook").click();
            console.locator(".jp-Notebook:visible .cm-content").last().fill(code);
            console.keyboard().press("Shift+Enter");
        }

        private static void launch(Page page, String title) {
            page.locator("#jp-main-dock-panel .lm-TabBar-addButton").click();
            page.locator(".jp-LauncherCard[title^='" + title + "']:visible")
                    .first()
                    .click();
        }

        private static Locator tab(Page page, String icon) {
            return page.locator("#jp-main-dock-panel .lm-TabBar-tab [data-icon='ui-components:" + icon + "']")
                    .last();
        }
    },

    /// The classic notebook, which `carrel setup` installs on Debian 12.
    NOTEBOOK("notebook", Language.PYTHON, "#notebook_list .list_item") {
        @Override
        Page openTerminal(Page page) {
            return create(page, "#new-terminal a");
        }

        @Override
        Page startConsole(Page page) {
            return create(page, "#kernel-python3 a");
        }

        @Override
        Page openConsole(Page page) {
            Page notebook = startConsole(page);
            notebook.locator(".kernel_idle_icon").waitFor();
            return notebook;
        }

        @Override
        void submit(Page console, String code) {
            console.locator(".cell .CodeMirror").last().click();
            console.keyboard().insertText(code);
            console.keyboard().press("Shift+Enter");
        }

        private static Page create(Page page, String item) {
            page.click("#new-dropdown-button");
            return page.waitForPopup(() -> page.click(item));
        }
    },

    /// Without extensions, VS Code has no console, so code runs in its terminal.
    VSCODE("code", Language.PYTHON, ".explorer-item") {
        @Override
        Page openTerminal(Page page) throws Exception {
            // A restored terminal asks a second question. A browser that remembers the answer is not asked at all.
            Locator trust = page.getByText(Pattern.compile("Yes, I trust the authors|Trust Folder & Continue"));
            // The second question can replace the first at once, so Playwright must not wait for the button to go.
            page.addLocatorHandler(
                    trust,
                    button -> {
                        while (button.isVisible()) button.click();
                    },
                    new Page.AddLocatorHandlerOptions().setNoWaitAfter(true));
            Locator terminal = page.locator(".terminal.xterm.focus");
            Await.until("a terminal has the focus", Sitting.TIMEOUT, () -> {
                // Playwright runs that handler before a pointer action, but not before a key.
                page.locator(".part.statusbar").hover();
                page.keyboard().press("Control+Shift+Backquote");
                page.waitForCondition(() -> terminal.count() > 0 || trust.count() > 0);
                return trust.count() == 0;
            });
            return page;
        }

        @Override
        void submit(Page console, String code) {
            type(console, "python3 -c '" + code + "'");
        }
    },

    RSTUDIO("rstudio", Language.R, "#rstudio_workbench_tab_console") {
        @Override
        void prepare(Page page) {
            // RStudio reports an R that has died before this one.
            page.addLocatorHandler(
                    page.locator(".gwt-DialogBox:has-text('R Session Error') button:has-text('OK')"), Locator::click);
        }

        @Override
        Page openTerminal(Page page) {
            return page;
        }

        @Override
        void showTerminal(Page terminal) {
            select(terminal, "terminal", ".xterm");
        }

        @Override
        Page startConsole(Page page) {
            submit(page, ".rs.api.restartSession()");
            page.locator("#rstudio_console_output")
                    .getByText("Restarting R session")
                    .waitFor();
            // Over plain HTTP, the requests that wait for R use up the browser's six connections.
            page.reload(new Page.ReloadOptions().setWaitUntil(WaitUntilState.COMMIT));
            return page;
        }

        @Override
        void submit(Page console, String code) {
            select(console, "console", "#rstudio_console_input");
            console.locator("#rstudio_console_input textarea").focus();
            console.keyboard().insertText(code);
            console.keyboard().press("Enter");
        }

        /// Two quick clicks on a tab would count as a double click, which rearranges the panes.
        private static void select(Page page, String tab, String content) {
            Locator label = page.locator("#rstudio_workbench_tab_" + tab);
            // Playwright runs the handler before a pointer action.
            label.hover();
            if (page.locator(content + ":visible").count() == 0) label.click();
        }
    };

    final String app;
    final Language language;
    /// Selects an element that appears when the editor has loaded.
    final String loaded;

    Editor(String app, Language language, String loaded) {
        this.app = app;
        this.language = language;
        this.loaded = loaded;
    }

    /// Returns all editors, or those that the parameter `editors` lists.
    static List<Editor> selected() {
        return System.getProperty("carrel.editors") instanceof String names
                ? Stream.of(names.toUpperCase(Locale.ROOT).split(","))
                        .map(Editor::valueOf)
                        .toList()
                : List.of(values());
    }

    static List<Editor> selectedOf(Editor... editors) {
        return selected().stream().filter(List.of(editors)::contains).toList();
    }

    /// Prepares a page on which the editor has just loaded.
    void prepare(Page page) {}

    /// @return the browser tab that has the terminal
    abstract Page openTerminal(Page page) throws Exception;

    void showTerminal(Page terminal) {}

    /// Starts a new kernel or R, and does not wait for it.
    /// @return the browser tab that has the console or notebook
    Page startConsole(Page page) {
        return page;
    }

    /// @return the browser tab that has the console or notebook
    Page openConsole(Page page) {
        return page;
    }

    abstract void submit(Page console, String code);

    void type(Page terminal, String command) {
        showTerminal(terminal);
        // VS Code pins a scrolled command in a second terminal, which ignores input.
        terminal.locator(".xterm:visible .xterm-helper-textarea:not(.terminal-sticky-scroll *)")
                .last()
                .focus();
        // Single keys are slow, but the classic notebook's terminal accepts nothing else.
        if (this == NOTEBOOK) terminal.keyboard().type(command);
        else terminal.keyboard().insertText(command);
        terminal.keyboard().press("Enter");
    }
}
