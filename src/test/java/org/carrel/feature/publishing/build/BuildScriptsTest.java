package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the build scripts and the installation commands that Carrel suggests, using real R and Python.
class BuildScriptsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @Needs(Needs.Thing.PYTHON)
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            project.dependencies = ['a>=1', 'b[c]']                                  | a>=1 b[c]
            tool.poetry.dependencies = {python = '^3.9', a = '^0.2.1', b = '*'}      | a>=0.2.1,==0.2.* b
            tool.poetry.dependencies = {a = {version = '~1.2', extras = ['x']}, b = '2'} | a[x]>=1.2,==1.2.* b==2
            project.dependencies = ['A_b'];tool.uv.sources.a-b.path = '..'           | Error: pip cannot install a-b
            tool.ruff.line-length = 100                                              | pyproject.toml lists no
            [project                                                                 | Error: pyproject.toml is not valid
            """)
    void pyproject_is_read(String toml, String expected) throws Exception {
        Files.writeString(directory.resolve("pyproject.toml"), toml.replace(';', '\n'));
        assertThat(run("python3 \"$CARREL_SCRIPTS/read_pyproject.py\" && xargs <result/requirements.txt"))
                .startsWith(expected);
    }

    @ParameterizedTest
    @Needs(Needs.Thing.JUPYTER)
    @CsvSource(delimiter = '|', textBlock = """
            "hide_all_input": false, "hide_tagged_input": null | tagged_code outcome other_code
            "hide_all_input": false, "hide_tagged_input": true | outcome other_code
            "hide_all_input": true, "hide_tagged_input": true  | outcome
            """)
    void a_notebook_shows_only_the_code_that_its_publisher_did_not_hide(String flags, String shown) throws Exception {
        Files.writeString(directory.resolve("report.ipynb"), """
                {"nbformat": 4, "nbformat_minor": 4, "metadata": {}, "cells": [
                  {"cell_type": "code", "execution_count": null, "outputs": [], "metadata": {"tags": ["hide_input"]},
                   "source": "print(tagged_code := 'out' + 'come')"},
                  {"cell_type": "code", "execution_count": null, "outputs": [], "metadata": {},
                   "source": "other_code = 17"}]}
                """);
        String manifest = "{\"metadata\": {\"appmode\": \"jupyter-static\"}, \"jupyter\": {" + flags + "}}";
        BuildStep step = BuildStep.render(
                ClientManifest.read(manifest.getBytes(StandardCharsets.UTF_8)),
                ArchiveStore.digest(""),
                "report.ipynb",
                List.of());
        String variables =
                step.environment().entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
        String log = run(variables + " HOME=$PWD sh \"$CARREL_SCRIPTS/render.sh\" notebook");
        assertThat(run("grep -rhoE 'tagged_code|outcome|other_code' result | xargs"))
                .as(log)
                .isEqualTo(shown + "\n");
    }

    @Test
    @Needs(Needs.Thing.PYTHON)
    void a_relocated_python_builds_with_its_own_library() throws Exception {
        // There is nothing to install, so pip only has to exist.
        assertThat(run("""
                mkdir -p relocated/bin relocated/lib tools
                cp /usr/bin/python3 relocated/bin/
                cp -rs "$(python3 -c 'import sysconfig; print(sysconfig.get_path("stdlib"))')" relocated/lib/
                ln -s "$PWD/relocated/bin/python3" tools/
                touch pip.py
                PYTHONPATH=. CARREL_REQUIREMENTS= tools/python3 "$CARREL_SCRIPTS/install.py"
                environment/bin/python -c 'import sys; print(sys.base_prefix)'
                """)).isEqualTo(directory.toRealPath().resolve("relocated") + "\n");
    }

    @Test
    @Needs(Needs.Thing.R)
    void searches_bioconductor_on_the_mirror_configured_in_r() throws Exception {
        Path repository = Files.createDirectories(directory.resolve("packages/3.16/data/annotation/src/contrib"));
        Files.writeString(repository.resolve("PACKAGES"), "Package: GO.db\nVersion: 3.16.0\n");
        Files.writeString(directory.resolve(".Rprofile"), "options(BioC_mirror = 'file://" + directory + "')\n");
        assertThat(run("CARREL_REPOSITORIES=Bioconductor-3.16 Rscript \"$CARREL_SCRIPTS/look.R\" && cat result/OFFERS"))
                .contains(repository + "/GO.db_3.16.0.tar.gz");
    }

    @Test
    @LongScenario("published-packages")
    void the_advice_for_a_missing_python_package_works() throws Exception {
        try (var wheel = new ZipOutputStream(Files.newOutputStream(directory.resolve("tides-1-py3-none-any.whl")))) {
            for (var file : Map.of(
                            "tides.py",
                            "print('high tide')",
                            "tides-1.dist-info/METADATA",
                            "Metadata-Version: 2.1\nName: tides\nVersion: 1",
                            "tides-1.dist-info/WHEEL",
                            "Wheel-Version: 1.0\nRoot-Is-Purelib: true",
                            "tides-1.dist-info/RECORD",
                            "")
                    .entrySet()) {
                wheel.putNextEntry(new ZipEntry(file.getKey()));
                wheel.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        assertThat(run("export PIP_NO_INDEX=1 PIP_FIND_LINKS=$PWD; " + advice(Tool.PYTHON, "tides")
                        + " && .venv/bin/python3 -m tides"))
                .endsWith("high tide\n");
    }

    @Test
    @LongScenario("published-packages")
    void the_advice_for_a_missing_r_package_works() throws Exception {
        run("""
                mkdir -p tides src/contrib library
                printf 'Package: tides\\nVersion: 1.0\\n' | tee src/contrib/PACKAGES >tides/DESCRIPTION
                tar czf src/contrib/tides_1.0.tar.gz tides
                echo "options(repos = 'file://$PWD')" >.Rprofile
                """);
        assertThat(run("R_LIBS=$PWD/library " + advice(Tool.R, "tides"))).contains("DONE (tides)");
        assertThat(run(advice(Tool.R, "limma") + " --simulate && echo accepted"))
                .contains("r-bioc-limma")
                .endsWith("accepted\n");
    }

    private String advice(Tool tool, String name) throws Exception {
        InstalledTool installed = MachineTools.ofThisMachine().choose(tool, VersionRequirement.ANY);
        Path app = Files.createDirectories(directory.resolve("Ada's app"));
        return InstallAdvice.ofThisMachine().command(installed, List.of(name), new BundleFiles(app));
    }

    private String run(String command) throws IOException {
        Files.createDirectories(directory.resolve("result"));
        ProcessBuilder shell = new ProcessBuilder("timeout", "300", "sh", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        shell.environment().clear();
        shell.environment()
                .putAll(Map.of(
                        "PATH",
                        "/usr/bin:/bin",
                        "TMPDIR",
                        directory.toString(),
                        "CARREL_SCRIPTS",
                        Path.of("src/main/resources/feature/publishing/build")
                                .toAbsolutePath()
                                .toString()));
        return new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
