package org.carrel.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.AlertType;
import org.carrel.domain.text.Message;
import org.carrel.support.JavaSources;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Compares the messages and alerts that the code declares with their translations (ADR 109).
class TranslationsTest {
    private static final Pattern DECLARATION = Pattern.compile("AlertType\\s*\\.(error|warning)\\(");
    private static final Pattern MESSAGE = Pattern.compile("\\bMessage\\s*\\.of\\(");
    private static final Pattern LITERAL = Pattern.compile("\"(?:\\\\.|[^\"\\\\])*+\"");
    private static final Pattern TOKEN = Pattern.compile(LITERAL + "|\\S");
    /// The English template of each message, by key.
    private static final Map<String, String> MESSAGES = new TreeMap<>();
    /// Users see these alerts too, in other words, when a session cannot start.
    private static final Set<String> ALERTS_FOR_USERS = Set.of("disk.full", "disk.unwritable");
    private static final List<Declared> ALERTS = new ArrayList<>();

    private record Declared(AlertType type, String source) {}

    @BeforeAll
    static void findDeclarations() throws Exception {
        for (Path file : JavaSources.below(JavaSources.MAIN)) {
            String source = Files.readString(file);
            MESSAGE.matcher(source).results().forEach(call -> declare(file, arguments(source.substring(call.end()))));
            long count = DECLARATION.matcher(source).results().count();
            if (count == 0) continue;
            String name = JavaSources.MAIN
                    .relativize(file)
                    .toString()
                    .replace(".java", "")
                    .replace('/', '.');
            int before = ALERTS.size();
            for (Class<?> each : Class.forName("org.carrel." + name).getNestMembers())
                for (Field field : each.getDeclaredFields())
                    if (field.getType() == AlertType.class && Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        ALERTS.add(new Declared((AlertType) field.get(null), source));
                    }
            assertThat(ALERTS.size() - before)
                    .as("the constants of type AlertType in %s", file)
                    .isEqualTo(count);
        }
        for (Declared each : ALERTS)
            if (ALERTS_FOR_USERS.contains(each.type().key()))
                MESSAGES.put(each.type().key(), each.type().what());
    }

    private static void declare(Path file, List<String> arguments) {
        String key = arguments.getFirst();
        String template = arguments.get(1).replace("\"+\"", "");
        assertThat(key).as("a key in %s", file).matches("\"[a-z-]+\\.[a-z-]+\"");
        assertThat(template).as("the template of %s", key).matches(LITERAL);
        assertThat(arguments.subList(2, arguments.size()))
                .as("the values of %s", key)
                .hasSameSizeAs(Message.placeholders(template));
        assertThat(MESSAGES.put(key.replace("\"", ""), template))
                .as("another declaration of %s", key)
                .isNull();
    }

    /// @param source starts after the opening parenthesis of a call
    private static List<String> arguments(String source) {
        List<String> arguments = new ArrayList<>(List.of(""));
        int depth = 0;
        for (Matcher tokens = TOKEN.matcher(source); tokens.find(); ) {
            String token = tokens.group();
            if (token.equals("(")) depth++;
            if (token.equals(")") && depth-- == 0) break;
            arguments.add(token.equals(",") && depth == 0 ? "" : arguments.removeLast() + token);
        }
        return arguments;
    }

    @Test
    void every_message_has_a_translation() {
        for (String language : otherLanguages())
            assertThat(MESSAGES.keySet())
                    .filteredOn(Predicate.not(pageTexts(language)::containsKey))
                    .as("missing in %s", language)
                    .isEmpty();
    }

    @Test
    void every_translation_has_a_message() {
        for (String language : BundlesTest.read("languages").keySet())
            assertThat(pageTexts(language).keySet())
                    .filteredOn(key -> !MESSAGES.containsKey(declaredKey(key)))
                    .as("unused in %s", language)
                    .isEmpty();
    }

    /// Pages may word a message differently and leave values out, but all languages show the same values.
    @Test
    void every_translation_has_the_placeholders_of_the_english_text() {
        Map<String, String> english = pageTexts("en");
        for (String language : otherLanguages())
            pageTexts(language).forEach((key, text) -> {
                String declared = MESSAGES.getOrDefault(declaredKey(key), text);
                assertThat(Message.placeholders(text))
                        .as("%s in %s", key, language)
                        .containsExactlyInAnyOrderElementsOf(Message.placeholders(english.getOrDefault(key, declared)))
                        .isSubsetOf(Message.placeholders(declared));
            });
    }

    @Test
    void every_alert_has_its_own_key_and_a_heading() {
        Set<String> headings = BundlesTest.read("en.admin").keySet();
        assertThat(ALERTS)
                .extracting(it -> it.type().key())
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .allMatch(key -> key.matches("[a-z-]+\\.[a-z-]+"))
                .allMatch(key -> headings.contains("admin.trouble." + key.split("\\.")[0]));
    }

    @Test
    void every_language_translates_exactly_the_declared_alerts() {
        List<String> keys = ALERTS.stream()
                .map(it -> it.type().key())
                .flatMap(key -> Stream.of(key, key + ".next"))
                .toList();
        for (Map<String, String> translation : alertTranslations())
            assertThat(translation.keySet()).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void the_code_supplies_a_value_for_every_placeholder() {
        for (Map<String, String> translation : alertTranslations())
            for (Declared each : ALERTS) {
                AlertType type = each.type();
                String texts =
                        type.what() + type.next() + translation.get(type.key()) + translation.get(type.key() + ".next");
                // HomeProblems adds the users.
                String supplied = each.source().replace("Problem.of(", "\"users\",");
                assertThat(Stream.concat(type.subject().stream(), Message.placeholders(texts).stream()))
                        .as(type.key())
                        .allMatch(name -> supplied.contains('"' + name + "\","));
            }
    }

    private static String declaredKey(String key) {
        return key.replaceFirst("\\.you$", "");
    }

    private static Map<String, String> pageTexts(String language) {
        Map<String, String> texts = new TreeMap<>(BundlesTest.read(language + ".said"));
        texts.putAll(BundlesTest.read(language + ".engine"));
        for (String file : WebFiles.withSuffix(".json"))
            if (file.startsWith("messages/" + language + "."))
                BundlesTest.read(file.replaceAll("^messages/|\\.json$", "")).forEach((key, text) -> {
                    if (key.startsWith("said-")) texts.put(key.split("\\.", 2)[1], text);
                });
        return texts;
    }

    private static List<Map<String, String>> alertTranslations() {
        return otherLanguages().stream()
                .map(it -> BundlesTest.read(it + ".alerts"))
                .toList();
    }

    private static List<String> otherLanguages() {
        return BundlesTest.read("languages").keySet().stream()
                .filter(it -> !it.equals("en"))
                .toList();
    }
}
