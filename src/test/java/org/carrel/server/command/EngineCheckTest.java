package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsFixture;
import org.carrel.server.FeatureSet;
import org.carrel.support.FakeBatchEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the output of `carrel check` on a node with an engine.
class EngineCheckTest {
    @TempDir
    Path directory;

    private SettingsCheck.Outcome check(String app) throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        FeatureSet features = new FakeBatchEngine().features();
        SettingsFixture file = new SettingsFixture(directory, features)
                .file("{node: {engine: batch}, apps: {a: {" + app + "}}}")
                .file(directory.resolve("users"), "");
        return new CheckCommand(features).check(file.configuration(), Optional.of(file.settings()));
    }

    @Test
    void prints_the_report_of_the_engine_and_nothing_about_this_machine() throws Exception {
        assertThat(check("kind: shiny, engine: batch, image: r, path: /elsewhere, memory: 900G")
                        .text())
                .contains(
                        "0 errors",
                        "the quota is low",
                        "uses the engine batch for at most 500 sessions",
                        "the scheduler responds",
                        "a (shiny on batch)",
                        "publishing needs a plain node")
                .doesNotContain("apps.a", "memory", "trial session");
    }

    @Test
    void an_error_of_the_engine_fails_the_check() throws Exception {
        SettingsCheck.Outcome outcome = check("engine: batch, image: r, batch: {queue: closed}");
        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(outcome.text()).contains("the queue of a is closed");
    }

    @Test
    void warns_of_a_local_app_only_without_a_cluster() throws Exception {
        String app = "kind: web, command: [/missing]";
        assertThat(check(app).text()).contains("apps.a needs a node with `node.engine: local`");
        Files.createDirectory(directory.resolve("key"));
        assertThat(check(app).text()).doesNotContain("apps.a");
    }
}
