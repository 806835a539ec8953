package org.carrel.feature.publishing.web;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/published/{app}/variables`. Those that aren't named stay.
/// @param set values by name
public record PublishedVariablesRequest(
        @Nullable Map<String, String> set, @Nullable List<String> remove) {
    @Override
    public String toString() {
        return "(secret)";
    }
}
