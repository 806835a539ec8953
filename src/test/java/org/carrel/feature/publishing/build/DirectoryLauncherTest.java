package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.catalog.FrameworkLauncher;
import org.carrel.config.detection.DirectoryManifest;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrameworkHints;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectoryLauncherTest {
    @TempDir
    Path opt;

    @TempDir
    Path directory;

    @Test
    void the_advice_for_a_shared_app_does_not_use_or_reveal_its_copy() throws Exception {
        python("3.12.1", "pip");
        directory = Files.createDirectories(directory.resolve("revisions/trees/" + "a".repeat(64)));
        Files.writeString(directory.resolve("app.py"), "import dash");
        assertThat(prepare(app()))
                .asString()
                .contains("pip install dash", "PATH: \"/opt/venvs/python-3.12.1/bin:")
                .doesNotContain("revisions/trees");
    }

    @Test
    void the_python_that_has_the_framework_and_the_imports_is_chosen() throws Exception {
        python("3.13.1", "pandas");
        python("3.12.1", "streamlit");
        python("3.11.1", "streamlit", "pandas");
        Files.writeString(directory.resolve("app.py"), "import streamlit\nimport pandas\n");
        assertThat(ready(app()).environment().get("PATH")).startsWith(opt + "/python/3.11.1/bin:");
        assertThat(ready(app()).command()).startsWith("python3", "/session/serve.py", "streamlit");
        Files.writeString(directory.resolve("pyproject.toml"), "requires-python = \">=3.12\"\n");
        assertThat(ready(app()).environment().get("PATH")).startsWith(opt + "/python/3.12.1/bin:");
    }

    @ParameterizedTest
    @CsvSource({"3.10.0, 3.11.17", "3.11.2, 3.11.17", "3.12.0, 3.12.1"})
    void a_published_app_prefers_a_matching_minor_version_over_installed_packages(String madeWith, String chosen)
            throws Exception {
        python("3.11.2");
        python("3.11.17", "Werkzeug");
        python("3.12.1");
        ClientManifest manifest =
                ClientManifest.read("{\"metadata\": {\"appmode\": \"python-api\", \"entrypoint\": \"app\"}}"
                        .getBytes(StandardCharsets.UTF_8));
        var preference = PythonPreference.of(Tool.PYTHON, manifest, new BundleFiles(directory));
        assertThat(new MachineTools(List.of(), opt)
                        .choose(Tool.PYTHON, VersionRequirement.of(madeWith, ""), preference)
                        .version())
                .hasToString(chosen);
    }

    @Test
    void the_apps_virtual_environment_is_used_but_not_run_by_carrel() throws Exception {
        Files.writeString(directory.resolve("app.py"), "import dash");
        program(directory.resolve(".venv"), "touch " + opt + "/ran");
        assertThat(ready(app()).environment().get("PATH")).startsWith(directory + "/.venv/bin:");
        assertThat(opt.resolve("ran")).doesNotExist();
    }

    @Test
    void a_notebooks_code_stays_hidden_if_the_settings_choose_the_main_file() throws Exception {
        Files.writeString(directory.resolve("report.ipynb"), "{}");
        Files.writeString(directory.resolve("manifest.json"), """
                {"metadata": {"appmode": "jupyter-static"}, "jupyter": {"hide_all_input": true}}""");
        byte[] manifest = DirectoryManifest.of(directory, Optional.empty(), Optional.of("report.ipynb"));
        assertThat(ClientManifest.read(manifest).hiddenInput()).isEqualTo(HiddenInput.ALL);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "kernelspec": {"name": "laptop", "language": "R"}                      | true
            "kernelspec": {"name": "ir"}                                          | true
            "language_info": {"name": "R"}                                        | true
            "language_info": {"name": "R"}, "kernelspec": {"language": "python"}   | false
            invalid                                                               | false
            """)
    void a_notebook_needs_r_if_that_is_its_language(String metadata, boolean needsR) throws Exception {
        Files.writeString(
                directory.resolve("a.ipynb"), "{\"cells\": [{\"metadata\": {}}], \"metadata\": {" + metadata + "}}");
        byte[] manifest = DirectoryManifest.of(directory, Optional.empty(), Optional.empty());
        assertThat(ClientManifest.read(manifest, new BundleFiles(directory))
                        .tools()
                        .containsKey(Tool.R))
                .isEqualTo(needsR);
    }

    @Test
    void each_refusal_names_the_setting_that_resolves_it() throws Exception {
        python("3.12.1", "dash");
        for (String file : List.of("a.py", "b.py")) Files.writeString(directory.resolve(file), "import dash");
        assertThat(prepare(app())).asString().contains("a.py or b.py. Choose one with the setting `entrypoint`");
        App chosen = app().with(new FrameworkHints(Optional.empty(), Optional.of("b.py")).addedTo(Map.of()));
        assertThat(ready(chosen).environment()).containsEntry("CARREL_ENTRY", "b");
        assertThat(prepare(chosen.withLaunching(chosen.launching().withSeats(2))))
                .asString()
                .contains("`seats`");
    }

    @Test
    void missing_r_packages_are_named_unless_the_app_may_have_its_own_library() throws Exception {
        Files.writeString(directory.resolve("app.R"), "library(shiny)\nlibrary(stats)\nlibrary(DT)\n");
        Files.writeString(directory.resolve("global.R"), "library(unused)\n");
        DirectoryLauncher launcher = new DirectoryLauncher(new MachineTools(List.of(), opt));
        assertThat(launcher.missingPackages(app(), directory))
                .flatMap(it -> it.names())
                .containsExactly("DT");
        assertThat(launcher.missingPackages(app().with(Map.of("R_LIBS", "/srv/r")), directory))
                .isEmpty();
        Files.createDirectory(directory.resolve("renv"));
        assertThat(launcher.missingPackages(app(), directory)).isEmpty();
    }

    @Test
    void python_itself_reports_which_modules_are_missing() throws Exception {
        Files.writeString(directory.resolve("app.py"), "import json\nimport carrel_absent\nimport flask\n");
        assertThat(new DirectoryLauncher().missingPackages(app(), directory))
                .flatMap(it -> it.names())
                .contains("carrel_absent")
                .doesNotContain("json");
    }

    private void python(String version, String... packages) throws IOException {
        Path prefix = opt.resolve("python/" + version);
        program(prefix, "echo " + version + "; echo " + prefix);
        for (String name : packages) Files.createDirectory(prefix.resolve(name + "-1.dist-info"));
    }

    private static void program(Path prefix, String code) throws IOException {
        Path file = Files.createDirectories(prefix.resolve("bin")).resolve("python3");
        assertThat(Files.writeString(file, "#!/bin/sh\n" + code + "\n").toFile().setExecutable(true))
                .isTrue();
    }

    private App app() {
        return new App(
                new AppId("a"),
                new KindId("web"),
                "A",
                "",
                Optional.of(directory.toString()),
                List.of(),
                Map.of(),
                new Resources(50, 1 << 30),
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
    }

    private FrameworkLauncher.Result prepare(App app) {
        return new DirectoryLauncher(new MachineTools(List.of(), opt)).prepare(app, directory, Path.of("/session"));
    }

    private FrameworkLauncher.Ready ready(App app) {
        return (FrameworkLauncher.Ready) prepare(app);
    }
}
