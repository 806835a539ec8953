package org.carrel.api;

import java.util.List;

/// A list of sessions that have ended.
/// @param items the sessions, most recently ended first
/// @param silent the nodes that did not respond, whose sessions are missing
public record HistoryInfo(List<SessionInfo> items, List<String> silent) {}
