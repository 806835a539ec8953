package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.Optional;

/// An app that gives each user a cloud instance from a pool.
///
/// This type is separate from `App`, because no node runs such an app. The code that places, limits and monitors
/// sessions handles only `App`. The title, description and category mean the same in both types.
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

    public MachineApp withAudience(Audience other) {
        return new MachineApp(id, pool, title, description, other, category);
    }
}
