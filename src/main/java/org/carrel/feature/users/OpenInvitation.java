package org.carrel.feature.users;

import java.time.Instant;

/// @param link whoever has it can become a user
public record OpenInvitation(String link, String group, int places, Instant expires) {}
