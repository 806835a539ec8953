package org.carrel.feature.users;

import java.time.Instant;

/// An invitation with which several people can sign up and join a group.
/// @param link the sign-up link; anyone who has it can create an account
public record OpenInvitation(String link, String group, int places, Instant expires) {}
