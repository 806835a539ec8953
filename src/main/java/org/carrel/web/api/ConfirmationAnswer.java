package org.carrel.web.api;

import java.time.Instant;

/// @param confirmation to be sent in `X-Carrel-Confirmation`
public record ConfirmationAnswer(String confirmation, Instant expires) {}
