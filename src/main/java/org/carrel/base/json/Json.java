package org.carrel.base.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.Excerpts;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// Reads and writes JSON with Carrel's conventions: instants are ISO 8601 strings in UTC, numbers are JSON numbers, and
/// absent fields are omitted.
///
/// Requests are parsed strictly. Unknown fields, duplicate fields, wrong types and trailing content are rejected with a
/// message that names the field. Responses are parsed leniently, because a server may be newer than its client.
public final class Json {
    public static final int MAX_REQUEST_BYTES = 64 * 1024;

    /// The maximum nesting depth of a request body.
    public static final int MAX_DEPTH = 32;

    private static final int MAX_STRING = 16 * 1024;
    private static final int MAX_RESPONSE_STRING = 16 * 1024 * 1024;
    private static final int MAX_NUMBER = 40;
    private static final int MAX_NAME = 256;

    private static final ObjectMapper STRICT = mapper(MAX_STRING)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .withCoercionConfig(LogicalType.Textual, texts -> {
                texts.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail);
                texts.setCoercion(CoercionInputShape.Float, CoercionAction.Fail);
                texts.setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail);
            })
            .build();

    private static final ObjectMapper LENIENT = mapper(MAX_RESPONSE_STRING)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    private Json() {}

    /// Parses a request body strictly.
    /// @throws BadJson if the body is invalid; the message is meant for the sender and names the field
    public static <T> T read(byte[] body, Class<T> type) throws BadJson {
        if (body.length > MAX_REQUEST_BYTES)
            throw new BadJson("the request body is larger than " + MAX_REQUEST_BYTES + " bytes");
        try {
            T value = STRICT.readValue(body, type);
            if (value == null) throw new BadJson("the request body must be a JSON object, not `null`");
            return value;
        } catch (UnrecognizedPropertyException unknown) {
            throw new BadJson("unknown field \"" + sanitize(unknown.getPropertyName()) + "\"; valid fields: "
                    + names(unknown.getKnownPropertyIds()));
        } catch (MismatchedInputException mismatch) {
            if (mismatch.getPath().isEmpty() && isTrailing(mismatch))
                throw new BadJson("unexpected content after the JSON value");
            throw new BadJson(describeField(mismatch) + "has the wrong type" + describeExpectedType(mismatch));
        } catch (JsonProcessingException malformed) {
            throw new BadJson(
                    "invalid JSON" + describeLocation(malformed) + ": " + sanitize(malformed.getOriginalMessage()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible); // Reading from a byte array cannot fail.
        }
    }

    /// Parses a response. Unknown fields are ignored, because the server may be newer than this program.
    /// @throws IOException if the body is not the expected JSON
    public static <T> T readResponse(byte[] body, Class<T> type) throws IOException {
        T value = LENIENT.readValue(body, type);
        if (value == null) throw new IOException("expected " + type.getSimpleName() + ", got null");
        return value;
    }

    /// Converts part of a response that was parsed as a tree.
    public static <T> T readResponse(JsonNode tree, Class<T> type) throws IOException {
        T value = LENIENT.treeToValue(tree, type);
        if (value == null) throw new IOException("expected " + type.getSimpleName() + ", got null");
        return value;
    }

    public static JsonNode tree(Object value) {
        return LENIENT.valueToTree(value);
    }

    /// Reads an object that its record can do without. Returns empty if the object is missing or damaged.
    public static <T> Optional<T> readOptional(JsonNode tree, Class<T> type) {
        try {
            return tree.isObject() ? Optional.of(readResponse(tree, type)) : Optional.empty();
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    /// Reads `{items: [...]}`.
    public static <T> List<T> readItems(byte[] body, Class<T> type) throws IOException {
        Type items = LENIENT.getTypeFactory().constructParametricType(Items.class, type);
        Items<T> value = LENIENT.readValue(body, LENIENT.constructType(items));
        if (value == null)
            throw new IOException("expected a JSON list of " + type.getSimpleName() + " values, but received `null`");
        return value.items();
    }

    public static JsonNode readTree(byte[] body) throws IOException {
        return LENIENT.readTree(body);
    }

    /// Serializes the value as a single line of UTF-8.
    public static byte[] bytes(Object value) {
        try {
            return LENIENT.writeValueAsBytes(value);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException("could not serialize to JSON: " + value.getClass(), bug);
        }
    }

    /// Serializes the value as a single line.
    public static String text(Object value) {
        try {
            return LENIENT.writeValueAsString(value);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException("could not serialize to JSON: " + value.getClass(), bug);
        }
    }

    /// Serializes the value with indentation, for display.
    public static String pretty(Object value) {
        try {
            return LENIENT.writerWithDefaultPrettyPrinter().writeValueAsString(value);
        } catch (JsonProcessingException bug) {
            throw new IllegalStateException("could not serialize to JSON: " + value.getClass(), bug);
        }
    }

    /// Serializes every type of owner as `{"value": name}` in messages between nodes.
    @JsonIncludeProperties("value")
    private interface OwnerMixIn {
        @JsonProperty
        String value();

        @JsonCreator
        static Owner parse(@JsonProperty("value") String name) {
            return Owner.parse(name);
        }
    }

    /// An account ID is a plain string.
    private abstract static class AccountIdAsText {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        AccountIdAsText(String value) {}

        @JsonValue
        abstract String value();
    }

    private static JsonMapper.Builder mapper(int maxString) {
        JsonFactory factory = JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .maxStringLength(maxString)
                        .maxNumberLength(MAX_NUMBER)
                        .maxNameLength(MAX_NAME)
                        .build())
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .disable(StreamReadFeature.INCLUDE_SOURCE_IN_LOCATION)
                .build();
        return JsonMapper.builder(factory)
                .annotationIntrospector(new RequiredFieldsIntrospector())
                .addModule(new JavaTimeModule())
                .addModule(new Jdk8Module())
                .addMixIn(Owner.class, OwnerMixIn.class)
                .addMixIn(AccountId.class, AccountIdAsText.class)
                .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS);
    }

    private static boolean isTrailing(MismatchedInputException mismatch) {
        // Jackson has no specific exception type for this error.
        return mismatch.getOriginalMessage().startsWith("Trailing token");
    }

    private static String names(Collection<Object> known) {
        if (known == null || known.isEmpty()) return "none";
        return known.stream().map(String::valueOf).distinct().sorted().collect(Collectors.joining(", "));
    }

    private static String describeField(JsonMappingException wrong) {
        String path = wrong.getPath().stream()
                .map(step -> step.getFieldName() != null ? step.getFieldName() : "[" + step.getIndex() + "]")
                .collect(Collectors.joining("."));
        return path.isEmpty() ? "the request body " : "field \"" + sanitize(path) + "\" ";
    }

    private static String describeExpectedType(MismatchedInputException mismatch) {
        Class<?> type = mismatch.getTargetType();
        if (type == null) return "";
        if (type == String.class) return "; expected a string";
        if (type == Long.class || type == Integer.class || type == long.class || type == int.class)
            return "; expected an integer";
        if (Collection.class.isAssignableFrom(type)) return "; expected a list";
        if (type.isRecord()) return "; expected an object";
        return "";
    }

    private static String describeLocation(JsonProcessingException malformed) {
        var location = malformed.getLocation();
        return location == null ? "" : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
    }

    private static String sanitize(String text) {
        String clean = text.replaceAll("\\p{Cntrl}", " ");
        return Excerpts.of(clean, 120);
    }

    /// Signals an invalid request body. The message tells the sender what to correct.
    public static final class BadJson extends Exception {
        public BadJson(String message) {
            super(message);
        }
    }
}
