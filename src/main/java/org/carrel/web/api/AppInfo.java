package org.carrel.web.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A catalogue entry the asker may see.
/// @param kind         of its sessions; `machine` where each user gets a rented machine, and no session begins
/// @param startUrl     where a browser starts it or returns to it
/// @param available    it can be started on this cluster now
/// @param obstacle     why not, with the next step
/// @param logoUrl      its picture, where it has one
/// @param usualStartMs from asking to ready, median of the last starts
/// @param category     the heading it stands under, where it has one
/// @param choices      what the asker may choose when a session begins; absent where there is nothing
/// @param managed      true: the asker sees who uses it
/// @param adminsEnter  true: administrators may come into its sessions without asking
@JsonInclude(JsonInclude.Include.NON_NULL)
public record AppInfo(
        String id,
        String kind,
        String title,
        String description,
        String startUrl,
        boolean available,
        @Nullable String obstacle,
        @Nullable String logoUrl,
        @Nullable Long usualStartMs,
        @Nullable String category,
        @Nullable List<ChoiceInfo> choices,
        @Nullable Boolean managed,
        @Nullable Boolean adminsEnter) {
    /// Without a choice, and somebody else's.
    public AppInfo(
            String id,
            String kind,
            String title,
            String description,
            String startUrl,
            boolean available,
            @Nullable String obstacle,
            @Nullable String logoUrl,
            @Nullable Long usualStartMs,
            @Nullable String category) {
        this(
                id,
                kind,
                title,
                description,
                startUrl,
                available,
                obstacle,
                logoUrl,
                usualStartMs,
                category,
                null,
                null,
                null);
    }
}
