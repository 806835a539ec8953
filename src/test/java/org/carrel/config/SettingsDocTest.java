package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.carrel.main.Features;
import org.junit.jupiter.api.Test;

/// Checks that the guide's tables of settings are current. With `-Dcarrel.update-guide=true`, it rewrites them.
class SettingsDocTest {
    @Test
    void the_tables_are_current_and_contain_every_key_once() throws IOException {
        SettingsTables tables = new SettingsTables(Features.ALL.schema().topLevel());
        try (Stream<Path> pages = Files.list(Path.of("docs/guide"))) {
            for (Path page : pages.filter(Files::isRegularFile).toList()) {
                String current = tables.update(page.getFileName().toString(), Files.readString(page));
                if (Boolean.getBoolean("carrel.update-guide")) Files.writeString(page, current);
                assertThat(page)
                        .as("edit the declaration, and run this test with -Dcarrel.update-guide=true")
                        .hasContent(current);
            }
        }
        assertThat(tables.documented()).doesNotHaveDuplicates();
        assertThat(tables.declared().entrySet())
                .as("keys that are in no table")
                .filteredOn(it -> it.getValue().children().isEmpty()
                        && !tables.documented().contains(it.getKey()))
                .isEmpty();
    }
}
