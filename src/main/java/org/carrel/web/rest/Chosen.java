package org.carrel.web.rest;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.jspecify.annotations.Nullable;

/// What a caller has chosen of an app. What isn't offered to them is refused with 400, and with what is.
final class Chosen {
    private Chosen() {}

    /// By the parameter `chosen`.
    static Selection by(ApiCall apiCall, App app) {
        return checked(
                apiCall,
                app,
                "chosen",
                () -> Selection.parse(apiCall.parameter("chosen").orElse("")));
    }

    /// By the field `choices` of a body.
    static Selection by(ApiCall apiCall, App app, @Nullable Map<String, String> choices) {
        return checked(apiCall, app, "choices", () -> {
            if (choices == null) return Selection.NONE;
            if (choices.values().stream().anyMatch(Objects::isNull))
                throw new IllegalArgumentException(
                        "each startup option must have a value. Example: {\"size\": \"large\"}");
            return new Selection(choices);
        });
    }

    private static Selection checked(ApiCall apiCall, App app, String where, Supplier<Selection> said) {
        try {
            Selection selection = said.get();
            Optional<String> objection = app.choices().of(apiCall.asker()).objection(selection);
            if (objection.isEmpty()) return selection;
            throw apiCall.refuse(400, where + ": " + objection.get());
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, where + ": " + wrong.getMessage());
        }
    }
}
