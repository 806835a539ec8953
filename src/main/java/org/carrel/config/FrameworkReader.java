package org.carrel.config;

import java.util.List;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.config.detection.BundleKind;
import org.carrel.domain.app.FrameworkHints;

/// Reads an app's settings `framework` and `entrypoint`.
final class FrameworkReader {
    static final List<String> KEYS = List.of("framework", "entrypoint");

    private FrameworkReader() {}

    /// @param isDetected whether Carrel detects how to start this app
    static FrameworkHints read(SectionReader section, boolean isDetected) {
        for (String key : KEYS)
            if (section.has(key) && !isDetected)
                section.error(key, "can only be used for an app of kind web that has no `command` and no `image`");
        return new FrameworkHints(
                section.value("framework", FrameworkReader::framework),
                section.value("entrypoint", FrameworkReader::entrypoint));
    }

    private static String framework(String word) {
        if (BundleKind.fromName(word).isEmpty())
            throw new InvalidValueException("must be one of " + String.join(", ", new BundleKind.OptionNames()), word);
        return word;
    }

    private static String entrypoint(String text) {
        if (!text.matches("(?!/)\\P{Cc}{1,1000}"))
            throw new InvalidValueException("must be a path relative to the app's directory, or module:object", text);
        return text;
    }
}
