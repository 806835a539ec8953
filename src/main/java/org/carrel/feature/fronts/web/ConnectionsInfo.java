package org.carrel.feature.fronts.web;

import java.util.List;

/// @param items  by app, the eldest first
/// @param silent nodes that didn't answer, so that something may be missing
public record ConnectionsInfo(List<ConnectionInfo> items, List<String> silent) {}
