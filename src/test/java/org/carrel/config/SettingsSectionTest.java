package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.carrel.server.FeatureSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingsSectionTest {
    @TempDir
    Path directory;

    @Test
    void the_keys_of_a_missing_feature_are_unknown() {
        SettingsFixture fixture = new SettingsFixture(directory).file("homes: {replicas: {every: 5m}}\n");
        assertThat(fixture.findings()).isEmpty();
        Configuration coreOnly = new FeatureSet().configuration(Optional.of(fixture.file()));
        assertThat(coreOnly.load().report().lines())
                .anyMatch(line -> line.contains(":1:9: error: unknown key \"replicas\" in homes"));
    }

    @Test
    void a_section_that_the_core_shares_with_a_feature_reports_each_error_once() {
        assertThat(new SettingsFixture(directory).file("homes: yes\n").findings())
                .singleElement()
                .asString()
                .contains("homes must be a section");
        assertThat(new SettingsFixture(directory).file("homes: {replica: {}}\n").findings())
                .singleElement()
                .asString()
                .contains("did you mean \"replicas\"");
    }

    @Test
    void only_sections_that_are_not_reloadable_require_a_restart() {
        assertThat(fixedPart("notices: {friday: {text: Closed}}\n")).isEqualTo(fixedPart(""));
        assertThat(fixedPart("ledger: {keep: 40d}\n")).isNotEqualTo(fixedPart(""));
    }

    private Settings fixedPart(String text) {
        return new SettingsFixture(directory).file(text).settings().withoutReloadable();
    }
}
