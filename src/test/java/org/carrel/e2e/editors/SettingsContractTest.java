package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that each editor follows its own settings files, and knows the session's memory limit.
@Needs({Needs.Thing.ROOT, Needs.Thing.CHROMIUM})
@LongScenario("editor-settings")
class SettingsContractTest {
    private static final String LIMIT = "memory-limit: 1G\n";

    private static ClassServer server;

    static List<Editor> jupyters() {
        return Editor.selectedOf(Editor.JUPYTERLAB, Editor.NOTEBOOK);
    }

    static List<Editor> rstudio() {
        return Editor.selectedOf(Editor.RSTUDIO);
    }

    static List<Editor> vsCode() {
        return Editor.selectedOf(Editor.VSCODE);
    }

    @BeforeAll
    static void setUp() throws Exception {
        server = new ClassServer();
        server.setUp();
        server.enroll(
                Editor.selected().stream().map(SettingsContractTest::userOf).toList());
    }

    @AfterAll
    static void close() throws Exception {
        server.close();
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("jupyters")
    void jupyter_follows_its_files_and_refuses_a_file_that_does_not_fit(Editor editor) throws Exception {
        String name = editor == Editor.NOTEBOOK ? "jupyter_notebook_config" : "jupyter_server_config";
        append("/etc/jupyter", name + ".py", """
                c.ContentsManager.allow_hidden = True
                c.MappingKernelManager.cull_idle_timeout = 7200
                c.MappingKernelManager.default_kernel_name = "ir"
                """);
        append("/etc/course", name + ".py", "import os; os.environ['FROM_COURSE'] = 'yes'\n");
        server.configure(editor, LIMIT + "env: {JUPYTER_CONFIG_PATH: /etc/course}\n");
        String own = "import os; os.environ[\"FROM_USER\"] = \"yes\"; s = c."
                + (editor == Editor.NOTEBOOK ? "NotebookApp" : "ServerApp")
                + "; s.port = 9999; s.base_url = \"/old/\"; s.certfile = \"/missing.pem\"";
        try (Sitting sitting = open(editor)) {
            sitting.shell("mkdir -p ~/.jupyter; echo '" + own + "' >~/.jupyter/" + name + ".py");
            sitting.shell("echo rainfall >~/.gitignore; yes 2026-01-01,Zurich,12.5 | head -c 300000000 >~/big.csv");
            // One emoji makes every character take four bytes, and JSON triples the size of Cyrillic text.
            sitting.shell("{ head -c 125000000 ~/big.csv; printf '\\360\\237\\230\\200'; } >~/emoji.csv");
            sitting.shell("yes $(printf '\\320\\226%.0s' $(seq 40)) | head -n 1200000 >~/cyrillic.csv");
            server.stop(sitting.id);
        }
        try (Sitting sitting = open(editor)) {
            String api = "/s/" + sitting.id + "/api/";
            assertThat(fetch(sitting, api + "contents/.gitignore")).contains("rainfall");
            assertThat(fetch(sitting, api + "kernelspecs")).contains("\"default\": \"ir\"");
            for (String file : List.of("big", "emoji", "cyrillic"))
                assertThat(fetch(sitting, api + "contents/" + file + ".csv?type=file&format=text&content=1&hash=1"))
                        .contains("too large to open", "limit of 1024 MiB");
            assertThat(sitting.shell("rm ~/*.csv; echo $FROM_COURSE $FROM_USER"))
                    .isEqualTo("yes yes");
            server.stop(sitting.id);
        }
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("rstudio")
    void rstudio_follows_its_files_and_its_gauge_shows_the_limit(Editor editor) throws Exception {
        append("/etc/rstudio", "rserver.conf", "rsession-ld-library-path=/opt/site/lib\n");
        append("/etc/rstudio", "rsession.conf", "session-default-working-dir=/usr/share\n");
        append("/etc/rstudio", "rstudio-prefs.json", "{\"num_spaces_for_tab\": 7}\n");
        server.configure(editor, LIMIT);
        try (Sitting sitting = open(editor)) {
            assertThat(sitting.evaluate("Sys.getenv('LD_LIBRARY_PATH')")).contains("/opt/site/lib");
            assertThat(sitting.evaluate("getwd()")).isEqualTo("/usr/share");
            assertThat(sitting.evaluate(".rs.readUiPref('num_spaces_for_tab')")).isEqualTo("7");
            sitting.submit(".rs.api.executeCommand('showMemoryUsageReport')");
            sitting.awaitText("1,024");
            server.stop(sitting.id);
        }
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("vsCode")
    void vs_code_follows_its_file_except_for_the_credentials(Editor editor) throws Exception {
        try (Sitting sitting = open(editor)) {
            sitting.shell("mkdir -p ~/.config/code-server; printf '%s\\n' 'app-name: Statistics' 'auth: password'"
                    + " 'cert: true' >~/.config/code-server/config.yaml");
            server.stop(sitting.id);
        }
        try (Sitting sitting = open(editor)) {
            assertThat(fetch(sitting, "manifest.json")).contains("Statistics");
            server.stop(sitting.id);
        }
    }

    private static String userOf(Editor editor) {
        return "settings." + editor.name().toLowerCase(Locale.ROOT);
    }

    private static Sitting open(Editor editor) throws Exception {
        return server.open(userOf(editor), editor, Origin.selected().getFirst(), "");
    }

    private static void append(String directory, String name, String text) throws Exception {
        Files.writeString(
                Files.createDirectories(server.machine.path(directory)).resolve(name),
                text,
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    private static String fetch(Sitting sitting, String url) {
        return String.valueOf(sitting.page.evaluate("url => fetch(url).then(response => response.text())", url));
    }
}
