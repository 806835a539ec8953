package org.carrel.base.yaml;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/// The type of a [Setting]: how its value is read, and how JSON Schema describes it.
/// @param <T> the parsed value
public class ValueType<T> {
    /// Carrel reads every scalar as text, but an editor takes `title: 2026` for a number.
    private static final List<String> ANY_SCALAR = List.of("string", "number", "boolean");

    private static final List<String> OBJECT = List.of("object", "null");

    public enum Form {
        /// A single value, a list, or a section that is read as a whole.
        VALUE,
        /// Values under names that the administrator chooses.
        NAMED_VALUES,
        /// A section with fixed keys.
        SECTION,
        /// Sections under names that the administrator chooses.
        NAMED_SECTIONS,
        /// The additional keys of a section whose `kind` is the variant's name.
        VARIANT
    }

    private final Form form;
    private final List<String> jsonTypes;
    private final Map<String, Object> constraints;
    private final BiFunction<SectionReader, Setting<?>, Optional<T>> reader;
    private final Optional<T> emptyValue;

    private ValueType(
            Form form,
            List<String> jsonTypes,
            Map<String, Object> constraints,
            BiFunction<SectionReader, Setting<?>, Optional<T>> reader,
            Optional<T> emptyValue) {
        this.form = form;
        this.jsonTypes = jsonTypes;
        this.constraints = constraints;
        this.reader = reader;
        this.emptyValue = emptyValue;
    }

    /// The type of a single value.
    public static final class Scalar<T> extends ValueType<T> {
        private final Function<String, T> parser;
        private final String range;

        private Scalar(
                List<String> jsonTypes, Map<String, Object> constraints, String range, Function<String, T> parser) {
            super(Form.VALUE, jsonTypes, constraints, (section, key) -> section.value(key, parser), Optional.empty());
            this.parser = parser;
            this.range = range;
        }

        public <V> Scalar<V> map(Function<T, V> conversion) {
            return new Scalar<>(super.jsonTypes, super.constraints, range, parser.andThen(conversion));
        }

        @Override
        public String range() {
            return range;
        }
    }

    public static Scalar<String> text() {
        return parsedBy(Function.identity());
    }

    /// If `parser` throws an `IllegalArgumentException`, its message is reported to the user.
    public static <T> Scalar<T> parsedBy(Function<String, T> parser) {
        return new Scalar<>(ANY_SCALAR, Map.of(), "", parser);
    }

    public static Scalar<Boolean> flag() {
        return new Scalar<>(
                List.of("boolean"),
                Map.of(),
                "",
                word -> ValueParsers.asBoolean(word)
                        .orElseThrow(() -> new InvalidValueException("must be `true` or `false`", word)));
    }

    public static Scalar<Integer> number(int min, int max) {
        return new Scalar<>(List.of("integer"), Map.of("minimum", min, "maximum", max), min + " to " + max, word -> {
            if (!word.matches("\\d{1,10}") || Long.parseLong(word) < min || Long.parseLong(word) > max)
                throw new InvalidValueException("must be a whole number from " + min + " to " + max, word);
            return Integer.parseInt(word);
        });
    }

    public static Scalar<Long> size(long min, long max) {
        return between(min, max, word -> Quantities.bounded(Quantities.bytes(word), min, max, word));
    }

    public static Scalar<Duration> duration(Duration min, Duration max) {
        return between(min, max, word -> Quantities.durationBetween(word, min, max, ""));
    }

    /// A positive duration. The value `never` is read as empty.
    public static Scalar<Optional<Duration>> durationOrNever() {
        return parsedBy(word -> {
            if (word.equals("never")) return Optional.empty();
            Duration duration = Quantities.duration(word);
            if (duration.isZero())
                throw new InvalidValueException("must be a duration greater than 0, or `never`", word);
            return Optional.of(duration);
        });
    }

    public static Scalar<Optional<Duration>> durationOrNever(Duration min, Duration max) {
        return between(
                min,
                max,
                word -> word.equals("never")
                        ? Optional.empty()
                        : Optional.of(Quantities.durationBetween(word, min, max, ", or `never`")));
    }

    private static <T> Scalar<T> between(Object min, Object max, Function<String, T> parser) {
        return new Scalar<>(
                List.of("string", "number"), Map.of(), "`" + written(min) + "` to `" + written(max) + "`", parser);
    }

    public static Scalar<String> oneOf(Collection<String> names) {
        return new Scalar<>(ANY_SCALAR, enumeration(names), "", ValueParsers.oneOf(names));
    }

    /// One of at least two constants, written in lower case.
    public static <E extends Enum<E>> Scalar<E> constantOf(Class<E> type) {
        List<E> constants = List.of(type.getEnumConstants());
        List<String> names =
                constants.stream().map(it -> written(it).toString()).toList();
        return new Scalar<>(ANY_SCALAR, enumeration(names), "", word -> {
            if (names.contains(word)) return constants.get(names.indexOf(word));
            String others = String.join("`, `", names.subList(0, names.size() - 1));
            throw new InvalidValueException("must be `" + others + "` or `" + names.getLast() + "`", word, names);
        });
    }

    /// A list, which is empty by default. See [SectionReader#list].
    public static <T> ValueType<List<T>> listOf(Scalar<T> item) {
        return new ValueType<>(
                Form.VALUE,
                union(List.of("array", "null"), ANY_SCALAR),
                Map.of("items", item.jsonSchema()),
                (section, key) -> section.list(key, item.parser),
                Optional.of(List.of()));
    }

    /// A command's arguments, which must be written as a list.
    public static ValueType<List<String>> arguments() {
        return new ValueType<>(
                Form.VALUE,
                List.of("array"),
                Map.of("items", text().jsonSchema()),
                SectionReader::arguments,
                Optional.of(List.of()));
    }

    /// Values under names that the administrator chooses, in the order of the file.
    public static <T> ValueType<Map<String, T>> mapOf(ValueType<T> value) {
        return new ValueType<>(
                Form.NAMED_VALUES,
                OBJECT,
                Map.of("additionalProperties", value.jsonSchema()),
                (section, key) -> section.map(key, value),
                Optional.of(Map.of()));
    }

    /// A section with arbitrary content. Unquoted booleans, numbers and nulls keep their YAML types.
    public static ValueType<ObjectNode> json() {
        return new ValueType<>(Form.VALUE, OBJECT, Map.of(), SectionReader::json, Optional.empty());
    }

    public static ValueType<Void> section() {
        return withKeys(Form.SECTION);
    }

    public static ValueType<Void> namedSections() {
        return withKeys(Form.NAMED_SECTIONS);
    }

    public static ValueType<Void> variant() {
        return withKeys(Form.VARIANT);
    }

    private static ValueType<Void> withKeys(Form form) {
        return new ValueType<>(form, OBJECT, Map.of(), (_, _) -> Optional.empty(), Optional.empty());
    }

    /// Allows a list or a single value instead of a section. The reader chooses with [SectionReader#isSection].
    public ValueType<T> or(ValueType<?> shortForm) {
        Map<String, Object> both = new HashMap<>(constraints);
        both.putAll(shortForm.constraints);
        return new ValueType<>(form, union(jsonTypes, shortForm.jsonTypes), both, reader, emptyValue);
    }

    ValueType<T> listing(Collection<String> names) {
        return new ValueType<>(form, jsonTypes, enumeration(names), reader, emptyValue);
    }

    public Form form() {
        return form;
    }

    /// Returns the range in Markdown, such as "1 to 64", or an empty string if the type has none.
    public String range() {
        return "";
    }

    boolean hasNamedEntries() {
        return form == Form.NAMED_VALUES || form == Form.NAMED_SECTIONS;
    }

    Optional<T> read(SectionReader section, Setting<?> key) {
        return reader.apply(section, key);
    }

    Optional<T> emptyValue() {
        return emptyValue;
    }

    Map<String, Object> jsonSchema() {
        Map<String, Object> schema = new TreeMap<>(constraints);
        schema.put("type", jsonTypes);
        return schema;
    }

    /// Returns a value as it is written in the settings file.
    static Object written(Object value) {
        return switch (value) {
            case Boolean _, Integer _ -> value;
            case Long bytes -> Quantities.format(bytes);
            case Duration duration -> Quantities.format(duration);
            case Optional<?> duration -> duration.map(ValueType::written).orElse("never");
            case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT);
            case List<?> items -> items.stream().map(ValueType::written).toList();
            default -> value.toString();
        };
    }

    private static Map<String, Object> enumeration(Collection<String> names) {
        List<Object> values = new ArrayList<>(names);
        // An editor takes an unquoted version for a number.
        for (String name : names) if (name.matches("\\d+\\.\\d+")) values.add(new BigDecimal(name));
        return Map.of("enum", values);
    }

    private static List<String> union(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }
}
