package org.carrel.api;

/// A session owner's response to an administrator's request to join the session.
public record JoinAnswer(boolean yes) {}
