package org.carrel.feature.publishing.web;

import org.jspecify.annotations.Nullable;

/// `POST /api/v1/published` and `POST /api/v1/published/{app}/title`. What is left out is empty, or stays.
/// @param name by which clients look the app up; its address is made of it, or else of the title
public record PublishedNamesRequest(
        @Nullable String name, @Nullable String title) {}
