package org.carrel.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.config.ClusterSettings;
import org.carrel.config.DefaultPaths;
import org.carrel.config.LiveAppCatalog;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.app.App;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Service;
import org.carrel.feature.homes.MoveSettings;
import org.carrel.feature.homes.ReplicaSettings;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the demo's settings and its apps.
class DemoTest {
    @TempDir
    Path directory;

    private final DefaultPaths defaultPaths = DefaultPaths.of(Map.of(), "/home/ada", false);

    @Test
    void the_demo_uses_its_own_state_directory_and_only_loopback() {
        Settings settings = DemoSettings.of(
                        DemoNode.STANDALONE, 8080, Optional.empty(), defaultPaths, SettingsFixture.MACHINE, true)
                .settings();
        assertThat(settings.stateDirectory()).isEqualTo(Path.of("/home/ada/.local/state/carrel/demo/n1"));
        assertThat(settings.http().listen()).allMatch(Settings.Listen::isLoopback);
        assertThat(settings.catalog().apps())
                .extracting(app -> app.id().value())
                .containsExactly("rstudio", "notebook", "vscode", "hello");
        assertThat(DefaultPaths.of(Map.of("XDG_STATE_HOME", "/s"), "/root", true)
                        .demo("n1")
                        .state())
                .isEqualTo(Path.of("/var/lib/carrel/demo/n1"));
        assertThat(DefaultPaths.of(Map.of("HOME", "/h"), "/home/ada", false).state())
                .isEqualTo(Path.of("/h/.local/state/carrel"));
        assertThat(DefaultPaths.of(Map.of("XDG_STATE_HOME", "/s"), "/home/ada", false)
                        .demo("n1")
                        .state())
                .isEqualTo(Path.of("/s/carrel/demo/n1"));
    }

    @Test
    void homes_move_automatically_in_the_cluster_of_the_demo() {
        DemoNode node = new DemoNode(2, 3);
        Settings settings = DemoSettings.of(node, 8081, Optional.empty(), defaultPaths, SettingsFixture.MACHINE, true)
                .withFeatures(Features.ALL.schema(), node)
                .settings();
        assertThat(settings.of(MoveSettings.SECTION).booleanValue()).isTrue();
        assertThat(settings.of(ReplicaSettings.SECTION).isPresent()).isTrue();
    }

    @Test
    void cluster_ports_are_below_the_ephemeral_port_range() {
        DemoNode first = new DemoNode(1, 2);
        for (int pages = 1; pages < 65_536; pages++) {
            ClusterSettings cluster = first.cluster(directory, pages);
            assertThat(Math.max(cluster.peerPort(), cluster.port())).isLessThan(32_768);
        }
        assertThat(Stream.of(8080, 8081, 9090, 18_080, 28_080)
                        .map(pages -> first.cluster(directory, pages).peerPort()))
                .doesNotHaveDuplicates();
    }

    @Test
    void without_jupyter_there_is_no_notebook() {
        assertThat(DemoSettings.of(
                                DemoNode.STANDALONE,
                                8080,
                                Optional.empty(),
                                defaultPaths,
                                SettingsFixture.MACHINE,
                                false)
                        .settings()
                        .catalog()
                        .apps())
                .extracting(app -> app.id().value())
                .containsExactly("hello");
    }

    @Test
    void every_node_runs_rserve_but_only_the_first_has_the_front() {
        for (int number = 1; number <= 3; number++) {
            DemoNode node = new DemoNode(number, 3);
            App rserve = DemoSettings.of(node, 8080, Optional.empty(), defaultPaths, SettingsFixture.MACHINE, false)
                    .withRserve(node, 6311)
                    .rserve()
                    .orElseThrow();
            Service service = rserve.service().orElseThrow();
            assertThat(service.perNode()).isEqualTo(1);
            assertThat(service.front().map(FrontRules::port))
                    .isEqualTo(number == 1 ? Optional.of(6311) : Optional.empty());
            assertThat(service.front().map(FrontRules::allow).orElse(List.of())).isEmpty();
        }
    }

    @Test
    void all_demo_users_share_a_given_or_generated_password() {
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < 100; i++) seen.add(DemoSettings.generatePassword(new SecureRandom()));
        assertThat(seen).hasSizeGreaterThan(95).allMatch(word -> word.matches("[a-z]+(-[a-z]+){3}"));
        DemoSettings demo = DemoSettings.of(
                DemoNode.STANDALONE, 8080, Optional.of("pw"), defaultPaths, SettingsFixture.MACHINE, false);
        assertThat(demo.password()).isEqualTo("pw");
        assertThat(demo.accounts())
                .extracting(account -> account.user().value())
                .containsExactly("ada", "ben", "admin");
        assertThatThrownBy(() -> DemoSettings.of(
                        DemoNode.STANDALONE, 8080, Optional.of(""), defaultPaths, SettingsFixture.MACHINE, false))
                .hasMessageContaining("1 to 200");
    }

    @Test
    void copies_the_bundled_apps_and_keeps_apps_that_users_added() throws Exception {
        DefaultPaths own = new DefaultPaths(directory, directory, Path.of("/run/x"));
        DemoSettings demo = DemoSettings.of(
                        DemoNode.STANDALONE, 8080, Optional.empty(), own, SettingsFixture.MACHINE, false)
                .withFeatures(Features.ALL.schema(), DemoNode.STANDALONE);
        Path apps = demo.settings().storage().appsDirectory();
        new SettingsFixture(directory)
                .file(apps.resolve("mine/app.R"), "mine")
                .file(apps.resolve("counter/app.R"), "older");
        demo.copyApps(Path.of("demo/apps"));
        demo.copyApps(Path.of("demo/apps"));
        assertThat(apps.resolve("counter/app.R")).hasSameTextualContentAs(Path.of("demo/apps/counter/app.R"));
        assertThat(Files.getPosixFilePermissions(apps.resolve("faithful/app.R")))
                .hasSize(4);
        try (LiveAppCatalog catalog = LiveAppCatalog.open(
                demo.configuration(Features.ALL.schema(), SettingsFixture.MACHINE),
                demo.settings(),
                app -> Optional.empty(),
                user -> Set.of(),
                java.time.InstantSource.system(),
                org.carrel.base.audit.Audit.NONE)) {
            assertThat(catalog.entries())
                    .extracting(entry -> entry.app().title())
                    .containsExactly("Hello", "Counter", "Old Faithful", "Mine");
            assertThat(catalog.lastProblem()).isEmpty();
        }
    }
}
