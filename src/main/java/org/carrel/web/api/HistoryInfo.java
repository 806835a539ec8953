package org.carrel.web.api;

import java.util.List;

/// Sessions that have ended.
/// @param items  the newest end first
/// @param silent machines that didn't tell: theirs are missing
public record HistoryInfo(List<SessionInfo> items, List<String> silent) {}
