package org.carrel.feature.users;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/open-invitations`, which creates a sign-up link for several people.
/// @param group the group that the new users join; a missing name is treated as empty, which is invalid
/// @param places the maximum number of members that the group may reach
/// @param expiresIn the link's lifetime in seconds, up to 60 days; defaults to 7 days
public record OpenInvitationRequest(
        String group, int places, @Nullable Long expiresIn) {
    public OpenInvitationRequest {
        group = Objects.requireNonNullElse(group, "");
    }
}
