package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.LiveAppCatalog;
import org.carrel.config.Settings;
import org.carrel.feature.backup.age.AgeKey;
import org.carrel.main.Features;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which of a node's files are included in its backup.
class BackupScopeTest {
    private static final Path SOURCES = Path.of("src/main/java/org/carrel");

    @TempDir
    Path directory;

    private Settings settings;
    private LiveAppCatalog catalog;

    @AfterEach
    void close() {
        if (catalog != null) catalog.close();
    }

    @Test
    void the_state_is_included_unless_it_is_disposable() throws Exception {
        List<String> included = write(
                "state/new-feature/records",
                "state/agent/journal/a/record",
                "state/load/week.bin",
                "state/store/published-runs",
                "state/publishing/archives/output",
                "state/node/shut-out",
                "state/publishing/archives/" + "a".repeat(64),
                "state/store/published-details.jsonl",
                "state/session-logs/history.jsonl",
                "state/ledger/ledger.of-1/ledger.db");
        write(
                "state/agent/lock",
                "state/agent/queued-jobs/a",
                "state/agent/builds/1/log",
                "state/auth/.tokens.1.new",
                "state/boxes/a/log",
                "state/starter-code/starter-1/carrel.jar",
                "state/homes/ada/thesis",
                "state/ledger/ledger.db-wal",
                "state/node/id",
                "state/node/certificate.pem",
                "state/published/trees/1/app.R",
                "state/uids");
        start("");
        assertThat(backedUp()).containsAll(included).hasSize(included.size() + 1);
    }

    @Test
    void the_cluster_key_and_earlier_backups_are_left_out_wherever_they_are() throws Exception {
        write("site/app.R", "site/key/ca.key", "state/backups/carrel-1.age", "state/lab.age");
        start("""
                cluster: {key: site/key}
                backup: {to: state/backups, recipient: %s}
                apps: {site: {kind: shiny, path: site}}
                """.formatted(AgeKey.generate().publicText()));
        assertThat(backedUp()).containsExactlyInAnyOrder("carrel.yaml", "site/app.R");
    }

    @Test
    void every_file_that_the_settings_name_is_included() throws Exception {
        List<String> files = write("users", "logos/desk.svg", "house.svg", "peers", "boot.sh", "docker.json");
        start("""
                portal: {logo: house.svg}
                cluster: {peers-file: peers}
                node: {docker: {login: docker.json}}
                pools: {big: {image: ami-12345678, type: t3.large, region: eu-west-1, user-data: boot.sh}}
                """);
        assertThat(backedUp()).containsAll(files);
    }

    @Test
    void directories_that_are_links_to_another_disk_are_followed() throws Exception {
        write("disk/tides/app.R", "disk/publishing/apps/1.json");
        Files.createSymbolicLink(
                Files.createDirectories(directory.resolve("apps")).resolve("tides"), directory.resolve("disk/tides"));
        Files.createSymbolicLink(
                Files.createDirectories(directory.resolve("state")).resolve("publishing"),
                directory.resolve("disk/publishing"));
        start("");
        assertThat(backedUp()).contains("apps/tides/app.R", "state/publishing/apps/1.json");
    }

    @Test
    void an_app_added_after_the_start_is_included_and_stays_included_after_a_typo() throws Exception {
        write("later/app.R");
        start("");
        Path file = directory.resolve("carrel.yaml");
        Files.writeString(file, "apps: {later: {kind: shiny, path: later}}\n", StandardOpenOption.APPEND);
        assertThat(backedUp()).contains("later/app.R");
        Files.writeString(file, "apps: {{{");
        assertThat(backedUp()).contains("later/app.R");
        assertThat(catalog.inputs().areValid()).isFalse();
    }

    /// A path that a settings reader resolves by itself is not recorded for the backup. Use `SectionReader.file` or
    /// `location` instead.
    @Test
    void only_the_section_reader_resolves_paths_of_the_settings() throws IOException {
        String inSettingsReader = "(?s)\\A(?=.*(package org\\.carrel\\.config;|SectionReader)).*";
        assertThat(sourcesMatching("", inSettingsReader + "\\b(base|beside)\\s*\\.resolve\\("))
                .containsExactly("SectionReader.java");
    }

    /// A directory that is not a `StateDirectory` cannot be created after root privileges have been dropped.
    @Test
    void the_server_resolves_no_state_subdirectory_directly() throws IOException {
        for (String folder : List.of("server", "feature"))
            assertThat(sourcesMatching(folder, "stateDirectory\\(\\)\\s*\\.resolve\\("))
                    .isEmpty();
    }

    private static List<String> sourcesMatching(String folder, String regex) throws IOException {
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES.resolve(folder))) {
            for (Path file : files.filter(Files::isRegularFile).toList())
                if (Pattern.compile(regex).matcher(Files.readString(file)).find())
                    found.add(file.getFileName().toString());
        }
        return found;
    }

    private List<String> write(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectories(directory.resolve(name).getParent());
            Files.writeString(directory.resolve(name), "{token} {key}");
        }
        return List.of(names);
    }

    private void start(String yaml) throws IOException {
        Files.createDirectories(directory.resolve("state"));
        Path file = Files.writeString(directory.resolve("carrel.yaml"), "state-directory: state\n" + yaml);
        Configuration configuration = Features.ALL.configuration(Optional.of(file));
        Loaded loaded = configuration.load();
        assertThat(loaded).as(loaded.report().pretty()).isInstanceOf(Loaded.Usable.class);
        settings = ((Loaded.Usable) loaded).settings();
        catalog = LiveAppCatalog.open(
                configuration, settings, _ -> Optional.empty(), _ -> Set.of(), InstantSource.system(), _ -> {});
    }

    /// Returns the regular files in the backup, relative to the test's directory.
    private List<String> backedUp() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        assertThat(new BackupScope(settings).files(catalog.inputs().paths()).write(bytes))
                .isEmpty();
        List<String> names = new ArrayList<>();
        TarArchiveInputStream tar = new TarArchiveInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry())
            if (!entry.isDirectory() && !entry.isSymbolicLink())
                names.add(directory.relativize(Path.of("/" + entry.getName())).toString());
        return names;
    }

    @Test
    void the_cluster_key_is_left_out_when_a_named_path_or_a_link_leads_to_it() throws Exception {
        write("disk/site/app.R", "disk/site/key/ca.key");
        Files.createSymbolicLink(directory.resolve("site"), directory.resolve("disk/site"));
        Files.createSymbolicLink(
                Files.createDirectories(directory.resolve("state")).resolve("key"), directory.resolve("disk/site/key"));
        start("""
                cluster: {key: disk/site/key}
                apps: {site: {kind: shiny, path: site}}
                """);
        assertThat(backedUp()).containsExactlyInAnyOrder("carrel.yaml", "site/app.R");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../../private", "link"})
    void an_app_in_the_apps_directory_cannot_add_other_files_to_the_backup(String source) throws Exception {
        write("apps/tides/app.R", "private/secret");
        Files.createSymbolicLink(directory.resolve("apps/tides/link"), directory.resolve("private"));
        start("");
        Files.writeString(directory.resolve("apps/tides/carrel.yaml"), "source: " + source + "\n");
        assertThat(backedUp()).containsExactlyInAnyOrder("carrel.yaml", "apps/tides/app.R", "apps/tides/carrel.yaml");
    }
}
