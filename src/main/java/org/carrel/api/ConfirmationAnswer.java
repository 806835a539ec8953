package org.carrel.api;

import java.time.Instant;

/// The response to a successful re-authentication.
/// @param confirmation the token to send in the `X-Carrel-Confirmation` header
public record ConfirmationAnswer(String confirmation, Instant expires) {}
