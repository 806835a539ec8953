package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Dialog;
import com.microsoft.playwright.Page;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks with the real editors that a user's own files cannot lock the user out (docs/adr/0148).
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editor-settings")
class SafeStartContractTest {
    private static ClassServer server;

    static List<Editor> editors() {
        return Editor.selected();
    }

    static List<Editor> jupyters() {
        return Editor.selectedOf(Editor.JUPYTERLAB, Editor.NOTEBOOK);
    }

    static List<Editor> rstudio() {
        return Editor.selectedOf(Editor.RSTUDIO);
    }

    @BeforeAll
    static void setUp() throws Exception {
        server = new ClassServer();
        server.setUp();
    }

    @AfterAll
    static void close() throws Exception {
        server.close();
    }

    @ParameterizedTest
    @MethodSource("editors")
    void a_safe_start_skips_the_users_settings_once_and_keeps_those_of_the_administrator(Editor editor)
            throws Exception {
        String user = enroll("chosen", editor);
        server.configure(editor, "env: {CLASS: stats}\n");
        String file = switch (editor) {
            case JUPYTERLAB, NOTEBOOK -> "~/.ipython/profile_default/startup/own.py";
            case RSTUDIO -> "~/.Rprofile";
            case VSCODE -> "~/.bashrc";
        };
        String line = switch (editor) {
            case JUPYTERLAB, NOTEBOOK -> "import os; os.environ[\"OWN\"] = \"yes\"";
            case RSTUDIO -> "Sys.setenv(OWN = \"yes\")";
            case VSCODE -> "export OWN=yes";
        };
        server.visit(user, editor, "", sitting -> write(sitting, file, line));
        server.visit(user, editor, "?carrel-safe=1", sitting -> {
            assertThat(sitting.evaluate(editor.language.variable("OWN"))).isEmpty();
            assertThat(sitting.evaluate(editor.language.variable("CLASS"))).isEqualTo("stats");
            assertThat(sitting.awaitNotice("Safe start")).contains(file);
        });
        server.visit(
                user,
                editor,
                "",
                sitting -> assertThat(sitting.evaluate(editor.language.variable("OWN")))
                        .isEqualTo("yes"));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("jupyters")
    void jupyter_starts_although_the_users_settings_stop_it(Editor editor) throws Exception {
        String user = enroll("broken", editor);
        String file = "~/.jupyter/jupyter_config.py";
        server.visit(user, editor, "", sitting -> write(sitting, file, "import os; os._exit(1)"));
        server.visit(user, editor, "", sitting -> {
            assertThat(sitting.evaluate("6 * 7")).isEqualTo("42");
            assertThat(sitting.awaitNotice("Safe start")).contains(file);
            write(sitting, file, "c.NotebookApp.certfile = c.ServerApp.certfile = \"/missing.pem\"");
            sitting.shell(": >~/.jupyter/jupyter_notebook_config.json");
        });
        server.visit(
                user,
                editor,
                "",
                sitting -> assertThat(sitting.evaluate("6 * 7")).isEqualTo("42"));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("rstudio")
    void r_starts_although_its_profile_quits_and_a_later_start_has_the_old_objects(Editor editor) throws Exception {
        String user = enroll("quit", editor);
        server.visit(user, editor, "", sitting -> sitting.evaluate("{x <- 7; writeLines('q(\"no\")', '~/.Rprofile')}"));
        server.visit(user, editor, "", sitting -> {
            assertThat(sitting.evaluate("exists('x')")).isEqualTo("FALSE");
            assertThat(sitting.awaitNotice("Safe start")).contains("~/.Rprofile");
            sitting.evaluate("{x <- 8; unlink('~/.Rprofile')}");
        });
        server.visit(
                user, editor, "", sitting -> assertThat(sitting.evaluate("x")).isEqualTo("7"));
    }

    static Stream<Arguments> failingConsoles() {
        String startup = "~/.ipython/profile_default/startup/own.py";
        return Stream.of(
                        Arguments.of(Editor.JUPYTERLAB, "hangs", startup, "while True: __import__(\"time\").sleep(1)"),
                        Arguments.of(Editor.JUPYTERLAB, "dies", startup, "import os; os._exit(1)"),
                        Arguments.of(Editor.NOTEBOOK, "hangs", startup, "while True: __import__(\"time\").sleep(1)"),
                        Arguments.of(Editor.NOTEBOOK, "dies", startup, "import os; os._exit(1)"),
                        Arguments.of(Editor.RSTUDIO, "hangs", "~/.Rprofile", "repeat Sys.sleep(1)"))
                .filter(it -> editors().contains(it.get()[0]));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("failingConsoles")
    void the_toolbar_offers_a_safe_start_if_a_kernel_or_r_does_not_start(
            Editor editor, String how, String file, String line) throws Exception {
        try (Sitting broken =
                server.open(enroll(how, editor), editor, Origin.selected().getFirst(), "")) {
            write(broken, file, line);
            Page tab = editor.startConsole(broken.page);
            Sitting safe = Sitting.withScreenshots(tab, () -> {
                assertThat(tab.locator("carrel-bar")
                                .getByText("has not started")
                                .textContent())
                        .contains(file);
                tab.click("carrel-bar [data-act=safe-restart]");
                tab.onDialog(Dialog::accept);
                tab.click("carrel-bar [data-act=restart]");
                tab.waitForURL(url -> !url.contains(broken.id));
                return Sitting.awaitEditor(tab, editor);
            });
            assertThat(safe.evaluate("6 * 7")).isEqualTo("42");
            server.stop(safe.id);
        }
    }

    /// R shares the two vectors until it has saved them.
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("rstudio")
    void r_starts_although_its_workspace_exceeds_the_memory_limit(Editor editor) throws Exception {
        String user = enroll("large", editor);
        server.configure(editor, "memory-limit: 1G\n");
        server.visit(user, editor, "", sitting -> sitting.evaluate("{d <- numeric(7e7); backup <- d; 1}"));
        server.visit(user, editor, "", sitting -> {
            sitting.awaitText("R did not restore a saved workspace");
            assertThat(sitting.evaluate("exists('d')")).isEqualTo("FALSE");
            assertThat(sitting.awaitNotice("Safe start")).contains("/unrestored-");
        });
    }

    private static String enroll(String prefix, Editor editor) throws Exception {
        String user = prefix + "." + editor.name().toLowerCase(Locale.ROOT);
        server.enroll(List.of(user));
        return user;
    }

    private static void write(Sitting sitting, String file, String line) throws Exception {
        sitting.shell("mkdir -p $(dirname " + file + "); echo '" + line + "' >" + file);
    }
}
