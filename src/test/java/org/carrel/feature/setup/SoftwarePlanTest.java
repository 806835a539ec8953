package org.carrel.feature.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.base.file.AdministratorFiles;
import org.carrel.cli.CommandEnvironment;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.domain.app.App;
import org.carrel.main.Features;
import org.carrel.server.host.SystemPackages;
import org.carrel.server.workbench.InstallHost;
import org.carrel.support.FakeApt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the software steps in a temporary directory. The scenario `tutorial` uses the real programs.
class SoftwarePlanTest {
    private static final List<Software> ALL = List.of(Software.values());

    private final List<String> messages = new CopyOnWriteArrayList<>();
    private FakeApt apt = new FakeApt(false);

    @TempDir
    Path root;

    @BeforeEach
    void createDirectories() throws IOException {
        Files.createDirectories(root.resolve("var/lib"));
    }

    @Test
    void without_apt_setup_names_the_packages_and_leaves_their_apps_out() throws Exception {
        assertThat(String.join("\n", missing().describe())).contains("dnf install R", "python3.12", "gcc-c++");
        assertThat(missing().keepUsable(ALL, List.of())).isEmpty();
    }

    @Test
    void without_apt_setup_goes_on_with_an_r_that_is_not_on_the_path_of_sudo() throws Exception {
        writeScript("usr/local/bin/R", "case $* in *course.R) echo no compiler; exit 1 ;; esac");
        writeScript("usr/lib/rstudio-server/bin/rserver", "");
        List<Software> usable = missing().keepUsable(ALL, List.of());
        assertThat(usable).containsExactly(Software.R, Software.RSTUDIO);
        install(usable);
        assertThat(apt.commands).isEmpty();
        assertThat(messages).contains("Warning: no compiler");
    }

    @Test
    void packages_that_were_built_for_an_older_r_stop_the_setup_with_a_remedy() throws Exception {
        apt = new FakeApt(false, "apt-get");
        writeScript("usr/bin/R", "echo 'rlang.so: undefined symbol: SET_FORMALS'; exit 1");
        assertThatIOException().isThrownBy(() -> install(List.of(Software.R))).withMessageContaining("checkBuilt");
        assertThat(root.resolve("var/lib")).isEmptyDirectory();
    }

    @Test
    void failed_tests_only_warn_if_the_app_exists() throws Exception {
        apt = new FakeApt(false, "apt-get");
        writeScript("usr/bin/R", "echo no compiler; exit 1");
        Path file = Files.writeString(root.resolve("carrel.yaml"), "{apps-directory: apps, state-directory: state}");
        Configuration configuration = Features.ALL.configuration(Optional.of(file));
        Path apps = Files.createDirectory(root.resolve("apps"));
        Settings settings = ((Configuration.Loaded.Usable) configuration.load()).settings();
        // No server listens in this state directory, so every test session fails.
        var server = new LocalServer(settings, List.of(), Features.ALL, CommandEnvironment.ofThisProcess(List::of));
        SetupPlan.Step firstStart = planR(List.of()).around(List.of(), server).getLast();
        assertThatIOException().isThrownBy(() -> firstStart.action().run());

        Software.R.addApp(apps, "");
        for (SetupPlan.Step step :
                planR(SettingsCheck.apps(settings, configuration)).around(List.of(), server))
            step.action().run();
        assertThat(messages).filteredOn(line -> line.startsWith("Warning: ")).hasSize(2);
    }

    private SoftwarePlan planR(List<App> apps) {
        return new SoftwarePlan(List.of(Software.R), Optional.empty(), Optional.empty(), apps, host());
    }

    @Test
    void only_a_package_manager_url_without_a_platform_gets_the_distribution() {
        assertThat(new BinaryRepository("https://p.example/cran/latest").urlFor("trixie"))
                .isEqualTo("https://p.example/cran/__linux__/trixie/latest");
        for (String url : List.of("https://p.example/cran/__linux__/noble/latest", "https://p.example/cran"))
            assertThat(new BinaryRepository(url).urlFor("trixie")).isEqualTo(url);
    }

    @Test
    void a_new_repository_replaces_the_earlier_one_and_keeps_the_rest_of_the_profile() throws Exception {
        writeScript("usr/bin/R", "echo '" + root + "'");
        Path profile = Files.createDirectory(root.resolve("etc")).resolve("Rprofile.site");
        Files.writeString(profile, "options(digits = 4)");
        new BinaryRepository("file:///first").save(host());
        new BinaryRepository("file:///second").save(host());
        assertThat(Files.readAllLines(profile)).hasSize(3).startsWith("options(digits = 4)");
        assertThat(profile).content().contains("file:///second");
    }

    private void install(List<Software> chosen) throws IOException, InterruptedException {
        var plan = new SoftwarePlan(chosen, Optional.empty(), Optional.empty(), List.of(), host());
        for (SetupPlan.Step step : plan.installSteps()) step.action().run();
    }

    private MissingSoftware missing() {
        return new MissingSoftware(host(), new RStudioServer(root, ""));
    }

    private InstallHost host() {
        return new InstallHost(root, Map.of(), new SystemPackages(apt, messages::add), messages::add);
    }

    private void writeScript(String path, String commands) throws IOException {
        AdministratorFiles.write(root.resolve(path), ("#!/bin/sh\n" + commands).getBytes(UTF_8), "rwxr-xr-x");
    }
}
