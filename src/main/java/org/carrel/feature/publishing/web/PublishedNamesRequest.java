package org.carrel.feature.publishing.web;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/published` and `POST /api/v1/published/{app}/title`. For a new app, an omitted field
/// counts as empty. For an existing app, an omitted field keeps its value.
/// @param name the name by which clients look up the app. Carrel derives the app's address from this name. If there is
///     no name, Carrel uses the title instead.
public record PublishedNamesRequest(
        @Nullable String name, @Nullable String title) {}
