package org.carrel.launch;

import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.user.AccountId;

/// The part of a [LaunchSpec] that only engines need.
/// @param app the app, with the user's choices applied
/// @param account the account of the session's owner, or empty if the owner is not a user
public record EngineRequest(App app, Optional<AccountId> account, Purpose purpose) {
    /// Returns the app's settings for the engine.
    public Map<String, String> options() {
        return app.launching().engine().map(EngineOptions::values).orElse(Map.of());
    }
}
