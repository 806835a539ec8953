package org.carrel.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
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
    /// @param onUnreadable receives the settings file if it cannot be parsed
    public static Path find(Map<String, String> environment, DefaultPaths defaults, Consumer<Path> onUnreadable) {
        Path file = Configuration.namedFile(environment)
                .orElseGet(defaults::settingsFile)
                .toAbsolutePath()
                .normalize();
        SettingsReport.Collector findings = new SettingsReport.Collector();
        SourcePosition where = SourcePosition.of(VARIABLE);
        String override = environment.get(VARIABLE);
        Optional<SettingsTree.Fields> tree = override != null
                ? Optional.of(SettingsTree.Fields.empty(where)
                        .with(CoreKeys.STATE_DIRECTORY.key(), new SettingsTree.Text(where, override.strip(), true)))
                : Optional.of(file).filter(Files::exists).flatMap(it -> YamlTreeParser.file(it, "", findings));
        if (findings.hasErrors()) onUnreadable.accept(file);
        Path base = Optional.ofNullable(file.getParent()).orElse(file);
        return tree.flatMap(it -> new SectionReader(CoreKeys.TOP_LEVEL, it, "", findings)
                        .location(CoreKeys.STATE_DIRECTORY, base))
                .orElseGet(defaults::state);
    }
}
