package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The options that a user selected for an app. A choice that is not listed uses its first option.
/// @param options at most `Choices.MAX_CHOICES` options, keyed by the name of the choice and sorted for display
/// @param fresh whether to delete the saved workspace instead of restoring it. This applies to one start, so a session
///     does not store it
/// @param safe whether to start an editor without its user's settings. This also applies to one start
public record Selection(Map<String, String> options, boolean fresh, boolean safe) {
    public static final Selection NONE = new Selection(Map.of());

    public Selection {
        require(options.size() <= Choices.MAX_CHOICES, "at most " + Choices.MAX_CHOICES + " options can be selected");
        options.forEach((choice, option) -> require(
                Choice.isName(choice) && Choice.isOption(option),
                "choice and option names can contain only letters,"
                        + " digits, \".\", \"_\" and \"-\". Example: `size=large`"));
        options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
    }

    public Selection(Map<String, String> options) {
        this(options, false, false);
    }

    public Selection withFresh(boolean isFresh) {
        return new Selection(options, isFresh, safe);
    }

    public Selection withSafe(boolean isSafe) {
        return new Selection(options, fresh, isSafe);
    }

    /// Parses the format that `toString` produces.
    /// @throws IllegalArgumentException if the text has any other format
    public static Selection parse(String text) {
        Map<String, String> options = new TreeMap<>();
        if (!text.isEmpty())
            for (String word : text.split(",", -1)) {
                String[] parts = word.split("=", -1);
                require(parts.length == 2, "must be a list of `choice=option` pairs, such as `size=large,r=4.5`");
                require(options.put(parts[0], parts[1]) == null, "the same choice is given twice");
            }
        return new Selection(options);
    }

    public boolean isEmpty() {
        return options.isEmpty();
    }

    /// Returns the selection in the form `r=4.5,size=large`.
    @Override
    public String toString() {
        return options.entrySet().stream()
                .map(chosen -> chosen.getKey() + "=" + chosen.getValue())
                .collect(Collectors.joining(","));
    }
}
