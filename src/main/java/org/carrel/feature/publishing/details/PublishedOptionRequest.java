package org.carrel.feature.publishing.details;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes one option of a published item. A list takes `add` and `remove`, and other options take `value`.
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishedOptionRequest(
        @Nullable String name,
        @Nullable String value,
        @Nullable List<String> add,
        @Nullable List<String> remove) {}
