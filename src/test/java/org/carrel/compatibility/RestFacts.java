package org.carrel.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.Map;

/// Collects the operations, parameters, fields and schema names of the REST API from its OpenAPI description.
/// Schemas are named after Java classes, and generated clients name their own classes after the schemas.
final class RestFacts {
    private static final String PROBLEM = "application/problem+json";

    private final JsonNode openApi;
    private final InterfaceFacts facts = new InterfaceFacts();

    private RestFacts(JsonNode openApi) {
        this.openApi = openApi;
    }

    static InterfaceFacts collect(JsonNode openApi) {
        RestFacts rest = new RestFacts(openApi);
        for (Map.Entry<String, JsonNode> path : openApi.path("paths").properties())
            for (Map.Entry<String, JsonNode> method : path.getValue().properties())
                rest.addOperation(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue());
        for (Map.Entry<String, JsonNode> schema :
                openApi.at("/components/schemas").properties()) rest.facts.add("schemas", schema.getKey());
        return rest.facts;
    }

    private void addOperation(String name, JsonNode operation) {
        facts.add(name, "operation " + operation.path("operationId").asText());
        if (operation.path("security").isEmpty()) facts.add(name, "needs no credentials");
        for (JsonNode scheme : operation.path("security"))
            facts.add(name, "accepts a " + scheme.fieldNames().next());
        for (JsonNode parameter : operation.path("parameters"))
            if (!parameter.path("in").asText().equals("path"))
                addSchema(
                        name + " ?" + parameter.path("name").asText(),
                        parameter.path("schema"),
                        true,
                        parameter.path("required").asBoolean());
        for (Map.Entry<String, JsonNode> body :
                operation.at("/requestBody/content").properties()) {
            JsonNode schema = resolve(body.getValue().path("schema"));
            facts.add(name + " request", body.getKey());
            addSchema(name + " request", schema, true, schema.has("required"));
        }
        for (Map.Entry<String, JsonNode> response : operation.path("responses").properties())
            addResponse(name + " " + response.getKey(), response.getValue().path("content"));
    }

    /// All errors have the same fields, which are recorded once.
    private void addResponse(String subject, JsonNode content) {
        if (content.isEmpty()) facts.add(subject, "no body");
        for (Map.Entry<String, JsonNode> body : content.properties()) {
            facts.add(subject, body.getKey());
            addSchema(
                    body.getKey().equals(PROBLEM) ? "error" : subject,
                    body.getValue().path("schema"),
                    false,
                    false);
        }
    }

    private void addSchema(String subject, JsonNode reference, boolean inRequest, boolean mandatory) {
        JsonNode schema = resolve(reference);
        String type =
                (schema.path("type").asText("any") + " " + schema.path("format").asText()).strip();
        facts.add(new InterfaceFact(subject, type, mandatory && inRequest, mandatory && !inRequest));
        if (schema.has("items")) addSchema(subject + "[]", schema.get("items"), inRequest, false);
        // The parts of a message are messages again.
        if (schema.path("additionalProperties").isObject() && !subject.endsWith("Message.parts"))
            addSchema(subject + ".*", schema.get("additionalProperties"), inRequest, false);
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            boolean listed = schema.path("required")
                    .valueStream()
                    .anyMatch(it -> it.asText().equals(field.getKey()));
            addSchema(subject + "." + field.getKey(), field.getValue(), inRequest, listed);
        }
    }

    private JsonNode resolve(JsonNode schema) {
        return schema.has("$ref") ? openApi.at(schema.get("$ref").asText().substring(1)) : schema;
    }
}
