package org.carrel.base;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.carrel.base.json.Json;
import org.junit.jupiter.api.Test;

class ForeignFieldsTest {
    private static final ForeignFields FIELDS = ForeignFields.honoring("files", "page.title")
            .ignoring("Pages are white.", "page.color", "theme")
            .warningAbout("Choose an audience.", "password");

    @Test
    void reports_every_field_that_is_set_and_not_honored() throws IOException {
        JsonNode object = Json.readTree("""
                {"files": {"a": 1}, "page": {"title": "T", "color": 0, "new": {"x": 1}}, "theme": "dark",
                 "password": "secret", "a": null, "b": "", "c": [], "d": false}
                """.getBytes(StandardCharsets.UTF_8));
        assertThat(FIELDS.review(object))
                .map(note -> note.line("f"))
                .containsExactly(
                        "Warning: Carrel ignores `password` in f. Choose an audience.",
                        "Note: Carrel ignores `page.color`, `theme` in f. Pages are white.",
                        "Note: Carrel ignores `page.new` in f. Unknown fields have no effect.");
    }

    @Test
    void many_unknown_fields_give_one_short_line_and_displace_no_warning() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < 1000; i++) names.add(i + "\n" + "x".repeat(1000));
        names.add("password");
        List<ForeignFields.Note> notes = FIELDS.review(names);
        assertThat(notes.getFirst().fields()).containsExactly("password");
        assertThat(notes.getLast().line("f")).hasLineCount(1).hasSizeLessThan(2000);
    }
}
