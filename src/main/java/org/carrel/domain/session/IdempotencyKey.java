package org.carrel.domain.session;

/// Identifies a request to start a session, so that a repeated request gets the same response. The ID is scoped to the
/// session key, so guessing an ID reveals nothing about another user's session.
public record IdempotencyKey(SessionKey key, String id) {}
