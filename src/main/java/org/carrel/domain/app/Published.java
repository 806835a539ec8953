package org.carrel.domain.app;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// Marks an app whose code comes from a user and not from an administrator. The code cannot access anything that
/// belongs to the people who use the app (docs/adr/0054).
/// @param guid the GUID of the published app
/// @param release identifies the files and packages with which sessions start
/// @param secrets secret environment variables. Only the system users that run the app's sessions may read them
/// @param isDocument whether gateways serve the release without a session
public record Published(String guid, String release, Map<String, SecretValue> secrets, boolean isDocument) {
    public static final Pattern GUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    public Published {
        secrets = Map.copyOf(secrets);
    }

    public Published(String guid, String release, Map<String, SecretValue> secrets) {
        this(guid, release, secrets, false);
    }

    /// Adds `R_CONFIG_ACTIVE=rsconnect`, unless the publisher has set that variable. Posit Connect does the same
    /// for R's config package. Source: that package's vignette "Using config with Posit Connect".
    public static Map<String, SecretValue> withDefaults(Map<String, SecretValue> values) {
        Map<String, SecretValue> all = new HashMap<>(values);
        all.putIfAbsent("R_CONFIG_ACTIVE", new SecretValue("rsconnect"));
        return all;
    }
}
