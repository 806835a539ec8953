package org.carrel.config;

import java.util.List;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.config.detection.BundleKind;
import org.carrel.domain.app.FrameworkHints;

/// Reads an app's settings `framework` and `entrypoint`.
final class FrameworkReader {
    static final List<Setting<?>> KEYS = List.of(AppKeys.FRAMEWORK, AppKeys.ENTRYPOINT);

    private FrameworkReader() {}

    /// @param isDetected whether Carrel detects how to start this app
    static FrameworkHints read(SectionReader section, boolean isDetected) {
        for (Setting<?> key : KEYS)
            if (section.has(key) && !isDetected)
                section.error(key, "can only be used for an app of kind web that has no `command` and no `image`");
        return new FrameworkHints(section.find(AppKeys.FRAMEWORK), section.find(AppKeys.ENTRYPOINT));
    }

    static String framework(String word) {
        if (BundleKind.fromName(word).isEmpty())
            throw new InvalidValueException("must be one of " + String.join(", ", new BundleKind.OptionNames()), word);
        return word;
    }

    static String entrypoint(String text) {
        if (!text.matches("(?!/)\\P{Cc}{1,1000}"))
            throw new InvalidValueException("must be a path relative to the app's directory, or module:object", text);
        return text;
    }
}
