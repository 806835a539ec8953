package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The details of a published app, as shown to its owners and administrators. Fields that also exist in
/// `PublishedSummary` have the same meaning.
/// @param publisher the user who created the app
/// @param former the version number of the previously live version
/// @param offered whether the catalog lists the app. To be listed, the app needs a built version and an address that no
///     other app uses
/// @param variables the names of the app's environment variables; their values are never returned
/// @param trusted whether an administrator allows the app to share the portal's web origin
/// @param versions the versions, newest first
/// @param deployments the deployments, newest first
/// @param warnings the side effects of a change of owners; present only in the response to that change
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PublishedInfo(
        String guid,
        String app,
        String name,
        String title,
        String url,
        String publisher,
        Instant created,
        @Nullable Integer live,
        @Nullable Integer former,
        boolean offered,
        PublishedPermissions permissions,
        List<String> variables,
        boolean trusted,
        boolean heldBack,
        List<PublishedVersion> versions,
        List<PublishedDeployment> deployments,
        @Nullable String description,
        @Nullable String pictureUrl,
        @Nullable Instant runFailedAt,
        @Nullable List<String> warnings) {}
