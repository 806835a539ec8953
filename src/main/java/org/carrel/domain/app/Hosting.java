package org.carrel.domain.app;

import java.util.HashMap;
import java.util.Map;

/// The settings that both an administrator and a publisher can give an app (docs/adr/0062).
/// @param storage     the app has a lasting directory that all its sessions share
/// @param workingCopy each session runs in a private copy of the app's directory
/// @param wholeQuery  the parameter `to` of a link belongs to the app
public record Hosting(boolean storage, boolean workingCopy, boolean wholeQuery) {
    public static final Hosting DEFAULT = new Hosting(false, true, false);

    /// The environment variable with the path of the lasting directory.
    public static final String DATA_DIRECTORY = "CARREL_DATA_DIR";

    /// @param runtime as in `Release`
    public static Hosting of(Map<String, String> runtime) {
        return new Hosting(
                "true".equals(runtime.get("storage")),
                !"false".equals(runtime.get("working-copy")),
                "true".equals(runtime.get("whole-query")));
    }

    /// The inverse of [#of]. Defaults are left out.
    public Map<String, String> addedTo(Map<String, String> runtime) {
        Map<String, String> all = new HashMap<>(runtime);
        if (storage) all.put("storage", "true");
        if (!workingCopy) all.put("working-copy", "false");
        if (wholeQuery) all.put("whole-query", "true");
        return all;
    }
}
