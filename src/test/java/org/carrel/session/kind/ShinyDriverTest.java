package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShinyDriverTest extends KindContract {
    @TempDir
    Path directory;

    @Override
    KindDriver driver() {
        return new ShinyDriver(false);
    }

    @Override
    App app() {
        return app(driver(), Optional.of(directory.toString()), List.of());
    }

    @Test
    void explains_how_to_install_a_missing_r() throws Exception {
        Files.writeString(directory.resolve("app.R"), "");
        assertThat(new ShinyDriver(new InstalledPrograms(List.of("/nowhere")), false).startProblem(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("apt-get install r-base-core r-cran-shiny"));
    }

    @Test
    void passes_the_resume_window_to_r_and_loads_no_link_without_one() {
        App app = app();
        var linked =
                driver().plan(app.withResumeWindow(Optional.of(java.time.Duration.ofSeconds(90))), site(endpoint()));
        assertThat(linked.environment()).containsEntry("CARREL_LINK_WINDOW", "90");
        assertThat(linked.files()).containsOnlyKeys("link.R", "link.js", "hosting.R");
        var plain = driver().plan(app.withResumeWindow(Optional.empty()), site(endpoint()));
        assertThat(plain.environment()).doesNotContainKey("CARREL_LINK");
        assertThat(plain.files()).containsOnlyKeys("hosting.R");
    }

    @Test
    void with_user_isolation_forking_is_opt_in_and_runs_under_the_apps_identity() {
        KindDriver apart = new ShinyDriver(true);
        UserId ada = new UserId("ada");
        assertThat(apart.forking(app())).isEmpty();
        assertThat(apart.forking(app().withStartMode(StartMode.AUTO))).isEmpty();
        assertThat(apart.forking(app().withStartMode(StartMode.FORK))).isPresent();
        assertThat(apart.runsAs(app().withStartMode(StartMode.AUTO), ada)).isEqualTo(ada);
        assertThat(apart.runsAs(app().withStartMode(StartMode.FORK), ada)).isEqualTo(Role.ITSELF.of("an-app"));
        assertThat(driver().forking(app().withStartMode(StartMode.AUTO))).isPresent();
        assertThat(driver().runsAs(app().withStartMode(StartMode.FORK), ada)).isEqualTo(ada);
    }

    @Test
    @Needs(Needs.Thing.R)
    void reports_no_problem_if_r_shiny_and_the_app_exist() throws Exception {
        Files.writeString(directory.resolve("app.R"), "");
        assertThat(driver().startProblem(app())).isEmpty();
    }

    @Test
    void reports_a_missing_shiny_package() throws Exception {
        Files.writeString(directory.resolve("app.R"), "");
        Path places = Files.createDirectory(directory.resolve("bin"));
        Path r = Files.writeString(places.resolve("R"), "#!/bin/sh\necho '[]'\n");
        r.toFile().setExecutable(true);
        assertThat(new ShinyDriver(new InstalledPrograms(List.of(places.toString())), false).startProblem(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("r-cran-shiny"));
    }

    @Test
    void reports_a_missing_rmarkdown_package_only_for_documents() throws Exception {
        Path places = Files.createDirectory(directory.resolve("bin"));
        Path r = Files.writeString(places.resolve("R"), "#!/bin/sh\necho '[/usr/lib/R/library||]'\n");
        r.toFile().setExecutable(true);
        KindDriver driver = new ShinyDriver(new InstalledPrograms(List.of(places.toString())), false);
        Files.writeString(directory.resolve("report.Rmd"), "---\nruntime: shiny\n---\n");
        assertThat(driver.startProblem(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("r-cran-rmarkdown"));
        Files.writeString(directory.resolve("app.R"), "");
        assertThat(driver.startProblem(app())).isEmpty();
    }

    @Test
    void suggests_the_web_kind_for_a_quarto_document() throws Exception {
        Files.writeString(directory.resolve("lake.qmd"), "---\nserver: shiny\n---\n");
        assertThat(driver().startProblem(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("kind: web", "without a `command`", "lake.qmd"));
    }

    @Test
    void a_document_is_not_forked_automatically_and_explicit_forking_is_refused() throws Exception {
        Files.writeString(directory.resolve("report.Rmd"), "---\nruntime: shiny\n---\n");
        assertThat(driver().forking(app().withStartMode(StartMode.AUTO))).isEmpty();
        var parent = driver().forking(app().withStartMode(StartMode.FORK))
                .orElseThrow()
                .parent(app(), site(endpoint()));
        assertThat(parent.argv().getLast()).contains(KindDriver.Forking.REFUSED + "an R Markdown document");
    }

    @Test
    void reports_a_directory_without_an_app() {
        assertThat(driver().startProblem(app()))
                .hasValueSatisfying(
                        text -> assertThat(text).contains("wrong directory", directory.toString(), "app.R"));
    }

    @Test
    void reports_a_missing_directory() {
        assertThat(driver().startProblem(app(driver(), Optional.of("/nowhere"), List.of())))
                .contains("directory not found: /nowhere");
    }
}
