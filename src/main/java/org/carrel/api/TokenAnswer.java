package org.carrel.api;

import java.time.Instant;
import java.util.List;

/// The response that contains a new API token.
/// @param token the token to send as `Authorization: Bearer …`. It is shown only once, and is empty if the client
///     generated the token itself.
public record TokenAnswer(String token, Instant expires, List<String> scopes) {}
