package org.carrel.web.rest;

import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Selection;
import org.carrel.domain.text.Message;
import org.carrel.session.UserChoices;
import org.jspecify.annotations.Nullable;

/// Parses and validates the app options that an API caller selected, such as `size=large`. If an option is not
/// available to the caller, the request fails with status 400, and the error lists the available options.
record SelectionParser(UserChoices userChoices) {
    /// Parses the query parameter `chosen`.
    Selection parse(ApiCall apiCall, App app) {
        return validate(
                apiCall,
                app,
                "chosen",
                () -> Selection.parse(apiCall.parameter("chosen").orElse("")));
    }

    /// Parses the `choices` field of a request body.
    Selection parse(ApiCall apiCall, App app, @Nullable Map<String, String> choices) {
        return validate(apiCall, app, "choices", () -> {
            if (choices == null) return Selection.NONE;
            if (choices.values().stream().anyMatch(Objects::isNull))
                throw new IllegalArgumentException(
                        "each startup option must have a value. Example: {\"size\": \"large\"}");
            return new Selection(choices);
        });
    }

    private Selection validate(ApiCall apiCall, App app, String fieldName, Supplier<Selection> parser) {
        try {
            return userChoices.select(apiCall.caller(), app, parser.get());
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, Message.from(wrong).withText(fieldName + ": " + wrong.getMessage()));
        }
    }
}
