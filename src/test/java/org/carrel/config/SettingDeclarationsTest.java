package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTreeParser;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingDeclarationsTest {
    private static final SettingsTree.Fields EMPTY = SettingsTree.Fields.empty(SourcePosition.of("x"));

    private final SettingsSchema schema = Features.ALL.schema();
    private final Map<String, Setting<?>> declared = new SettingsTables(schema.topLevel()).declared();

    @TempDir
    private Path directory;

    @Test
    void a_key_that_its_section_does_not_declare_cannot_be_read() {
        SectionReader limits = new SectionReader(LimitKeys.LIMITS, EMPTY, "limits", new SettingsReport.Collector());
        assertThatThrownBy(() -> limits.find(AppKeys.TITLE)).hasMessage("the setting is not declared: limits.title");
    }

    @Test
    void every_declared_key_is_read() {
        declared.forEach((path, setting) -> {
            if (!setting.children().isEmpty()) return;
            // No type accepts a list of lists, so the reader of the key must report it.
            String yaml = path.replace("NAME", "a")
                            .replaceFirst("\\.(oidc|ldap|pam|header)\\.", ".kind: $1, ")
                            .replace(".", ": {")
                    + ": [[]]";
            String closed = yaml + yaml.replaceAll("[^{]", "").replace('{', '}');
            assertThat(new SettingsFixture(directory).file(closed).findings())
                    .as(closed)
                    .noneMatch(line -> line.contains("unknown key"))
                    .anyMatch(line -> line.contains(setting.key() + " "));
        });
    }

    @Test
    void writing_the_documented_default_gives_the_default() {
        declared.forEach((path, setting) -> setting.writtenDefault().ifPresent(written -> {
            SettingsReport.Collector findings = new SettingsReport.Collector();
            SettingsTree value =
                    YamlTreeParser.document(written.toString(), path, findings).orElseThrow();
            SectionReader section =
                    new SectionReader(Setting.topLevel().with(setting), EMPTY.with(setting.key(), value), "", findings);
            assertThat(section.find(setting)).as(path).isEqualTo(Optional.of(setting.defaultValue()));
        }));
    }

    @Test
    void every_key_has_a_scope() {
        SettingScopes scopes = new SettingScopes(schema, EMPTY);
        assertThat(schema.topLevel().paths(it -> !it.isSection()))
                .allMatch(path -> scopes.of(path).isPresent());
    }

    /// A reload replaces the value of a whole section, and of the core only the catalog.
    @Test
    void the_live_keys_are_those_that_a_running_node_replaces() {
        List<String> replaced = new ArrayList<>(Setting.topLevel()
                .with(AppKeys.APPS, QuotaReader.GROUPS, PortalReader.PORTAL)
                .paths(it -> !it.isSection()));
        schema.sections().stream().filter(SettingsSection::isReloadable).forEach(it -> replaced.addAll(it.paths()));
        List<String> live = schema.reloadablePaths();
        assertThat(schema.topLevel().paths(it -> !it.isSection()))
                .filteredOn(path -> live.stream().anyMatch(it -> (path + ".").startsWith(it + ".")))
                .containsExactlyInAnyOrderElementsOf(replaced);
    }

    @Test
    void capitalized_booleans_are_accepted_and_stay_text_elsewhere() {
        String file = "insecure: %s\napps: {a: {kind: shiny, share: %s, visitors: %s, title: True, env: {X: FALSE}}}";
        Settings settings = new SettingsFixture(directory)
                .file(file.formatted("True", "FALSE", "TRUE"))
                .settings();
        assertThat(settings)
                .isEqualTo(new SettingsFixture(directory)
                        .file(file.formatted(true, false, true))
                        .settings());
        assertThat(settings.catalog().apps().getFirst().title()).isEqualTo("True");
        assertThat(settings.catalog().apps().getFirst().environment()).containsEntry("X", "FALSE");
    }
}
