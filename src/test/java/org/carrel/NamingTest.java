package org.carrel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.support.JavaSources;
import org.junit.jupiter.api.Test;

/// Keeps retired words out of Java identifiers. STYLE.md lists the standard terms to use instead.
class NamingTest {
    private static final Pattern RETIRED = Pattern.compile(
            "\\b((?<!\\bat )most|usual|patience|told|words|desks?|books?|news|sides?|faces?|doors?|proofs?)\\b");
    private static final Pattern WORD_BOUNDARY =
            Pattern.compile("[_\\d]+|(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])");
    /// Matches a text block, a string, a character, a comment or (in group 1) an identifier.
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)\"{3}.*?(?<!\\\\)\"{3}|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)++'|//[^\\n]*|/\\*.*?\\*/|(\\w+)");

    /// The JSON fields that a release sends or stores, by the class that declares them.
    private static final Map<String, Set<String>> RELEASED = Map.ofEntries(
            Map.entry("AppInfo", Set.of("usualStartMs")),
            Map.entry("AuditMessages", Set.of("most")),
            Map.entry("ClaimInfo", Set.of("door")),
            Map.entry("HandoverMessage", Set.of("proof", "takesDoor", "words")),
            Map.entry("HistoryMessages", Set.of("most")),
            Map.entry("IdlePolicy", Set.of("usual")),
            Map.entry("LegacyRevokedNodes", Set.of("words")),
            Map.entry("NodeGossip", Set.of("door")),
            Map.entry("PageFacts", Set.of("usualMs")),
            Map.entry("PublishedPages", Set.of("mostBytes")),
            Map.entry("QuotaInfo", Set.of("most", "mostSeconds")),
            Map.entry("QuotaMessages", Set.of("most")),
            Map.entry("SlotState", Set.of("told")),
            Map.entry("UsageMessages", Set.of("told")));

    @Test
    void no_identifier_contains_a_retired_word() throws IOException {
        Map<String, Set<String>> found = new TreeMap<>();
        for (Path root : List.of(JavaSources.MAIN, JavaSources.TEST))
            for (Path file : JavaSources.below(root)) {
                Set<String> names = retiredNames(Files.readString(file));
                if (!names.isEmpty()) found.put(file.getFileName().toString().replace(".java", ""), names);
            }
        assertThat(found).containsExactlyInAnyOrderEntriesOf(RELEASED);
    }

    @Test
    void finds_retired_names_in_every_naming_style_but_not_in_text() {
        assertThat(retiredNames("class TokenDesk { int SIZE_MOST; void was_told(String... doors) {} }"))
                .containsExactlyInAnyOrder("TokenDesk", "SIZE_MOST", "was_told", "doors");
        assertThat(retiredNames("String bookmark = atMost(inside, \"door\"); // as usual"))
                .isEmpty();
    }

    /// A name after `.` or `::` is skipped, because it is checked where it is declared, or belongs to a library.
    private static Set<String> retiredNames(String source) {
        return TOKEN.matcher(source)
                .results()
                .filter(token -> token.group(1) != null
                        && !source.startsWith(".", token.start() - 1)
                        && !source.startsWith("::", token.start() - 2))
                .map(MatchResult::group)
                .distinct()
                .filter(name -> RETIRED.matcher(
                                WORD_BOUNDARY.matcher(name).replaceAll(" ").toLowerCase(Locale.ROOT))
                        .find())
                .collect(Collectors.toSet());
    }
}
