package org.carrel.base.yaml;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.base.yaml.ValueType.Form;

/// Describes declared settings in JSON Schema, draft 7, which editors widely support. No key is required, because
/// an environment variable or a revision may supply it.
public final class JsonSchemaWriter {
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]+)]\\([^)]+\\)");

    private JsonSchemaWriter() {}

    public static Map<String, Object> schemaOf(Setting<?> topLevel) {
        Map<String, Object> schema = describe(topLevel);
        schema.put("$schema", "http://json-schema.org/draft-07/schema#");
        return schema;
    }

    private static Map<String, Object> describe(Setting<?> setting) {
        Map<String, Object> schema = setting.isSection()
                ? section(setting.children())
                : setting.type().jsonSchema();
        if (setting.type().form() == Form.NAMED_SECTIONS)
            schema.put("additionalProperties", section(setting.children()));
        String help = setting.help()
                + setting.defaultDescription().map(it -> "\n\nDefault: " + it).orElse("");
        // An editor cannot follow links that are relative to the guide.
        schema.put("description", LINK.matcher(help).replaceAll("$1"));
        setting.writtenDefault().ifPresent(value -> schema.put("default", value));
        return schema;
    }

    private static Map<String, Object> section(List<Setting<?>> keys) {
        Map<String, Object> properties = new LinkedHashMap<>();
        List<Setting<?>> variants = new ArrayList<>();
        for (Setting<?> key : keys)
            if (key.type().form() == Form.VARIANT) variants.add(key);
            else properties.put(key.key(), describe(key));
        Map<String, Object> schema = ValueType.section().jsonSchema();
        schema.put("properties", properties);
        if (variants.isEmpty()) schema.put("additionalProperties", false);
        else
            schema.put(
                    "anyOf",
                    variants.stream()
                            .map(it -> variant(it, properties.keySet()))
                            .toList());
        return schema;
    }

    private static Map<String, Object> variant(Setting<?> variant, Set<String> commonKeys) {
        Map<String, Object> properties = new LinkedHashMap<>();
        commonKeys.forEach(key -> properties.put(key, true));
        properties.put("kind", Map.of("const", variant.key()));
        variant.children().forEach(key -> properties.put(key.key(), describe(key)));
        return new TreeMap<>(Map.of("properties", properties, "additionalProperties", false));
    }
}
