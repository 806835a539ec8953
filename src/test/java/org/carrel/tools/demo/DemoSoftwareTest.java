package org.carrel.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.file.AdministratorFiles;
import org.carrel.config.DefaultPaths;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.app.App;
import org.carrel.server.host.SystemPackages;
import org.carrel.server.workbench.InstallHost;
import org.carrel.support.FakeApt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what the demo installs, offers and leaves out, on a machine whose files are in a temporary directory.
class DemoSoftwareTest {
    private static final String LAB = "opt/carrel-workbench/current/bin/jupyter-lab";

    @TempDir
    Path root;

    private final List<String> messages = new CopyOnWriteArrayList<>();

    @BeforeEach
    void letSessionsReadTheMachine() throws IOException {
        Files.setAttribute(root, "unix:mode", 0755);
    }

    @Test
    void installs_nothing_if_r_and_the_workbench_are_there() throws Exception {
        addWorkbench();
        add("usr/share/jupyter/kernels/ir/kernel.json");
        FakeApt apt = new FakeApt(true, "Rscript", "apt-get", "rsync", "nft");
        apt.shiny = true;
        software(apt, true).install();
        assertThat(apt.commands).isEmpty();
        assertThat(messages).isEmpty();
    }

    @Test
    void installs_r_and_the_tools_of_a_cluster_and_explains_why() throws Exception {
        addWorkbench();
        FakeApt apt = new FakeApt(true, "apt-get");
        software(apt, true).install();
        assertThat(apt.packages())
                .containsExactly(
                        "r-base-core", "r-cran-shiny", "r-cran-plumber", "r-cran-irkernel", "rsync", "nftables");
        assertThat(messages.getFirst()).contains("with apt-get for the demo", "--no-install");
    }

    @Test
    void only_the_r_of_the_distribution_gets_its_kernel_from_apt() throws Exception {
        addWorkbench();
        add("usr/bin/R");
        FakeApt apt = new FakeApt(true, "Rscript", "apt-get", "rsync", "nft");
        apt.shiny = true;
        software(apt, true).install();
        assertThat(apt.packages()).containsExactly("r-cran-irkernel");

        add("usr/local/bin/R");
        apt.commands.clear();
        software(apt, true).install();
        assertThat(apt.commands).isEmpty();
        assertThat(software(apt, true).describeMissing(apps("notebook")).getFirst())
                .contains("R kernel is left out", "IRkernel::installspec");
    }

    @Test
    void a_failed_apt_update_is_retried_and_is_not_fatal() throws Exception {
        addWorkbench();
        FakeApt apt = new FakeApt(true, "apt-get");
        apt.updateStatus = 100;
        software(apt, true).install();
        assertThat(apt.commands).hasSize(4);
        assertThat(messages).endsWith("the packages from apt-get are installed");
    }

    @Test
    void a_failed_installation_shows_the_last_lines_and_the_demo_continues() throws Exception {
        FakeApt apt = new FakeApt(true, "apt-get");
        apt.installStatus = 100;
        software(apt, true).install();
        assertThat(String.join("\n", messages))
                .contains("  E: no space left", "could not install the packages", "could not install Jupyter Notebook");
    }

    @Test
    void no_install_installs_nothing_and_says_how_to_get_each_editor() throws Exception {
        FakeApt apt = new FakeApt(true, "apt-get");
        DemoSoftware software = software(apt, false);
        software.install();
        assertThat(apt.commands).isEmpty();
        assertThat(root).isEmptyDirectory();
        assertThat(software.describeMissing(apps("hello")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("R is left out", DemoSoftware.MANUAL_INSTALL_COMMAND),
                        line -> assertThat(line).contains("RStudio is left out", "posit.co/download/rstudio-server"),
                        line -> assertThat(line).contains("JupyterLab is left out", "without --no-install"),
                        line -> assertThat(line).contains("VS Code is left out", "code-server"));
    }

    @Test
    void without_root_only_the_state_directory_changes() throws Exception {
        FakeApt apt = new FakeApt(false, "Rscript", "apt-get");
        DemoSoftware software = software(apt, true);
        software.install();
        assertThat(apt.commands).isEmpty();
        assertThat(root.toFile().list()).containsExactly("state");
        assertThat(software.describeMissing(apps("hello")).getFirst())
                .contains("Shiny apps are left out", "as root: " + DemoSoftware.MANUAL_INSTALL_COMMAND);
    }

    @Test
    void a_complete_machine_offers_the_r_workbench_and_leaves_nothing_out() throws Exception {
        addWorkbench();
        FakeApt apt = new FakeApt(false, "Rscript");
        apt.shiny = true;
        assertThat(notebookOf(software(apt, false)).title()).isEqualTo("Notebook");

        add("usr/share/jupyter/kernels/ir/kernel.json");
        DemoSoftware software = software(apt, false);
        assertThat(notebookOf(software).title()).isEqualTo("R workbench");
        assertThat(notebookOf(software).command())
                .containsExactly(root.resolve(LAB).toString());
        assertThat(software.describeMissing(apps("notebook", "rstudio", "vscode")))
                .isEmpty();
    }

    @Test
    void the_assignment_fits_the_editor_and_is_skipped_without_one() {
        assertThat(handout(true, "rstudio", "notebook")).containsExactly("geyser.ipynb", "eruptions.csv");
        assertThat(handout(false, "notebook")).containsExactly("README.md", "eruptions.csv");
        assertThat(handout(true, "rstudio")).containsExactly("README.md", "eruptions.csv");
        assertThat(handout(true, "hello")).isEmpty();
    }

    private List<String> handout(boolean hasRKernel, String... apps) {
        var samples =
                new DemoSamples(Path.of("demo/samples"), apps(apps), hasRKernel, new FakeApt(false), false, _ -> {});
        assertThat(samples.handout()).allMatch(Files::exists);
        assertThat(samples.summary().contains("assignment"))
                .isNotEqualTo(samples.handout().isEmpty());
        return samples.handout().stream().map(it -> it.getFileName().toString()).toList();
    }

    private DemoSoftware software(FakeApt apt, boolean mayInstall) {
        var host = new InstallHost(root, Map.of(), new SystemPackages(apt, messages::add), messages::add);
        return new DemoSoftware(host, root.resolve("state"), mayInstall);
    }

    private App notebookOf(DemoSoftware software) {
        return software.applyTo(settings()).settings().catalog().apps().stream()
                .filter(app -> app.id().value().equals("notebook"))
                .findFirst()
                .orElseThrow();
    }

    private List<App> apps(String... ids) {
        return settings().settings().catalog().apps().stream()
                .filter(app -> List.of(ids).contains(app.id().value()))
                .toList();
    }

    private DemoSettings settings() {
        DefaultPaths paths = new DefaultPaths(root, root, root);
        return DemoSettings.of(DemoNode.STANDALONE, 8080, Optional.empty(), paths, SettingsFixture.MACHINE, true);
    }

    private void addWorkbench() throws IOException {
        add(LAB);
        add("opt/carrel-workbench/current/bin/python");
    }

    private void add(String file) throws IOException {
        AdministratorFiles.write(root.resolve(file), new byte[0], "rwxr-xr-x");
    }
}
