package org.carrel.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.domain.app.App;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.app.StartMode;

/// Reads the settings that concern one app's engine: the key `engine`, and the engine's section in the app and in the
/// options of its choices.
final class EngineReader {
    static final String LOCAL = "local";

    private final SectionReader app;
    private final List<EngineSchema> engines;
    private final boolean isTrusted;
    private final Optional<EngineSchema> selected;

    /// @param isTrusted false for an app in the apps directory
    EngineReader(SectionReader app, List<EngineSchema> engines, boolean isTrusted) {
        this.app = app;
        this.engines = engines;
        this.isTrusted = isTrusted;
        this.selected = select(app, AppKeys.ENGINE, engines);
    }

    /// Reads the key `engine` of a node or an app.
    static Optional<EngineSchema> select(SectionReader section, Setting<String> key, List<EngineSchema> engines) {
        String name = section.value(key, ValueParsers.oneOf(names(engines))).orElse(key.defaultValue());
        return engines.stream().filter(engine -> engine.name().equals(name)).findFirst();
    }

    static List<String> names(List<EngineSchema> engines) {
        return Stream.concat(Stream.of(LOCAL), engines.stream().map(EngineSchema::name))
                .toList();
    }

    /// Returns whether an app's settings name an engine, without validating the name.
    static boolean namesEngine(SettingsTree.Fields app) {
        return app.get(AppKeys.ENGINE.key())
                .filter(value ->
                        value instanceof SettingsTree.Text text && !text.value().equals(LOCAL))
                .isPresent();
    }

    boolean isLocal() {
        return selected.isEmpty();
    }

    boolean acceptsImageFiles() {
        return selected.filter(EngineSchema::acceptsImageFiles).isPresent();
    }

    /// Reads the path of an app that runs on an engine. This machine need not have the directory.
    Optional<String> path() {
        return app.value(AppKeys.PATH, text -> {
            if (!text.matches("/\\P{Cc}{0,4095}"))
                throw new InvalidValueException(
                        "must be an absolute path in the app's image or on the engine's machines", text);
            return Path.of(text).normalize().toString();
        });
    }

    Optional<EngineOptions> options() {
        Map<String, String> values = values(app);
        return selected.map(engine -> new EngineOptions(engine.name(), values));
    }

    /// Reads the engine's section of the app or of an option. The section of any other engine is an error.
    Map<String, String> values(SectionReader parent) {
        Map<String, String> values = Map.of();
        for (EngineSchema engine : engines) {
            SectionReader section = parent.sectionOrEmpty(engine.keys());
            boolean isSelected = selected.equals(Optional.of(engine));
            if (!isSelected && !parent.has(engine.keys())) continue;
            Map<String, String> read = engine.readOptions(section, isTrusted);
            section.rejectUnknownKeys();
            if (isSelected) values = read;
            else parent.error(engine.keys(), "can only be used if the app has `engine: " + engine.name() + "`");
        }
        return values;
    }

    /// Reports the settings that no engine supports, and then those that the app's engine does not support.
    void validate(App read) {
        if (selected.isEmpty()) return;
        String conflict = "cannot be used with `engine: " + selected.get().name() + "`; ";
        app.forbid(
                List.of(AppKeys.SOURCE, AppKeys.PREPARE, AppKeys.INSTALL),
                conflict + "put the app and its packages in an image or on a shared file system");
        app.forbid(FrameworkReader.KEYS, conflict + "set `command`, because Carrel cannot read the app's files");
        app.forbid(List.of(AppKeys.RSERVER), conflict + "remove it, so that each session starts its own server");
        app.forbid(List.of(AppKeys.PORT), conflict + "run a service with a TCP port on a node without an engine");
        if (read.start() != StartMode.ORDINARY) app.error(AppKeys.START, conflict + "an engine cannot fork sessions");
        if (read.launching().hosting().storage())
            app.error(AppKeys.STORAGE, conflict + "keep the app's data on a shared volume or file system");
        if (read.launching().hosting().workingCopy())
            app.error(AppKeys.WORKING_COPY, conflict + "sessions run in the app's own directory");
        selected.get().validate(read, app);
    }
}
