package org.carrel.web.rest;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;

/// Validates a value against the subset of JSON Schema that Carrel's OpenAPI document uses: `$ref`, `type`,
/// `properties`, `required`, `items`, `additionalProperties: false` and `format: date-time`. Unlike standard
/// validation, every property must be described in the schema.
final class SchemaCheck {
    private final JsonNode document;

    SchemaCheck(JsonNode document) {
        this.document = document;
    }

    /// Returns the validation errors with their JSON paths, or an empty list if the value is valid.
    List<String> validate(JsonNode schema, JsonNode value) {
        List<String> errors = new ArrayList<>();
        check(schema, value, "$", errors);
        return errors;
    }

    private void check(JsonNode schema, JsonNode value, String path, List<String> errors) {
        if (schema.has("$ref")) {
            check(document.at(schema.get("$ref").asText().substring(1)), value, path, errors);
            return;
        }
        String type = schema.path("type").asText();
        if (!isA(type, value)) {
            errors.add(path + " must be " + type + ", is " + value);
            return;
        }
        if (schema.path("format").asText().equals("date-time") && !isInstant(value.asText()))
            errors.add(path + " is no date-time: " + value);
        for (JsonNode name : schema.path("required"))
            if (!value.has(name.asText())) errors.add(path + " lacks " + name);
        for (int i = 0; schema.has("items") && i < value.size(); i++)
            check(schema.get("items"), value.get(i), path + "[" + i + "]", errors);
        if (!schema.has("properties")) return;
        value.properties().forEach(field -> {
            JsonNode property = schema.get("properties").get(field.getKey());
            if (property == null) errors.add(path + " has " + field.getKey() + ", which isn't described");
            else check(property, field.getValue(), path + "." + field.getKey(), errors);
        });
    }

    private static boolean isA(String type, JsonNode value) {
        return switch (type) {
            case "object" -> value.isObject();
            case "array" -> value.isArray();
            case "string" -> value.isTextual();
            case "boolean" -> value.isBoolean();
            case "integer" -> value.isIntegralNumber();
            case "number" -> value.isNumber();
            default -> throw new AssertionError("the checker knows no type " + type);
        };
    }

    private static boolean isInstant(String text) {
        try {
            Instant.parse(text);
            return true;
        } catch (DateTimeParseException no) {
            return false;
        }
    }
}
