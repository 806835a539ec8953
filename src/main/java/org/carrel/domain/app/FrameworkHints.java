package org.carrel.domain.app;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Overrides the detected framework and entry point of a web app. Carrel detects these only if the app has no command.
/// The overrides are stored in the app's environment variables.
/// @param framework the framework, with the same values as `carrel publish --kind`
/// @param entrypoint a file, or `module:object`
public record FrameworkHints(Optional<String> framework, Optional<String> entrypoint) {
    private static final String FRAMEWORK = "CARREL_FRAMEWORK";
    private static final String ENTRYPOINT = "CARREL_ENTRY";

    public static FrameworkHints of(App app) {
        return new FrameworkHints(
                Optional.ofNullable(app.environment().get(FRAMEWORK)),
                Optional.ofNullable(app.environment().get(ENTRYPOINT)));
    }

    public Map<String, String> addedTo(Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        framework.ifPresent(value -> all.put(FRAMEWORK, value));
        entrypoint.ifPresent(value -> all.put(ENTRYPOINT, value));
        return all;
    }
}
