package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A page of the guide that is generated from declarations in the code.
public final class ReferencePage {
    private static final Pattern CODE_OR_MARKUP = Pattern.compile("`[^`]*`|([<*])");

    private final List<String> blocks = new ArrayList<>();

    public ReferencePage(String title) {
        add("# " + title);
        add("<!-- This page is generated from the code. To change it, see CONTRIBUTING.md. -->");
    }

    /// Adds a block of Markdown, unless it is blank.
    public void add(String markdown) {
        if (!markdown.isBlank()) blocks.add(markdown.strip());
    }

    /// Adds a table, unless it has no rows.
    public void addTable(List<String> headings, Stream<List<String>> rows) {
        String body = rows.map(ReferencePage::row).collect(Collectors.joining());
        if (!body.isEmpty()) add(row(headings) + "|---".repeat(headings.size()) + "|\n" + body);
    }

    /// Adds a line of links to headings of this page. Each heading must be equal to its anchor.
    public void addIndex(Collection<String> headings) {
        add(headings.stream().map(it -> "[" + it + "](#" + it + ")").collect(Collectors.joining(" · ")));
    }

    /// Compares the page with a file of the guide. With `-Dcarrel.update-guide=true`, it rewrites the file first.
    public void assertIsStoredAs(String fileName) throws IOException {
        Path file = Path.of("docs/guide", fileName);
        String text = String.join("\n\n", blocks) + "\n";
        if (Boolean.getBoolean("carrel.update-guide")) Files.writeString(file, text);
        assertThat(file)
                .as("edit the declaration, and run this test with -Dcarrel.update-guide=true")
                .hasContent(text);
    }

    public static String code(String text) {
        return "`" + text + "`";
    }

    /// Keeps Markdown from reading plain text as HTML or emphasis. Code spans stay unchanged.
    public static String escape(String text) {
        return CODE_OR_MARKUP
                .matcher(text)
                .replaceAll(it -> Matcher.quoteReplacement(it.group(1) == null ? it.group() : "\\" + it.group()));
    }

    private static String row(List<String> cells) {
        return cells.stream().map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |\n"));
    }
}
