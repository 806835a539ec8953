package org.carrel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that every link in the documentation has a target. `GuideCommandsTest` checks that the documented commands
/// exist, and `GuideTest` does the same for settings.
class DocsTest {
    private static final Path ROOT = Path.of("").toAbsolutePath();
    private static final Pattern LINK = Pattern.compile("]\\(([^) ]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
    private static final Pattern FENCE = Pattern.compile("(?m)^ *```.*$");
    /// Matches a reference to a documentation page in the comments and messages of a source file.
    private static final Pattern PAGE = Pattern.compile("\\bdocs/(?:[a-z-]+/)?[a-z0-9-]+\\.md\\b");
    /// Matches a version such as 0.10.0, but no part of an IP address.
    private static final Pattern VERSION = Pattern.compile("(?<![\\w.])0\\.\\d+\\.0(?!\\.?\\d)");
    /// Matches a release's commit in the upgrade notes, and captures the short form of its hash.
    private static final Pattern RELEASE_COMMIT = Pattern.compile("commit `([0-9a-f]{7})");

    @Test
    void links_point_to_existing_files_and_headings() throws IOException {
        List<String> broken = new ArrayList<>();
        List<Path> pages = files("**.md");
        for (Path page : pages)
            for (String link : findAll(LINK, prose(page), 1))
                if (!link.matches("[a-z]+:.*") && !targetExists(page, link))
                    broken.add(ROOT.relativize(page) + " -> " + link);
        assertThat(pages).hasSizeGreaterThan(50);
        assertThat(broken).isEmpty();
    }

    /// `stage_files` in `src/build/dist.sh` decides what a release contains.
    @Test
    void pages_of_a_release_link_only_to_files_of_the_release() throws IOException {
        String shipped = "{*.md,LICENSE,carrel,docs/**,examples,examples/**,demo/apps/**,demo/samples/**}";
        var release = ROOT.getFileSystem().getPathMatcher("glob:" + shipped);
        List<String> broken = new ArrayList<>();
        for (Path page : files("{*.md,docs/**.md,examples/**.md}"))
            for (String link : findAll(LINK, prose(page), 1)) {
                if (link.matches("([a-z]+:|#).*")) continue;
                Path target = page.resolveSibling(link.split("#", 2)[0]).normalize();
                if (!release.matches(ROOT.relativize(target))) broken.add(ROOT.relativize(page) + " -> " + link);
            }
        assertThat(broken).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"docs/guide", "docs/adr"})
    void the_index_lists_every_page_of_its_folder(String folder) throws IOException {
        Path index = ROOT.resolve(folder).resolve("README.md");
        List<String> listed = findAll(LINK, prose(index), 1);
        assertThat(files(folder + "/*.md"))
                .filteredOn(page -> !page.equals(index)
                        && !listed.contains(page.getFileName().toString()))
                .as("the pages that are missing from %s/README.md", folder)
                .isEmpty();
    }

    /// Code blocks are exempt, because sample output can show a version.
    @Test
    void only_the_upgrade_notes_name_releases_of_carrel() throws IOException {
        Path notes = ROOT.resolve("docs/guide/upgrading.md");
        List<String> commits = findAll(RELEASE_COMMIT, prose(notes), 1);
        List<String> named = new ArrayList<>();
        for (Path page : files("docs/guide/*.md")) {
            if (page.equals(notes)) continue;
            String text = prose(page);
            for (String version : findAll(VERSION, text, 0)) named.add(page.getFileName() + " names " + version);
            for (String commit : commits) if (text.contains(commit)) named.add(page.getFileName() + " names " + commit);
        }
        assertThat(commits).isNotEmpty();
        assertThat(named).as("history that belongs in upgrading.md").isEmpty();
    }

    /// `src/test/package/tutorial` runs the `sh` blocks. It would skip any other block.
    @Test
    void the_tutorial_has_only_code_blocks_that_its_script_uses() throws IOException {
        List<String> fences = findAll(FENCE, Files.readString(ROOT.resolve("docs/guide/tutorial.md")), 0);
        assertThat(String.join(" ", fences) + " ").matches("(```sh ``` )+");
    }

    @Test
    void pages_referenced_in_source_files_exist() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : files("{src/**.java,src/**.R,src/**.js,examples/**,images/**,bench/**,carrel}"))
            for (String page : findAll(PAGE, Files.readString(file), 0))
                if (!Files.exists(ROOT.resolve(page))) broken.add(ROOT.relativize(file) + " names " + page);
        assertThat(broken).isEmpty();
    }

    private static boolean targetExists(Path page, String link) throws IOException {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
    }

    /// Returns the anchors that GitHub generates for the page's headings. An anchor is in lower case, without
    /// punctuation and with hyphens for spaces. Duplicates get a numeric suffix.
    private static List<String> anchors(Path page) throws IOException {
        Map<String, Integer> seen = new HashMap<>();
        return findAll(HEADING, prose(page), 1).stream()
                .map(heading -> heading.strip()
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .map(name -> seen.merge(name, 1, Integer::sum) == 1 ? name : name + "-" + (seen.get(name) - 1))
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return Files.readString(page).replaceAll("(?ms)^ *```.*?^ *```$", "");
    }

    private static List<String> findAll(Pattern what, String text, int group) {
        return what.matcher(text)
                .results()
                .map((MatchResult result) -> result.group(group))
                .toList();
    }

    private static List<Path> files(String glob) throws IOException {
        var wanted = ROOT.getFileSystem().getPathMatcher("glob:" + glob);
        try (Stream<Path> all = Files.walk(ROOT)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> !file.startsWith(ROOT.resolve("target")) && !file.startsWith(ROOT.resolve(".git")))
                    .filter(file -> wanted.matches(ROOT.relativize(file)))
                    .toList();
        }
    }
}
