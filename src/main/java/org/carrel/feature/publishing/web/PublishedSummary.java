package org.carrel.feature.publishing.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A published app in a list.
/// @param app      what the catalog calls it
/// @param name     what its publisher's client calls it; may be empty
/// @param title    as people see it
/// @param url      where it is started, below the portal's root
/// @param live     number of the version that new sessions get
/// @param building some version of it is being built
/// @param changed  when it was last deployed, or else made
/// @param heldBack path mode keeps it from some of its owners or its audience, until an administrator trusts it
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
