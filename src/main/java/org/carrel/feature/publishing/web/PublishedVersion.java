package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One uploaded version of a published app.
/// @param bytes the size of the archive
/// @param kind the `appmode` from the manifest, such as `shiny`, `static` or `python-api`
/// @param state `uploaded | building | failed | ready`
/// @param live whether new sessions use this version
/// @param previewUrl the URL at which owners can start the version once it is ready, relative to the portal's root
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
