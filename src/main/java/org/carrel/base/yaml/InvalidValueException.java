package org.carrel.base.yaml;

import java.util.Collection;

/// A value that a setting can't have. Its message is the end of a sentence that begins with the setting's name.
public final class InvalidValueException extends IllegalArgumentException {
    /// @param wanted as `must be a port`
    /// @param given  shown cut, and without control characters
    public InvalidValueException(String wanted, String given) {
        super(wanted + ", not \"" + SettingsTree.shown(given) + "\"");
    }

    /// @param words it could be, of which the nearest is proposed
    public InvalidValueException(String wanted, String given, Collection<String> words) {
        super(wanted + ", not \"" + SettingsTree.shown(given) + "\"" + Suggestion.hint(given, words));
    }
}
