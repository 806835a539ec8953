package org.carrel.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTreeParser;

/// The sources from which the settings are loaded. Loading has no side effects and can be repeated.
/// @param file the settings file that the user named, which must exist, or empty to use the default file if it exists
/// @param environment all environment variables, of which only those starting with `CARREL_` are used
/// @param flags the command-line overrides, keyed by the dotted path of the setting
/// @param fixed generated settings, such as the demo's, that replace all other sources
public record Configuration(
        Optional<Path> file,
        Map<String, String> environment,
        Map<String, String> flags,
        SettingsSchema schema,
        DefaultPaths defaultPaths,
        MachineSize machine,
        Optional<Settings> fixed) {
    public Configuration {
        environment = Map.copyOf(environment);
        flags = Map.copyOf(flags);
    }

    /// Returns the configuration that `carrel up` uses. The settings file is taken from `--config`,
    /// `$CARREL_CONFIG` or the default path, in that order.
    public static Configuration forThisProcess(Optional<Path> file, Map<String, String> flags, SettingsSchema schema) {
        Map<String, String> environment = System.getenv();
        Optional<Path> named = file.or(() -> Optional.ofNullable(environment.get("CARREL_CONFIG"))
                .filter(text -> !text.isBlank())
                .map(Path::of));
        return new Configuration(
                named,
                environment,
                flags,
                schema,
                DefaultPaths.forCurrentUser(),
                MachineSize.detect(),
                Optional.empty());
    }

    /// Returns a configuration with generated settings and no settings file. Apps can still be added to and removed
    /// from the apps directory.
    public static Configuration fixed(Settings settings, Path nominal, SettingsSchema schema, MachineSize machine) {
        DefaultPaths defaultPaths = new DefaultPaths(
                nominal, settings.stateDirectory(), settings.storage().runDirectory());
        return new Configuration(
                Optional.of(nominal), Map.of(), Map.of(), schema, defaultPaths, machine, Optional.of(settings));
    }

    public sealed interface Loaded {
        SettingsReport report();

        /// @param report the findings, which contain only warnings
        record Usable(Settings settings, SettingsReport report) implements Loaded {}

        record Unusable(SettingsReport report) implements Loaded {}
    }

    /// Returns the path of the settings file, whether or not the file exists.
    public Path path() {
        return file.orElseGet(defaultPaths::settingsFile).toAbsolutePath().normalize();
    }

    public Loaded load() {
        return load(false, new SettingsReport.Collector());
    }

    /// Loads the settings for a caller that is about to create the cluster key directory. Unlike `load`, this
    /// method does not require a configured key directory to exist.
    public Loaded loadToJoin() {
        return load(true, new SettingsReport.Collector());
    }

    /// @param findings also receives the files that the settings depend on
    Loaded load(boolean allowsMissingKey, SettingsReport.Collector findings) {
        if (fixed.isPresent()) return new Loaded.Usable(fixed.get(), SettingsReport.CLEAN);
        findings.addFile(path());
        boolean needed = file.isPresent();
        SettingsTree.Fields tree = SettingsTree.Fields.empty(SourcePosition.of(name()));
        if (needed || Files.exists(path()))
            tree = YamlTreeParser.file(path(), name(), findings).orElse(tree);
        SettingsOverrides overrides = new SettingsOverrides(schema, findings);
        tree = overrides.applyFlags(overrides.applyEnvironment(tree, environment), flags);
        Path base = Optional.ofNullable(path().getParent()).orElse(path());
        Settings settings =
                new SettingsReader(defaultPaths, machine, schema, allowsMissingKey, findings).read(tree, base);
        SettingsReport report = findings.report();
        return report.hasErrors() ? new Loaded.Unusable(report) : new Loaded.Usable(settings, report);
    }

    /// Returns the path of the settings file as the user wrote it.
    String name() {
        return file.orElseGet(defaultPaths::settingsFile).toString();
    }
}
