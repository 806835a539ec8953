package org.carrel.api;

import java.time.Instant;
import java.util.List;

/// An invitation for a new machine to join the cluster.
/// @param token the single-use token for `carrel join` on the new machine; it is shown only once
/// @param roles the roles that the machine may have
public record InvitationAnswer(String token, Instant expires, List<String> roles) {}
