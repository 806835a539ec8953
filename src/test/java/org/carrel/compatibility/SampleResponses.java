package org.carrel.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;

/// Makes up a successful response to any request of the REST API from its OpenAPI description. Every field is present
/// and every list has one element, so a command prints all of its tables with all of their columns.
record SampleResponses(JsonNode openApi) {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    /// Fields whose values the commands interpret.
    private static final Map<String, String> TEXTS =
            Map.of("zone", "UTC", "by", "user", "what", "new", "state", "ready", "url", "/", "id", "a".repeat(16));

    StubServer.Response to(String method, String path) {
        for (Map.Entry<String, JsonNode> described : openApi.path("paths").properties()) {
            if (!path.matches(described.getKey().replaceAll("\\{[^}]+}", "[^/]+"))) continue;
            JsonNode schema = described
                    .getValue()
                    .at("/" + method.toLowerCase(Locale.ROOT) + "/responses/200/content/application~1json/schema");
            if (!schema.isMissingNode()) return new StubServer.Response(200, sample("", schema, 0));
        }
        return new StubServer.Response(404, JSON.objectNode());
    }

    private JsonNode sample(String field, JsonNode schema, int depth) {
        if (schema.has("$ref"))
            return sample(field, openApi.at(schema.get("$ref").asText().substring(1)), depth);
        // Times differ by depth, so that a line of the usage report covers a period other than the whole report's.
        if (schema.path("format").asText().equals("date-time"))
            return JSON.textNode(Instant.ofEpochSecond(depth).toString());
        return switch (schema.path("type").asText()) {
            case "string" -> JSON.textNode(TEXTS.getOrDefault(field, "x"));
            case "integer", "number" -> JSON.numberNode(1);
            case "boolean" -> JSON.booleanNode(true);
            case "array" -> JSON.arrayNode().add(sample(field, schema.get("items"), depth + 1));
            default -> {
                ObjectNode object = JSON.objectNode();
                for (Map.Entry<String, JsonNode> property :
                        schema.path("properties").properties())
                    object.set(property.getKey(), sample(property.getKey(), property.getValue(), depth + 1));
                yield object;
            }
        };
    }
}
