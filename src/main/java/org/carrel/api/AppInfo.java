package org.carrel.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// An app in the catalog that is visible to the caller.
/// @param kind the kind of the app's sessions, or `machine` if each user gets a cloud instance instead of a session
/// @param startUrl the URL at which a browser starts the app or returns to it
/// @param available whether the app can currently be started on this cluster
/// @param obstacle why the app is unavailable, and what to do about it
/// @param logoUrl the URL of the app's logo, if any
/// @param usualStartMs the median time that recent sessions took from the request until they were ready
/// @param category the heading under which the app is listed, if any
/// @param choices what the caller can select for a new session, such as the memory size; absent if there is nothing to
///     select
/// @param managed true if the caller can see who uses the app
/// @param adminsEnter true if administrators can join the app's sessions without approval
/// @param documentId present if the app is a published document, which opens without a session. The session
///     endpoints accept this ID
/// @param runFailedAt when the last run of a report's live version failed; absent unless that run failed
/// @param jobs true if the app runs jobs
/// @param content the type, owners and date of a published item; absent for other apps
/// @param engine `kubernetes` or `slurm`, if the app runs there
/// @param updateError present if the app still runs from its previous files, because an update has failed. Only
///     administrators and the app's managers get the cause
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
        @Nullable Boolean adminsEnter,
        @Nullable Message obstacleMessage,
        @Nullable String documentId,
        @Nullable Instant runFailedAt,
        @Nullable Boolean jobs,
        @Nullable ContentInfo content,
        @Nullable String engine,
        @Nullable String updateError) {
    /// @param type `app`, `api`, `report`, `script`, `page` or `pin`
    /// @param updated when the current version was uploaded, or when it last produced an output
    public record ContentInfo(String type, List<String> owners, Instant updated) {}
}
