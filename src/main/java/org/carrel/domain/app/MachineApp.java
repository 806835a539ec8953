package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Optional;

/// An app that gives each user a machine from a pool. No node runs such an app, so it is not an `App`, and the code
/// that places, limits and monitors sessions never sees it. The title, description and category have the same meaning
/// as in an `App`.
/// @param pool the name of the pool, which another node may manage
public record MachineApp(
        AppId id, String pool, String title, String description, Audience audience, Optional<String> category) {
    /// The value that is reported in place of an app kind.
    public static final String KIND = "machine";

    public MachineApp {
        require(!title.isBlank() && title.length() <= 80, "the title of app " + id + " must have 1 to 80 characters");
    }

    public MachineApp(AppId id, String pool, String title, String description, Audience audience) {
        this(id, pool, title, description, audience, Optional.empty());
    }
}
