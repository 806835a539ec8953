package org.carrel.feature.publishing.web;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/published/{app}/variables`. Variables that are not named keep their values.
/// @param set the new values, by variable name
public record PublishedVariablesRequest(
        @Nullable Map<String, String> set, @Nullable List<String> remove) {
    @Override
    public String toString() {
        return "(secret)";
    }
}
