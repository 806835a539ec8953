package org.carrel.api;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/nodes/{name}/metadata`. The changes are applied atomically.
/// @param set the entries to set; keys have 1 to 64 characters from `a-z 0-9 . _ -`, and values have up to 256
///     characters
/// @param remove the keys to remove; keys that do not exist are ignored
public record MetadataRequest(
        @Nullable Map<String, String> set, @Nullable List<String> remove) {}
