package org.carrel.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.carrel.config.SettingsFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the defaults and the keys of the section `kubernetes`, as `SettingsTest` does for the other sections.
class KubernetesSectionTest {
    @TempDir
    Path directory;

    private KubernetesSettings read(String yaml) {
        return new SettingsFixture(directory).file(yaml).settings().of(KubernetesSettings.SECTION);
    }

    @Test
    void every_key_has_a_default() {
        assertThat(read(""))
                .isEqualTo(new KubernetesSettings(
                        "",
                        Optional.empty(),
                        Optional.empty(),
                        "",
                        "carrel",
                        1000,
                        Duration.ofMinutes(30),
                        new KubernetesSettings.HomeStorage(Optional.empty(), "10Gi", Optional.empty()),
                        Optional.empty(),
                        Optional.empty()));
    }

    @Test
    void the_keys_set_their_fields() {
        assertThat(read("""
                kubernetes:
                  namespace: sessions
                  kubeconfig: config
                  context: lab
                  inside-image: carrel:1
                  installation: portal
                  uid: 1000680000
                  state-claim: portal/state-0
                  queue-timeout: 3h
                  homes: {storage-class: fast, size: 2Gi}
                """))
                .isEqualTo(new KubernetesSettings(
                        "sessions",
                        Optional.of(directory.resolve("config")),
                        Optional.of("lab"),
                        "carrel:1",
                        "portal",
                        1_000_680_000,
                        Duration.ofHours(3),
                        new KubernetesSettings.HomeStorage(Optional.of("fast"), "2Gi", Optional.empty()),
                        Optional.empty(),
                        Optional.of("/api/v1/namespaces/portal/persistentvolumeclaims/state-0")));
    }

    @Test
    void a_uid_beyond_31_bits_and_a_claim_without_a_namespace_are_refused() {
        assertThat(new SettingsFixture(directory)
                        .file("kubernetes: {uid: 2147483648, state-claim: state-0}")
                        .findings())
                .anyMatch(it -> it.contains("from 1 to 2147483647"))
                .anyMatch(it -> it.contains("NAMESPACE/NAME"));
    }
}
