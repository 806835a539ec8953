package org.carrel.feature.publishing.web;

import org.jspecify.annotations.Nullable;

/// `POST /api/v1/published/{app}/deployments`.
/// @param version its number; when left out, the newest
/// @param preview it is only made ready, and the live one stays
public record PublishedDeploymentRequest(
        @Nullable Integer version, @Nullable Boolean preview) {}
