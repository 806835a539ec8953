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

/// The apps in a `site_dir` of Shiny Server, each with the address of its directory. An app's own directories hold no
/// others (rstudio/shiny-server, `lib/router/directory-router.js`).
/// @param apps their directories
/// @param left directories that weren't looked into: too deep, too many or closed to who asks
record ShinyServerSite(List<Path> apps, List<Path> left) {
    private static final int DEPTH_MOST = 5;
    private static final int LOOKED_MOST = 10_000;

    /// What Shiny Server runs in a directory, the first that fits.
    enum Program {
        SHINY,
        PYTHON,
        QUARTO,
        NONE
    }

    static ShinyServerSite of(Path root) {
        ShinyServerSite site = new ShinyServerSite(new ArrayList<>(), new ArrayList<>());
        site.look(root, 0, new int[1]);
        return site;
    }

    private void look(Path directory, int depth, int[] looked) {
        if (depth > DEPTH_MOST || ++looked[0] > LOOKED_MOST) {
            left.add(directory);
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
                            && !child.getFileName().toString().startsWith(".")) look(child, depth + 1, looked);
        } catch (IOException | UncheckedIOException closed) {
            left.add(directory);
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
