package org.carrel.feature.publishing.web;

/// The body of `POST /api/v1/published/{app}/trust`.
public record PublishedTrustRequest(boolean trusted) {}
