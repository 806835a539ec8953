package org.carrel.web.rest;

import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.carrel.api.Problem;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.web.rest.Route.Outcome;
import org.carrel.web.rest.Route.Parameter;
import org.carrel.web.rest.Route.Shape;
import org.jspecify.annotations.Nullable;

/// Generates the OpenAPI 3.1 document from the route table and the JSON record types, so that the document always
/// matches the implementation.
final class OpenApi {
    private final String version;
    private final Map<String, Object> schemas = new TreeMap<>();
    private final Supplier<List<Route>> routes;
    private byte @Nullable [] document;

    /// @param routes supplies the route table. It is not called until the OpenAPI document is first requested,
    ///     because most Carrel processes never serve the document
    OpenApi(String version, Supplier<List<Route>> routes) {
        this.version = version;
        this.routes = routes;
    }

    synchronized Answer answer() {
        if (document == null) document = describe(routes.get());
        return Answer.json(200, document).with("Cache-Control", "no-cache");
    }

    private byte[] describe(List<Route> routes) {
        Map<String, Map<String, Object>> paths = new LinkedHashMap<>();
        for (Route route : routes)
            paths.computeIfAbsent(route.path().text(), _ -> new LinkedHashMap<>())
                    .put(route.method().toLowerCase(Locale.ROOT), operation(route));
        Map<String, Object> root = new LinkedHashMap<>();
        root.put("openapi", "3.1.0");
        root.put("info", Map.of("title", "Carrel", "version", version));
        root.put("servers", List.of(Map.of("url", "/")));
        root.put("paths", paths);
        root.put("components", Map.of("schemas", schemas, "securitySchemes", securitySchemes()));
        return Json.bytes(root);
    }

    private Map<String, Object> operation(Route route) {
        Map<String, Object> operation = new LinkedHashMap<>();
        operation.put("operationId", route.id());
        operation.put("summary", route.summary());
        operation.put("security", security(route.access()));
        List<Object> parameters = new ArrayList<>();
        for (String name : route.path().parameterNames())
            parameters.add(parameter("path", name, Map.of("type", "string"), "", true));
        for (Parameter given : route.parameters())
            parameters.add(parameter("query", given.name(), schema(given.type()), given.description(), false));
        if (!parameters.isEmpty()) operation.put("parameters", parameters);
        route.requestBody()
                .ifPresent(type -> operation.put(
                        "requestBody",
                        Map.of("content", Map.of("application/json", Map.of("schema", reference(type, true))))));
        route.fileMediaType()
                .ifPresent(type -> operation.put(
                        "requestBody", Map.of("content", Map.of(type, Map.of("schema", Map.of("type", "string"))))));
        operation.put("responses", responses(route));
        return operation;
    }

    private Map<String, Object> responses(Route route) {
        Map<String, Object> responses = new TreeMap<>();
        for (Outcome outcome : sharedErrors(route)) responses.put("" + outcome.status(), response(outcome));
        for (Outcome outcome : route.answers()) responses.put("" + outcome.status(), response(outcome));
        return responses;
    }

    private Map<String, Object> response(Outcome outcome) {
        Map<String, Object> response = new LinkedHashMap<>();
        response.put("description", outcome.description());
        String type = outcome.shape().mediaType();
        if (!type.isEmpty()) response.put("content", Map.of(type, Map.of("schema", schema(outcome.shape()))));
        return response;
    }

    private Map<String, Object> schema(Shape shape) {
        return switch (shape) {
            case Shape.Record(var type) -> reference(type, false);
            case Shape.ListOf(var type) -> listOf(type);
            case Shape.Text(), Shape.Stream() -> Map.of("type", "string");
            case Shape.Image(), Shape.Zip(), Shape.Binary(), Shape.Nothing() -> Map.of();

            case Shape.AnyObject() -> Map.of("type", "object");
            case Shape.ProblemDetails() -> reference(Problem.class, false);
        };
    }

    private static Map<String, Object> schema(Parameter.Type type) {
        return Map.of(
                "type",
                switch (type) {
                    case TEXT -> "string";
                    case INTEGER -> "integer";
                    case BOOLEAN -> "boolean";
                });
    }

    private Map<String, Object> listOf(Class<?> type) {
        Map<String, Object> items = Map.of("type", "array", "items", reference(type, false));
        return object(Map.of("items", items), List.of("items"));
    }

    private Map<String, Object> reference(Class<?> type, boolean closed) {
        // The empty entry ends the recursion in a record that contains its own type.
        if (schemas.putIfAbsent(type.getSimpleName(), Map.of()) == null)
            schemas.put(type.getSimpleName(), describe(type, closed));
        return Map.of("$ref", "#/components/schemas/" + type.getSimpleName());
    }

    /// @param closed whether the schema forbids unknown fields. This is true for requests, but false for responses,
    ///     which may gain new fields.
    private Map<String, Object> describe(Class<?> type, boolean closed) {
        Map<String, Object> properties = new LinkedHashMap<>();
        List<String> required = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            properties.put(component.getName(), schema(component));
            if (!component.getAnnotatedType().isAnnotationPresent(Nullable.class)) required.add(component.getName());
        }
        Map<String, Object> object = object(properties, required);
        if (closed) object.put("additionalProperties", false);
        return object;
    }

    private static Map<String, Object> object(Map<String, Object> properties, List<String> required) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("type", "object");
        object.put("properties", properties);
        if (!required.isEmpty()) object.put("required", required);
        return object;
    }

    private Map<String, Object> schema(RecordComponent component) {
        if (component.getType() == List.class
                && component.getAnnotatedType() instanceof AnnotatedParameterizedType list) {
            var element = list.getAnnotatedActualTypeArguments()[0];
            if (element.isAnnotationPresent(Nullable.class))
                return Map.of(
                        "type",
                        "array",
                        "items",
                        Map.of("anyOf", List.of(schema(element.getType()), Map.of("type", "null"))));
        }
        return schema(component.getGenericType());
    }

    private Map<String, Object> schema(Type type) {
        if (type instanceof ParameterizedType list && list.getRawType() == List.class)
            return Map.of("type", "array", "items", schema(list.getActualTypeArguments()[0]));
        if (type instanceof ParameterizedType map && map.getRawType() == Map.class)
            return Map.of("type", "object", "additionalProperties", schema(map.getActualTypeArguments()[1]));
        if (type instanceof Class<?> other && other.isRecord()) return reference(other, false);
        if (type == Object.class) return Map.of();
        if (type == String.class) return Map.of("type", "string");
        if (type == byte[].class) return Map.of("type", "string", "contentEncoding", "base64");
        if (type == Instant.class) return Map.of("type", "string", "format", "date-time");
        if (type == boolean.class || type == Boolean.class) return Map.of("type", "boolean");
        if (type == int.class || type == Integer.class) return Map.of("type", "integer", "format", "int32");
        if (type == long.class || type == Long.class) return Map.of("type", "integer", "format", "int64");
        if (type == double.class || type == Double.class) return Map.of("type", "number", "format", "double");
        throw new IllegalStateException(
                "internal error: no OpenAPI schema exists for the type of an API record field: " + type);
    }

    private static Map<String, Object> parameter(
            String in, String name, Map<String, Object> schema, String description, boolean required) {
        Map<String, Object> parameter = new LinkedHashMap<>();
        parameter.put("name", name);
        parameter.put("in", in);
        if (!description.isEmpty()) parameter.put("description", description);
        parameter.put("required", required);
        parameter.put("schema", schema);
        return parameter;
    }

    private static List<Object> security(AccessRule access) {
        return switch (access) {
            case ANYONE, LOCAL_SOCKET -> List.of();
            case PASSWORD, PASSWORD_OR_SOCKET, ADMIN_PASSWORD ->
                List.of(Map.of("password", List.of()), Map.of("cookie", List.of()));
            case PUBLISH ->
                List.of(Map.of("token", List.of()), Map.of("password", List.of()), Map.of("cookie", List.of()));
            case PUBLISH_TOKEN, WRITE_PIN, CONTENT, POOL -> List.of(Map.of("token", List.of()));
            case USE, ADMIN, USE_OR_PUBLISH, PAGE, ADMIN_PAGE, SESSION, METRICS, NODES, NODES_OR_LISTED_NETWORK ->
                List.of(Map.of("token", List.of()), Map.of("cookie", List.of()));
        };
    }

    private static Map<String, Object> securitySchemes() {
        Map<String, Object> schemes = new LinkedHashMap<>();
        schemes.put("token", Map.of("type", "http", "scheme", "bearer"));
        schemes.put("password", Map.of("type", "http", "scheme", "basic"));
        schemes.put("cookie", Map.of("type", "apiKey", "in", "cookie", "name", "carrel_portal"));
        return schemes;
    }

    /// Returns the error responses that are common to all operations.
    private static List<Outcome> sharedErrors(Route route) {
        List<Outcome> shared = new ArrayList<>();
        Route.Shape problemShape = new Route.Shape.ProblemDetails();
        shared.add(new Outcome(
                400,
                "a parameter or the request body is invalid; the 'detail' field says what is wrong",
                problemShape));
        if (route.access() != AccessRule.ANYONE)
            shared.add(new Outcome(401, "authentication is required", problemShape));
        if (route.access() != AccessRule.ANYONE)
            shared.add(new Outcome(
                    403,
                    "permission denied, or the request failed the cross-site request forgery (CSRF) check",
                    problemShape));
        if (!route.produces().isEmpty())
            shared.add(
                    new Outcome(406, "the Accept header does not allow the media type of this resource", problemShape));
        if (route.requestBody().isPresent()) {
            shared.add(new Outcome(413, "the request body is too large", problemShape));
            shared.add(new Outcome(415, "the request body is not JSON", problemShape));
        }
        return shared;
    }
}
