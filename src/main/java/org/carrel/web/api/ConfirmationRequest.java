package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/confirmation`, which re-authenticates the signed-in user.
/// @param user the name as it is typed at sign-in; defaults to the user's name
/// @param password the signed-in user's password
public record ConfirmationRequest(@Nullable String user, String password) {}
