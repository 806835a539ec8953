package org.carrel.web.rest;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.jspecify.annotations.Nullable;

/// Parses and validates the app options that an API caller selected, such as `size=large`. If an option is not
/// available to the caller, the request fails with status 400, and the error lists the available options.
final class SelectionParser {
    private SelectionParser() {}

    /// Parses the query parameter `chosen`.
    static Selection parse(ApiCall apiCall, App app) {
        return validate(
                apiCall,
                app,
                "chosen",
                () -> Selection.parse(apiCall.parameter("chosen").orElse("")));
    }

    /// Parses the `choices` field of a request body.
    static Selection parse(ApiCall apiCall, App app, @Nullable Map<String, String> choices) {
        return validate(apiCall, app, "choices", () -> {
            if (choices == null) return Selection.NONE;
            if (choices.values().stream().anyMatch(Objects::isNull))
                throw new IllegalArgumentException(
                        "each startup option must have a value. Example: {\"size\": \"large\"}");
            return new Selection(choices);
        });
    }

    private static Selection validate(ApiCall apiCall, App app, String fieldName, Supplier<Selection> parser) {
        try {
            Selection selection = parser.get();
            Optional<String> error = app.choices().availableTo(apiCall.caller()).validationError(selection);
            if (error.isEmpty()) return selection;
            throw apiCall.refuse(400, fieldName + ": " + error.get());
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, fieldName + ": " + wrong.getMessage());
        }
    }
}
