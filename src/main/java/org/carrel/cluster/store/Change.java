package org.carrel.cluster.store;

import com.fasterxml.jackson.databind.JsonNode;

/// The current state of one record, as it is sent to another node.
/// @param type the name of its [RecordType]
public record Change(String type, String key, JsonNode value) {}
