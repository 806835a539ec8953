package org.carrel.compatibility;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Describes the JSON that nodes exchange, using Carrel's own object mapper. Old and new nodes both send and receive
/// each message. A new field must therefore be optional, and a field that was always sent must still be sent.
final class NodeMessageFacts {
    private final InterfaceFacts facts;
    private final ObjectMapper mapper;

    private NodeMessageFacts(InterfaceFacts facts, ObjectMapper mapper) {
        this.facts = facts;
        this.mapper = mapper;
    }

    static InterfaceFacts collect() throws Exception {
        InterfaceFacts facts = new InterfaceFacts();
        for (EntryPoints.Call call : EntryPoints.nodeCalls()) {
            call.callers().forEach(role -> facts.add(call.path(), "can be called by the role " + role));
            call.responders().forEach(role -> facts.add(call.path(), "can be answered by the role " + role));
            addMessage(facts, call.path() + " request", call.request());
            addMessage(facts, call.path() + " response", call.response());
        }
        for (Map.Entry<String, EntryPoints.Message> other :
                EntryPoints.otherNodeMessages().entrySet()) addMessage(facts, other.getKey(), other.getValue());
        return facts;
    }

    private static void addMessage(InterfaceFacts facts, String subject, EntryPoints.Message message)
            throws JsonMappingException {
        ObjectMapper mapper = message.mapper();
        new NodeMessageFacts(facts, mapper).addValue(subject, mapper.constructType(message.type()), false);
    }

    private void addValue(String subject, JavaType type, boolean mandatory) throws JsonMappingException {
        if (type.isReferenceType()) {
            addValue(subject, type.getReferencedType(), false);
            return;
        }
        // The parts of a message are messages again.
        if (subject.endsWith(".parts.*") && type.getRawClass().getSimpleName().equals("Message")) return;
        String name = nameOf(type);
        // A reader takes a missing number or boolean as 0 or false, so such a field can be added.
        facts.add(new InterfaceFact(subject, name, mandatory && !type.isPrimitive(), mandatory));
        switch (name) {
            case "array" -> addValue(subject + "[]", type.getContentType(), false);
            case "map" -> addValue(subject + ".*", type.getContentType(), false);
            case "object" -> addObject(subject, type);
            default -> {}
        }
        if (type.isEnumType())
            for (Object constant : type.getRawClass().getEnumConstants())
                facts.add(subject, "can be " + mapper.valueToTree(constant));
    }

    private void addObject(String subject, JavaType type) throws JsonMappingException {
        TypeSerializer tagged = mapper.getSerializerProviderInstance().findTypeSerializer(type);
        if (tagged == null || type.isRecordType()) {
            addFields(subject, type);
            return;
        }
        for (NamedType variant : mapper.getSubtypeResolver()
                .collectAndResolveSubtypesByClass(
                        mapper.getSerializationConfig(), describe(type).getClassInfo())) {
            if (variant.getType().isInterface()) continue;
            String tag = tagged.getTypeIdResolver().idFromValueAndType(null, variant.getType());
            String variantSubject = subject + "<" + tagged.getPropertyName() + "=" + tag + ">";
            facts.add(variantSubject, "object");
            addFields(variantSubject, mapper.constructType(variant.getType()));
        }
    }

    private void addFields(String subject, JavaType type) throws JsonMappingException {
        for (BeanPropertyDefinition property : describe(type).findProperties()) {
            String field = subject + "." + property.getName();
            if (!type.isRecordType()) {
                if (property.isExplicitlyIncluded()) addValue(field, property.getPrimaryType(), true);
                continue;
            }
            // The mapper also writes the results of methods such as isEmpty(), but no node reads them.
            Optional<RecordComponent> component = Arrays.stream(
                            type.getRawClass().getRecordComponents())
                    .filter(each -> each.getName().equals(property.getInternalName()))
                    .findFirst();
            if (component.isPresent()) addValue(field, property.getPrimaryType(), !isNullable(component.get()));
        }
    }

    private static boolean isNullable(RecordComponent component) {
        return component.getAnnotatedType().isAnnotationPresent(Nullable.class)
                || component.getType().getName().startsWith("java.util.Optional");
    }

    private BeanDescription describe(JavaType type) {
        return mapper.getSerializationConfig().introspect(type);
    }

    private String nameOf(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (raw == byte[].class) return "base64";
        if (raw == Instant.class) return "time like " + mapper.valueToTree(Instant.EPOCH);
        if (raw == Duration.class) return "duration like " + mapper.valueToTree(Duration.ofSeconds(1));
        if (raw == LocalDateTime.class)
            return "local time like " + mapper.valueToTree(LocalDateTime.of(1970, 1, 1, 0, 0));
        if (raw == JsonNode.class) return "any";
        if (type.isEnumType()) return "string";
        if (type.isMapLikeType()) return "map";
        if (type.isContainerType()) return "array";
        if (!raw.isPrimitive() && !raw.getName().startsWith("java.")) return "object";
        return switch (raw.getSimpleName()) {
            case "String", "char", "URI", "ZoneId", "UUID" -> "string";
            case "boolean", "Boolean" -> "boolean";
            case "int", "Integer", "OptionalInt", "long", "Long", "OptionalLong" -> "integer";
            case "double", "Double", "OptionalDouble" -> "number";
            default -> throw new IllegalArgumentException("add the JSON type of " + raw + " to this switch");
        };
    }
}
