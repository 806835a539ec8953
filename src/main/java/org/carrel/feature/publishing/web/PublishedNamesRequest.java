package org.carrel.feature.publishing.web;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/published` and `POST /api/v1/published/{app}/title`. An omitted field is empty for a new
/// app and unchanged for an existing app.
/// @param name the name by which clients look up the app. The app's address is derived from the name or, if there is
///     none, from the title.
public record PublishedNamesRequest(
        @Nullable String name, @Nullable String title) {}
