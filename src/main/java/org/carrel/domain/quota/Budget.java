package org.carrel.domain.quota;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.app.AppId;

/// How long one user may have sessions in a calendar week; of two at once both count.
/// @param app    of this app alone; empty: of all together
/// @param weekly more than 0
public record Budget(Optional<AppId> app, Duration weekly) {
    public Budget {
        require(weekly.isPositive(), "the weekly limit on session time must be greater than 0");
    }
}
