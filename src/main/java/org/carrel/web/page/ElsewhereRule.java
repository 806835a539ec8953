package org.carrel.web.page;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.domain.app.App;

/// When an opened link starts an app anew on another machine without asking, since the one that has its session is
/// silent. Of apps that keep files the user decides: two programs could write the same ones.
/// @param after      of silence; empty: never
/// @param keepsFiles of an app
public record ElsewhereRule(Optional<Duration> after, Predicate<App> keepsFiles) {
    /// @return empty when it is never done by itself
    Optional<Instant> when(App app, Instant silentSince) {
        return after.filter(_ -> !keepsFiles.test(app)).map(silentSince::plus);
    }

    boolean isDue(App app, Instant silentSince) {
        return when(app, silentSince).filter(Instant.now()::isAfter).isPresent();
    }
}
