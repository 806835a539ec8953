package org.carrel.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cli.Subcommand;
import org.carrel.config.Configuration;
import org.carrel.config.InsideSettings;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSchema;
import org.carrel.config.SettingsSection;
import org.carrel.config.catalog.FrameworkLauncher;

/// The features of this build, in the order in which they open. `Main` passes the set down, so that the core and the
/// tools can use what the features declare without importing them.
public final class FeatureSet implements Iterable<Feature> {
    private final List<Feature> features;

    public FeatureSet(Feature... features) {
        this.features = List.of(features);
    }

    /// Returns these features, followed by one that only some commands use.
    public FeatureSet with(Feature last) {
        List<Feature> all = new ArrayList<>(features);
        all.add(last);
        return new FeatureSet(all.toArray(Feature[]::new));
    }

    @Override
    public Iterator<Feature> iterator() {
        return features.iterator();
    }

    public List<Subcommand> commands() {
        List<Subcommand> commands = new ArrayList<>();
        for (Feature feature : features) commands.addAll(feature.commands(this));
        return commands;
    }

    /// @param isolatesUsers whether Carrel was started as root, so that each user's sessions have their own uid
    public KindRegistry kinds(boolean isolatesUsers) {
        FrameworkLauncher frameworks = features.stream()
                .flatMap(feature -> feature.frameworkLauncher().stream())
                .findFirst()
                .orElse(FrameworkLauncher.NONE);
        return new KindRegistry(frameworks, isolatesUsers);
    }

    public SettingsSchema schema() {
        List<SettingsSection<?>> sections = new ArrayList<>(List.of(InsideSettings.SECTION));
        for (Feature feature : features) sections.addAll(feature.settings());
        // The traits of an app kind do not depend on how its sessions are launched.
        return new SettingsSchema(
                new KindRegistry(FrameworkLauncher.NONE, false).traits(),
                List.copyOf(sections),
                engines().stream().map(EngineProvider::schema).toList());
    }

    public List<EngineProvider> engines() {
        return features.stream().flatMap(feature -> feature.engine().stream()).toList();
    }

    /// Returns the engine that the setting `node.engine` selects, if any.
    public Optional<EngineProvider> engine(Settings settings) {
        return settings.node()
                .engine()
                .flatMap(name -> engines().stream()
                        .filter(engine -> engine.schema().name().equals(name))
                        .findFirst());
    }

    /// Returns the configuration of this process, without command-line overrides.
    /// @param file the settings file that the user named, if any
    public Configuration configuration(Optional<Path> file) {
        return Configuration.forThisProcess(file, Map.of(), schema());
    }

    /// Returns the features that also implement an interface. Commands that run without a server use this method
    /// instead of [Extensions].
    public <T> List<T> implementing(Class<T> type) {
        return features.stream().filter(type::isInstance).map(type::cast).toList();
    }
}
