package org.carrel.api;

import java.util.Map;

/// The key-value metadata that is stored on a node.
/// @param metadata at most 64 entries
public record MetadataInfo(String node, Map<String, String> metadata) {}
