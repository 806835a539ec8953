package org.carrel.api;

/// The data of an event named `gone`. An ended session stays in the session lists for some time, and this event
/// announces its removal.
public record SessionGone(String id) {}
