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
    void without_R_the_obstacle_says_how_to_install_it() throws Exception {
        Files.writeString(directory.resolve("app.R"), "");
        assertThat(new ShinyDriver(new InstalledPrograms(List.of("/nowhere")), false).obstacle(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("apt-get install r-base-core r-cran-shiny"));
    }

    @Test
    void the_window_is_told_to_R_and_without_one_no_link_is_loaded() {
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
    void where_users_are_kept_apart_only_an_app_that_says_so_is_forked_and_then_runs_as_itself() {
        KindDriver apart = new ShinyDriver(true);
        UserId ada = new UserId("ada");
        assertThat(apart.forking(app())).isEmpty();
        assertThat(apart.forking(app().starting(StartMode.AUTO))).isEmpty();
        assertThat(apart.forking(app().starting(StartMode.FORK))).isPresent();
        assertThat(apart.runsAs(app().starting(StartMode.AUTO), ada)).isEqualTo(ada);
        assertThat(apart.runsAs(app().starting(StartMode.FORK), ada)).isEqualTo(Role.ITSELF.of("an-app"));
        assertThat(driver().forking(app().starting(StartMode.AUTO))).isPresent();
        assertThat(driver().runsAs(app().starting(StartMode.FORK), ada)).isEqualTo(ada);
    }

    @Test
    @Needs(Needs.Thing.R)
    void with_R_and_shiny_and_an_app_there_is_no_obstacle() throws Exception {
        Files.writeString(directory.resolve("app.R"), "");
        assertThat(driver().obstacle(app())).isEmpty();
    }

    @Test
    void an_R_without_shiny_is_an_obstacle() throws Exception {
        Files.writeString(directory.resolve("app.R"), "");
        Path places = Files.createDirectory(directory.resolve("bin"));
        Path r = Files.writeString(places.resolve("R"), "#!/bin/sh\necho '[]'\n");
        r.toFile().setExecutable(true);
        assertThat(new ShinyDriver(new InstalledPrograms(List.of(places.toString())), false).obstacle(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("r-cran-shiny"));
    }

    @Test
    void an_R_without_rmarkdown_is_an_obstacle_to_documents_alone() throws Exception {
        Path places = Files.createDirectory(directory.resolve("bin"));
        Path r = Files.writeString(places.resolve("R"), "#!/bin/sh\necho '[/usr/lib/R/library||]'\n");
        r.toFile().setExecutable(true);
        KindDriver driver = new ShinyDriver(new InstalledPrograms(List.of(places.toString())), false);
        Files.writeString(directory.resolve("report.Rmd"), "---\nruntime: shiny\n---\n");
        assertThat(driver.obstacle(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("r-cran-rmarkdown"));
        Files.writeString(directory.resolve("app.R"), "");
        assertThat(driver.obstacle(app())).isEmpty();
    }

    @Test
    void a_quarto_document_is_told_who_serves_it() throws Exception {
        Files.writeString(directory.resolve("lake.qmd"), "---\nserver: shiny\n---\n");
        assertThat(driver().obstacle(app()))
                .hasValueSatisfying(text -> assertThat(text).contains("kind: web", "without a `command`", "lake.qmd"));
    }

    @Test
    void a_document_is_forked_by_nobody_who_did_not_ask_for_it() throws Exception {
        Files.writeString(directory.resolve("report.Rmd"), "---\nruntime: shiny\n---\n");
        assertThat(driver().forking(app().starting(StartMode.AUTO))).isEmpty();
        var parent =
                driver().forking(app().starting(StartMode.FORK)).orElseThrow().parent(app(), site(endpoint()));
        assertThat(parent.argv().getLast()).contains(KindDriver.Forking.REFUSED + "an R Markdown document");
    }

    @Test
    void a_directory_without_an_app_is_named() {
        assertThat(driver().obstacle(app()))
                .hasValueSatisfying(
                        text -> assertThat(text).contains("wrong directory", directory.toString(), "app.R"));
    }

    @Test
    void a_directory_that_is_not_there_is_named() {
        assertThat(driver().obstacle(app(driver(), Optional.of("/nowhere"), List.of())))
                .contains("directory not found: /nowhere");
    }
}
