package org.carrel.base.yaml;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Items;
import org.carrel.base.yaml.SettingsTree.Text;

/// Converts a section of the settings to JSON, for settings that Carrel passes on to another program.
public final class JsonConverter {
    /// The limit is checked during the conversion, because YAML aliases can expand exponentially.
    private static final int MAX_LENGTH = 64 << 10;
    /// Aliases can also nest values more deeply than the parser allows.
    private static final int MAX_DEPTH = 32;
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final boolean isVerbatim;
    private int length;

    private JsonConverter(boolean isVerbatim) {
        this.isVerbatim = isVerbatim;
    }

    /// @throws IllegalArgumentException if the section is too large
    public static ObjectNode convert(Fields section) {
        return new JsonConverter(false).object(section, 0);
    }

    /// Like [#convert], but a value such as `010` stays a string if JSON would spell it differently.
    public static ObjectNode convertVerbatim(Fields section) {
        return new JsonConverter(true).object(section, 0);
    }

    private JsonNode value(SettingsTree tree, int depth) {
        if (depth > MAX_DEPTH)
            throw new IllegalArgumentException("can be nested at most " + MAX_DEPTH + " levels deep");
        count(tree instanceof Text text ? text.value() : "");
        return switch (tree) {
            case Fields fields -> object(fields, depth);
            case Items items -> array(items, depth);
            case Text text -> {
                JsonNode scalar = scalar(text);
                yield isVerbatim && !scalar.isNull() && !scalar.asText().equals(text.value())
                        ? JSON.textNode(text.value())
                        : scalar;
            }
        };
    }

    private ObjectNode object(Fields fields, int depth) {
        ObjectNode object = JSON.objectNode();
        fields.values().forEach((key, tree) -> {
            count(key);
            object.set(key, value(tree, depth + 1));
        });
        return object;
    }

    private ArrayNode array(Items items, int depth) {
        ArrayNode array = JSON.arrayNode();
        for (SettingsTree item : items.items()) array.add(value(item, depth + 1));
        return array;
    }

    /// A leading zero means octal, as in YAML 1.1, because file modes are written that way.
    private static JsonNode scalar(Text text) {
        String value = text.value();
        if (text.quoted()) return JSON.textNode(value);
        if (text.isNull()) return JSON.nullNode();
        if (ValueParsers.asBoolean(value).isPresent()) return JSON.booleanNode(Boolean.parseBoolean(value));
        if (value.matches("0o?[0-7]{1,18}")) return JSON.numberNode(Long.parseLong(value.replace("o", ""), 8));
        if (value.matches("[-+]?\\d{1,18}")) return JSON.numberNode(Long.parseLong(value));
        if (value.matches("[-+]?\\d{0,18}\\.\\d{1,18}")) return JSON.numberNode(new BigDecimal(value));
        return JSON.textNode(value);
    }

    private void count(String text) {
        length += text.length() + 1;
        if (length > MAX_LENGTH) throw new IllegalArgumentException("can have at most " + MAX_LENGTH + " characters");
    }
}
