package org.carrel.api;

import java.time.Instant;

/// A user who has been granted, or is requesting, access to another user's session.
/// @param role `view` or `work`
/// @param until when the access or the request expires
/// @param here whether the user has a page of the session open
public record ParticipantInfo(String user, String role, Instant until, boolean here) {}
