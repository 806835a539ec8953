package org.carrel.feature.publishing.web;

/// `POST /api/v1/published/{app}/description`. An empty description removes the current one.
public record PublishedDescriptionRequest(String description) {}
