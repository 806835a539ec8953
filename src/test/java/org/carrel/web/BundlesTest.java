package org.carrel.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.audit.Audit;
import org.junit.jupiter.api.Test;

/// Verifies that the message bundles of all languages are complete and contain no unused messages.
class BundlesTest {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final Pattern LITERAL = Pattern.compile("\"([a-z]+\\.[a-z.-]*[a-z])\"");
    private static final Pattern PATTERN = Pattern.compile("`([a-z]+\\.(?:[a-z-]+\\.)?)\\$\\{");
    private static final Pattern TOOLBAR_KEY = Pattern.compile("\\b(?:t|button)\\(\"([a-z-]+)\"");
    private static final Pattern SCRIPT = Pattern.compile("src=\"/web/([^\"]+\\.js)\"");
    private static final Pattern IMPORT = Pattern.compile("(?:from |import |import\\()\"\\./([^\"]+)\"");
    private static final Pattern MESSAGE_FILES = Pattern.compile("name=\"messages\" content=\"([^\"]+)\"");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\w+}");
    private static final Set<String> PLURALS = Set.of("zero", "one", "two", "few", "many", "other");

    /// The file name suffix of the translations of server messages.
    private static final String SERVER = ".said";
    /// The file name suffix of the translations of server messages about engines.
    private static final String ENGINE = ".engine";
    /// The file name suffixes of the messages that a page loads only if it names them.
    private static final List<String> PAGE_PARTS = WebFiles.withSuffix(".json").stream()
            .filter(name -> name.startsWith("messages/en."))
            .map(name -> name.replaceAll("^messages/en|\\.json$", ""))
            .filter(part -> !List.of("", SERVER, ENGINE).contains(part))
            .toList();

    private final Map<String, String> english = bundle("en");

    @Test
    void the_language_list_matches_the_message_files() {
        Set<String> files = WebFiles.withSuffix(".json").stream()
                .map(name -> name.replaceAll("^messages/|\\.json$", ""))
                .filter(name -> !name.equals("languages") && !name.endsWith(".alerts"))
                .collect(Collectors.toSet());
        assertThat(read("languages").keySet().stream().flatMap(it -> parts().map(it::concat)))
                .containsExactlyInAnyOrderElementsOf(files);
    }

    /// Keeping each section in one file makes messages easy to find.
    @Test
    void every_section_is_in_exactly_one_file() {
        for (String language : read("languages").keySet())
            assertThat(pageParts().flatMap(part -> sections(read(language + part)).stream()))
                    .as(language)
                    .doesNotHaveDuplicates();
    }

    /// A message whose file is not loaded would be displayed as its key.
    @Test
    void pages_load_every_message_file_that_their_scripts_use() {
        for (String page : WebFiles.withSuffix(".html")) {
            String html = WebFiles.read(page);
            List<String> named =
                    List.of(String.join(" ", findAll(MESSAGE_FILES, html)).split(" "));
            Set<String> lacking = new TreeSet<>();
            for (String part : PAGE_PARTS)
                if (!named.contains(part.substring(1))) lacking.addAll(sections(read("en" + part)));
            Set<String> loaded = new TreeSet<>();
            findAll(SCRIPT, html).forEach(script -> load(script, loaded));
            for (String script : loaded) {
                Set<String> keys = new TreeSet<>(findAll(LITERAL, WebFiles.read(script)));
                keys.addAll(findAll(PATTERN, WebFiles.read(script)));
                assertThat(keys.stream().map(BundlesTest::section))
                        .as("%s loads %s, but not its words", page, script)
                        .noneMatch(lacking::contains);
            }
        }
    }

    private static void load(String script, Set<String> loaded) {
        if (loaded.add(script)) findAll(IMPORT, WebFiles.read(script)).forEach(each -> load(each, loaded));
    }

    private static Set<String> sections(Map<String, String> messages) {
        return messages.keySet().stream().map(BundlesTest::section).collect(Collectors.toSet());
    }

    @Test
    void every_language_has_the_keys_of_english() {
        for (String language : read("languages").keySet())
            assertThat(bundle(language).keySet()).as(language).isEqualTo(english.keySet());
    }

    @Test
    void every_translation_has_the_placeholders_of_the_english_message() {
        for (String language : read("languages").keySet())
            bundle(language)
                    .forEach((key, message) -> assertThat(placeholders(message))
                            .as("%s in %s", key, language)
                            .isEqualTo(placeholders(english.get(key))));
    }

    @Test
    void french_has_its_own_units_and_one_word_for_uploading() {
        bundle("fr").forEach((key, message) -> {
            assertThat(message).as(key).doesNotContainPattern("\\b[KMGT]i?B\\b");
            if (english.get(key).matches("(?i)(?!.*\\bsend).*upload.*"))
                assertThat(message).as(key).doesNotContainPattern("(?i)\\benvo[iy]");
        });
    }

    @Test
    void every_key_that_a_script_uses_exists() {
        Set<String> sections =
                english.keySet().stream().map(BundlesTest::section).collect(Collectors.toSet());
        Set<String> missing = new TreeSet<>();
        for (String script : scripts()) {
            String source = WebFiles.read(script);
            for (String key : findAll(LITERAL, source))
                if (sections.contains(section(key)) && !key.matches(".*\\.(css|js)") && !isKey(key)) missing.add(key);
            for (String start : findAll(PATTERN, source))
                if (sections.contains(section(start))
                        && english.keySet().stream().noneMatch(it -> it.startsWith(start))) missing.add(start + "…");
        }
        for (String key : findAll(TOOLBAR_KEY, toolbarScripts())) if (!isKey("bar." + key)) missing.add("bar." + key);
        assertThat(missing).isEmpty();
    }

    private static String toolbarScripts() {
        return WebFiles.read("bar.js") + WebFiles.read("joinrequest.js");
    }

    private boolean isKey(String key) {
        return english.containsKey(key) || english.containsKey(key + ".other");
    }

    private static String section(String key) {
        return key.substring(0, key.indexOf('.'));
    }

    /// The server renders the visitor page, and looks up the messages by the page's state.
    @Test
    void every_state_of_the_visitor_page_has_a_message() {
        Set<String> states = Set.of(
                "entering",
                "line",
                "address",
                "over",
                "failed",
                "silent",
                "unreachable",
                "closed",
                "cookies",
                "window",
                "sign-in",
                "signed-in",
                "forbidden",
                "hindered",
                "ended");
        assertThat(english.keySet())
                .containsAll(states.stream().map("visit."::concat).toList());
        Set<String> around = Set.of("visit.usual", "visit.expected", "visit.by-itself", "visit.again");
        assertThat(english.keySet())
                .filteredOn(key -> key.startsWith("visit.") && !around.contains(key))
                .allMatch(key -> states.contains(key.split("\\.")[1]));
    }

    @Test
    void every_audit_event_has_a_message_and_a_filter_option() {
        assertThat(Audit.EventType.values()).allSatisfy(what -> {
            assertThat(english).containsKey("audit.event." + what.word());
            assertThat(WebFiles.read("audit.js")).contains("\"" + what.word() + "\"");
        });
    }

    @Test
    void every_key_is_used() throws IOException {
        Set<String> used =
                findAll(LITERAL, Files.readString(Path.of("src/main/java/org/carrel/web/page/DownloadPage.java")));
        Set<String> starts = new TreeSet<>();
        for (String script : scripts()) {
            used.addAll(findAll(LITERAL, WebFiles.read(script)));
            starts.addAll(findAll(PATTERN, WebFiles.read(script)));
        }
        findAll(TOOLBAR_KEY, toolbarScripts()).forEach(key -> used.add("bar." + key));
        List<String> idle = english.keySet().stream()
                // Other tests cover these keys.
                .filter(key -> !key.startsWith("visit."))
                .filter(key -> !key.startsWith("disk.banner."))
                .filter(key -> !used.contains(key) && !used.contains(stem(key)))
                .filter(key -> starts.stream().noneMatch(key::startsWith))
                .toList();
        assertThat(idle).isEmpty();
    }

    private static String stem(String key) {
        int dot = key.lastIndexOf('.');
        return PLURALS.contains(key.substring(dot + 1)) ? key.substring(0, dot) : key;
    }

    private static List<String> scripts() {
        return WebFiles.withSuffix(".js");
    }

    private static Set<String> findAll(Pattern pattern, String source) {
        return pattern.matcher(source).results().map(it -> it.group(1)).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> placeholders(String message) {
        return PLACEHOLDER
                .matcher(message)
                .results()
                .map(it -> it.group())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, String> bundle(String language) {
        Map<String, String> messages = new TreeMap<>();
        pageParts().forEach(part -> messages.putAll(read(language + part)));
        // TranslationsTest checks the server's messages.
        messages.keySet().removeIf(key -> key.startsWith("said-"));
        return messages;
    }

    private static Stream<String> parts() {
        return Stream.concat(Stream.of(SERVER, ENGINE), pageParts());
    }

    private static Stream<String> pageParts() {
        return Stream.concat(Stream.of(""), PAGE_PARTS.stream());
    }

    static Map<String, String> read(String name) {
        try {
            return JSON.readValue(
                    WebFiles.read("messages/" + name + ".json"), new TypeReference<TreeMap<String, String>>() {});
        } catch (IOException broken) {
            throw new AssertionError(name + ".json: " + broken.getMessage(), broken);
        }
    }
}
