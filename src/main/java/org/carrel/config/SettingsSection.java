package org.carrel.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SourcePosition;

/// The part of the settings file that belongs to one feature. A feature declares its section as a constant, returns it
/// from `Feature.settings`, and gets the value with [Settings#of].
/// @param <T> the parsed value, which must implement `equals` so that a reload can detect changes
public abstract class SettingsSection<T> {
    private final Setting<?> topLevel;

    /// @param keys the feature's top-level keys; either all of its settings are live, or none
    protected SettingsSection(Setting<?>... keys) {
        this.topLevel = Setting.topLevel().with(keys);
    }

    List<Setting<?>> keys() {
        return topLevel.children();
    }

    List<String> paths() {
        return topLevel.paths(it -> !it.isSection());
    }

    /// Reads the section. Absent settings get their defaults, and errors are reported to `top`.
    /// @param top the top level of the settings file
    /// @param base the directory against which relative paths are resolved
    /// @param core the settings of the core, which are read first
    protected abstract T read(SectionReader top, Path base, Settings core);

    /// Returns whether changes to this section apply without restarting Carrel. If so, get the section's current
    /// value from `LiveAppCatalog.settings`.
    boolean isReloadable() {
        return !topLevel.paths(Setting::isLive).isEmpty();
    }

    /// Returns the scopes that depend on other settings, by dotted path. They replace the declared scopes.
    /// @param top the top level of the settings file
    protected Map<String, SettingScope> conditionalScopes(SettingsTree.Fields top) {
        return Map.of();
    }

    /// Returns the warnings that only `carrel check` prints.
    protected List<String> warnings(Settings settings, SettingsCheck.MachineChecks checks) {
        return List.of();
    }

    /// Returns the section's lines in the summary of `carrel check`.
    protected List<String> summary(Settings settings) {
        return List.of();
    }

    /// Adds this section to the settings of a demo node. Unless this is overridden, the demo uses the defaults.
    public Settings addToDemo(Settings demo, boolean isFirstNode) {
        SettingsTree.Fields empty = SettingsTree.Fields.empty(SourcePosition.of("demo"));
        return addTo(
                demo, new SectionReader(topLevel, empty, "", new SettingsReport.Collector()), demo.stateDirectory());
    }

    Settings addTo(Settings core, SectionReader top, Path base) {
        return core.with(this, read(top, base, core));
    }
}
