package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.carrel.compatibility.RecordedRelease;
import org.carrel.config.InstallationDefaults;
import org.carrel.e2e.StoredState.Check;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Starts the current program on state directories and backups that released versions wrote. They are described in
/// `src/test/resources/compatibility/README.md`.
@Tag("slow")
@Needs(Thing.PERL)
class StoredStateTest {
    private static final RecordedRelease LATEST = new RecordedRelease("7f3c8ddc");
    /// The set of defaults that each release gave to a new installation.
    private static final Map<String, String> DEFAULTS =
            Map.of("cd1a2a9", "0.10", "c597d6f5", "0.10", "16089a64", "0.10", "7f3c8ddc", "0.11");

    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    /// Later recordings have revisions and group folders, which need root.
    private static final List<String> USABLE_WITHOUT_ROOT = List.of("cd1a2a9", "c597d6f5");
    /// Each of these apps prints a file from a home, a group folder or an app's storage when it starts.
    private static final List<String> READERS = List.of("reader", "reader-data", "reader-storage");
    /// Backups leave out the snapshots of homes.
    private static final List<String> NOT_RESTORED = List.of("an earlier version of a file");
    /// The recording's clock is in the future, so the schedule of this report runs at the start, and replaces the
    /// output that the recorded address shows.
    private static final String REPLACED_OUTPUT = "the output of a run with parameters";

    @Test
    void the_state_directory_of_the_latest_release_still_opens() throws Exception {
        unpackAndVerify(LATEST);
    }

    @ParameterizedTest
    @MethodSource("otherReleases")
    void the_state_directories_of_other_releases_still_open(RecordedRelease release) throws Exception {
        unpackAndVerify(release);
    }

    @ParameterizedTest
    @MethodSource("releasesWithBackup")
    void a_backup_of_a_release_still_restores(RecordedRelease release) throws Exception {
        try (RunningCarrel carrel = preparedFor(release)) {

            String backup = release.file(StoredState.BACKUP).toAbsolutePath().toString();
            Path passphrase = StoredState.writePassphrase(carrel.state());
            try (var _ = RecordingDirectory.acquire(carrel.state())) {
                RunningCarrel.CommandResult restored =
                        carrel.command("restore", backup, "--passphrase-file", passphrase.toString(), "--yes");
                assertThat(restored.status()).as(restored.output()).isZero();
            }
            startAndVerify(carrel, release, NOT_RESTORED);
        }
    }

    static List<RecordedRelease> otherReleases() throws Exception {
        return RecordedRelease.with(StoredState.ARCHIVE).stream()
                .filter(release -> !release.equals(LATEST))
                .toList();
    }

    static List<RecordedRelease> releasesWithBackup() throws Exception {
        return RecordedRelease.with(StoredState.BACKUP);
    }

    private static RunningCarrel preparedFor(RecordedRelease release) throws Exception {
        assumeTrue(IS_ROOT || USABLE_WITHOUT_ROOT.contains(release.name()), "needs root");
        return StoredState.prepared();
    }

    private static void unpackAndVerify(RecordedRelease release) throws Exception {
        try (RunningCarrel carrel = preparedFor(release)) {
            String archive = release.file(StoredState.ARCHIVE).toString();
            // Root keeps the recorded owners; any other user becomes the owner of all files.
            StoredState.run(new ProcessBuilder(
                    "tar",
                    "-xpzmf",
                    archive,
                    "--numeric-owner",
                    "-C",
                    carrel.state().toString()));
            // In format 3, the recorded cluster offers the writable folder to no session, so no request shows it.
            Path shared = carrel.state().resolve("n/homes/.folders/team/notes.txt");
            boolean hasWritableFolder = Files.exists(shared);
            startAndVerify(carrel, release, List.of());
            if (hasWritableFolder) assertThat(shared).hasContent(StoredState.HOME_FILE_TEXT);
        }
    }

    private static void startAndVerify(RunningCarrel carrel, RecordedRelease release, List<String> skippedChecks)
            throws Exception {
        RecordingDirectory.redirectLinks(carrel.state());
        if (!IS_ROOT) { // Only root can start a cluster node.
            Path settings = carrel.state().resolve("carrel.yaml");
            Files.writeString(settings, Files.readString(settings).replace(StoredState.CLUSTER_SETTINGS, ""));
        }
        carrel.startAgain();
        // Without the cluster key, only the state directory decides.
        Path state = carrel.state().resolve("n");
        assertThat(InstallationDefaults.detect(state, state.resolve("no-key")).version())
                .as("An installation keeps the defaults that it started with")
                .isEqualTo(DEFAULTS.get(release.name()));
        try (SimpleHttp http = new SimpleHttp(carrel.portal())) {
            Check[] checks =
                    StoredState.JSON.readValue(release.file(StoredState.CHECKS).toFile(), Check[].class);
            assertAll(Stream.of(checks)
                    .filter(check -> !skippedChecks.contains(check.what()))
                    .map(check -> () -> {
                        if (check.what().equals(REPLACED_OUTPUT)) assertEarlierOutput(carrel, check, checks);
                        else check.await(http);
                    }));
        }

        assertThat(carrel.outputText()).doesNotContain("damaged");
        List<String> apps = carrel.get("admin", "/api/v1/apps").get("items").findValuesAsText("id");
        assertThat(apps).contains("reader");
        for (String app : apps) {
            if (app.equals(StoredState.PUBLISHED_PAGES)) carrel.start("admin", app, "default");
            if (READERS.contains(app)) assertPrintsStoredFile(carrel, app);
        }
    }

    /// Reads the file of the check from the archive of the recorded run.
    private static void assertEarlierOutput(RunningCarrel carrel, Check file, Check[] checks) throws Exception {
        Path content = Path.of(file.path());
        Path run = Stream.of(checks)
                .filter(check -> check.what().equals("a run's parameters"))
                .map(check -> Path.of(check.path()).getFileName())
                .findFirst()
                .orElseThrow();
        URLConnection download = URI.create(
                        carrel.portal() + "/api/v1/reports/" + content.getName(1) + "/outputs/" + run)
                .toURL()
                .openConnection();
        download.setRequestProperty("Authorization", "Bearer " + carrel.token("admin"));
        StringBuilder text = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(download.getInputStream())) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry())
                if (Path.of(entry.getName()).endsWith(content.getFileName()))
                    text.append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
        }
        assertThat(text).as(file.what()).contains(file.contains());
    }

    private static void assertPrintsStoredFile(RunningCarrel carrel, String app) throws Exception {
        String id = carrel.start("ada", app, "default").get("id").asText();
        assertThat(carrel.send("ada", "GET", "/api/v1/sessions/" + id + "/logs", "")
                        .body())
                .as("The file that %s reads must still be there after an upgrade", app)
                .contains(StoredState.HOME_FILE_TEXT);
        carrel.send("ada", "DELETE", "/api/v1/sessions/" + id, "");
        carrel.awaitState("ada", id, "ended");
    }
}
