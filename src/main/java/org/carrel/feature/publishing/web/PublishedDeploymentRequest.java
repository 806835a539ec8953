package org.carrel.feature.publishing.web;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/published/{app}/deployments`.
/// @param version the version number; defaults to the newest version
/// @param preview true to build the version without making it live
public record PublishedDeploymentRequest(
        @Nullable Integer version, @Nullable Boolean preview) {}
