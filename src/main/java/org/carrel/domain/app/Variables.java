package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.LegacyRevision;
import org.carrel.domain.replication.Right;
import org.carrel.domain.text.Message;

/// The environment variables of a published app or of a user. All values are treated as secrets.
/// @param byName the variables. A removed variable keeps its entry, so that a node that was offline cannot restore the
///     variable
public record Variables(Map<String, Variable> byName) {
    public static final Variables NONE = new Variables(Map.of());
    public static final int MAX_VARIABLES = 100;
    /// The maximum total length of all names and values.
    public static final int MAX_TOTAL_LENGTH = 32 * 1024;

    /// The maximum number of names, including those of removed variables.
    private static final int MAX_NAMES = 2000;
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,99}");
    /// Matches the variables that Carrel itself sets for each session.
    private static final Pattern RESERVED_NAMES =
            Pattern.compile("CARREL_.*|HOME|TMPDIR|PATH|R_LIBS|R_PROFILE_USER|PYTHONPATH|(RETICULATE|QUARTO)_PYTHON");

    private static final Message INVALID_NAME = Message.of(
            "variable.invalid-name",
            "a variable name can contain only letters, digits and `_`, and cannot start with a digit");

    public Variables {
        byName = Map.copyOf(byName);
        for (String name : byName.keySet()) require(NAME.matcher(name).matches(), INVALID_NAME);
    }

    /// @param present whether the variable exists. This flag is stored as a [Right], so that removing the variable
    ///     acts as a revocation and overrides a concurrent change of the value
    public record Variable(Latest<Setting> setting, Right present) {
        public static final Variable UNSET =
                new Variable(Latest.initial(new Setting(Optional.empty(), Instant.EPOCH)), Right.NEVER_GIVEN);

        public Optional<SecretValue> value() {
            return setting.value().secret().filter(_ -> present.inForce());
        }

        Variable set(Optional<SecretValue> next, Instant now, LegacyRevision above, String by) {
            return new Variable(
                    above.setAt(now, setting, new Setting(next, now), by), above.set(present, next.isPresent(), by));
        }

        private Variable withoutRemovedValue() {
            Setting last = setting.value();
            if (present.inForce() || last.secret().isEmpty()) return this;
            return new Variable(setting.amended(new Setting(Optional.empty(), last.at())), present);
        }

        Variable merged(Variable other) {
            return new Variable(setting.merged(other.setting), present.merged(other.present));
        }
    }

    /// @param at the time of the change, for the build log
    public record Setting(Optional<SecretValue> secret, Instant at) {}

    public Optional<SecretValue> valueOf(String name) {
        return byName.getOrDefault(name, Variable.UNSET).value();
    }

    public Instant changedAt(String name) {
        return byName.getOrDefault(name, Variable.UNSET).setting().value().at();
    }

    public SortedMap<String, SecretValue> values() {
        SortedMap<String, SecretValue> values = new TreeMap<>();
        byName.forEach((name, variable) -> variable.value().ifPresent(value -> values.put(name, value)));
        return values;
    }

    /// Identifies the current value of each variable, without revealing anything about it.
    public SortedMap<String, String> revisions() {
        SortedMap<String, String> revisions = new TreeMap<>();
        byName.forEach((name, variable) -> {
            if (variable.value().isPresent())
                revisions.put(
                        name,
                        variable.setting().revision() + " " + variable.setting().writer());
        });
        return revisions;
    }

    public List<String> removedSince(Instant time) {
        return byName.entrySet().stream()
                .filter(each -> each.getValue().value().isEmpty()
                        && each.getValue().setting().value().at().isAfter(time))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    /// @param changes the variables to set. An empty value removes the variable
    public Variables with(
            Map<String, Optional<SecretValue>> changes,
            Instant now,
            Function<String, LegacyRevision> above,
            String by) {
        Map<String, Variable> next = new HashMap<>(byName);
        changes.forEach((name, value) -> {
            require(value.isEmpty() || !RESERVED_NAMES.matcher(name).matches(), reserved(name));
            if (!value.equals(valueOf(name)))
                next.put(name, next.getOrDefault(name, Variable.UNSET).set(value, now, above.apply(name), by));
        });
        Variables changed = new Variables(next);
        // A merge can exceed the limits, and removing variables must still work then.
        if (changes.values().stream().anyMatch(Optional::isPresent)) changed.requireWithinLimits();
        return changed;
    }

    public static Message reserved(String name) {
        return Message.of(
                "publish.reserved-variable", "the variable {name} is set by Carrel; choose another name", name);
    }

    private void requireWithinLimits() {
        require(
                byName.size() <= MAX_NAMES,
                Message.of(
                        "variable.too-many-names",
                        "at most {count} different variable names are allowed, including those of removed variables",
                        MAX_NAMES));
        Map<String, SecretValue> values = values();
        require(
                values.size() <= MAX_VARIABLES,
                Message.of(
                        "variable.too-many", "at most {count} variables are allowed; remove one first", MAX_VARIABLES));
        int characters = 0;
        for (var one : values.entrySet()) {
            require(
                    one.getValue().value().indexOf('\0') < 0,
                    Message.of("variable.null-byte", "the value of {name} contains a null byte", one.getKey()));
            characters += one.getKey().length() + one.getValue().value().length();
        }
        require(
                characters <= MAX_TOTAL_LENGTH,
                Message.of("variable.too-large", "the total size of the variables cannot exceed 32 KiB"));
    }

    /// Erases the values that were set while another node removed their variables. COMPAT(0.17.0): This is a change of
    /// its own and not part of the merge, so that nodes with 0.17.0 erase the values too.
    public Variables withoutRemovedValues() {
        Map<String, Variable> next = new HashMap<>(byName);
        next.replaceAll((_, variable) -> variable.withoutRemovedValue());
        return next.equals(byName) ? this : new Variables(next);
    }

    /// Returns the variables by the names that an alert about a discarded change shows.
    public Map<String, Latest<?>> editedFields() {
        Map<String, Latest<?>> fields = new HashMap<>();
        byName.forEach((name, variable) -> fields.put("$" + name, variable.setting()));
        return fields;
    }

    public Variables merged(Variables other) {
        Map<String, Variable> both = new HashMap<>(byName);
        other.byName.forEach((name, variable) -> both.merge(name, variable, Variable::merged));
        return new Variables(both);
    }
}
