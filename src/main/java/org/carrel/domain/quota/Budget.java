package org.carrel.domain.quota;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.app.AppId;

/// A limit on one user's session time per calendar week. Two sessions that run during the same hour count as two hours.
/// @param app the app to which the limit applies, or empty for all apps together
/// @param weekly the time per week, greater than 0
public record Budget(Optional<AppId> app, Duration weekly) {
    public Budget {
        require(weekly.isPositive(), "the weekly limit on session time must be greater than 0");
    }
}
