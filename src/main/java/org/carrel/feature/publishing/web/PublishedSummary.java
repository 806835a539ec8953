package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An entry in the list of published apps.
/// @param app the app's ID in the catalog
/// @param name the name that the publishing client uses; may be empty
/// @param title the display title
/// @param url the start URL, relative to the portal's root
/// @param live the number of the version that new sessions use
/// @param building whether a version is being built
/// @param changed the time of the last deployment or, if there is none, the creation time
/// @param heldBack whether path mode blocks some of the app's owners or users until an administrator marks the app as
///     trusted
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishedSummary(
        String guid,
        String app,
        String name,
        String title,
        String url,
        @Nullable Integer live,
        boolean building,
        Instant changed,
        PublishedPermissions permissions,
        boolean heldBack) {}
