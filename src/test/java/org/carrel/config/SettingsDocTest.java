package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;

/// Checks that the settings reference is current. With `-Dcarrel.update-guide=true`, it rewrites the page.
class SettingsDocTest {
    private final SettingsTables tables =
            new SettingsTables(Features.ALL.schema().topLevel());

    @Test
    void the_reference_is_current() throws IOException {
        tables.page().assertIsStoredAs("settings.md");
    }

    /// Nothing would keep such a table current.
    @Test
    void no_other_page_has_a_table_of_keys() throws IOException {
        Pattern heading = Pattern.compile("(?im)^\\| key[^|]*\\| (default|meaning for)");
        try (Stream<Path> pages = Files.list(Path.of("docs/guide"))) {
            for (Path page : pages.filter(Files::isRegularFile).toList())
                assertThat(heading.matcher(Files.readString(page)).find())
                        .as("whether %s has a table of keys", page)
                        .isEqualTo(page.endsWith("settings.md"));
        }
    }

    @Test
    void the_reference_contains_every_key_once() {
        assertThat(tables.documented()).doesNotHaveDuplicates();
        assertThat(tables.declared().entrySet())
                .as("keys that are in no table")
                .filteredOn(it -> it.getValue().children().isEmpty()
                        && !tables.documented().contains(it.getKey()))
                .isEmpty();
    }
}
