package org.carrel.feature.publishing.web;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/published/{app}/permissions`. Each given list replaces the current list. Omitted fields
/// keep their values.
public record PublishedPermissionsRequest(
        @Nullable List<String> owners,
        @Nullable Boolean everybody,
        @Nullable List<String> users,
        @Nullable List<String> groups) {}
