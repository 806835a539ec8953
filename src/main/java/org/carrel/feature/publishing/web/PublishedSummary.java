package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An entry in the list of published apps.
/// @param app the app's ID in the catalog
/// @param name the name that the publishing client uses; may be empty
/// @param title the display title
/// @param url the URL that starts the app, relative to the portal's root
/// @param live the version number that new sessions use
/// @param building whether a version is being built
/// @param changed the time of the last deployment, or the creation time if the app was never deployed
/// @param heldBack whether some of the app's owners or users cannot open it until an administrator marks it as trusted.
///     This happens only in path mode
/// @param runFailedAt when the last run of a report's live version failed; absent unless that run failed
/// @param type `app`, `api`, `report`, `script`, `page` or `pin`; absent if the app has no version
/// @param buildFailed true if the last deployment failed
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
        boolean heldBack,
        @Nullable Instant runFailedAt,
        @Nullable String type,
        @Nullable Boolean buildFailed,
        @Nullable String description) {}
