package org.carrel.feature.publishing.details;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One option of a published item.
/// @param type `flag | number | list`
/// @param applies whether the option has an effect on this item now
/// @param relevant whether the option applies to this item, or differs from its default
/// @param value `on` or `off` for a flag; digits or `default` for a number
/// @param members the entries of a list
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishedOption(
        String name,
        String description,
        String type,
        boolean applies,
        boolean relevant,
        @Nullable String value,
        @Nullable List<String> members,
        @Nullable Integer min,
        @Nullable Integer max) {}
