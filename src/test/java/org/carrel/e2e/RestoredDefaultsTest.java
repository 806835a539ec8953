package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.compatibility.RecordedRelease;
import org.carrel.config.InstallationDefaults;
import org.carrel.domain.Defaults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RestoredDefaultsTest {
    @Test
    void an_old_backup_brings_its_defaults_to_a_machine_where_a_new_version_has_run() throws Exception {
        try (RunningCarrel carrel = StoredState.prepared()) {
            Path backup =
                    new RecordedRelease("c597d6f5").file(StoredState.BACKUP).toAbsolutePath();
            Path passphrase = StoredState.writePassphrase(carrel.state());

            try (var _ = RecordingDirectory.acquire(carrel.state())) {
                Path state = Files.createDirectory(RecordingDirectory.PATH.resolve("n"));
                Files.writeString(InstallationDefaults.file(state), Defaults.LATEST.version());
                // The restore keeps this key, so only the state can show the backup's age, as on a single server.
                ClusterKey.create(state.resolveSibling("key"), new ClusterName("lab"), Instant.now());
                var restored = carrel.command(
                        "restore", backup.toString(), "--passphrase-file", passphrase.toString(), "--yes");
                assertThat(restored.status()).as(restored.output()).isZero();
            }

            assertThat(InstallationDefaults.detect(
                            carrel.state().resolve("n"), carrel.state().resolve("key")))
                    .isEqualTo(Defaults.V0_10);
        }
    }
}
