package org.carrel.domain.text;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A sentence for people to read. It travels as a key with values, by which pages translate it, and as English text,
/// for everything that does not know the key: logs, commands, mail and other versions of Carrel (ADR 109).
///
/// COMPAT(0.10.0): Messages with the same text are equal, because a message loses its key when it passes through an
/// older node.
/// @param key empty if the message has no translation
/// @param values the text of each placeholder, by name. Values are never translated
/// @param parts the placeholders that hold another message, by name
public record Message(String key, Map<String, String> values, Map<String, Message> parts, String text) {
    public static final Message EMPTY = plain("");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    /// An exception whose message pages can translate.
    public interface Carrier {
        Message message();
    }

    public Message {
        // Sorted, because replicated records break ties by their JSON, which must be the same on every node.
        values = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(values)));
        parts = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(parts)));
    }

    /// Declares a message. Write the key and the template as literals, so that `TranslationsTest` can read them.
    /// @param template English text with placeholders, such as `could not read {file}`
    /// @param arguments one for each placeholder, in the order in which the placeholders first appear
    public static Message of(String key, String template, @Nullable Object... arguments) {
        List<String> names = placeholders(template);
        if (names.size() != arguments.length) throw new IllegalStateException(key + " needs the values " + names);
        Map<String, Object> named = new HashMap<>();
        for (int i = 0; i < arguments.length; i++) named.put(names.get(i), arguments[i]);
        return fill(key, template, named);
    }

    public static Message fill(String key, String template, Map<String, ?> arguments) {
        Map<String, String> values = new HashMap<>();
        Map<String, Message> parts = new HashMap<>();
        arguments.forEach((name, argument) -> {
            if (argument instanceof Message part && !part.key.isEmpty()) parts.put(name, part);
            else values.put(name, String.valueOf(argument));
        });
        String text = PLACEHOLDER
                .matcher(template)
                .replaceAll(it -> Matcher.quoteReplacement(
                        arguments.containsKey(it.group(1)) ? String.valueOf(arguments.get(it.group(1))) : it.group()));
        return new Message(key, values, parts, text);
    }

    public static List<String> placeholders(String template) {
        return PLACEHOLDER
                .matcher(template)
                .results()
                .map(it -> it.group(1))
                .distinct()
                .toList();
    }

    /// Wraps text that is shown as it is in every language, such as the output of another program.
    public static Message plain(String text) {
        return new Message("", Map.of(), Map.of(), text);
    }

    public static Message from(Throwable failure) {
        return failure instanceof Carrier carrier ? carrier.message() : plain(String.valueOf(failure.getMessage()));
    }

    /// Combines a sentence that was sent or stored with the optional field beside it.
    public static Message read(String sentence, @Nullable Message field) {
        return field == null ? plain(sentence) : field.withText(sentence);
    }

    /// Returns the optional field to send or store beside the sentence, or null if there is nothing to translate.
    public @Nullable Message toField() {
        return key.isEmpty() ? null : this;
    }

    public Message withText(String other) {
        return new Message(key, values, parts, other);
    }

    /// Appends a sentence that is translated separately.
    public Message then(Message next) {
        return Message.of("text.then", "{first}; {next}", this, next);
    }

    /// Changes the first sentence, and keeps the sentences that [#then] appended.
    public Message mapFirst(UnaryOperator<Message> change) {
        return key.equals("text.then") ? argument("first").mapFirst(change).then(argument("next")) : change.apply(this);
    }

    /// Shortens or redacts the text and every value, so that no value keeps what the text has lost.
    public Message mapText(UnaryOperator<String> change) {
        Map<String, String> newValues = new HashMap<>(values);
        newValues.replaceAll((_, value) -> change.apply(value));
        Map<String, Message> newParts = new HashMap<>(parts);
        newParts.replaceAll((_, part) -> part.mapText(change));
        return new Message(key, newValues, newParts, change.apply(text));
    }

    private Message argument(String name) {
        return parts.getOrDefault(name, plain(values.getOrDefault(name, "")));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Message message && text.equals(message.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
