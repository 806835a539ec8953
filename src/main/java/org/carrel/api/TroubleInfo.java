package org.carrel.api;

import java.util.Map;
import org.carrel.base.Alert;
import org.jspecify.annotations.Nullable;

/// An alert for administrators, as the REST API presents it.
/// @param about the alert's category; see `AlertType`
/// @param what a sentence that describes the problem
/// @param next the recommended action
/// @param key the kind of alert. COMPAT(0.10.0): This field and the following ones are null in the response of an
///     earlier version
/// @param values the values of the placeholders in the kind's text
/// @param severity `warning` or `error`
public record TroubleInfo(
        String node,
        String about,
        String what,
        String next,
        @Nullable String key,
        @Nullable Map<String, String> values,
        @Nullable String severity) {
    public static TroubleInfo of(String node, Alert alert) {
        return new TroubleInfo(
                node,
                alert.about(),
                alert.what(),
                alert.next(),
                alert.key(),
                alert.message().values(),
                alert.severity().word());
    }
}
