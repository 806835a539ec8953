package org.carrel.config;

import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsTree;

/// Reads a section of name-value pairs, which are either a node's labels or the labels that an app requires.
final class LabelsReader {
    static final int MAX_LABELS = 32;
    private static final Pattern LABEL_PATTERN = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9_.-]{0,38}[A-Za-z0-9])?");

    private LabelsReader() {}

    static Map<String, String> read(SectionReader section, Setting<Map<String, String>> key) {
        Map<String, String> labels = section.get(key);
        if (labels.size() > MAX_LABELS)
            section.error(key, "has " + labels.size() + " labels; the maximum is " + MAX_LABELS);
        labels.forEach((name, value) -> {
            for (String word : new String[] {name, value})
                if (!LABEL_PATTERN.matcher(word).matches())
                    section.error(
                            key,
                            "contains \"" + SettingsTree.forDisplay(word)
                                    + "\"; label names and values must have 1 to 40"
                                    + " characters (letters, digits, \"_\", \".\" and \"-\")");
        });
        return labels;
    }
}
