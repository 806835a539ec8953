package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What a user has chosen of an app; of a choice that isn't named, its first option.
/// @param options by the name of the choice, at most `Choices.MOST`; sorted, since they are shown
public record Selection(Map<String, String> options) {
    public static final Selection NONE = new Selection(Map.of());

    public Selection {
        require(options.size() <= Choices.MOST, "at most " + Choices.MOST + " options can be selected");
        options.forEach((choice, option) -> require(
                Choice.isName(choice) && Choice.isOption(option),
                "choice and option names can contain only letters,"
                        + " digits, \".\", \"_\" and \"-\". Example: `size=large`"));
        options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
    }

    /// What `toString` says.
    /// @throws IllegalArgumentException for anything else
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

    /// `r=4.5,size=large`
    @Override
    public String toString() {
        return options.entrySet().stream()
                .map(chosen -> chosen.getKey() + "=" + chosen.getValue())
                .collect(Collectors.joining(","));
    }
}
