package org.carrel.web.api;

import java.time.Instant;

/// Somebody whom a session's user has let in, or who asks for it.
/// @param role  `view` or `work`
/// @param until when that ends by itself
/// @param here  whether a page of theirs is open
public record ParticipantInfo(String user, String role, Instant until, boolean here) {}
