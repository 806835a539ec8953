package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// `POST /api/v1/confirmation`.
/// @param user     as typed when signing in; the user's name when left out
/// @param password of whoever is signed in
public record ConfirmationRequest(@Nullable String user, String password) {}
