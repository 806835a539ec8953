package org.carrel.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.base.yaml.YamlTree;
import org.carrel.domain.kind.AppKinds;

/// Where the settings come from. Reading it any number of times is harmless.
/// @param file        named by the user: then it must exist; empty: the usual place, when there is one
/// @param environment all variables; those that begin with `CARREL_` count
/// @param flags       dotted path of a setting to its value
/// @param kinds       app kinds this program knows
/// @param fixed       made by the program itself (the demo): then nothing is read
public record Configuration(
        Optional<Path> file,
        Map<String, String> environment,
        Map<String, String> flags,
        AppKinds kinds,
        DefaultPaths places,
        MachineSize machine,
        Optional<Settings> fixed) {
    public Configuration {
        environment = Map.copyOf(environment);
        flags = Map.copyOf(flags);
    }

    /// What `carrel up` reads: `--config`, else `$CARREL_CONFIG`, else the usual place.
    public static Configuration here(Optional<Path> file, Map<String, String> flags, AppKinds kinds) {
        Map<String, String> environment = System.getenv();
        Optional<Path> named = file.or(() -> Optional.ofNullable(environment.get("CARREL_CONFIG"))
                .filter(text -> !text.isBlank())
                .map(Path::of));
        return new Configuration(
                named, environment, flags, kinds, DefaultPaths.here(), MachineSize.here(), Optional.empty());
    }

    /// Settings that no file holds; apps still come and go in their apps directory.
    public static Configuration fixed(Settings settings, Path nominal, AppKinds kinds, MachineSize machine) {
        DefaultPaths places = new DefaultPaths(nominal, settings.stateDirectory(), settings.runDirectory());
        return new Configuration(
                Optional.of(nominal), Map.of(), Map.of(), kinds, places, machine, Optional.of(settings));
    }

    public sealed interface Loaded {
        SettingsReport report();

        /// @param report warnings only
        record Usable(Settings settings, SettingsReport report) implements Loaded {}

        record Unusable(SettingsReport report) implements Loaded {}
    }

    /// The file that is read, whether it exists or not.
    public Path path() {
        return file.orElseGet(places::settingsFile).toAbsolutePath().normalize();
    }

    public Loaded load() {
        return load(false, new SettingsReport.Collector());
    }

    /// For whoever is about to make the directory of the cluster key: else a named one must be there.
    public Loaded loadToJoin() {
        return load(true, new SettingsReport.Collector());
    }

    /// @param findings also receives the files that the settings depend on
    Loaded load(boolean keyComes, SettingsReport.Collector findings) {
        if (fixed.isPresent()) return new Loaded.Usable(fixed.get(), SettingsReport.CLEAN);
        findings.addFile(path());
        boolean needed = file.isPresent();
        SettingsTree.Fields tree = SettingsTree.Fields.empty(SourcePosition.of(name()));
        if (needed || Files.exists(path()))
            tree = YamlTree.file(path(), name(), findings).orElse(tree);
        Overrides overrides = new Overrides(findings);
        tree = overrides.flags(overrides.environment(tree, environment), flags);
        Path base = Optional.ofNullable(path().getParent()).orElse(path());
        Settings settings = new SettingsReader(places, machine, kinds, keyComes, findings).read(tree, base);
        SettingsReport report = findings.report();
        return report.hasErrors() ? new Loaded.Unusable(report) : new Loaded.Usable(settings, report);
    }

    /// as the user named it
    String name() {
        return file.orElseGet(places::settingsFile).toString();
    }
}
