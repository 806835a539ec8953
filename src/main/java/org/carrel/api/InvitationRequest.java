package org.carrel.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/invitations`.
/// @param expiresIn the invitation's lifetime in seconds, from 60 to 86,400; defaults to 900
/// @param roles the roles that the machine may have: `agent`, `gateway` or, by default, both
public record InvitationRequest(
        @Nullable Long expiresIn, @Nullable List<String> roles) {}
