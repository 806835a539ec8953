package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JupyterDriverTest extends KindContract {
    @Override
    KindDriver driver() {
        return new JupyterDriver();
    }

    @Override
    App app() {
        return app(driver(), Optional.empty(), List.of());
    }

    @Test
    void the_token_is_in_its_file_and_in_the_header_the_gateway_sends() {
        assertThat(plan().files().get(JupyterDriver.CONFIGURATION)).contains(SECRET.value());
        assertThat(plan().inject().getFirst().value()).isEqualTo("token " + SECRET.value());
    }

    @Test
    void prefers_jupyterlab_unless_the_app_specifies_a_command(@TempDir Path prefix) throws Exception {
        Path places = Files.createDirectory(prefix.resolve("bin"));
        installed(prefix, "jupyterlab-4.4.0.dist-info", "jupyter_server-2.14.2.dist-info");
        JupyterDriver driver = new JupyterDriver(new InstalledPrograms(List.of(places.toString())));
        String notebook = program(places, "jupyter-notebook");
        assertThat(executable(driver, List.of())).isEqualTo(notebook);
        String lab = program(places, "jupyter-lab");
        assertThat(executable(driver, List.of())).isEqualTo(lab);
        assertThat(executable(driver, List.of("jupyter-notebook"))).isEqualTo(notebook);
        assertThat(executable(driver, List.of("/opt/course/bin/jupyter-lab"))).isEqualTo("/opt/course/bin/jupyter-lab");
        assertThat(driver.startProblem(app(driver, Optional.empty(), List.of("jupyter-labb"))))
                .hasValueSatisfying(text -> assertThat(text).contains("the program jupyter-labb was not found"));
    }

    @ParameterizedTest
    @CsvSource({
        "jupyterlab-2.3.2.dist-info, jupyter_server-2.14.2.dist-info, false",
        "jupyterlab-3.0.16-py3.9.egg-info, jupyter_server-1.8.0.dist-info, false",
        "jupyterlab-3.0.16.dist-info, jupyter_server-1.9.0.dist-info, true",
        "jupyterlab-4.0.11.egg-info, jupyter_server-1.23.3.egg-info, true",
        "jupyterlab-4.4.0.dist-info, jupyter_server_terminals-2.0.dist-info, false"
    })
    void skips_jupyterlab_if_its_server_does_not_support_unix_sockets(
            String lab, String server, boolean fits, @TempDir Path prefix) throws Exception {
        Path places = Files.createDirectory(prefix.resolve("bin"));
        JupyterDriver driver = new JupyterDriver(new InstalledPrograms(List.of(places.toString())));
        installed(prefix, lab, server);
        String program = program(places, "jupyter-lab");
        assertThat(executable(driver, List.of())).as("the only one").isEqualTo(program);
        String notebook = program(places, "jupyter-notebook");
        assertThat(executable(driver, List.of())).isEqualTo(fits ? program : notebook);
    }

    @Test
    void lab_may_use_the_server_of_its_interpreter(@TempDir Path local, @TempDir Path system) throws Exception {
        Path places = Files.createDirectory(local.resolve("bin"));
        JupyterDriver driver = new JupyterDriver(new InstalledPrograms(List.of(places.toString())));
        program(places, "jupyter-notebook");
        String lab = program(places, "jupyter-lab");
        Files.writeString(Path.of(lab), "#!" + system + "/bin/python3\nimport jupyterlab\n");
        installed(local, "jupyterlab-4.4.0.dist-info");
        assertThat(executable(driver, List.of())).isNotEqualTo(lab);
        installed(system, "jupyter_server-2.14.2.dist-info");
        assertThat(executable(driver, List.of())).isEqualTo(lab);
    }

    @Test
    void the_workbench_does_not_replace_the_editor_of_an_app(@TempDir Path places, @TempDir Path own) throws Exception {
        InstalledPrograms machine = new InstalledPrograms(List.of(places.toString()));
        JupyterDriver driver = new JupyterDriver(machine, machine, new InstalledPrograms(List.of(own.toString())));
        String workbench = program(own, "jupyter-lab");
        assertThat(executable(driver, List.of())).isEqualTo(workbench);
        String notebook = program(places, "jupyter-notebook");
        assertThat(executable(driver, List.of())).isEqualTo(notebook);
        assertThat(executable(driver, List.of("jupyter-lab"))).isEqualTo(workbench);
    }

    private static void installed(Path prefix, String... packages) throws IOException {
        for (String one : packages)
            Files.createDirectories(
                    prefix.resolve("lib/python3.12/site-packages").resolve(one));
    }

    private static String program(Path places, String name) throws IOException {
        Path program = Files.writeString(places.resolve(name), "#!/bin/sh\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        return program.toString();
    }

    private String executable(KindDriver driver, List<String> command) {
        return driver.plan(app(driver, Optional.empty(), command), site(endpoint()))
                .argv()
                .getFirst();
    }

    @Test
    void kernels_use_the_ipc_transport() {
        assertThat(plan().files().get(JupyterDriver.CONFIGURATION)).contains("KernelManager.transport = 'ipc'");
    }

    @Test
    void escapes_special_characters_in_python_strings() {
        assertThat(JupyterDriver.pythonLiteral("a'\\\n")).isEqualTo("'a\\u0027\\u005c\\u000a'");
    }

    @Test
    void explains_how_to_install_a_missing_jupyter() {
        assertThat(new JupyterDriver(new InstalledPrograms(List.of("/nowhere"))).startProblem(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("apt-get install jupyter-notebook"));
    }
}
