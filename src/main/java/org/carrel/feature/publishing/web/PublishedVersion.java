package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One upload of a published app.
/// @param bytes      of its archive
/// @param kind       `appmode` of its manifest: `shiny`, `static`, `python-api`, …
/// @param state      `uploaded | building | failed | ready`
/// @param live       new sessions get this one
/// @param previewUrl where its owners start it once it is ready, below the portal's root
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishedVersion(
        int number,
        String by,
        Instant at,
        long bytes,
        String kind,
        String state,
        boolean live,
        @Nullable String previewUrl) {}
