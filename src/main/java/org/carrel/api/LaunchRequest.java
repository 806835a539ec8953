package org.carrel.api;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/services/{app}`.
/// @param copies the desired number of replicas, from 0 to 1000; required
public record LaunchRequest(@Nullable Integer copies) {}
