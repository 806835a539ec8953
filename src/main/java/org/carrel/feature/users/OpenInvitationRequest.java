package org.carrel.feature.users;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/open-invitations`: a link for many.
/// @param group     that they come into; when left out it is as an empty one, which there can't be
/// @param places    how many members it may have then
/// @param expiresIn seconds, up to 60 days; 7 days when left out
public record OpenInvitationRequest(
        String group, int places, @Nullable Long expiresIn) {
    public OpenInvitationRequest {
        group = Objects.requireNonNullElse(group, "");
    }
}
