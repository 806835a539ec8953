package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Optional;

/// An app by which each user gets a machine of a pool. No node starts it, so it is no `App`: whoever places, limits
/// or watches sessions never sees one.
/// @param pool        its name; another node may manage it
/// @param title       as of an `App`
/// @param description as of an `App`
/// @param category    as of an `App`
public record MachineApp(
        AppId id, String pool, String title, String description, Audience audience, Optional<String> category) {
    /// where other apps have their kind
    public static final String KIND = "machine";

    public MachineApp {
        require(!title.isBlank() && title.length() <= 80, "the title of app " + id + " must have 1 to 80 characters");
    }

    public MachineApp(AppId id, String pool, String title, String description, Audience audience) {
        this(id, pool, title, description, audience, Optional.empty());
    }
}
