package org.carrel.api;

/// `POST /api/v1/published/{app}/trust`.
public record PublishedTrustRequest(boolean trusted) {}
