package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.YamlTreeParser;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Launching;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostingReaderTest {
    @TempDir
    Path app;

    @Test
    void server_bookmarks_imply_storage_unless_the_settings_refuse_it() throws IOException {
        Files.writeString(app.resolve("app.R"), "# enableBookmarking('server')\nenableBookmarking('url')");
        assertThat(HostingReader.ofBundle(app)).isEqualTo(Hosting.DEFAULT);
        Files.writeString(app.resolve("global.R"), "enableBookmarking(store = \"server\")");
        assertThat(HostingReader.ofBundle(app).storage()).isTrue();
        Files.writeString(app.resolve("carrel.yaml"), "{storage: false, working-copy: false, whole-query: true}");
        assertThat(Hosting.of(HostingReader.ofBundle(app).addedTo(Map.of())))
                .isEqualTo(new Hosting(false, false, true));
    }

    @Test
    void an_app_that_watches_its_files_runs_in_place_unless_it_is_published() {
        SettingsFixture written = new SettingsFixture(app)
                .file(app.resolve("live/app.R"), "data <- reactiveFileReader(1000, NULL, 'data.csv', read.csv)")
                .file("apps: {a: {kind: shiny, path: live}, b: {kind: shiny, path: live, working-copy: true}}");
        assertThat(written.settings().catalog().apps())
                .map(it -> it.launching().hosting().workingCopy())
                .containsExactly(false, true);
        assertThat(HostingReader.ofBundle(app.resolve("live")).workingCopy()).isTrue();
    }

    @Test
    void an_invalid_value_in_a_bundle_is_reported_without_the_servers_path() throws IOException {
        Files.writeString(app.resolve("carrel.yaml"), "storage: 5G");
        assertThatThrownBy(() -> HostingReader.ofBundle(app))
                .hasMessageContainingAll("carrel.yaml", "storage", "`true` or `false`")
                .hasMessageNotContaining(app.toString());
    }

    @Test
    void server_bookmarks_do_not_take_access_tokens_away() {
        SettingsFixture written = new SettingsFixture(app)
                .file(app.resolve("survey/app.R"), "enableBookmarking('server')")
                .file("""
                sign-in:
                  providers:
                    uni: {kind: oidc, issuer: "https://login.uni.example", client-id: carrel, session-tokens: true}
                apps:
                  implied: {kind: shiny, path: survey}
                  requested: {kind: shiny, path: survey, storage: true}
                """);
        assertThat(written.settings().catalog().apps())
                .filteredOn(it -> it.storage().isPresent())
                .extracting(it -> it.id().value())
                .containsExactly("requested");
        assertThat(written.findings()).anyMatch(line -> line.contains("turns off `session-tokens`"));
    }

    @Test
    void storage_is_refused_for_sessions_that_several_users_share() throws IOException {
        SettingsReport.Collector findings = new SettingsReport.Collector();
        Path file = Files.writeString(app.resolve("carrel.yaml"), "storage: true");
        SectionReader section = new SectionReader(
                AppKeys.APPS.entry("a"),
                YamlTreeParser.file(file, "carrel.yaml", findings).orElseThrow(),
                "",
                findings);
        HostingReader.read(
                section,
                Optional.empty(),
                HostingReader.conflict(Launching.ORDINARY.withSeats(5), false, false),
                false);
        assertThat(findings.report().lines()).singleElement().asString().contains("shared sessions");
    }
}
