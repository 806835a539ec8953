package org.carrel.base.yaml;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A configuration as it was written, before anybody gave it meaning. Every part knows where it stands.
public sealed interface SettingsTree {
    SourcePosition where();

    /// one word for messages
    String shape();

    /// Text as written: `2`, `"2"` and `no` are all just text; the reader of a setting gives them meaning.
    /// @param quoted it stood in quotes, or in a block; an unquoted empty text is "no value"
    record Text(SourcePosition where, String value, boolean quoted) implements SettingsTree {
        @Override
        public String shape() {
            return isNothing() ? "nothing" : "\"" + shown(value) + "\"";
        }

        /// A part of it, or it said otherwise.
        public Text with(String other) {
            return new Text(where, other, quoted);
        }

        public boolean isNothing() {
            return !quoted && (value.isEmpty() || value.equals("~") || value.equals("null"));
        }
    }

    record Items(SourcePosition where, List<SettingsTree> items) implements SettingsTree {
        public Items {
            items = List.copyOf(items);
        }

        @Override
        public String shape() {
            return "a list";
        }
    }

    /// @param keyWhere by key: where the key itself stands
    record Fields(SourcePosition where, Map<String, SettingsTree> values, Map<String, SourcePosition> keyWhere)
            implements SettingsTree {
        public Fields {
            values = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(values));
            keyWhere = Map.copyOf(keyWhere);
        }

        public static Fields empty(SourcePosition where) {
            return new Fields(where, Map.of(), Map.of());
        }

        public Optional<SettingsTree> get(String key) {
            return Optional.ofNullable(values.get(key));
        }

        public Fields with(String key, SettingsTree value) {
            Map<String, SettingsTree> more = new LinkedHashMap<>(values);
            Map<String, SourcePosition> places = new LinkedHashMap<>(keyWhere);
            more.put(key, value);
            places.putIfAbsent(key, value.where());
            return new Fields(where, more, places);
        }

        /// @param path at least one key; sections that aren't there are made
        public Fields with(List<String> path, SettingsTree value) {
            String key = path.getFirst();
            if (path.size() == 1) return with(key, value);
            Fields inner = get(key).filter(Fields.class::isInstance)
                    .map(Fields.class::cast)
                    .orElse(Fields.empty(value.where()));
            return with(key, inner.with(path.subList(1, path.size()), value));
        }

        @Override
        public String shape() {
            return "a section";
        }
    }

    /// A value for a message: cut, and without control characters that could play with a terminal.
    static String shown(String value) {
        String cut = value.length() > 60 ? value.substring(0, 60) + "…" : value;
        return cut.replaceAll("\\p{Cntrl}", "?");
    }
}
