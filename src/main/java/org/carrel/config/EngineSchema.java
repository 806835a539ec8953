package org.carrel.config;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.domain.app.App;

/// The app settings of one engine. They are in a section that has the engine's name, such as `slurm:`.
public interface EngineSchema {
    /// Returns the declaration of the engine's section in an app or an option.
    Setting<Void> keys();

    default String name() {
        return keys().key();
    }

    /// Returns whether `image` may be the absolute path of an image file on the engine's machines.
    default boolean acceptsImageFiles() {
        return false;
    }

    /// Reads the section of an app or of an option in `choices`, and reports errors to the reader.
    /// @param isTrusted false for an app in the apps directory, whose author need not be an administrator
    /// @return only the values that the section sets, for `EngineOptions`
    Map<String, String> readOptions(SectionReader section, boolean isTrusted);

    /// Returns how long the engine lets a session of the app run, if the app's settings limit that.
    default Optional<Duration> timeLimit(App app) {
        return Optional.empty();
    }

    /// Reports the app's settings that this engine does not support.
    /// @param section the app's own section
    void validate(App app, SectionReader section);
}
