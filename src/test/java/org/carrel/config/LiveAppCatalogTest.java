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
import org.carrel.base.file.Rewrites;
import org.carrel.base.file.watch.FileWatch;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.config.catalog.AppCatalog.Logo;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrameworkHints;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LiveAppCatalogTest {
    @TempDir
    Path directory;

    private volatile Instant now = Instant.parse("2026-11-22T12:00:00Z");
    private Optional<LiveAppCatalog> opened = Optional.empty();

    @AfterEach
    void close() {
        opened.ifPresent(LiveAppCatalog::close);
    }

    private SettingsFixture fixture() {
        return new SettingsFixture(directory);
    }

    private final List<Audit.Entry> audited = new CopyOnWriteArrayList<>();

    private LiveAppCatalog open() {
        return open(app -> Optional.empty());
    }

    private LiveAppCatalog open(Function<App, Optional<String>> problems) {
        LiveAppCatalog catalog = LiveAppCatalog.open(
                fixture().configuration(),
                fixture().settings(),
                problems,
                user -> Set.of(user.value() + "s"),
                () -> now,
                audited::add);
        opened = Optional.of(catalog);
        return catalog;
    }

    @Test
    void uses_a_logo_as_soon_as_its_file_exists() throws Exception {
        fixture().file("apps: {site: {kind: web}}\n");
        LiveAppCatalog catalog = open();
        AppId site = new AppId("site");
        assertThat(catalog.logo(site)).isEmpty();
        Path logos = Files.createDirectory(directory.resolve("logos"));
        Files.write(logos.resolve("site.svg"), new byte[Logos.MAX_BYTES + 1]);
        assertThat(catalog.logo(site)).isEmpty();
        Path picture = Files.writeString(logos.resolve("site.png"), "png");
        assertThat(catalog.logo(site)).contains(new Logo(picture, "image/png"));
        Files.delete(picture);
        assertThat(catalog.logo(site)).isEmpty();
    }

    private static List<String> ids(LiveAppCatalog catalog) {
        return catalog.entries().stream().map(entry -> entry.app().id().value()).toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "apps/new/app.R",
                "apps/r/carrel.yaml",
                "apps/py/src/app.py",
                "apps/py/pkg/__init__.py",
                "target/app.R"
            })
    void watches_the_files_that_define_apps(String changed) throws Exception {
        Path apps = directory.resolve("apps");
        fixture().file("apps-directory: " + apps + "\n");
        for (String name : List.of("r", "py/src", "py/pkg")) Files.createDirectories(apps.resolve(name));
        Files.createFile(apps.resolve("r/app.R"));
        Files.createSymbolicLink(apps.resolve("linked"), directory.resolve("target"));
        AppsDirectory scanner =
                new AppsDirectory(fixture().settings(), fixture().configuration());
        String before = scanner.fingerprint();
        try (FileWatch watch = new FileWatch(scanner::selectFiles)) {
            watch.renewIfDue();
            Files.createDirectories(directory.resolve(changed).getParent());
            Files.createFile(directory.resolve(changed));
            assertThat(scanner.fingerprint()).isNotEqualTo(before);
            Await.until("the change is noticed", watch::needsPoll);
        }
    }

    private void addShinyApp(String name) {
        fixture().file(directory.resolve("apps").resolve(name).resolve("app.R"), "shinyApp(ui, server)");
    }

    @Test
    void loads_apps_from_the_settings_file_and_the_apps_directory() {
        fixture().file("apps: {tool: {kind: web}}");
        addShinyApp("geyser");
        fixture().file(directory.resolve("apps/two/ui.R"), "").file(directory.resolve("apps/two/server.R"), "");
        assertThat(ids(open())).containsExactly("tool", "geyser", "two");
    }

    @Test
    void detects_added_and_removed_app_directories() throws Exception {
        fixture().file("apps: {tool: {kind: web}}");
        LiveAppCatalog catalog = open();
        addShinyApp("geyser");
        Await.until("the app is there", () -> ids(catalog).equals(List.of("tool", "geyser")));
        App geyser = catalog.find(new AppId("geyser")).orElseThrow().app();
        assertThat(geyser.kind().value()).isEqualTo("shiny");
        assertThat(geyser.directory()).hasValue(directory.resolve("apps/geyser").toString());
        Files.delete(directory.resolve("apps/geyser/app.R"));
        Files.delete(directory.resolve("apps/geyser"));
        Await.until("the app is gone", () -> ids(catalog).equals(List.of("tool")));
    }

    @Test
    void a_pool_app_is_reloaded_but_is_not_listed_as_an_app_of_the_node() throws Exception {
        fixture().file("apps: {tool: {kind: web}}");
        addShinyApp("geyser");
        LiveAppCatalog catalog = open();
        fixture().file("apps: {tool: {kind: web}, geyser: {pool: rstudio}}");
        Await.until("it is there", () -> !catalog.machines().isEmpty());
        assertThat(catalog.machines().getFirst().title()).isEqualTo("Geyser");
        assertThat(ids(catalog)).as("the directory of that name is left aside").containsExactly("tool");
        Await.until(
                "it is written down",
                () -> !audited.isEmpty() && audited.getLast().more().containsValue("tool,geyser"));
    }

    @Test
    void reloads_the_settings_file_in_an_app_directory() throws Exception {
        fixture().file("log: plain");
        addShinyApp("geyser");
        LiveAppCatalog catalog = open();
        Path fragment = directory.resolve("apps/geyser/carrel.yaml");
        fixture().file(fragment, "title: Old Faithful\nmemory: 300M\n");
        Await.until(
                "the title changes",
                () -> catalog.entries().getFirst().app().title().equals("Old Faithful"));
        fixture().file(fragment, "kind: web\ncommand: [python3, -m, http.server]\n");
        Await.until(
                "the kind changes",
                () -> catalog.entries().getFirst().app().kind().value().equals("web"));
    }

    @Test
    void changed_group_rules_apply_immediately() throws Exception {
        fixture().file("apps: {tool: {kind: web}}\ngroups: {adas: {idle: 10m}}\n");
        LiveAppCatalog catalog = open(); // In this catalog, a user's group is the user name followed by "s".
        App tool = catalog.find(new AppId("tool")).orElseThrow().app();
        assertThat(idle(catalog, tool, "ada")).contains(Duration.ofMinutes(10));
        assertThat(idle(catalog, tool, "ben")).contains(Duration.ofHours(2));
        fixture().file("apps: {tool: {kind: web}}\ngroups: {adas: {idle: 20m}, bens: {idle: never}}\n");
        Await.until("the new rule holds", () -> idle(catalog, tool, "ada").equals(Optional.of(Duration.ofMinutes(20))));
        assertThat(idle(catalog, tool, "ben")).isEmpty();
    }

    private static Optional<Duration> idle(LiveAppCatalog catalog, App app, String user) {
        return catalog.allowance(app, new UserId(user)).idle().after();
    }

    @Test
    void an_invalid_change_keeps_the_old_apps_and_is_reported_until_fixed() throws Exception {
        fixture().file("apps: {tool: {kind: web, title: Before}}");
        LiveAppCatalog catalog = open();
        fixture().file("apps: {tool: {kind: wob, title: After}}");
        Await.until("the problem shows", () -> catalog.lastProblem().isPresent());
        assertThat(catalog.lastProblem().orElseThrow().lines())
                .singleElement()
                .asString()
                .contains("carrel.yaml:1:21: error: apps.tool.kind must be one of");
        assertThat(catalog.entries().getFirst().app().title()).isEqualTo("Before");
        Files.delete(fixture().file());
        assertThat(catalog.reload().lines()).singleElement().asString().endsWith("no such file");
        assertThat(ids(catalog)).containsExactly("tool");
        fixture().file("apps: {tool: {kind: web, title: After}}");
        Await.until("all is well", () -> catalog.lastProblem().isEmpty());
        Await.until(
                "the last reading is noted", () -> audited.getLast().outcome().equals(Audit.Entry.OK));
        assertThat(audited.getFirst().outcome()).startsWith("not applied: ");
        assertThat(catalog.entries().getFirst().app().title()).isEqualTo("After");
    }

    @Test
    void an_invalid_app_directory_keeps_its_last_valid_settings_and_affects_no_other_app() throws Exception {
        fixture().file("log: plain");
        addShinyApp("good");
        addShinyApp("geyser");
        fixture().file(directory.resolve("apps/geyser/carrel.yaml"), "title: Before\n");
        LiveAppCatalog catalog = open();
        fixture().file(directory.resolve("apps/geyser/carrel.yaml"), "titel: After\n");
        addShinyApp("another");
        addShinyApp("+++");
        SettingsReport settingsReport = catalog.reload();
        assertThat(settingsReport.lines())
                .hasSize(2)
                .anyMatch(line -> line.endsWith(
                        "geyser/carrel.yaml:1:1: error: unknown key" + " \"titel\"; did you mean \"title\"?"));
        assertThat(ids(catalog)).containsExactly("another", "geyser", "good");
        assertThat(catalog.find(new AppId("geyser")).orElseThrow().app().title())
                .isEqualTo("Before");
    }

    @Test
    void service_hosts_are_reloaded_and_each_belongs_to_one_service() throws Exception {
        String site = "{kind: web, service: true, host: www.example.org}";
        fixture().file("hosts: [r.example.org]\napps: {site: " + site + "}");
        for (String name : List.of("other", "portal"))
            fixture()
                    .file(
                            directory.resolve("apps/" + name + "/carrel.yaml"),
                            "{kind: web, service: true, host: " + name + ".example.org}");
        LiveAppCatalog catalog = open();
        assertThat(catalog.services().serviceAt("www.example.org")).contains(new AppId("site"));
        assertThat(catalog.services().serviceAt("other.example.org")).contains(new AppId("other"));
        fixture()
                .file(directory.resolve("apps/other/carrel.yaml"), "{kind: web, service: true, host: www.example.org}");
        fixture().file(directory.resolve("apps/portal/carrel.yaml"), "{kind: web, service: true, host: r.example.org}");
        assertThat(catalog.reload().lines())
                .hasSize(2)
                .anyMatch(line -> line.contains("www.example.org, which is already used by apps.site"))
                .anyMatch(line -> line.contains("r.example.org, which is the portal's host name"));
        assertThat(catalog.services().serviceAt("www.example.org")).contains(new AppId("site"));
        assertThat(catalog.services().serviceAt("r.example.org")).isEmpty();
        fixture().file("apps: {}");
        catalog.reload();
        assertThat(catalog.services().serviceAt("www.example.org")).contains(new AppId("other"));
    }

    @Test
    void the_file_wins_over_a_directory_of_the_same_name() {
        fixture().file("apps: {geyser: {kind: web}}");
        addShinyApp("geyser");
        LiveAppCatalog catalog = open();
        assertThat(catalog.entries())
                .singleElement()
                .satisfies(entry -> assertThat(entry.app().kind().value()).isEqualTo("web"));
    }

    @Test
    void a_changed_app_is_checked_for_problems_immediately() throws Exception {
        fixture().file("apps: {tool: {kind: web, title: One}}");
        LiveAppCatalog catalog = open(app -> Optional.of(app.title()));
        assertThat(catalog.entries().getFirst().problem().map(Message::text))
                .hasValue(Message.plain("One").text());
        fixture().file("apps: {tool: {kind: web, title: Two}}");
        catalog.reload();
        assertThat(catalog.entries().getFirst().problem().map(Message::text))
                .hasValue(Message.plain("Two").text());
    }

    /// A check can be slow, for example when it queries R's packages on a busy machine.
    @Test
    void a_slow_problem_check_is_not_reported_as_a_hanging_disk() throws Exception {
        fixture().file("log: plain");
        addShinyApp("geyser");
        CountDownLatch looking = new CountDownLatch(1);
        LiveAppCatalog catalog = open(app -> {
            boolean first = looking.getCount() == 1;
            looking.countDown();
            if (first) LockSupport.parkNanos(Duration.ofSeconds(3).toNanos());
            return Optional.empty();
        });
        Thread first = Thread.ofPlatform().start(catalog::entries);
        looking.await();
        assertThat(catalog.entries().getFirst().problem().map(Message::text)).isEmpty();
        first.join();
    }

    @Test
    void app_problems_are_cached_for_30_seconds() {
        fixture().file("apps: {tool: {kind: web}}");
        AtomicInteger asked = new AtomicInteger();
        LiveAppCatalog catalog = open(app -> Optional.of("no R, asked " + asked.incrementAndGet()));
        assertThat(catalog.entries().getFirst().problem().map(Message::text))
                .hasValue(Message.plain("no R, asked 1").text());
        now = now.plus(Duration.ofSeconds(29));
        assertThat(catalog.find(new AppId("tool")).orElseThrow().problem().map(Message::text))
                .hasValue(Message.plain("no R, asked 1").text());
        now = now.plus(Duration.ofSeconds(2));
        assertThat(catalog.entries().getFirst().problem().map(Message::text))
                .hasValue(Message.plain("no R, asked 2").text());
    }

    @Test
    void a_directory_name_is_converted_but_never_takes_the_name_of_another_app() {
        fixture().file("log: plain");
        List.of("BoxPlotR.shiny", "Geyser", "geyser").forEach(this::addShinyApp);
        LiveAppCatalog catalog = open();
        assertThat(ids(catalog)).containsExactly("boxplotr-shiny", "geyser");
        assertThat(catalog.entries().getFirst().app().title()).isEqualTo("BoxPlotR.shiny");
        assertThat(catalog.entries().getLast().app().directory()).hasValue(directory + "/apps/geyser");
        assertThat(catalog.lastProblem().orElseThrow().pretty()).contains("Geyser", "is already used by");
    }

    @Test
    void neither_the_files_of_a_restricted_app_nor_an_old_copy_become_an_app_for_everybody() {
        fixture().file(directory.resolve("apps/salary-dash/main.py"), "import streamlit");
        fixture().file("apps: {salary: {kind: web, path: apps/salary-dash, command: [serve], groups: [hr]}}");
        addShinyApp("report.old");
        assertThat(ids(open())).containsExactly("salary");
    }

    @Test
    void other_frameworks_become_web_apps_but_shared_files_do_not() throws Exception {
        fixture().file("log: plain");
        for (String file : List.of("a/README.Rmd", "b/report.html", "c/server.R", "d/main.py", "e/plumber.R"))
            fixture().file(directory.resolve("apps/" + file), "");
        LiveAppCatalog catalog = open();
        catalog.reload();
        assertThat(ids(catalog)).containsExactly("e");
        fixture().file(directory.resolve("apps/d/main.py"), "import streamlit");
        Await.until("the change is noticed", () -> ids(catalog).equals(List.of("d", "e")));
        assertThat(catalog.entries())
                .allMatch(entry -> entry.app().kind().value().equals("web"));
    }

    @Test
    void framework_and_entrypoint_are_checked() {
        fixture()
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

    private static final String COMPLETE = """
            apps:
              tool:
                kind: web
              payroll:
                kind: web
                idle: 1h30m
                groups:
                  - hr-office
            groups:
              adas:
                idle: never
            """;

    private static Optional<Audience> audience(LiveAppCatalog catalog, String app) {
        return catalog.definition(new AppId(app)).map(App::audience);
    }

    private void rewrite(LiveAppCatalog catalog, String text) throws InterruptedException {
        fixture().file(text);
        catalog.reload();
    }

    @Test
    @Tag("slow")
    void a_file_that_is_cut_at_any_character_changes_nothing_for_30_seconds() throws Exception {
        fixture().file(COMPLETE);
        LiveAppCatalog catalog = open();
        Settings.Catalog before = catalog.settings().catalog();
        for (int length = 0; length < COMPLETE.length(); length++) {
            rewrite(catalog, COMPLETE.substring(0, length));
            now = now.plusSeconds(30);
            catalog.reload();
            assertThat(catalog.settings().catalog())
                    .as(COMPLETE.substring(0, length))
                    .isEqualTo(before);
            assertThat(ids(catalog)).containsExactly("tool", "payroll");
            rewrite(catalog, COMPLETE);
        }
    }

    @Test
    void deleted_last_lines_take_effect_later_and_other_edits_at_once() throws Exception {
        fixture().file(COMPLETE);
        LiveAppCatalog catalog = open();
        rewrite(catalog, COMPLETE.substring(0, COMPLETE.indexOf("    groups")).replace("tool", "renamed"));
        assertThat(ids(catalog)).containsExactly("renamed", "payroll");
        assertThat(audience(catalog, "payroll").orElseThrow().groups()).containsExactly("hr-office");
        now = now.plus(Rewrites.TIMEOUT);
        Await.until(
                "the deletion applies",
                () -> audience(catalog, "payroll").orElseThrow().isEverybody());
    }

    @Test
    void removing_the_last_group_or_the_last_app_takes_effect_at_once() throws Exception {
        String apps = COMPLETE.substring(0, COMPLETE.indexOf("\ngroups") + 1);
        fixture().file(apps + "      - staff\n");
        addShinyApp("payroll");
        LiveAppCatalog catalog = open();
        rewrite(catalog, apps);
        assertThat(audience(catalog, "payroll").orElseThrow().groups()).containsExactly("hr-office");
        rewrite(catalog, apps.substring(0, apps.indexOf("  payroll")));
        assertThat(ids(catalog))
                .as("the directory does not become an open app yet")
                .containsExactly("tool");
        rewrite(catalog, "");
        assertThat(ids(catalog)).containsExactly("tool");
    }

    @Test
    void a_new_app_in_which_the_file_is_cut_is_not_offered() throws Exception {
        fixture().file(COMPLETE);
        LiveAppCatalog catalog = open();
        rewrite(catalog, COMPLETE.substring(0, COMPLETE.indexOf("  payroll")) + "  grades:\n    kind: web\n");
        assertThat(ids(catalog)).containsExactly("tool", "payroll");
    }

    @Test
    void an_app_directory_keeps_its_audience_while_its_settings_are_rewritten() throws Exception {
        Path fragment = directory.resolve("apps/geyser/carrel.yaml");
        fixture().file("log: plain").file(fragment, "title: Geyser\ngroups: [hr]\n");
        addShinyApp("geyser");
        LiveAppCatalog catalog = open();
        for (String text : List.of("", "title: Geyser\n", "title: Geyser\ngroups:")) {
            fixture().file(fragment, text);
            catalog.reload();
            assertThat(audience(catalog, "geyser").orElseThrow().groups()).containsExactly("hr");
        }
    }

    @Test
    void outdated_settings_close_only_the_affected_apps() throws Exception {
        fixture().file(COMPLETE);
        LiveAppCatalog catalog = open();
        catalog.setOutdated(new OutdatedSettings(Set.of("apps.payroll.groups", "apps.toolbox.kind", "portal.name")));
        assertThat(audience(catalog, "payroll").map(it -> it.including(Set.of(new UserId("student")))))
                .contains(Audience.UNDECIDED);
        assertThat(audience(catalog, "tool")).contains(Audience.EVERYBODY);
        catalog.setOutdated(OutdatedSettings.ALL);
        assertThat(audience(catalog, "tool")).contains(Audience.UNDECIDED);
        catalog.setOutdated(OutdatedSettings.NONE);
        assertThat(audience(catalog, "payroll").orElseThrow().groups()).containsExactly("hr-office");
    }

    @Test
    void an_addition_that_ends_within_a_line_grants_nothing() throws Exception {
        String apps = COMPLETE.substring(0, COMPLETE.indexOf("\ngroups") + 1);
        fixture().file(apps);
        LiveAppCatalog catalog = open();
        Settings.Catalog before = catalog.settings().catalog();
        String app = "  grades:\n    kind: web";
        for (String cut : List.of("      - staff", app, app + "\n  ", app + "\n    groups:\n      - hr")) {
            rewrite(catalog, apps + cut);
            now = now.plusSeconds(30);
            catalog.reload();
            assertThat(catalog.settings().catalog()).as(cut).isEqualTo(before);
            rewrite(catalog, apps);
        }
    }

    @Test
    void an_editor_that_writes_no_final_line_break_waits_at_most_once() throws Exception {
        String apps = "apps:\n  a:\n    kind: web\n";
        fixture().file(apps);
        LiveAppCatalog catalog = open();
        rewrite(catalog, apps + "  b:\n    kind: web");
        now = now.plus(Rewrites.TIMEOUT);
        Await.until("the app appears", () -> ids(catalog).contains("b"));
        rewrite(catalog, apps + "  b:\n    kind: web\n  c:\n    kind: web");
        assertThat(ids(catalog)).containsExactly("a", "b", "c");
    }

    @Test
    void only_a_file_in_brackets_loses_its_end_at_once() throws Exception {
        fixture().file(COMPLETE);
        LiveAppCatalog catalog = open();
        rewrite(catalog, "\uFEFF# Apps\r\n---\r\napps: {payroll: {kind: web}}\r\n");
        assertThat(catalog.settings().catalog().groups().rules()).containsKey("adas");
        rewrite(catalog, "{\n  apps: {payroll: {kind: web}}\n}");
        assertThat(catalog.settings().catalog().groups().rules()).isEmpty();
    }
}
