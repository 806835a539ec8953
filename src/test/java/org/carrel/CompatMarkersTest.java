package org.carrel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.support.JavaSources;
import org.junit.jupiter.api.Test;

/// Keeps the allowances for older releases searchable. STYLE.md describes the marker.
class CompatMarkersTest {
    private static final Path GUIDE = Path.of("docs/guide/upgrading.md");
    private static final Pattern MARKER = Pattern.compile("COMPAT\\(([^)]*)\\)");
    /// Matches a row of the guide's table of releases, and captures the version and the commit.
    private static final Pattern RELEASE_ROW = Pattern.compile("(?m)^\\| (\\S+) [^|]*\\| commit `(\\w+)` \\|");

    @Test
    void every_marker_names_a_release() throws IOException {
        List<String> releases = releases();
        List<String> unknown = new ArrayList<>();
        for (Path file : JavaSources.below(JavaSources.MAIN)) {
            Matcher marker = MARKER.matcher(Files.readString(file));
            while (marker.find()) {
                if (!releases.contains(marker.group(1))) unknown.add(file + ": " + marker.group());
            }
        }
        assertThat(unknown).as("markers that name none of %s", releases).isEmpty();
    }

    @Test
    void a_file_that_uses_a_minimum_version_or_names_a_release_has_a_marker() throws IOException {
        String names = String.join("|", releases()).replace(".", "\\.");
        Pattern allowance = Pattern.compile("MinimumVersion\\.V\\d|// .*\\b(" + names + ")\\b");
        List<Path> unmarked = new ArrayList<>();
        for (Path file : JavaSources.below(JavaSources.MAIN)) {
            if (!allowance.matcher(Files.readString(file)).find()) continue;
            if (!hasMarker(file) && !hasMarker(file.resolveSibling("package-info.java"))) unmarked.add(file);
        }
        assertThat(unmarked).as("files without a COMPAT marker").isEmpty();
    }

    private static boolean hasMarker(Path file) throws IOException {
        return Files.exists(file) && MARKER.matcher(Files.readString(file)).find();
    }

    /// The snapshots share one version number, so their commits are their names.
    private static List<String> releases() throws IOException {
        List<String> names = new ArrayList<>();
        Matcher row = RELEASE_ROW.matcher(Files.readString(GUIDE));
        while (row.find()) names.add(row.group(1).endsWith("-SNAPSHOT") ? row.group(2) : row.group(1));
        assertThat(names).as("the releases in %s", GUIDE).isNotEmpty();
        return names;
    }
}
