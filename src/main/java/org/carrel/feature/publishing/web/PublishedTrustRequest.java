package org.carrel.feature.publishing.web;

/// `POST /api/v1/published/{app}/trust`.
public record PublishedTrustRequest(boolean trusted) {}
