package org.carrel.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTreeParser;

/// Finds the state directory for a command that talks to the local server. Loading all settings would double the
/// command's CPU time, and a mistake in another setting would hide the running server.
public final class StateLocation {
    private static final String VARIABLE = "CARREL_STATE_DIRECTORY";

    private StateLocation() {}

    /// Returns the default directory if the settings name none, or cannot be read.
    public static Path find(Map<String, String> environment, DefaultPaths defaults) {
        Path file = Configuration.namedFile(environment)
                .orElseGet(defaults::settingsFile)
                .toAbsolutePath()
                .normalize();
        SettingsReport.Collector ignored = new SettingsReport.Collector();
        SourcePosition where = SourcePosition.of(VARIABLE);
        String override = environment.get(VARIABLE);
        Optional<SettingsTree.Fields> tree = override != null
                ? Optional.of(SettingsTree.Fields.empty(where)
                        .with(CoreKeys.STATE_DIRECTORY.key(), new SettingsTree.Text(where, override.strip(), true)))
                : Optional.of(file).filter(Files::exists).flatMap(it -> YamlTreeParser.file(it, "", ignored));
        Path base = Optional.ofNullable(file.getParent()).orElse(file);
        return tree.flatMap(it ->
                        new SectionReader(CoreKeys.TOP_LEVEL, it, "", ignored).location(CoreKeys.STATE_DIRECTORY, base))
                .orElseGet(defaults::state);
    }
}
