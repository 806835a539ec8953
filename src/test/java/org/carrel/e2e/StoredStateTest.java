package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.compatibility.RecordedRelease;
import org.carrel.e2e.StoredState.Check;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.DefaultTier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Starts the current program on state directories and backups that released versions wrote. They are described in
/// `src/test/resources/compatibility/README.md`.
@Tag("slow")
@Needs(Thing.PERL)
class StoredStateTest {
    private static final RecordedRelease FORMAT_2 = new RecordedRelease("c597d6f5");

    @Test
    @DefaultTier
    void a_state_directory_of_format_2_still_opens() throws Exception {
        unpackAndVerify(FORMAT_2);
    }

    @ParameterizedTest
    @MethodSource("otherReleases")
    void the_state_directories_of_other_releases_still_open(RecordedRelease release) throws Exception {
        unpackAndVerify(release);
    }

    @ParameterizedTest
    @MethodSource("releasesWithBackup")
    void a_backup_of_a_release_still_restores(RecordedRelease release) throws Exception {
        try (RunningCarrel carrel = StoredState.prepared()) {

            String backup = release.file(StoredState.BACKUP).toAbsolutePath().toString();
            Path passphrase = StoredState.writePassphrase(carrel.state());
            try (var _ = RecordingDirectory.acquire(carrel.state())) {
                RunningCarrel.CommandResult restored =
                        carrel.command("restore", backup, "--passphrase-file", passphrase.toString(), "--yes");
                assertThat(restored.status()).as(restored.output()).isZero();
            }
            startAndVerify(carrel, release);
        }
    }

    static List<RecordedRelease> otherReleases() throws Exception {
        return RecordedRelease.with(StoredState.ARCHIVE).stream()
                .filter(release -> !release.equals(FORMAT_2))
                .toList();
    }

    static List<RecordedRelease> releasesWithBackup() throws Exception {
        return RecordedRelease.with(StoredState.BACKUP);
    }

    private static void unpackAndVerify(RecordedRelease release) throws Exception {
        try (RunningCarrel carrel = StoredState.prepared()) {
            String archive = release.file(StoredState.ARCHIVE).toString();
            // Root keeps the recorded owners; any other user becomes the owner of all files.
            StoredState.run(new ProcessBuilder(
                    "tar",
                    "-xpzmf",
                    archive,
                    "--numeric-owner",
                    "-C",
                    carrel.state().toString()));
            startAndVerify(carrel, release);
        }
    }

    private static void startAndVerify(RunningCarrel carrel, RecordedRelease release) throws Exception {
        RecordingDirectory.redirectLinks(carrel.state());
        if (!System.getProperty("user.name").equals("root")) { // Only root can start a cluster node.
            Path settings = carrel.state().resolve("carrel.yaml");
            Files.writeString(settings, Files.readString(settings).replace(StoredState.CLUSTER_SETTINGS, ""));
        }
        carrel.startAgain();
        try (SimpleHttp http = new SimpleHttp(carrel.portal())) {
            for (Check check :
                    StoredState.JSON.readValue(release.file(StoredState.CHECKS).toFile(), Check[].class))
                check.verify(http);
        }
        for (String app : carrel.get("admin", "/api/v1/published").findValuesAsText("app"))
            carrel.start("admin", app, "default");
        // The app prints the file in the user's home directory when it starts.
        String session = carrel.start("ada", "reader", "default").get("id").asText();
        assertThat(carrel.send("ada", "GET", "/api/v1/sessions/" + session + "/logs", "")
                        .body())
                .as("A home directory that a release stored must still be there after an upgrade")
                .contains(StoredState.HOME_FILE_TEXT);
    }
}
