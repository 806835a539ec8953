package org.carrel.feature.publishing.web;

/// The body of `POST /api/v1/published/{app}/description`. An empty string removes the app's description.
public record PublishedDescriptionRequest(String description) {}
