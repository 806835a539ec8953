package org.carrel.api;

import java.time.Instant;
import java.util.List;

/// Describes an API token to its owner. The token itself is never shown again.
/// @param id the ID for revoking the token; it reveals nothing about the token
public record TokenInfo(String id, List<String> scopes, Instant created, Instant expires) {}
