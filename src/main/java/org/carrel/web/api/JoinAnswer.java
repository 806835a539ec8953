package org.carrel.web.api;

/// What a session's user says to an administrator who wants in.
public record JoinAnswer(boolean yes) {}
