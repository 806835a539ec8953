package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.carrel.launch.WorkspaceScript;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the scripts around RStudio's R with a plain R, which saves and restores with the same calls as RStudio.
@Needs(Needs.Thing.R)
@Timeout(120)
class RStudioScriptsTest {
    private static final String SAVED = "sessions/active/session-1/suspended-session-data";
    private static final String SAVE = "save.image('" + SAVED + "/environment', compress = FALSE)";
    private static final String RESTORE = "try(base:::load('" + SAVED + "/environment'))";
    private static final String INITIALIZE = "for (hook in getHook('rstudio.sessionInit')) hook(FALSE)";

    @TempDir
    Path home;

    private Path temporary;
    private Path saved;

    @BeforeEach
    void install() throws IOException {
        temporary = Files.createDirectories(home.resolve("tmp/rstudio"));
        saved = Files.createDirectories(home.resolve(SAVED));
        for (String script : List.of("rsession.sh", "resume.sh", "swap.sh", "hooks.R")) install("rstudio", script);
        install("editor", "safe.sh");
        install("editor", "accounts.sh");
        Files.writeString(home.resolve(WorkspaceScript.NAME), WorkspaceScript.TEXT);
        Files.copy(home.resolve("rsession.sh"), temporary.resolve("rsession"));
        Files.writeString(
                temporary.resolve("environment"),
                "export HOME=%1$s RSTUDIO_DATA_HOME=%1$s CARREL_RSTUDIO_TMP=%2$s CARREL_RSESSION=Rscript\n"
                        .concat("export CARREL_SAFE_REPORT=%1$s/safe-start\n")
                        .formatted(home, temporary));
        Files.writeString(
                Files.createDirectory(saved.resolveSibling("properites")).resolve("running"), "0");
        Files.writeString(saved.resolve("rversion"), "4.2.2");
    }

    private void install(String folder, String script) throws IOException {
        for (var file : BundledFiles.read("/session/kind/" + folder + "/", List.of(script))
                .entrySet()) Files.writeString(home.resolve(file.getKey()), file.getValue());
    }

    @Test
    void a_profile_that_quits_leads_to_a_safe_start_and_each_kind_of_start_keeps_its_own_objects() throws Exception {
        session("x <- 7", SAVE);
        // RStudio deletes the saved state whenever R quits.
        Files.writeString(
                home.resolve(".Rprofile"),
                "invisible(reg.finalizer(globalenv(), function(e) unlink('" + SAVED + "', TRUE), TRUE)); q('no')\n");
        Files.delete(temporary.resolve("r.pid"));
        assertKilled(startR());

        String saveOther = "x <- 8; dir.create('" + SAVED + "'); " + SAVE;
        assertThat(output(startR(INITIALIZE, "cat(dir.exists('" + SAVED + "'))", saveOther)))
                .contains("This is a safe start")
                .endsWith("FALSE");
        assertThat(home.resolve("safe-start")).content().endsWith("/.Rprofile");

        Files.delete(home.resolve(".Rprofile"));
        Files.delete(temporary.resolve("safe"));
        assertThat(session(RESTORE, INITIALIZE, "cat(x)"))
                .contains("workspaces/safe/")
                .endsWith("7");
    }

    @Test
    void an_r_that_dies_before_its_profiles_leads_to_a_safe_start() throws Exception {
        export("CARREL_STARTUP_FILES=.Renviron");
        Files.writeString(home.resolve("quit.R"), "q('no')\n");
        Files.writeString(home.resolve(".Renviron"), "R_TESTS=quit.R\n");
        assertThat(session("cat('started')")).doesNotContain("started");

        assertThat(output(startR(INITIALIZE))).contains("This is a safe start");
        assertThat(home.resolve("safe-start")).hasContent("~/.Renviron");
    }

    @Test
    void an_r_that_dies_while_the_accounts_change_is_restarted_normally() throws Exception {
        Files.writeString(home.resolve("quit.R"), "q('no')\n");
        Files.writeString(home.resolve(".Renviron"), "R_TESTS=quit.R\n");
        assertThat(session("cat('started')")).doesNotContain("started");
        Files.delete(home.resolve(".Renviron"));
        Files.writeString(temporary.resolve("accounts"), "a file that was replaced");

        assertThat(output(startR(INITIALIZE, "cat('started')"))).endsWith("started");
        assertThat(home.resolve("safe-start")).doesNotExist();
        assertThat(temporary.resolve("exits")).doesNotExist();
    }

    @Test
    void an_earlier_restart_does_not_count_against_the_safe_start() throws Exception {
        session();
        Files.writeString(home.resolve(".Rprofile"), "q('no')\n");
        assertKilled(startR());

        assertThat(output(startR(INITIALIZE))).contains("This is a safe start");
        assertThat(PerSessionRserver.keepsExiting(new LocalStateFiles(temporary)))
                .isFalse();
    }

    @Test
    void an_r_that_also_dies_in_a_safe_start_stops_the_server() throws Exception {
        Process server = start("sleep", "100");
        try {
            Files.writeString(temporary.resolve("server.pid"), Long.toString(server.pid()));
            export("R_PROFILE=" + Files.writeString(home.resolve("site.R"), "q('no')\n"));
            for (int attempt = 0; attempt < 3; attempt++) assertKilled(startR());
            assertThat(server.isAlive()).isTrue();

            assertThat(startR().waitFor()).isOne();
            assertThat(server.waitFor()).isNotZero();
            assertThat(temporary.resolve("keeps-dying")).exists();
        } finally {
            server.destroy();
        }
    }

    @Test
    void a_workspace_that_kills_r_is_loaded_only_once() throws Exception {
        session("thesis <- 'kept'", SAVE);
        assertThat(startDyingInLoad(SAVED + "/environment").waitFor()).isNotZero();

        assertThat(output(startR(INITIALIZE))).contains("This is a safe start", "did not restore");
        assertThat(home.resolve("safe-start")).content().contains("/unrestored-");
        Files.delete(temporary.resolve("safe"));
        assertThesisCanBeLoaded();
    }

    @Test
    void an_rdata_file_that_kills_r_is_named_and_skipped() throws Exception {
        session("x <- 1", "save.image()");
        assertThat(startDyingInLoad(home + "/.RData").waitFor()).isNotZero();

        assertThat(output(startR("cat(commandArgs())"))).contains("--r-restore-workspace 0");
        assertThat(home.resolve("safe-start")).content().endsWith("/.RData");
        assertThat(home.resolve(".RData")).isNotEmptyFile();
    }

    @Test
    void an_r_that_dies_after_its_start_is_restarted_normally() throws Exception {
        session("x <- 7", SAVE);
        startR(RESTORE, INITIALIZE, "tools::pskill(Sys.getpid(), 9)").waitFor();
        assertThat(output(startR(RESTORE, "cat(x)"))).isEqualTo("7");
    }

    @Test
    void quitting_a_safe_start_saves_its_objects_beside_the_users_rdata_file() throws Exception {
        Files.writeString(home.resolve(".RData"), "thesis");
        export("CARREL_SAFE_START=1");
        session("x <- 8", "q('yes')");

        assertThat(home.resolve(".RData")).hasContent("thesis");
        assertThat(session("load(Sys.glob('safe-start-*.RData'))", "cat(x)")).endsWith("8");
    }

    /// The kill stands for the end of a session whose R hangs while it loads the workspace's packages.
    @Test
    void a_safe_start_does_not_resume_the_state_that_stopped_the_previous_one() throws Exception {
        export("CARREL_SAFE_START=1");
        session("thesis <- 'kept'", "dir.create('" + SAVED + "')", SAVE);
        String hasState = "cat(dir.exists('" + SAVED + "'))";
        assertThat(session(hasState)).endsWith("TRUE");
        startR(RESTORE, "tools::pskill(Sys.getpid(), 9)").waitFor();

        assertThat(session(hasState)).endsWith("FALSE");
        assertThesisCanBeLoaded();
    }

    @Test
    void a_safe_r_has_the_apps_variables_the_sites_files_and_the_courses_library(@TempDir Path site) throws Exception {
        Files.writeString(site.resolve("profile"), "options(site = 'profile')\n");
        Files.writeString(site.resolve("environ"), "SITE=environ\n");
        Files.createDirectory(home.resolve("own-library"));
        export("CARREL_SAFE_START=1 CLASS=stats R_PROFILE=%1$s/profile R_ENVIRON=%1$s/environ".formatted(site));
        export("R_LIBS_USER=%s/own-library:%s".formatted(home, site));

        assertThat(session("cat(Sys.getenv(c('CLASS', 'SITE')), getOption('site'), .libPaths())"))
                .contains("stats environ profile", site.toString())
                .doesNotContain("own-library");
    }

    private void export(String variables) throws IOException {
        Files.writeString(temporary.resolve("environment"), "export " + variables + "\n", StandardOpenOption.APPEND);
    }

    /// R evaluates the argument `envir` only inside `load()`.
    private Process startDyingInLoad(String file) throws IOException {
        return startR("load('" + file + "', envir = tools::pskill(Sys.getpid(), 9))");
    }

    @Test
    void renv_may_ask_questions_only_after_rstudio_has_started() throws Exception {
        String print = "cat(getOption('renv.prompt.enabled', TRUE))";
        assertThat(session(print, INITIALIZE, print)).isEqualTo("FALSETRUE");
    }

    @Test
    void saved_objects_survive_a_crash_until_the_user_has_removed_all_of_them() throws Exception {
        session("thesis <- 'kept'; scratch <- 1", SAVE);
        session(RESTORE, INITIALIZE, "rm(scratch)");
        assertThat(session(RESTORE, INITIALIZE, "cat(thesis)", "rm(thesis, scratch)"))
                .isEqualTo("kept");
        assertThat(saved).isDirectoryNotContaining("glob:**/environment*");
    }

    @Test
    void a_workspace_that_r_cannot_load_is_not_overwritten() throws Exception {
        session("thesis <- 'kept'; large <- raw(8e7)", SAVE);
        assertThat(session("mem.maxVSize(70)", RESTORE, "cat(exists('thesis'))", SAVE))
                .endsWith("FALSE");
        assertThesisCanBeLoaded();
    }

    @Test
    void a_workspace_that_safe_mode_skips_is_not_overwritten() throws Exception {
        session("thesis <- 'kept'", SAVE);
        Files.writeString(home.resolve("save.R"), SAVE);
        output(start("sh", temporary + "/rsession", "--default-packages=base", "save.R", "--r-restore-workspace", "0"));
        assertThesisCanBeLoaded();
    }

    @Test
    void an_attached_server_keeps_only_the_workspaces_that_r_did_not_restore() throws Exception {
        Path log = Files.createDirectory(home.resolve("log")).resolve("rsession-ada.log");
        Files.writeString(saved.resolve("environment"), "first");
        attachedSession("", log, "not loaded");
        attachedSession("LOGGED FROM: void reportDeferredDeserializationError()", log, "a larger one");
        attachedSession("", log, "skipped by Safe Mode");
        attachedSession("", log, "empty");
        attachedSession("", log, "empty");

        assertThat(home.resolve("replaced-workspaces").toFile().listFiles())
                .extracting(file -> Files.readString(file.toPath()))
                .containsExactlyInAnyOrder("not loaded", "skipped by Safe Mode");
    }

    private void attachedSession(String logged, Path log, String objects) throws Exception {
        output(start("sh", WorkspaceScript.NAME, "protect", home.toString()));
        Files.writeString(log, logged + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        Files.delete(saved.resolve("environment"));
        Files.writeString(saved.resolve("environment"), objects);
        assertThat(report()).contains("was saved");
    }

    private void assertThesisCanBeLoaded() throws Exception {
        String advice = session(RESTORE, INITIALIZE);
        assertThat(advice).contains("did not restore");
        assertThat(session(advice.replaceAll("(?s).*(load\\(.*\\)).*", "$1"), "cat(thesis)"))
                .endsWith("kept");
    }

    @Test
    void startup_code_can_load_its_own_files() throws Exception {
        assertThat(session("x <- 1; save(x, file = 'own'); rm(x)", "local({ load('own'); cat(ls()) })", "cat(ls())"))
                .isEqualTo("x");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4096})
    void a_truncated_save_is_reported_and_keeps_the_previous_workspace(int writtenBytes) throws Exception {
        session("thesis <- 'kept'", SAVE);
        assertThat(report()).contains("was saved");
        session(RESTORE, "more <- numeric(600)", "cat('4.2.2', file = '" + SAVED + "/rversion')", SAVE);
        Path file = saved.resolve("environment");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), writtenBytes));

        assertThat(report()).contains("was not saved");
        assertThat(session(RESTORE, "cat(thesis)", SAVE)).isEqualTo("kept");
        assertThat(report()).contains("was saved");
        assertThat(saved.resolve("environment-previous")).doesNotExist();
    }

    @Test
    void variables_from_renviron_are_not_restored() throws Exception {
        Files.writeString(home.resolve(".Renviron"), "API_KEY=old\n");
        session();
        Files.writeString(saved.resolve("environment_vars"), "API_KEY=\"old\"\nMINE=\"1\"\n");
        Files.delete(home.resolve(".Renviron"));
        session();
        assertThat(saved.resolve("environment_vars")).hasContent("MINE=\"1\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{ }", "{\n\"panes\": {\"a\": \"%s\"}}", "{\"run_rprofile_on_resume\": false}"})
    void the_machines_preferences_still_apply(String preferences) throws Exception {
        Files.writeString(
                Files.createDirectories(home.resolve("etc/rstudio")).resolve("rstudio-prefs.json"), preferences);
        Files.writeString(
                temporary.resolve("environment"), "export XDG_CONFIG_DIRS=/missing:etc\n", StandardOpenOption.APPEND);
        assertThat(session("cat(Sys.getenv('XDG_CONFIG_DIRS'))")).isEqualTo("/missing:etc");

        ObjectMapper json = new ObjectMapper();
        ObjectNode expected = json.createObjectNode().put("run_rprofile_on_resume", true);
        expected.setAll((ObjectNode) json.readTree(preferences));
        assertThat(json.readTree(Files.readString(temporary.resolve("defaults/rstudio/rstudio-prefs.json"))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"524288, 524288", "0, unlimited"})
    void r_gets_the_memory_limit_that_the_gauge_shows(String kibibytes, String expected) throws Exception {
        Files.writeString(home.resolve("memory-limit-kib"), kibibytes);
        assertThat(session("system('ulimit -m')")).isEqualTo(expected + "\n");
    }

    @Test
    void no_second_r_starts_while_the_first_is_being_prepared() throws Exception {
        Files.writeString(home.resolve("resume.sh"), "mkdir preparing 2>/dev/null && cat");
        Process first = startR("cat('started')");
        try (var _ = first.getOutputStream()) {
            Await.until("the first R is being prepared", () -> Files.exists(home.resolve("preparing")));
            assertThat(output(startR("cat('started')"))).isEmpty();
        }
        assertThat(output(first)).isEqualTo("started");
    }

    private String session(String... commands) throws Exception {
        Files.deleteIfExists(temporary.resolve("r.pid"));
        return output(startR(commands));
    }

    private Process startR(String... commands) throws IOException {
        Files.write(home.resolve("commands.R"), List.of(commands));
        return start("sh", temporary + "/rsession", "--default-packages=base", "commands.R");
    }

    private String report() throws Exception {
        return output(start("sh", WorkspaceScript.NAME, "report", home.toString()));
    }

    private Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .start();
    }

    private static void assertKilled(Process r) throws InterruptedException {
        assertThat(r.waitFor()).isEqualTo(128 + 9);
    }

    private static String output(Process process) throws Exception {
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
        return text;
    }
}
