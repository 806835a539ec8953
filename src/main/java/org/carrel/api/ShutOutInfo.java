package org.carrel.api;

import java.time.Instant;

/// A node that has been revoked.
/// @param id the revoked node ID
/// @param name the node's name at the time of the revocation
public record ShutOutInfo(String id, String name, Instant since) {}
