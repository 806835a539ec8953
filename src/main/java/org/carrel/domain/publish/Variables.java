package org.carrel.domain.publish;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.carrel.domain.app.SecretValue;

/// The variables of a published app, all of them secret.
/// @param byName one without a value was removed, and is remembered so that no node that was off brings it back
public record Variables(Map<String, Stamped<Optional<SecretValue>>> byName) {
    public static final Variables NONE = new Variables(Map.of());
    public static final int MOST = 100;
    /// of all names and values together
    public static final int CHARACTERS_MOST = 32 * 1024;

    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,99}");
    /// without them a session wouldn't be what it is
    private static final Pattern OURS =
            Pattern.compile("CARREL_.*|HOME|TMPDIR|PATH|R_LIBS|R_PROFILE_USER|PYTHONPATH|(RETICULATE|QUARTO)_PYTHON");

    public Variables {
        byName = Map.copyOf(byName);
        for (String name : byName.keySet())
            require(
                    NAME.matcher(name).matches(),
                    "a variable name can contain only letters, digits and `_`, and cannot start with a digit");
    }

    public SortedMap<String, SecretValue> values() {
        SortedMap<String, SecretValue> values = new TreeMap<>();
        byName.forEach((name, one) -> one.value().ifPresent(value -> values.put(name, value)));
        return values;
    }

    public List<String> removedSince(Instant time) {
        return byName.entrySet().stream()
                .filter(one ->
                        one.getValue().value().isEmpty() && one.getValue().at() > time.toEpochMilli())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /// @param changes one without a value is removed
    Variables with(Map<String, Optional<SecretValue>> changes, Instant now) {
        Map<String, Stamped<Optional<SecretValue>>> next = new HashMap<>(byName);
        changes.forEach((name, value) -> {
            require(
                    value.isEmpty() || !OURS.matcher(name).matches(),
                    "the variable " + name + " is set by Carrel; choose another name");
            if (value.isPresent() || next.containsKey(name))
                next.put(
                        name,
                        next.getOrDefault(name, new Stamped<>(0, Optional.empty()))
                                .set(value, now));
        });
        Variables changed = pruned(next);
        Map<String, SecretValue> values = changed.values();
        require(values.size() <= MOST, "an app can have at most " + MOST + " variables");
        int characters = 0;
        for (var one : values.entrySet()) {
            require(one.getValue().value().indexOf('\0') < 0, "the value of " + one.getKey() + " contains a null byte");
            characters += one.getKey().length() + one.getValue().value().length();
        }
        require(characters <= CHARACTERS_MOST, "the total size of an app's variables cannot exceed 32 KiB");
        return changed;
    }

    Variables merged(Variables other) {
        Map<String, Stamped<Optional<SecretValue>>> next = new HashMap<>(byName);
        other.byName.forEach((name, value) -> next.merge(name, value, Stamped::later));
        return pruned(next);
    }

    private static Variables pruned(Map<String, Stamped<Optional<SecretValue>>> all) {
        all.entrySet().stream()
                .filter(one -> one.getValue().value().isEmpty())
                .sorted(Comparator.comparingLong((Map.Entry<String, Stamped<Optional<SecretValue>>> one) ->
                                -one.getValue().at())
                        .thenComparing(Map.Entry::getKey))
                .skip(MOST)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(all::remove);
        return new Variables(all);
    }
}
