package org.carrel.domain.node;

import static org.carrel.domain.Require.require;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// Small key-value pairs that a node stores about itself and that can be changed at run time. The whole cluster can
/// read them, so they must not contain secrets.
/// @param entries at most 64 entries. A key has 1 to 64 characters from `a-z 0-9 . _ -`. A value has up to 256
///     characters and no control characters
public record Metadata(Map<String, String> entries) {
    public static final int MAX_ENTRIES = 64;
    public static final int MAX_VALUE_LENGTH = 256;
    public static final Metadata NONE = new Metadata(Map.of());
    private static final Pattern KEY = Pattern.compile("[a-z0-9._-]{1,64}");

    public Metadata {
        require(
                entries.size() <= MAX_ENTRIES,
                "a node can store at most " + MAX_ENTRIES + " metadata entries; remove some first");
        entries.forEach(Metadata::check);
        entries = Map.copyOf(entries);
    }

    /// @param remove the keys to remove. Missing keys are ignored. If a key is both set and removed, it is set
    public record Change(Map<String, String> set, Set<String> remove) {
        /// An empty change, which is used to read the metadata.
        public static final Change NOTHING = new Change(Map.of(), Set.of());

        public Change {
            set.forEach(Metadata::check);
            remove.forEach(key -> Require.matching(KEY, key, "a metadata key"));
            set = Map.copyOf(set);
            remove = Set.copyOf(remove);
        }

        public static Change set(String key, String value) {
            return new Change(Map.of(key, value), Set.of());
        }

        public static Change remove(String key) {
            return new Change(Map.of(), Set.of(key));
        }
    }

    /// @throws IllegalArgumentException if the result would have too many entries
    public Metadata with(Change change) {
        Map<String, String> next = new TreeMap<>(entries);
        next.keySet().removeAll(change.remove());
        next.putAll(change.set());
        return next.equals(entries) ? this : new Metadata(next);
    }

    private static void check(String key, String value) {
        Require.matching(KEY, key, "a metadata key");
        require(
                value.length() <= MAX_VALUE_LENGTH,
                "the value of " + key + " must have at most " + MAX_VALUE_LENGTH + " characters, not "
                        + value.length());
        require(
                value.chars().noneMatch(Character::isISOControl),
                "the value of " + key + " must not contain control characters");
    }
}
