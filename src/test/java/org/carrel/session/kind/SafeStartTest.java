package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.SafeStartReport;
import org.carrel.domain.machine.Endpoint;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.support.AccountFiles;
import org.carrel.support.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs a shell script in place of an editor.
@Timeout(60)
class SafeStartTest {
    @TempDir
    Path base;

    private Path home;
    private List<String> wrapper = List.of();

    @BeforeEach
    void createHome() throws IOException {
        home = Files.createDirectories(base.resolve("home/.jupyter")).getParent();
    }

    @Test
    void an_editor_that_fails_at_its_start_runs_again_and_the_newest_settings_file_is_named() throws Exception {
        Files.setLastModifiedTime(Files.createFile(home.resolve(".jupyter/jupyter_config.py")), FileTime.fromMillis(0));
        Files.createFile(home.resolve(".jupyter/jupyter_notebook_config.json"));
        String editor = "echo run; test ! -e ${JUPYTER_CONFIG_DIR:-.jupyter}/jupyter_notebook_config.json";

        assertThat(run(editor, false, Map.of())).containsExactly("run", "run", "status 0");
        assertThat(reported()).contains("~/.jupyter/jupyter_notebook_config.json");
    }

    /// Unmounting the session's file has the same effect as `useradd` on the machine (`PasswdOverlay`).
    @Test
    @Needs(Needs.Thing.ROOT)
    void an_editor_that_fails_while_the_accounts_change_runs_again_with_its_settings() throws Exception {
        String mount = "cp /etc/passwd ../new && mv ../new ../.passwd && mount --bind ../.passwd /etc/passwd";
        wrapper = List.of("unshare", "--mount", "sh", "-c", mount + " && exec \"$@\"", "sh");
        String editor = """
                echo run
                [ ! -e changed ] || exec test /etc/passwd -ef ../.passwd
                touch changed && umount /etc/passwd
                (sleep 0.3 && %s) &
                exit 1
                """.formatted(mount);
        try (var _ = AccountFiles.lock()) {
            assertThat(run(editor, false, Map.of())).containsExactly("run", "run", "status 0");
        }
        assertThat(reported()).isEmpty();
    }

    @Test
    void an_editor_that_always_fails_runs_twice() throws Exception {
        assertThat(run("echo run; exit 3", false, Map.of())).containsExactly("run", "run", "status 3");
        assertThat(reported()).contains("");
    }

    @Test
    void an_editor_that_has_made_its_own_safe_start_does_not_run_again() throws Exception {
        assertThat(run("echo run; touch $CARREL_SAFE_REPORT; exit 1", false, Map.of()))
                .containsExactly("run", "status 1");
    }

    /// The cases are a normal exit, a failure after the start, a kill, and a stop during the start.
    @ParameterizedTest
    @ValueSource(strings = {"exit 0", ": >../socket; exit 1", "exit 137", "kill $PPID; exit 1"})
    void other_exits_end_the_session(String exit) throws Exception {
        assertThat(run("echo run; " + exit, false, Map.of())).containsOnlyOnce("run");
        assertThat(reported()).isEmpty();
    }

    @Test
    void a_safe_start_keeps_what_the_administrator_has_set() throws Exception {
        Map<String, String> variables =
                Map.of("R_LIBS_USER", "~/R/%v:/site", "R_PROFILE_USER", "/etc/class.R", "IPYTHONDIR", home + "/own");
        assertThat(run("printenv R_LIBS_USER R_PROFILE_USER IPYTHONDIR", true, variables))
                .containsExactly(safe() + "/R:/site", "/etc/class.R", safe() + "/ipython", "status 0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"R_LIBS_USER", "PYTHONUSERBASE", "XDG_DATA_HOME", "XDG_CONFIG_HOME", "JUPYTER_CONFIG_DIR"})
    void what_a_safe_start_saves_stays_in_the_home_and_the_next_one_does_not_load_it(String name) throws Exception {
        String editor = "mkdir -p $%1$s && cd $%1$s && test ! -e saved && touch saved && pwd".formatted(name);
        Path saved = Path.of(run(editor, true, Map.of()).getFirst(), "saved");
        Files.delete(base.resolve("tmp/safe"));

        assertThat(run(editor, true, Map.of())).endsWith("status 0");
        assertThat(saved).exists().startsWith(home.resolve(".safe-starts"));
    }

    @Test
    void a_safe_start_has_the_apps_directories_and_packages() throws Exception {
        install("packages", "packages.sh");
        Map<String, String> variables = Map.of(
                "XDG_CONFIG_HOME", "/config",
                "XDG_DATA_HOME", "/data",
                "PYTHONUSERBASE", "/python",
                "CARREL_R_ENVIRONMENT", "/course",
                "CARREL_PYTHON_ENVIRONMENT", "/course");
        String names = "RSTUDIO_CONFIG_HOME JUPYTER_DATA_DIR PYTHONUSERBASE R_LIBS_USER JUPYTER_PATH";
        assertThat(run("sh ../packages.sh app-only printenv " + names, true, variables))
                .containsExactly(
                        "/config/rstudio",
                        "/data/jupyter",
                        "/python",
                        safe() + "/R:/course/r-%v",
                        "/course/library/_python/wheel-data/share/jupyter",
                        "status 0");
    }

    @Test
    void the_shell_that_vs_code_asks_for_its_variables_reads_the_machines_profile() throws Exception {
        assertThat(run("$SHELL -i -l -c 'echo ${PATH%%:*}'", true, Map.of("CARREL_PATH", "/course")))
                .endsWith("/course", "status 0");
    }

    @Test
    void a_safe_start_does_not_need_a_writable_home() throws Exception {
        Files.createFile(home.resolve(".safe-starts"));
        assertThat(run("cd $R_LIBS_USER && pwd", true, Map.of())).containsExactly(base + "/tmp/safe/R", "status 0");
    }

    @Test
    void vs_code_keeps_unsaved_text_where_a_normal_start_finds_it() throws Exception {
        install("vscode", "start-code-server.sh");
        Files.writeString(base.resolve("editor"), "echo text >$XDG_DATA_HOME/code-server/User/Backups/untitled\n");
        String editor = "sh %1$s/start-code-server.sh %1$s/socket sh %1$s/editor".formatted(base);
        Files.createFile(base.resolve("code-server.yaml"));

        assertThat(run(editor, true, Map.of())).containsExactly("status 0");
        assertThat(home.resolve(".local/share/code-server/User/Backups/untitled"))
                .hasContent("text");
    }

    @Test
    void terminals_skip_the_users_shell_files() throws Exception {
        for (String file : List.of(".bash_profile", ".bashrc")) Files.writeString(home.resolve(file), "exit 1\n");
        assertThat(run("$SHELL -l -i -c 'echo opened'", true, Map.of())).endsWith("opened", "status 0");
    }

    /// Returns the standard output and the exit status.
    private List<String> run(String editor, boolean isRequested, Map<String, String> variables) throws Exception {
        var site = new KindDriver.Site(
                KindContract.ID, base.toString(), new Endpoint.Unix(base + "/socket"), "/", KindContract.SECRET);
        Plan script = ScriptSession.plan(List.of("/bin/sh", "-c", editor));
        Plan plan = SafeStart.wrap(script, site, new JupyterDriver().startupFiles(), isRequested);
        for (var file : plan.files().entrySet()) Files.writeString(base.resolve(file.getKey()), file.getValue());
        // An interactive shell must not take over the terminal of whoever runs the tests.
        ProcessBuilder builder = new ProcessBuilder("setsid", "--wait")
                .directory(home.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.command().addAll(wrapper);
        builder.command().addAll(plan.argv());
        builder.environment().clear();
        builder.environment().putAll(Map.of("HOME", home.toString(), "PATH", "/usr/bin:/bin"));
        builder.environment().putAll(plan.environment());
        builder.environment().putAll(variables);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return (output + "status " + process.waitFor()).lines().toList();
    }

    private void install(String folder, String script) throws IOException {
        for (var file : BundledFiles.read("/session/kind/" + folder + "/", List.of(script))
                .entrySet()) Files.writeString(base.resolve(file.getKey()), file.getValue());
    }

    private Path safe() throws IOException {
        return Files.readSymbolicLink(base.resolve("tmp/safe"));
    }

    private Optional<String> reported() throws IOException {
        return SafeStart.reported(new LocalStateFiles(base)).map(SafeStartReport::file);
    }
}
