package org.carrel.web.api;

/// The data of an event named `gone`, which is sent when a session is removed from the lists some time after it ended.
public record SessionGone(String id) {}
