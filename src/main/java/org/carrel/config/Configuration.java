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
/// @param layer the revision that replaces the shared settings of the file. Root must never load one
/// @param startupFile the content of the file when the process started, if it was recorded
public record Configuration(
        Optional<Path> file,
        Map<String, String> environment,
        Map<String, String> flags,
        SettingsSchema schema,
        DefaultPaths defaultPaths,
        MachineSize machine,
        Optional<Settings> fixed,
        Optional<Layer> layer,
        Optional<SettingsTree.Fields> startupFile) {

    /// A revision and the directory that holds its files.
    public record Layer(Revision revision, Path files) {}

    /// Creates a configuration that reads only the node's own file.
    public Configuration(
            Optional<Path> file,
            Map<String, String> environment,
            Map<String, String> flags,
            SettingsSchema schema,
            DefaultPaths defaultPaths,
            MachineSize machine,
            Optional<Settings> fixed) {
        this(file, environment, flags, schema, defaultPaths, machine, fixed, Optional.empty(), Optional.empty());
    }

    public Configuration {
        environment = Map.copyOf(environment);
        flags = Map.copyOf(flags);
    }

    /// Returns the configuration that `carrel up` uses. The settings file is taken from `--config`,
    /// `$CARREL_CONFIG` or the default path, in that order.
    public static Configuration forThisProcess(Optional<Path> file, Map<String, String> flags, SettingsSchema schema) {
        Map<String, String> environment = System.getenv();
        return new Configuration(
                file.or(() -> namedFile(environment)),
                environment,
                flags,
                schema,
                DefaultPaths.forCurrentUser(),
                MachineSize.detect(),
                Optional.empty());
    }

    static Optional<Path> namedFile(Map<String, String> environment) {
        return Optional.ofNullable(environment.get("CARREL_CONFIG"))
                .filter(text -> !text.isBlank())
                .map(Path::of);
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

    public Optional<Revision> revision() {
        return layer.map(Layer::revision);
    }

    /// Returns a copy that remembers the file, which may become unreadable when root privileges are dropped.
    public Configuration withStartupFile() {
        SettingsReport.Collector findings = new SettingsReport.Collector();
        Optional<SettingsTree.Fields> tree = Optional.of(readFile(findings)).filter(_ -> !findings.hasErrors());
        return new Configuration(file, environment, flags, schema, defaultPaths, machine, fixed, layer, tree);
    }

    Configuration with(Optional<Layer> other) {
        return new Configuration(file, environment, flags, schema, defaultPaths, machine, fixed, other, startupFile);
    }

    Configuration withoutRevision() {
        return with(Optional.empty());
    }

    Logos logos() {
        return new Logos(layer.map(Layer::files).orElseGet(() -> path().resolveSibling(Logos.DIRECTORY)));
    }

    /// Loads the settings. On a node that has received a revision, the file alone need not be complete. If it is
    /// not, only its local settings are loaded, and [NodeRevisions] adds the others.
    public Loaded load() {
        Loaded whole = load(false, new SettingsReport.Collector());
        if (whole instanceof Loaded.Usable || layer.isPresent()) return whole;
        Loaded local = loadLocal(false);
        return local instanceof Loaded.Usable(var settings, var _) && new RevisionFiles(settings).exist()
                ? local
                : whole;
    }

    /// Loads the settings for a caller that is about to create the cluster key directory. Unlike `load`, this
    /// method does not require a configured key directory to exist.
    public Loaded loadToJoin() {
        Loaded whole = load(true, new SettingsReport.Collector());
        if (whole instanceof Loaded.Usable) return whole;
        // The file of a gateway that takes `tls` from a revision is incomplete until the node has its state again.
        boolean lacksOnlyTls =
                !whole.report().without(SettingsReader::isAboutPlainHttp).hasErrors();
        Loaded local = loadLocal(true);
        return local instanceof Loaded.Usable(var settings, var _)
                        && (lacksOnlyTls || new RevisionFiles(settings).exist())
                ? local
                : whole;
    }

    /// @param findings also receives the files that the settings depend on
    Loaded load(boolean allowsMissingKey, SettingsReport.Collector findings) {
        if (fixed.isPresent()) return new Loaded.Usable(fixed.get(), SettingsReport.CLEAN);
        return result(read(readFile(findings), allowsMissingKey, findings), findings);
    }

    /// Loads the settings as if the file had this content.
    Loaded load(SettingsTree.Fields own, SettingsReport.Collector findings) {
        return result(read(own, false, findings), findings);
    }

    /// Loads the settings with the local settings that the process started with.
    Loaded loadWithStartupFile() {
        SettingsReport.Collector findings = new SettingsReport.Collector();
        if (startupFile.isEmpty() || fixed.isPresent()) return load(false, findings);
        return result(read(startupFile.get(), false, findings), findings);
    }

    private Loaded loadLocal(boolean allowsMissingKey) {
        SettingsReport.Collector findings = new SettingsReport.Collector();
        SettingsTree.Fields own = override(readFile(findings), findings);
        // No server opens with these settings. Whether `listen` is safe is checked once the revision is added.
        SettingsTree.Fields shared = SettingsTree.Fields.empty(own.where())
                .with("insecure", new SettingsTree.Text(own.where(), "true", false));
        return result(
                validate(new SettingScopes(schema, own).addLocalTo(shared), allowsMissingKey, findings), findings);
    }

    SettingsTree.Fields readFile(SettingsReport.Collector findings) {
        findings.addFile(path());
        SettingsTree.Fields empty = SettingsTree.Fields.empty(SourcePosition.of(name()));
        if (file.isEmpty() && !Files.exists(path())) return empty;
        return YamlTreeParser.file(path(), name(), findings).orElse(empty);
    }

    /// Returns the effective settings, which are usable only if no error was reported.
    Settings read(SettingsTree.Fields own, boolean allowsMissingKey, SettingsReport.Collector findings) {
        if (layer.isEmpty()) return validate(override(own, findings), allowsMissingKey, findings);
        Revision revision = layer.get().revision();
        SettingsTree.Fields tree = override(revision.combine(own, layer.get().files(), schema, findings), findings)
                .with("apps-directory", new SettingsTree.Text(own.where(), revision.appsDirectory(), true));
        return validate(tree, allowsMissingKey, findings);
    }

    SettingsTree.Fields override(SettingsTree.Fields tree, SettingsReport.Collector findings) {
        SettingsOverrides overrides = new SettingsOverrides(schema, findings);
        return overrides.applyFlags(overrides.applyEnvironment(tree, environment), flags);
    }

    private Settings validate(SettingsTree.Fields tree, boolean allowsMissingKey, SettingsReport.Collector findings) {
        Path base = Optional.ofNullable(path().getParent()).orElse(path());
        return new SettingsReader(defaultPaths, machine, schema, allowsMissingKey, findings).read(tree, base);
    }

    private static Loaded result(Settings settings, SettingsReport.Collector findings) {
        SettingsReport report = findings.report();
        return report.hasErrors() ? new Loaded.Unusable(report) : new Loaded.Usable(settings, report);
    }

    /// Returns the path of the settings file as the user wrote it.
    public String name() {
        return file.orElseGet(defaultPaths::settingsFile).toString();
    }
}
