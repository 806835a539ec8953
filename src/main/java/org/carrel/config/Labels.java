package org.carrel.config;

import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;

/// Labels of a node, and those an app needs: a section of names, each with a value.
final class Labels {
    static final int MOST = 32;
    private static final Pattern SHAPE = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9_.-]{0,38}[A-Za-z0-9])?");

    private Labels() {}

    static Map<String, String> read(SectionReader section, String key) {
        Map<String, String> labels = section.texts(key);
        if (labels.size() > MOST) section.error(key, "has " + labels.size() + " labels; the maximum is " + MOST);
        labels.forEach((name, value) -> {
            for (String word : new String[] {name, value})
                if (!SHAPE.matcher(word).matches())
                    section.error(
                            key,
                            "contains \"" + SettingsTree.shown(word) + "\"; label names and values must have 1 to 40"
                                    + " characters (letters, digits, \"_\", \".\" and \"-\")");
        });
        return labels;
    }
}
