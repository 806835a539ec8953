package org.carrel.feature.publishing.web;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/published/{app}/permissions`. A list replaces the one there is; what is left out stays.
public record PublishedPermissionsRequest(
        @Nullable List<String> owners,
        @Nullable Boolean everybody,
        @Nullable List<String> users,
        @Nullable List<String> groups) {}
