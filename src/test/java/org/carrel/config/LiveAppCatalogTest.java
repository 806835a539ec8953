package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.carrel.base.audit.Audit;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.config.catalog.AppCatalog.Logo;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.FrameworkHints;
import org.carrel.domain.user.UserId;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveAppCatalogTest {
    @TempDir
    Path directory;

    private volatile Instant now = Instant.parse("2026-11-22T12:00:00Z");
    private Optional<LiveAppCatalog> opened = Optional.empty();

    @AfterEach
    void close() {
        opened.ifPresent(LiveAppCatalog::close);
    }

    private Written written() {
        return new Written(directory);
    }

    private final List<Audit.Entry> audited = new CopyOnWriteArrayList<>();

    private LiveAppCatalog open() {
        return open(app -> Optional.empty());
    }

    private LiveAppCatalog open(Function<App, Optional<String>> obstacles) {
        LiveAppCatalog catalogue = LiveAppCatalog.open(
                written().configuration(),
                written().settings(),
                obstacles,
                user -> Set.of(user.value() + "s"),
                () -> now,
                audited::add);
        opened = Optional.of(catalogue);
        return catalogue;
    }

    @Test
    void a_picture_beside_the_settings_is_the_apps_as_soon_as_it_is_there() throws Exception {
        written().file("apps: {site: {kind: web}}\n");
        LiveAppCatalog catalogue = open();
        AppId site = new AppId("site");
        assertThat(catalogue.logo(site)).isEmpty();
        Path logos = Files.createDirectory(directory.resolve("logos"));
        Files.write(logos.resolve("site.svg"), new byte[Logos.BYTES_MOST + 1]);
        assertThat(catalogue.logo(site)).isEmpty();
        Path picture = Files.writeString(logos.resolve("site.png"), "png");
        assertThat(catalogue.logo(site)).contains(new Logo(picture, "image/png"));
        Files.delete(picture);
        assertThat(catalogue.logo(site)).isEmpty();
    }

    private static List<String> ids(LiveAppCatalog catalogue) {
        return catalogue.entries().stream()
                .map(entry -> entry.app().id().value())
                .toList();
    }

    private void shiny(String name) {
        written().file(directory.resolve("apps").resolve(name).resolve("app.R"), "shinyApp(ui, server)");
    }

    @Test
    void apps_of_the_file_and_of_the_directory_are_there_from_the_start() {
        written().file("apps: {tool: {kind: web}}");
        shiny("geyser");
        written().file(directory.resolve("apps/two/ui.R"), "").file(directory.resolve("apps/two/server.R"), "");
        assertThat(ids(open())).containsExactly("tool", "geyser", "two");
    }

    @Test
    void a_dropped_directory_becomes_an_app_and_goes_again_without_anybody_asking() throws Exception {
        written().file("apps: {tool: {kind: web}}");
        LiveAppCatalog catalogue = open();
        shiny("geyser");
        Await.until("the app is there", () -> ids(catalogue).equals(List.of("tool", "geyser")));
        App geyser = catalogue.find(new AppId("geyser")).orElseThrow().app();
        assertThat(geyser.kind().value()).isEqualTo("shiny");
        assertThat(geyser.directory()).hasValue(directory.resolve("apps/geyser").toString());
        Files.delete(directory.resolve("apps/geyser/app.R"));
        Files.delete(directory.resolve("apps/geyser"));
        Await.until("the app is gone", () -> ids(catalogue).equals(List.of("tool")));
    }

    @Test
    void an_app_with_machines_comes_and_goes_like_others_and_is_none_that_a_node_starts() throws Exception {
        written().file("apps: {tool: {kind: web}}");
        shiny("geyser");
        LiveAppCatalog catalogue = open();
        written().file("apps: {tool: {kind: web}, geyser: {pool: rstudio}}");
        Await.until("it is there", () -> !catalogue.machines().isEmpty());
        assertThat(catalogue.machines().getFirst().title()).isEqualTo("Geyser");
        assertThat(ids(catalogue))
                .as("the directory of that name is left aside")
                .containsExactly("tool");
        Await.until(
                "it is written down",
                () -> !audited.isEmpty() && audited.getLast().more().containsValue("tool,geyser"));
    }

    @Test
    void a_fragment_gives_the_title_and_is_followed_too() throws Exception {
        written().file("log: plain");
        shiny("geyser");
        LiveAppCatalog catalogue = open();
        Path fragment = directory.resolve("apps/geyser/carrel.yaml");
        written().file(fragment, "title: Old Faithful\nmemory: 300M\n");
        Await.until(
                "the title changes",
                () -> catalogue.entries().getFirst().app().title().equals("Old Faithful"));
        written().file(fragment, "kind: web\ncommand: [python3, -m, http.server]\n");
        Await.until(
                "the kind changes",
                () -> catalogue.entries().getFirst().app().kind().value().equals("web"));
    }

    @Test
    void rules_for_groups_hold_at_once() throws Exception {
        written().file("apps: {tool: {kind: web}}\ngroups: {adas: {idle: 10m}}\n");
        LiveAppCatalog catalogue = open(); // where every user x is in the group xs
        App tool = catalogue.find(new AppId("tool")).orElseThrow().app();
        assertThat(idle(catalogue, tool, "ada")).contains(Duration.ofMinutes(10));
        assertThat(idle(catalogue, tool, "ben")).contains(Duration.ofHours(2));
        written().file("apps: {tool: {kind: web}}\ngroups: {adas: {idle: 20m}, bens: {idle: never}}\n");
        Await.until(
                "the new rule holds", () -> idle(catalogue, tool, "ada").equals(Optional.of(Duration.ofMinutes(20))));
        assertThat(idle(catalogue, tool, "ben")).isEmpty();
    }

    private static Optional<Duration> idle(LiveAppCatalog catalogue, App app, String user) {
        return catalogue.allowance(app, new UserId(user)).idle().after();
    }

    @Test
    void a_bad_change_of_the_file_leaves_the_old_apps_and_is_shown_until_it_is_mended() throws Exception {
        written().file("apps: {tool: {kind: web, title: Before}}");
        LiveAppCatalog catalogue = open();
        written().file("apps: {tool: {kind: wob, title: After}}");
        Await.until("the problem shows", () -> catalogue.lastProblem().isPresent());
        assertThat(catalogue.lastProblem().orElseThrow().lines())
                .singleElement()
                .asString()
                .contains("carrel.yaml:1:21: error: apps.tool.kind must be one of");
        assertThat(catalogue.entries().getFirst().app().title()).isEqualTo("Before");
        Files.delete(written().file());
        assertThat(catalogue.reload().lines()).singleElement().asString().endsWith("no such file");
        assertThat(ids(catalogue)).containsExactly("tool");
        written().file("apps: {tool: {kind: web, title: After}}");
        Await.until("all is well", () -> catalogue.lastProblem().isEmpty());
        Await.until(
                "the last reading is noted", () -> audited.getLast().outcome().equals(Audit.Entry.OK));
        assertThat(audited.getFirst().outcome()).startsWith("not applied: ");
        assertThat(catalogue.entries().getFirst().app().title()).isEqualTo("After");
    }

    @Test
    void a_bad_directory_spoils_no_other_and_keeps_what_it_gave_before() throws Exception {
        written().file("log: plain");
        shiny("good");
        shiny("geyser");
        written().file(directory.resolve("apps/geyser/carrel.yaml"), "title: Before\n");
        LiveAppCatalog catalogue = open();
        written().file(directory.resolve("apps/geyser/carrel.yaml"), "titel: After\n");
        shiny("another");
        shiny("+++");
        SettingsReport settingsReport = catalogue.reload();
        assertThat(settingsReport.lines())
                .hasSize(2)
                .anyMatch(line -> line.endsWith(
                        "geyser/carrel.yaml:1:1: error: unknown key" + " \"titel\"; did you mean \"title\"?"));
        assertThat(ids(catalogue)).containsExactly("another", "geyser", "good");
        assertThat(catalogue.find(new AppId("geyser")).orElseThrow().app().title())
                .isEqualTo("Before");
    }

    @Test
    void hosts_of_services_are_followed_and_each_belongs_to_one() throws Exception {
        String site = "{kind: web, service: true, host: www.example.org}";
        written().file("hosts: [r.example.org]\napps: {site: " + site + "}");
        for (String name : List.of("other", "portal"))
            written()
                    .file(
                            directory.resolve("apps/" + name + "/carrel.yaml"),
                            "{kind: web, service: true, host: " + name + ".example.org}");
        LiveAppCatalog catalogue = open();
        assertThat(catalogue.services().at("www.example.org")).contains(new AppId("site"));
        assertThat(catalogue.services().at("other.example.org")).contains(new AppId("other"));
        written()
                .file(directory.resolve("apps/other/carrel.yaml"), "{kind: web, service: true, host: www.example.org}");
        written().file(directory.resolve("apps/portal/carrel.yaml"), "{kind: web, service: true, host: r.example.org}");
        assertThat(catalogue.reload().lines())
                .hasSize(2)
                .anyMatch(line -> line.contains("www.example.org, which is already used by apps.site"))
                .anyMatch(line -> line.contains("r.example.org, which is the portal's host name"));
        assertThat(catalogue.services().at("www.example.org")).contains(new AppId("site"));
        assertThat(catalogue.services().at("r.example.org")).isEmpty();
        written().file("apps: {}");
        catalogue.reload();
        assertThat(catalogue.services().at("www.example.org")).contains(new AppId("other"));
    }

    @Test
    void the_file_wins_over_a_directory_of_the_same_name() {
        written().file("apps: {geyser: {kind: web}}");
        shiny("geyser");
        LiveAppCatalog catalogue = open();
        assertThat(catalogue.entries())
                .singleElement()
                .satisfies(entry -> assertThat(entry.app().kind().value()).isEqualTo("web"));
    }

    @Test
    void the_obstacle_of_a_changed_app_is_asked_for_at_once() throws Exception {
        written().file("apps: {tool: {kind: web, title: One}}");
        LiveAppCatalog catalogue = open(app -> Optional.of(app.title()));
        assertThat(catalogue.entries().getFirst().obstacle()).hasValue("One");
        written().file("apps: {tool: {kind: web, title: Two}}");
        catalogue.reload();
        assertThat(catalogue.entries().getFirst().obstacle()).hasValue("Two");
    }

    /// As when R is asked for its packages on a busy machine.
    @Test
    void who_comes_while_an_obstacle_is_looked_for_is_not_told_that_the_disk_hangs() throws Exception {
        written().file("log: plain");
        shiny("geyser");
        CountDownLatch looking = new CountDownLatch(1);
        LiveAppCatalog catalogue = open(app -> {
            boolean first = looking.getCount() == 1;
            looking.countDown();
            if (first) LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
            return Optional.empty();
        });
        Thread first = Thread.ofPlatform().start(catalogue::entries);
        looking.await();
        assertThat(catalogue.entries().getFirst().obstacle()).isEmpty();
        first.join();
    }

    @Test
    void obstacles_are_asked_for_at_most_every_30_s() {
        written().file("apps: {tool: {kind: web}}");
        AtomicInteger asked = new AtomicInteger();
        LiveAppCatalog catalogue = open(app -> Optional.of("no R, asked " + asked.incrementAndGet()));
        assertThat(catalogue.entries().getFirst().obstacle()).hasValue("no R, asked 1");
        now = now.plus(Duration.ofSeconds(29));
        assertThat(catalogue.find(new AppId("tool")).orElseThrow().obstacle()).hasValue("no R, asked 1");
        now = now.plus(Duration.ofSeconds(2));
        assertThat(catalogue.entries().getFirst().obstacle()).hasValue("no R, asked 2");
    }

    @Test
    void a_directory_name_is_converted_but_never_takes_the_name_of_another_app() {
        written().file("log: plain");
        List.of("BoxPlotR.shiny", "Geyser", "geyser").forEach(this::shiny);
        LiveAppCatalog catalog = open();
        assertThat(ids(catalog)).containsExactly("boxplotr-shiny", "geyser");
        assertThat(catalog.entries().getFirst().app().title()).isEqualTo("BoxPlotR.shiny");
        assertThat(catalog.entries().getLast().app().directory()).hasValue(directory + "/apps/geyser");
        assertThat(catalog.lastProblem().orElseThrow().pretty()).contains("Geyser", "is already used by");
    }

    @Test
    void neither_the_files_of_a_restricted_app_nor_an_old_copy_become_an_app_for_everybody() {
        written().file(directory.resolve("apps/salary-dash/main.py"), "import streamlit");
        written().file("apps: {salary: {kind: web, path: apps/salary-dash, command: [serve], groups: [hr]}}");
        shiny("report.old");
        assertThat(ids(open())).containsExactly("salary");
    }

    @Test
    void other_frameworks_become_web_apps_but_shared_files_do_not() throws Exception {
        written().file("log: plain");
        for (String file : List.of("a/README.Rmd", "b/report.html", "c/server.R", "d/main.py", "e/plumber.R"))
            written().file(directory.resolve("apps/" + file), "");
        LiveAppCatalog catalog = open();
        catalog.reload();
        assertThat(ids(catalog)).containsExactly("e");
        written().file(directory.resolve("apps/d/main.py"), "import streamlit");
        Await.until("the change is noticed", () -> ids(catalog).equals(List.of("d", "e")));
        assertThat(catalog.entries())
                .allMatch(entry -> entry.app().kind().value().equals("web"));
    }

    @Test
    void framework_and_entrypoint_are_checked() {
        written()
                .file("log: plain")
                .file(directory.resolve("apps/a/carrel.yaml"), "{framework: voila, entrypoint: b.ipynb}")
                .file(directory.resolve("apps/b/carrel.yaml"), "framework: viola")
                .file(directory.resolve("apps/c/carrel.yaml"), "{kind: jupyter, entrypoint: b.ipynb}");
        LiveAppCatalog catalog = open();
        assertThat(catalog.entries())
                .map(entry -> FrameworkHints.of(entry.app()))
                .containsExactly(new FrameworkHints(Optional.of("voila"), Optional.of("b.ipynb")));
        assertThat(catalog.lastProblem().orElseThrow().pretty())
                .contains("framework must be one of", "entrypoint can only be used");
    }
}
