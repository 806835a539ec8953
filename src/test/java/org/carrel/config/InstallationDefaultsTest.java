package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.domain.Defaults;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.StateDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class InstallationDefaultsTest {
    @TempDir
    Path directory;

    @Test
    void a_new_installation_keeps_the_latest_defaults_after_its_first_start() throws Exception {
        assertThat(settings("").sessions().hasPrivatePorts()).isTrue();
        start();
        start();
        assertThat(settings("").defaults()).isEqualTo(Defaults.LATEST);
    }

    @Test
    void an_upgraded_installation_keeps_its_defaults_even_with_a_new_key() throws Exception {
        useStateDirectory();
        createKey(Defaults.LATEST);
        start();
        assertThat(settings("").defaults()).isEqualTo(Defaults.V0_10);
        assertThat(settings("").sessions().hasPrivatePorts()).isFalse();
    }

    /// After a rollback, the next upgrade must find the name again.
    @Test
    void the_defaults_of_a_later_release_count_as_the_latest_and_stay_recorded() throws Exception {
        start();
        Path file = Files.writeString(InstallationDefaults.file(settings("").stateDirectory()), "9.9\n");
        start();
        assertThat(settings("").defaults()).isEqualTo(Defaults.LATEST);
        assertThat(file).hasContent("9.9");
    }

    @ParameterizedTest
    @EnumSource
    void a_new_node_takes_the_defaults_of_its_cluster(Defaults ofCluster) throws Exception {
        start(); // The package starts the service before the machine joins.
        createKey(ofCluster);
        assertThat(settings("").defaults()).isEqualTo(ofCluster);
        start();
        Files.delete(directory.resolve("key/ca.crt"));
        assertThat(settings("").defaults())
                .as("when the key is no longer readable")
                .isEqualTo(ofCluster);
    }

    @Test
    void only_new_installations_stop_sessions_that_fill_a_disk() throws Exception {
        assertThat(settings("").sessions().hasDiskGuard()).isTrue();
        assertThat(settings("defaults: 0.11").sessions().hasDiskGuard()).isFalse();
    }

    @Test
    void only_new_installations_give_sessions_their_own_tmp() throws Exception {
        assertThat(settings("").sessions().hasPrivateTmp()).isTrue();
        assertThat(settings("defaults: 0.11").sessions().hasPrivateTmp()).isFalse();
    }

    @Test
    void only_new_installations_load_all_settings_files_of_editors() throws Exception {
        assertThat(settings("").sessions().hasEditorSettings()).isTrue();
        assertThat(settings("defaults: 0.11").sessions().hasEditorSettings()).isFalse();
    }

    @Test
    void the_settings_override_the_age_of_the_installation() throws Exception {
        assertThat(settings("defaults: 0.10").sessions().hasPrivatePorts()).isFalse();
        useStateDirectory();
        assertThat(settings("defaults: 0.11").sessions().hasPrivatePorts()).isTrue();
        assertThat(settings("sessions: {private-ports: true}").sessions().hasPrivatePorts())
                .isTrue();
        assertThat(settings("defaults: 0.11\nsessions: {private-ports: false}")
                        .sessions()
                        .hasPrivatePorts())
                .isFalse();
    }

    @Test
    void an_unknown_version_is_an_error_in_the_settings() {
        assertThat(new SettingsFixture(directory).file("defaults: 0.9").findings())
                .singleElement()
                .asString()
                .contains("defaults", "0.10", "0.11", "0.18");
    }

    private Settings settings(String text) {
        return new SettingsFixture(directory).file("log: plain\n" + text).settings();
    }

    private void start() throws Exception {
        PrivilegedStartup.ofOneUid(settings("")).close();
        useStateDirectory();
    }

    private void useStateDirectory() throws Exception {
        Files.createDirectories(StateDirectory.AUTH.in(settings("")));
    }

    private void createKey(Defaults defaults) throws Exception {
        ClusterKey.create(directory.resolve("key"), new ClusterName("lab"), defaults, Instant.now());
    }
}
