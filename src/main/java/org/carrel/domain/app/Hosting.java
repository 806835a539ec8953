package org.carrel.domain.app;

import java.util.HashMap;
import java.util.Map;

/// The settings that are available both for apps that an administrator configures and for apps that a user publishes
/// (docs/adr/0062).
/// @param storage whether the app has a persistent directory that all its sessions share
/// @param workingCopy whether each session runs in a private copy of the app's directory
/// @param wholeQuery whether the app receives the query parameter `to` of a link. If false, Carrel interprets that
///     parameter
public record Hosting(boolean storage, boolean workingCopy, boolean wholeQuery) {
    public static final Hosting DEFAULT = new Hosting(false, true, false);

    /// The environment variable that holds the path of the persistent directory.
    public static final String DATA_DIRECTORY = "CARREL_DATA_DIR";

    /// @param runtime the runtime properties of a `Release`
    public static Hosting of(Map<String, String> runtime) {
        return new Hosting(
                "true".equals(runtime.get("storage")),
                !"false".equals(runtime.get("working-copy")),
                "true".equals(runtime.get("whole-query")));
    }

    /// Returns the runtime properties with these settings added, in the form that [#of] reads. Default values are
    /// omitted.
    public Map<String, String> addedTo(Map<String, String> runtime) {
        Map<String, String> all = new HashMap<>(runtime);
        if (storage) all.put("storage", "true");
        if (!workingCopy) all.put("working-copy", "false");
        if (wholeQuery) all.put("whole-query", "true");
        return all;
    }
}
