package org.carrel.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.session.End;
import org.carrel.base.audit.Audit;
import org.junit.jupiter.api.Test;

/// The words of the pages: every language says all of them, and nothing is said that nobody asked for.
class BundlesTest {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final Pattern LITERAL = Pattern.compile("\"([a-z]+\\.[a-z.-]*[a-z])\"");
    private static final Pattern PATTERN = Pattern.compile("`([a-z]+\\.(?:[a-z-]+\\.)?)\\$\\{");
    private static final Pattern BAR = Pattern.compile("\\b(?:t|button)\\(\"([a-z-]+)\"");
    private static final Pattern SCRIPT = Pattern.compile("src=\"/web/([^\"]+\\.js)\"");
    private static final Pattern IMPORT = Pattern.compile("(?:from |import |import\\()\"\\./([^\"]+)\"");
    private static final Pattern WORDS = Pattern.compile("data-words=\"([^\"]+)\"");
    private static final Pattern PLACE = Pattern.compile("\\{\\w+}");
    private static final Set<String> PLURALS = Set.of("zero", "one", "two", "few", "many", "other");

    /// end of the name of the file with the words that only administrators' pages load
    private static final String ADMIN = ".admin";

    /// of the one for the pages of published apps
    private static final String PUBLISH = ".publish";

    /// and of the one with what the server says
    private static final String SAID = ".said";

    private final Map<String, String> english = bundle("en");

    @Test
    void every_language_is_offered_and_every_offer_is_a_language() {
        Set<String> files = WebFiles.named(".json").stream()
                .map(name -> name.replaceAll("^messages/|\\.json$", ""))
                .filter(name -> !name.equals("languages"))
                .collect(Collectors.toSet());
        assertThat(read("languages").keySet().stream()
                        .flatMap(it -> Stream.of(it, it + ADMIN, it + PUBLISH, it + SAID)))
                .containsExactlyInAnyOrderElementsOf(files);
    }

    /// So that nobody must search: of each section, all words are in one file.
    @Test
    void every_section_stands_in_one_file() {
        for (String language : read("languages").keySet())
            assertThat(Stream.of("", ADMIN, PUBLISH, SAID).flatMap(part -> sections(read(language + part)).stream()))
                    .as(language)
                    .doesNotHaveDuplicates();
    }

    /// Their words would show as keys.
    @Test
    void pages_use_the_words_that_they_load() {
        for (String page : WebFiles.named(".html")) {
            String html = WebFiles.read(page);
            List<String> named = List.of(String.join(" ", found(WORDS, html)).split(" "));
            Set<String> lacking = new TreeSet<>();
            for (String part : List.of(ADMIN, PUBLISH))
                if (!named.contains(part.substring(1))) lacking.addAll(sections(read("en" + part)));
            Set<String> loaded = new TreeSet<>();
            found(SCRIPT, html).forEach(script -> load(script, loaded));
            for (String script : loaded) {
                Set<String> keys = new TreeSet<>(found(LITERAL, WebFiles.read(script)));
                keys.addAll(found(PATTERN, WebFiles.read(script)));
                assertThat(keys.stream().map(BundlesTest::section))
                        .as("%s loads %s, but not its words", page, script)
                        .noneMatch(lacking::contains);
            }
        }
    }

    private static void load(String script, Set<String> loaded) {
        if (loaded.add(script)) found(IMPORT, WebFiles.read(script)).forEach(each -> load(each, loaded));
    }

    private static Set<String> sections(Map<String, String> words) {
        return words.keySet().stream().map(BundlesTest::section).collect(Collectors.toSet());
    }

    @Test
    void every_language_has_the_keys_of_english() {
        for (String language : read("languages").keySet())
            assertThat(bundle(language).keySet()).as(language).isEqualTo(english.keySet());
    }

    @Test
    void every_translation_has_the_places_of_the_english_sentence() {
        for (String language : read("languages").keySet())
            bundle(language)
                    .forEach((key, words) -> assertThat(places(words))
                            .as("%s in %s", key, language)
                            .isEqualTo(places(english.get(key))));
    }

    @Test
    void every_key_that_a_script_uses_exists() {
        Set<String> sections =
                english.keySet().stream().map(BundlesTest::section).collect(Collectors.toSet());
        Set<String> missing = new TreeSet<>();
        for (String script : scripts()) {
            String source = WebFiles.read(script);
            for (String key : found(LITERAL, source))
                if (sections.contains(section(key)) && !key.endsWith(".css") && !isKey(key)) missing.add(key);
            for (String start : found(PATTERN, source))
                if (sections.contains(section(start))
                        && english.keySet().stream().noneMatch(it -> it.startsWith(start))) missing.add(start + "…");
        }
        for (String key : found(BAR, WebFiles.read("bar.js"))) if (!isKey("bar." + key)) missing.add("bar." + key);
        assertThat(missing).isEmpty();
    }

    private boolean isKey(String key) {
        return english.containsKey(key) || english.containsKey(key + ".other");
    }

    private static String section(String key) {
        return key.substring(0, key.indexOf('.'));
    }

    /// Visitors' pages are written by the program, which knows the words by the page's state.
    @Test
    void every_state_of_a_visitors_page_has_its_words() {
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
    void every_event_of_the_audit_log_has_its_words_and_can_be_chosen() {
        assertThat(Audit.What.values()).allSatisfy(what -> {
            assertThat(english).containsKey("audit.event." + what.word());
            assertThat(WebFiles.read("audit.js")).contains("\"" + what.word() + "\"");
        });
    }

    /// Pages know them by their English words.
    @Test
    void what_the_server_says_of_ends_has_words_for_readers() {
        IdlePolicy brief = new IdlePolicy(Optional.empty(), Duration.ZERO, Optional.of(Duration.ofHours(1)));
        Duration day = Duration.ofDays(1);
        Stream<IdleVerdict> idle = Stream.of(0, 1, 2)
                .map(pages -> IdleDecision.judge(
                        IdlePolicy.DEFAULT, new UseSignals(day, day, pages, false, 0), Instant.EPOCH));
        IdleVerdict old = IdleDecision.judge(brief, new UseSignals(day, day, 0, false, 0), Instant.EPOCH);
        Stream<String> sentences = Stream.concat(
                        Stream.concat(idle, Stream.of(old)).map(verdict -> new End.Idle(verdict.reason())),
                        Stream.of(
                                new End.Stopped("ada"),
                                new End.Exited(0, List.of()),
                                new End.Exited(1, List.of()),
                                new End.Exited(137, List.of()),
                                new End.Lost("the session's process disappeared unexpectedly")))
                .map(End::sentence);
        List<Pattern> known = english.keySet().stream()
                .filter(key -> key.startsWith("said."))
                .map(key -> Pattern.compile(("\\Q" + key.substring(5) + "\\E").replaceAll("\\{\\w+}", "\\\\E.+\\\\Q")))
                .toList();
        assertThat(sentences)
                .allSatisfy(sentence -> assertThat(known)
                        .anyMatch(each -> each.matcher(sentence).matches()));
    }

    @Test
    void every_key_is_used() {
        Set<String> used = new TreeSet<>();
        Set<String> starts = new TreeSet<>();
        for (String script : scripts()) {
            used.addAll(found(LITERAL, WebFiles.read(script)));
            starts.addAll(found(PATTERN, WebFiles.read(script)));
        }
        found(BAR, WebFiles.read("bar.js")).forEach(key -> used.add("bar." + key));
        List<String> idle = english.keySet().stream()
                .filter(key -> !key.startsWith("visit.") && !key.startsWith("said.")) // see above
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
        return WebFiles.named(".js");
    }

    private static Set<String> found(Pattern pattern, String source) {
        return pattern.matcher(source).results().map(it -> it.group(1)).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> places(String words) {
        return PLACE.matcher(words).results().map(it -> it.group()).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, String> bundle(String language) {
        Map<String, String> words = new TreeMap<>(read(language));
        words.putAll(read(language + ADMIN));
        words.putAll(read(language + PUBLISH));
        words.putAll(read(language + SAID));
        return words;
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
