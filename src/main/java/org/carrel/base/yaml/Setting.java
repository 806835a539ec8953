package org.carrel.base.yaml;

import static org.carrel.domain.Require.require;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.carrel.domain.Defaults;
import org.jspecify.annotations.Nullable;

/// The declaration of one settings key, which is either a value or a section with further keys. [SectionReader] reads
/// only declared keys. The overrides, the scopes, the guide's tables and the JSON Schema are derived from the
/// declarations (docs/adr/0108).
///
/// Declare a section and its keys as constants of one class, so that the section is complete before anything uses it.
/// Other classes extend a copy, using [#with] or [#withOnly].
/// @param <T> the parsed value
public final class Setting<T> {
    private final Builder<T> declared;
    private final String help;
    private final Map<String, Setting<?>> children = new LinkedHashMap<>();

    private Setting(Builder<T> declared, String help) {
        this.declared = declared;
        this.help = help;
    }

    /// Starts to declare a key that is added to its section later.
    public static <T> Builder<T> of(String key, ValueType<T> type) {
        return new Builder<>(null, key, type);
    }

    /// Returns a top level of the settings file without any keys.
    public static Setting<Void> topLevel() {
        return of("", ValueType.section()).help("The settings of Carrel.");
    }

    /// Starts to declare a key of this section. If the section has named entries, the key belongs to each entry.
    public <V> Builder<V> declare(String key, ValueType<V> type) {
        return new Builder<>(this, key, type);
    }

    /// Starts to declare a key with the name and type of a key in another section, so that one reader serves both.
    public <V> Builder<V> declareLike(Setting<V> other) {
        return declare(other.key(), other.type());
    }

    /// Returns a copy of this section with more keys. A key replaces one of the same name, and takes over its children.
    public Setting<T> with(Setting<?>... more) {
        return with(List.of(more));
    }

    public Setting<T> with(List<? extends Setting<?>> more) {
        Setting<T> copy = new Setting<>(declared, help);
        copy.children.putAll(children);
        for (Setting<?> child : more)
            copy.children.merge(
                    child.key(),
                    child,
                    (old, added) -> added.withOnly().with(old.children()).with(added.children()));
        return copy;
    }

    /// Returns a copy of this section with only the given keys. A feature uses it to add keys to a section of the core.
    public Setting<T> withOnly(Setting<?>... keys) {
        return new Setting<>(declared, help).with(keys);
    }

    /// Returns a copy that lists the valid values, which depend on the features of the program.
    public Setting<T> withValues(Collection<String> names) {
        return new Setting<>(new Builder<>(declared, type().listing(names)), help);
    }

    /// Returns the key of an entry whose name the administrator chose, such as one app in `apps`.
    public Setting<Void> entry(String name) {
        require(type().hasNamedEntries(), "the setting has no named entries: " + key());
        Setting<Void> entry = of(name, ValueType.section()).help(help);
        entry.children.putAll(children);
        return entry;
    }

    /// Returns the declaration of a key in this section, or in one of its variants.
    Optional<Setting<?>> child(String key) {
        if (type().hasNamedEntries()) return Optional.of(entry(key));
        if (children.containsKey(key)) return Optional.of(children.get(key));
        return children.values().stream()
                .filter(child -> child.type().form() == ValueType.Form.VARIANT)
                .flatMap(variant -> variant.child(key).stream())
                .findFirst();
    }

    public List<Setting<?>> children() {
        return List.copyOf(children.values());
    }

    /// Returns the keys below this section by their dotted paths, except for the keys of named entries.
    public Map<String, Setting<?>> byPath() {
        Map<String, Setting<?>> all = new LinkedHashMap<>();
        children.forEach((key, child) -> {
            all.put(key, child);
            if (child.isSection()) child.byPath().forEach((path, inner) -> all.put(key + "." + path, inner));
        });
        return all;
    }

    /// Returns the paths in [#byPath] whose settings match.
    public List<String> paths(Predicate<Setting<?>> isWanted) {
        return byPath().entrySet().stream()
                .filter(it -> isWanted.test(it.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    public String key() {
        return declared.key;
    }

    public ValueType<T> type() {
        return declared.type;
    }

    /// Returns whether this is a section whose keys are fixed.
    public boolean isSection() {
        return type().form() == ValueType.Form.SECTION;
    }

    /// Returns the scope, or empty if the key has the scope of its section.
    public Optional<SettingScope> scope() {
        return Optional.ofNullable(declared.scope);
    }

    /// Returns whether changes to this key, and to all keys below it, apply without a reload.
    public boolean isLive() {
        return declared.isLive;
    }

    /// Returns the help text in Markdown. Links are relative to the guide.
    public String help() {
        return help.replace("{range}", type().range());
    }

    /// @throws IllegalStateException if the setting has no fixed default
    public T defaultValue() {
        if (declared.defaultValue == null || hasChangedDefault())
            throw new IllegalStateException("the setting has no fixed default: " + key());
        return declared.defaultValue;
    }

    public boolean hasChangedDefault() {
        return !declared.changedDefaults.isEmpty();
    }

    /// Returns the default for an installation that uses the given set of defaults.
    public T defaultIn(Defaults defaults) {
        Map.Entry<Defaults, T> changed = declared.changedDefaults.floorEntry(defaults);
        return changed == null ? Objects.requireNonNull(declared.defaultValue) : changed.getValue();
    }

    /// Returns the default as it would be written in the file, unless it needs a description.
    public Optional<Object> writtenDefault() {
        return Optional.ofNullable(declared.writtenDefault).filter(_ -> declared.defaultDescription == null);
    }

    /// Returns the default in Markdown, or empty if there is none.
    public Optional<String> defaultDescription() {
        return Optional.ofNullable(declared.defaultDescription)
                .or(() -> writtenDefault().map(_ -> "{default}"))
                .map(text -> text.replace("{default}", "`" + declared.writtenDefault + "`"));
    }

    @Override
    public String toString() {
        return key();
    }

    /// An incomplete declaration. [#help] completes it.
    public static final class Builder<T> {
        private final @Nullable Setting<?> section;
        private final String key;
        private final ValueType<T> type;
        private final NavigableMap<Defaults, T> changedDefaults = new TreeMap<>();
        private @Nullable T defaultValue;
        private @Nullable Object writtenDefault;
        private @Nullable String defaultDescription;
        private @Nullable SettingScope scope;
        private boolean isLive;

        private Builder(@Nullable Setting<?> section, String key, ValueType<T> type) {
            this.section = section;
            this.key = key;
            this.type = type;
            this.defaultValue = type.emptyValue().orElse(null);
        }

        private Builder(Builder<T> other, ValueType<T> type) {
            this(null, other.key, type);
            changedDefaults.putAll(other.changedDefaults);
            defaultValue = other.defaultValue;
            writtenDefault = other.writtenDefault;
            defaultDescription = other.defaultDescription;
            scope = other.scope;
            isLive = other.isLive;
        }

        public Builder<T> byDefault(T value) {
            return byDefault(value, ValueType.written(value));
        }

        /// Sets a default that is written in a special way, such as `unlimited`.
        public Builder<T> byDefault(T value, Object written) {
            defaultValue = value;
            writtenDefault = written;
            return this;
        }

        /// Changes the default for installations that started with `since` or later (docs/adr/0086).
        public Builder<T> changedIn(Defaults since, T value) {
            changedDefaults.put(since, value);
            return describeDefault("`" + ValueType.written(value)
                    + "` for [new installations](config.md#defaults-of-new-installations)");
        }

        /// Describes a default that depends on the machine or on other settings. `{default}` stands for the value
        /// of [#byDefault].
        public Builder<T> describeDefault(String markdown) {
            defaultDescription = markdown;
            return this;
        }

        /// Sets the scope of this key, and of the keys below it that have no scope of their own.
        public Builder<T> scope(SettingScope value) {
            scope = value;
            return this;
        }

        /// Declares that changes apply without a reload. Get the current value from `LiveAppCatalog.settings`.
        public Builder<T> live() {
            isLive = true;
            return this;
        }

        /// Completes the declaration, and adds the key to its section. `{range}` stands for the range of the type.
        public Setting<T> help(String markdown) {
            Setting<T> setting = new Setting<>(this, markdown);
            if (section != null)
                require(section.children.putIfAbsent(key, setting) == null, "the key is declared twice: " + key);
            return setting;
        }
    }
}
