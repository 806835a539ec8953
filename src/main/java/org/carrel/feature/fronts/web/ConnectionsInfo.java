package org.carrel.feature.fronts.web;

import java.util.List;

/// The list of connections to TCP fronts.
/// @param items the connections, sorted by app and then oldest first
/// @param silent the nodes that did not respond, whose connections may be missing
public record ConnectionsInfo(List<ConnectionInfo> items, List<String> silent) {}
