package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.microsoft.playwright.Page;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Repeats what users have reported about these editors on other shared servers. Each test names its GitHub issue.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editor-settings")
class PublicReportsTest {
    private static final String NEW_NOTEBOOK = "{\"type\": \"notebook\"}";
    private static final String NOTEBOOK = """
            {"type": "notebook", "content": {"nbformat": 4, "nbformat_minor": 4, "metadata": {}, "cells": [
              {"cell_type": "code", "source": "%s", "metadata": {}, "outputs": [], "execution_count": 1}]}}
            """;

    private static ClassServer server;

    static List<Editor> editors() {
        return Editor.selected();
    }

    static List<Editor> jupyters() {
        return Editor.selectedOf(Editor.JUPYTERLAB, Editor.NOTEBOOK);
    }

    @BeforeAll
    static void setUp() throws Exception {
        server = new ClassServer();
        server.setUp("folders: {team: {groups: [team], writable: true}}\n");
    }

    @AfterAll
    static void close() throws Exception {
        server.close();
    }

    /// jupyterlab/jupyterlab 15234
    @Test
    void deleting_a_file_frees_its_space_on_any_file_system() throws Exception {
        server.visit(enroll("trash", Editor.JUPYTERLAB), Editor.JUPYTERLAB, "", sitting -> {
            sitting.shell("ln -s $(mktemp -d -p /dev/shm) ~/project; echo x >~/project/old.txt");
            sitting.shell("head -c 50M /dev/zero >~/big.bin");
            for (String file : List.of("project/old.txt", "big.bin"))
                assertThat(contents(sitting, "DELETE", file, null)).startsWith("204");
            assertThat(sitting.shell("ls ~/project/; find ~ -size +9M")).isEmpty();
        });
    }

    /// jupyterhub/jupyterhub 2659
    @Test
    void teammates_edit_one_notebook_in_their_folder() throws Exception {
        List<String> team = List.of(enroll("one", Editor.JUPYTERLAB), enroll("two", Editor.JUPYTERLAB));
        for (String user : team) server.machine.run("carrel user groups " + user + " --add team");
        String file = "group-folders/team/Untitled.ipynb";
        server.visit(team.getFirst(), Editor.JUPYTERLAB, "", first -> {
            assertThat(contents(first, "POST", "group-folders/team", NEW_NOTEBOOK))
                    .startsWith("201");
            server.visit(team.getLast(), Editor.JUPYTERLAB, "", second -> {
                for (Sitting member : List.of(first, second, first)) {
                    assertThat(contents(member, "PUT", file, NOTEBOOK.formatted(member.id)))
                            .startsWith("200");
                    assertThat(contents(member, "POST", file + "/checkpoints", ""))
                            .startsWith("201");
                    assertThat(contents(first, "GET", file, null)).contains(member.id);
                }
            });
        });
    }

    /// jupyterhub/the-littlest-jupyterhub 410. Carrel's service has no `LANG`.
    @ParameterizedTest
    @MethodSource("editors")
    void text_outside_ascii_works(Editor editor) throws Exception {
        server.visit(enroll("locale", editor), editor, "", sitting -> {
            String name = "$(printf '\\346\\225\\260')";
            sitting.shell("printf 'gr\\303\\266\\303\\237e' >~/" + name);
            assertThat(sitting.shell("cd; locale charmap; wc -m " + name)).isEqualTo("UTF-8\n5 数");
            String read = editor.language == Language.R ? "readLines(\"~/\\u6570\")" : "open(\"\\u6570\").read()";
            assertThat(sitting.evaluate(read)).isEqualTo("größe");
        });
    }

    /// jupyterhub/jupyterhub-idle-culler 55
    @Test
    void a_silent_cell_finishes_after_its_tab_is_closed() throws Exception {
        String user = enroll("silent", Editor.JUPYTERLAB);
        server.configure(Editor.JUPYTERLAB, "idle: 1m\nsleep: never\n");
        Path started = Sitting.newFile();
        Path finished = Sitting.newFile();
        String id;
        try (Sitting sitting =
                server.open(user, Editor.JUPYTERLAB, Origin.selected().getFirst(), "")) {
            id = sitting.id;
            sitting.submit(
                    "import time; open('%s', 'w'); time.sleep(110); open('%s', 'w')".formatted(started, finished));
            sitting.await("the cell runs", () -> Files.exists(started));
        } finally {
            server.configure(Editor.JUPYTERLAB, "");
        }
        Await.until("the cell finishes", Sitting.TIMEOUT, () -> Files.exists(finished));
        server.stop(id);
    }

    /// jupyter/nbformat 52. NFS leaves such locks behind.
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("jupyters")
    void notebooks_open_although_the_database_of_signatures_is_locked(Editor editor) throws Exception {
        server.visit(enroll("locked", editor), editor, "", sitting -> {
            assertThat(contents(sitting, "PUT", "a.ipynb", NOTEBOOK.formatted("before")))
                    .startsWith("201");
            Path locked = Sitting.newFile();
            sitting.startInTerminal("python3 -c 'import sqlite3, sys, time; db = sqlite3.connect(sys.argv[1]);"
                    + " db.execute(\"BEGIN EXCLUSIVE\"); open(sys.argv[2], \"w\"); time.sleep(600)'"
                    + " ~/.local/share/jupyter/nbsignatures.db " + locked);
            sitting.await("the database is locked", () -> Files.exists(locked));
            assertThat(contents(sitting, "PUT", "a.ipynb", NOTEBOOK.formatted("after")))
                    .startsWith("200");
            assertThat(contents(sitting, "GET", "a.ipynb", null)).contains("after");
            assertThat(contents(sitting, "POST", "", NEW_NOTEBOOK)).startsWith("201");
        });
    }

    /// jupyterhub/jupyter-rsession-proxy 135
    @ParameterizedTest
    @MethodSource("editors")
    void code_sees_the_variables_of_the_machine(Editor editor) throws Exception {
        String user = enroll("profile", editor);
        server.machine.run("""
                printf '%s\\n' '# For all users' 'COURSE="Statistics 1"' >/etc/environment
                echo 'export COURSE_DATA="/srv/$COURSE"' >/etc/profile.d/course.sh
                """);
        server.visit(
                user,
                editor,
                "",
                sitting -> assertThat(sitting.evaluate(editor.language.variable("COURSE_DATA")))
                        .isEqualTo("/srv/Statistics 1"));
    }

    /// ministryofjustice/analytical-platform 9060
    @Test
    void rstudio_keeps_its_preferences_and_starts_if_they_belong_to_root() throws Exception {
        String user = enroll("prefs", Editor.RSTUDIO);
        String read = ".rs.readUiPref('num_spaces_for_tab')";
        server.visit(
                user, Editor.RSTUDIO, "", sitting -> sitting.evaluate(".rs.writeUiPref('num_spaces_for_tab', 7L)"));
        server.visit(user, Editor.RSTUDIO, "", sitting -> {
            assertThat(sitting.evaluate(read)).isEqualTo("7");
            assertThat(sitting.shell("find ~ ! -user $(id -u)")).isEmpty();
        });
        server.machine.run(
                "cd /var/lib/carrel/homes/" + user + "/.config; chown -R 0:0 rstudio; chmod -R go=rX rstudio");
        server.visit(
                user, Editor.RSTUDIO, "", sitting -> sitting.evaluate(".rs.writeUiPref('num_spaces_for_tab', 5L)"));
        server.visit(
                user,
                Editor.RSTUDIO,
                "",
                sitting -> assertThat(sitting.evaluate(read)).isEqualTo("5"));
    }

    /// rstudio/rstudio 3333
    @Test
    void rstudio_shows_documents_if_the_temporary_directory_is_in_the_home() throws Exception {
        String user = enroll("tmp", Editor.RSTUDIO);
        server.visit(
                user, Editor.RSTUDIO, "", sitting -> sitting.shell("mkdir ~/tmp; echo TMPDIR=$HOME/tmp >~/.Renviron"));
        server.visit(user, Editor.RSTUDIO, "", sitting -> {
            assertThat(sitting.evaluate("tempdir()")).contains(user + "/tmp/");
            sitting.submit("plot(1:10); vignette()");
            sitting.await("the list of vignettes is open", () -> shows(sitting, "Vignettes in package"));
            sitting.submit("contributors()");
            sitting.await("the list of contributors is open", () -> shows(sitting, "R is a project which"));
        });
    }

    /// coder/code-server 6275
    @Test
    void two_users_open_files_from_the_terminals_of_vs_code() throws Exception {
        String second = enroll("second", Editor.VSCODE);
        server.visit(second, Editor.VSCODE, "", staying -> {
            server.visit(enroll("first", Editor.VSCODE), Editor.VSCODE, "", leaving -> openFromTerminal(leaving));
            openFromTerminal(staying);
        });
    }

    /// StatCan/aaw 1758
    @Test
    void vs_code_keeps_settings_and_extensions() throws Exception {
        String user = enroll("keeps", Editor.VSCODE);
        server.visit(user, Editor.VSCODE, "", sitting -> {
            sitting.shell("echo '{\"window.title\": \"My own title\"}' >~/.local/share/code-server/User/settings.json");
            sitting.shell(
                    "mkdir extension; echo '{\"name\": \"hello\", \"publisher\": \"course\", \"version\": \"1.0.0\","
                            + " \"engines\": {\"vscode\": \"^1.60.0\"}}' >extension/package.json");
            assertThat(sitting.shell("python3 -m zipfile -c a.vsix extension; code-server --install-extension a.vsix"))
                    .contains("successfully installed");
        });
        server.visit(user, Editor.VSCODE, "", sitting -> {
            assertThat(sitting.shell("code-server --list-extensions")).contains("course.hello");
            assertThat(sitting.page.title()).contains("My own title");
        });
    }

    private static void openFromTerminal(Sitting sitting) throws Exception {
        sitting.shell("echo 'text of " + sitting.id + "' >~/mine.txt; code-server -r ~/mine.txt");
        sitting.page.locator(".editor-instance").getByText(sitting.id).waitFor();
    }

    private static boolean shows(Sitting sitting, String text) {
        return sitting.page.context().pages().stream()
                .map(Page::frames)
                .flatMap(List::stream)
                .anyMatch(frame -> frame.getByText(text).count() > 0);
    }

    private static String enroll(String prefix, Editor editor) throws Exception {
        assumeTrue(editors().contains(editor));
        String user = prefix + "." + editor.name().toLowerCase(Locale.ROOT);
        server.enroll(List.of(user));
        return user;
    }

    /// Sends a request to Jupyter's API for files, and returns the status and the body.
    private static String contents(Sitting sitting, String method, String path, @Nullable String body) {
        String script = "([url, method, body]) => fetch(url, {method, body})"
                + ".then(async response => response.status + ' ' + await response.text())";
        return String.valueOf(sitting.page.evaluate(
                script, Arrays.asList("/s/" + sitting.id + "/api/contents/" + path, method, body)));
    }
}
