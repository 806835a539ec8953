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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.AlertType;
import org.carrel.support.JavaSources;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Compares the alerts that the code declares with their translations.
class AlertTranslationsTest {
    private static final Pattern DECLARATION = Pattern.compile("AlertType\\s*\\.(error|warning)\\(");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
    private static final List<Declared> ALL = new ArrayList<>();

    private record Declared(AlertType type, String source) {}

    @BeforeAll
    static void findDeclarations() throws Exception {
        for (Path file : JavaSources.below(JavaSources.MAIN)) {
            String source = Files.readString(file);
            long count = DECLARATION.matcher(source).results().count();
            if (count == 0) continue;
            String name = JavaSources.MAIN
                    .relativize(file)
                    .toString()
                    .replace(".java", "")
                    .replace('/', '.');
            int before = ALL.size();
            for (Class<?> each : Class.forName("org.carrel." + name).getNestMembers())
                for (Field field : each.getDeclaredFields())
                    if (field.getType() == AlertType.class && Modifier.isStatic(field.getModifiers())) {
                        field.setAccessible(true);
                        ALL.add(new Declared((AlertType) field.get(null), source));
                    }
            assertThat(ALL.size() - before)
                    .as("the constants of type AlertType in %s", file)
                    .isEqualTo(count);
        }
    }

    @Test
    void every_alert_has_its_own_key_and_a_heading() {
        Set<String> headings = BundlesTest.read("en.admin").keySet();
        assertThat(ALL)
                .extracting(it -> it.type().key())
                .isNotEmpty()
                .doesNotHaveDuplicates()
                .allMatch(key -> key.matches("[a-z-]+\\.[a-z-]+"))
                .allMatch(key -> headings.contains("admin.trouble." + key.split("\\.")[0]));
    }

    @Test
    void every_language_translates_exactly_the_declared_alerts() {
        List<String> keys = ALL.stream()
                .map(it -> it.type().key())
                .flatMap(key -> Stream.of(key, key + ".next"))
                .toList();
        for (Map<String, String> translation : translations())
            assertThat(translation.keySet()).containsExactlyInAnyOrderElementsOf(keys);
    }

    @Test
    void the_code_supplies_a_value_for_every_placeholder() {
        for (Map<String, String> translation : translations())
            for (Declared each : ALL) {
                AlertType type = each.type();
                String texts =
                        type.what() + type.next() + translation.get(type.key()) + translation.get(type.key() + ".next");
                // HomeProblems adds the users.
                String supplied = each.source().replace("Problem.of(", "\"users\",");
                assertThat(Stream.concat(
                                type.subject().stream(),
                                PLACEHOLDER.matcher(texts).results().map(it -> it.group(1))))
                        .as(type.key())
                        .allMatch(name -> supplied.contains('"' + name + "\","));
            }
    }

    private static List<Map<String, String>> translations() {
        return BundlesTest.read("languages").keySet().stream()
                .filter(it -> !it.equals("en"))
                .map(it -> BundlesTest.read(it + ".alerts"))
                .toList();
    }
}
