package org.carrel.api;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/confirmation`, which re-authenticates the signed-in user.
/// @param user the name that the user types on the sign-in page; defaults to the user's ID in Carrel
/// @param password the signed-in user's password
public record ConfirmationRequest(@Nullable String user, String password) {}
