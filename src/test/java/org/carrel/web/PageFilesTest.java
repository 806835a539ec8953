package org.carrel.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Verifies that the web files work under the strict Content-Security-Policy, both on the portal and on a session
/// origin.
class PageFilesTest {
    private static final Pattern REFERENCE = Pattern.compile("(?:href|src)=\"/web/([^\"]+)\"");
    private static final Pattern IMPORT = Pattern.compile("(?:from|import) \"([^\"]+)\"");
    private static final Pattern FILE_NAME = Pattern.compile("([\\w.-]+\\.(?:js|css))[\"'`]");
    private static final Pattern EXTERNAL_URL = Pattern.compile("(?:https?:)?//[a-z0-9.-]+\\.[a-z]{2,}[^\\s\"']*");
    private static final Pattern SCRIPT = Pattern.compile("<script([^>]*)>(.*?)</script>", Pattern.DOTALL);
    private static final Set<String> TABLE_FILES = Set.of("table.js", "tablemodel.js", "tablerows.js", "table.css");

    @Test
    void no_page_has_inline_script_or_style() {
        for (String page : WebFiles.withSuffix(".html")) {
            String html = WebFiles.read(page);
            assertThat(html).as(page).doesNotContainPattern("<style|\\sstyle=|\\son[a-z]+=|javascript:");
            for (MatchResult script : SCRIPT.matcher(html).results().toList())
                assertThat(script.group(1).contains("src=") && script.group(2).isBlank()
                                || script.group(2).equals("{{facts}}"))
                        .as(page + ": " + script.group())
                        .isTrue();
        }
    }

    @Test
    void every_page_has_placeholders_for_its_data_and_language() {
        for (String page : WebFiles.withSuffix(".html"))
            assertThat(WebFiles.read(page))
                    .as(page)
                    .contains("<html lang=\"{{lang}}\"")
                    .contains("<script type=\"application/json\" id=\"facts\">{{facts}}</script>");
    }

    @Test
    void every_referenced_file_exists() {
        for (String page : WebFiles.withSuffix(".html"))
            for (MatchResult named :
                    REFERENCE.matcher(WebFiles.read(page)).results().toList())
                assertThat(WebFiles.path(named.group(1))).as(page).isRegularFile();
        for (String script : WebFiles.withSuffix(".js"))
            for (MatchResult named :
                    IMPORT.matcher(WebFiles.read(script)).results().toList())
                assertThat(WebFiles.path(named.group(1).substring(2)))
                        .as(script)
                        .isRegularFile();
    }

    @Test
    void every_style_sheet_is_loaded_by_a_page_or_a_script() {
        Set<String> loaded = new TreeSet<>();
        for (String file : WebFiles.withSuffix(""))
            FILE_NAME.matcher(WebFiles.read(file)).results().forEach(it -> loaded.add(it.group(1)));
        assertThat(WebFiles.withSuffix(".css")).isSubsetOf(loaded);
    }

    @Test
    void scripts_import_by_relative_path_only() {
        for (String script : WebFiles.withSuffix(".js"))
            for (MatchResult named :
                    IMPORT.matcher(WebFiles.read(script)).results().toList())
                assertThat(named.group(1)).as(script).startsWith("./");
    }

    @Test
    void nothing_is_loaded_from_an_external_host() {
        for (String ending : List.of(".html", ".js", ".css", ".svg"))
            for (String file : WebFiles.withSuffix(ending))
                assertThat(EXTERNAL_URL.matcher(WebFiles.read(file)).results().map(MatchResult::group))
                        .as(file)
                        .allMatch(it -> it.startsWith("http://www.w3.org/2000/svg"));
    }

    @Test
    void no_script_makes_markup_from_text() {
        for (String script : WebFiles.withSuffix(".js"))
            assertThat(WebFiles.read(script))
                    .as(script)
                    .doesNotContainPattern(
                            "innerHTML|outerHTML|insertAdjacentHTML|document\\.write|\\beval\\(|new Function");
    }

    /// `WebResources.compact` would change such a string.
    @Test
    void no_string_in_a_script_spans_lines() {
        for (String script : WebFiles.withSuffix(".js"))
            assertThat(new String(WebFiles.served(script), StandardCharsets.UTF_8).lines())
                    .as(script)
                    .noneMatch(line -> line.endsWith("\\")
                            || line.chars().filter(it -> it == '`').count() % 2 == 1);
    }

    @Test
    void only_the_pages_without_a_header_have_their_own_layout() throws IOException {
        for (String page : WebFiles.withSuffix(".html"))
            if (Files.readString(WebFiles.path(page)).contains("<head>"))
                assertThat(page).isIn("layout.html", "onward.html", "visit.html");
    }

    @Test
    void the_files_of_each_page_stay_within_the_size_budget() {
        for (String page : WebFiles.withSuffix(".html")) {
            Set<String> loaded = new TreeSet<>(Set.of(page));
            for (MatchResult named :
                    REFERENCE.matcher(WebFiles.read(page)).results().toList()) load(named.group(1), loaded);
            loaded.removeAll(TABLE_FILES);
            assertThat(sizeOf(loaded))
                    .as(page + ", uncompressed, with " + loaded)
                    .isLessThan(65_000);
        }
    }

    /// Most pages share these files, so a browser fetches them once (ADR 118).
    @Test
    void the_table_component_has_its_own_size_budget() {
        assertThat(sizeOf(TABLE_FILES)).isLessThan(20_000);
    }

    private static long sizeOf(Set<String> files) {
        return files.stream().mapToLong(file -> WebFiles.served(file).length).sum();
    }

    @Test
    void each_message_file_stays_within_the_size_budget() throws IOException {
        for (String bundle : WebFiles.withSuffix(".json"))
            assertThat(Files.size(WebFiles.path(bundle))).as(bundle).isLessThan(32_000);
    }

    @Test
    void the_script_of_the_toolbar_stays_within_the_size_budget() throws IOException {
        assertThat(Files.size(WebFiles.path("bar.js"))).isLessThan(32_000);
    }

    /// With an engine, pages load these messages in addition to the other translations of server messages.
    @Test
    void the_messages_of_engines_have_a_smaller_size_budget() {
        assertThat(WebFiles.withSuffix(".engine.json"))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(Files.size(WebFiles.path(file))).isLessThan(12_000));
    }

    /// A feature's folder can be deleted only if no other file loads its scripts or styles, even on demand.
    @Test
    void only_a_feature_itself_refers_to_its_files() {
        for (String file : WebFiles.withSuffix(""))
            for (MatchResult named :
                    FILE_NAME.matcher(WebFiles.read(file, List.of())).results().toList())
                if (WebFiles.exists(named.group(1)))
                    assertThat(WebFiles.owner(named.group(1)))
                            .as("the owner of %s, which %s loads", named.group(1), file)
                            .isIn(WebFiles.CORE, WebFiles.owner(file));
    }

    private static void load(String file, Set<String> loaded) {
        if (!loaded.add(file) || !file.endsWith(".js")) return;
        for (MatchResult named : IMPORT.matcher(WebFiles.read(file)).results().toList())
            load(named.group(1).substring(2), loaded);
    }
}
