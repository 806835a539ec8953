package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks with the real editors that a user's own files cannot lock the user out (docs/adr/0148).
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editor-settings")
class SafeStartContractTest {
    private static final Origin ORIGIN = Origin.selected().getFirst();

    private static ClassServer server;

    private interface Visit {
        void run(Sitting sitting) throws Exception;
    }

    static List<Editor> editors() {
        return Editor.selected();
    }

    static List<Editor> jupyters() {
        return editors().stream()
                .filter(List.of(Editor.JUPYTERLAB, Editor.NOTEBOOK)::contains)
                .toList();
    }

    static List<Editor> rstudio() {
        return editors().stream().filter(Editor.RSTUDIO::equals).toList();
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
        visit(user, editor, "", sitting -> write(sitting, file, line));
        visit(user, editor, "?carrel-safe=1", sitting -> {
            assertThat(sitting.evaluate(editor.language.variable("OWN"))).isEmpty();
            assertThat(sitting.evaluate(editor.language.variable("CLASS"))).isEqualTo("stats");
            assertThat(sitting.awaitNotice("Safe start")).contains(file);
        });
        visit(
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
        visit(user, editor, "", sitting -> write(sitting, file, "import os; os._exit(1)"));
        visit(user, editor, "", sitting -> {
            assertThat(sitting.evaluate("6 * 7")).isEqualTo("42");
            assertThat(sitting.awaitNotice("Safe start")).contains(file);
            write(sitting, file, "c.NotebookApp.certfile = c.ServerApp.certfile = \"/missing.pem\"");
            sitting.shell(": >~/.jupyter/jupyter_notebook_config.json");
        });
        visit(user, editor, "", sitting -> assertThat(sitting.evaluate("6 * 7")).isEqualTo("42"));
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("rstudio")
    void r_starts_although_its_profile_quits_and_a_later_start_has_the_old_objects(Editor editor) throws Exception {
        String user = enroll("quit", editor);
        visit(user, editor, "", sitting -> sitting.evaluate("{x <- 7; writeLines('q(\"no\")', '~/.Rprofile')}"));
        visit(user, editor, "", sitting -> {
            assertThat(sitting.evaluate("exists('x')")).isEqualTo("FALSE");
            assertThat(sitting.awaitNotice("Safe start")).contains("~/.Rprofile");
            sitting.evaluate("{x <- 8; unlink('~/.Rprofile')}");
        });
        visit(user, editor, "", sitting -> assertThat(sitting.evaluate("x")).isEqualTo("7"));
    }

    /// R shares the two vectors until it has saved them.
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("rstudio")
    void r_starts_although_its_workspace_exceeds_the_memory_limit(Editor editor) throws Exception {
        String user = enroll("large", editor);
        server.configure(editor, "memory-limit: 1G\n");
        visit(user, editor, "", sitting -> sitting.evaluate("{d <- numeric(7e7); backup <- d; 1}"));
        visit(user, editor, "", sitting -> {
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

    private static void visit(String user, Editor editor, String query, Visit visit) throws Exception {
        Sitting sitting = server.open(user, editor, ORIGIN, query);
        try (sitting) {
            visit.run(sitting);
        } finally {
            server.stop(sitting.id);
        }
    }
}
