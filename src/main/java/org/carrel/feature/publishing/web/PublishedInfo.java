package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A published app, for its owners and administrators. What `PublishedSummary` has too means the same.
/// @param publisher   who made it
/// @param former      number of the version that was live before
/// @param offered     the catalog has it as `app`: a version was built, and no other app has taken the address
/// @param variables   their names; nobody reads their values
/// @param trusted     by an administrator, to share the portal's origin
/// @param versions    the newest first
/// @param deployments likewise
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
        @Nullable String description) {}
