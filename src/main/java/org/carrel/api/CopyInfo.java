package org.carrel.api;

import java.time.Instant;

/// A replica of a service.
/// @param session the replica's session ID, which can be passed to `carrel logs`
/// @param state the state of the replica's session
public record CopyInfo(String node, String session, String state, Instant since) {}
