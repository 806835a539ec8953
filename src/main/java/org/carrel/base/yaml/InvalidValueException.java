package org.carrel.base.yaml;

import java.util.Collection;

/// Thrown when a setting has an invalid value. The message completes a sentence that starts with the setting's name.
public final class InvalidValueException extends IllegalArgumentException {
    /// @param requirement the requirement, such as "must be a port"
    /// @param given the invalid value, which is shown truncated and without control characters
    public InvalidValueException(String requirement, String given) {
        super(requirement + ", not \"" + SettingsTree.forDisplay(given) + "\"");
    }

    /// @param validValues the valid values, of which the closest is suggested
    public InvalidValueException(String requirement, String given, Collection<String> validValues) {
        super(requirement + ", not \"" + SettingsTree.forDisplay(given) + "\"" + Suggestion.hint(given, validValues));
    }
}
