package org.carrel.tools.importers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The apps found in a `site_dir` of Shiny Server. An app's directory determines the app's URL. The scan does not look
/// for further apps inside an app's directory. Source: rstudio/shiny-server, `lib/router/directory-router.js`.
/// @param apps the apps' directories
/// @param skipped the directories that were not scanned because they are unreadable, too deeply nested or too numerous
record ShinyServerSite(List<Path> apps, List<Path> skipped) {
    private static final int MAX_DEPTH = 5;
    private static final int MAX_DIRECTORIES = 10_000;

    /// The type of app that Shiny Server runs for a directory. If the directory's files match several types, Shiny
    /// Server uses only the first match.
    enum Program {
        SHINY,
        PYTHON,
        QUARTO,
        NONE
    }

    static ShinyServerSite of(Path root) {
        ShinyServerSite site = new ShinyServerSite(new ArrayList<>(), new ArrayList<>());
        site.scan(root, 0, new int[1]);
        return site;
    }

    private void scan(Path directory, int depth, int[] scanned) {
        if (depth > MAX_DEPTH || ++scanned[0] > MAX_DIRECTORIES) {
            skipped.add(directory);
            return;
        }
        try (Stream<Path> all = Files.list(directory)) {
            List<Path> here = all.sorted(
                            Comparator.comparing(file -> file.toString().toLowerCase(Locale.ROOT)))
                    .toList();
            if (program(here) != Program.NONE) apps.add(directory);
            else
                for (Path child : here)
                    if (Files.isDirectory(child)
                            && !child.getFileName().toString().startsWith(".")) scan(child, depth + 1, scanned);
        } catch (IOException | UncheckedIOException unreadable) {
            skipped.add(directory);
        }
    }

    static Program programIn(Path directory) {
        try (Stream<Path> all = Files.list(directory)) {
            return program(all.toList());
        } catch (IOException | UncheckedIOException unknown) {
            return Program.NONE;
        }
    }

    private static Program program(List<Path> files) {
        List<String> names = files.stream()
                .map(file -> file.getFileName().toString().toLowerCase(Locale.ROOT))
                .toList();
        if (names.contains("app.r") || names.contains("server.r")) return Program.SHINY;
        if (names.stream().anyMatch(name -> name.endsWith(".rmd"))) return Program.SHINY;
        if (names.stream().anyMatch(name -> name.endsWith(".qmd"))) return Program.QUARTO;
        return names.contains("app.py") ? Program.PYTHON : Program.NONE;
    }
}
