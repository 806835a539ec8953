package org.carrel.config.detection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.base.file.TextFile;

/// What stays on the publisher's computer: what rsconnect and rsconnect-python leave out, files of secrets, and what a
/// `.rscignore` names.
final class Exclusions {
    static final Exclusions USUAL = new Exclusions(List.of());

    private static final String IGNORE_FILE = ".rscignore";
    private static final int IGNORE_FILE_MOST = 1 << 20;
    private static final String INSTALLED = "installed packages";

    /// of names, at any depth
    private static final List<Rule> BY_NAME = List.of(
            rule("\\.git|\\.gitignore|\\.svn|\\.hg", "version control"),
            rule(
                    "\\.Renviron|\\.env|\\.env\\..+|\\.envrc|\\.httr-oauth|\\.netrc",
                    "may contain secrets; use --env instead"),
            rule("rsconnect|rsconnect-python|\\.posit|\\.rscignore", "publishing client data"),
            rule("renv|packrat", INSTALLED),
            rule("\\.Rhistory|\\.RData|\\.Ruserdata", "R session data"),
            rule("\\.Rproj\\.user|.*\\.Rproj|\\.vscode|\\.idea|\\.DS_Store|.*~|~\\$.*", "editor data"),
            rule("__pycache__|\\.ipynb_checkpoints|\\.quarto|app_cache|\\.(pytest|mypy|ruff)_cache", "cache"));

    /// of paths from the app's directory
    private final List<Rule> ignored;

    private record Rule(Pattern pattern, String why) {}

    private Exclusions(List<Rule> ignored) {
        this.ignored = ignored;
    }

    /// With what the `.rscignore` of this directory names: a line is a path from there, and `*` any part of one name.
    /// @param prefix the directory's path in the app, with a `/` behind it; empty at the top
    Exclusions within(Path directory, String prefix) throws IOException {
        Path file = directory.resolve(IGNORE_FILE);
        if (!Files.isRegularFile(file)) return this;
        List<Rule> all = new ArrayList<>(ignored);
        for (String line : TextFile.read(file, IGNORE_FILE_MOST).lines().toList()) {
            String path = line.strip().replaceAll("^\\.?/|/$", "");
            String pattern =
                    Arrays.stream(path.split("\\*+", -1)).map(Pattern::quote).collect(Collectors.joining("[^/]*"));
            if (!path.isEmpty()) all.add(rule(Pattern.quote(prefix) + pattern, "listed in " + prefix + IGNORE_FILE));
        }
        return new Exclusions(all);
    }

    /// @param path of `file` in the app
    /// @return why it is left out
    Optional<String> against(Path file, String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        if (Files.isDirectory(file) && isPythonEnvironment(file)) return Optional.of(INSTALLED);
        if (isKnitrCache(file, name)) return Optional.of("cache");
        return first(BY_NAME, name).or(() -> first(ignored, path));
    }

    private static boolean isPythonEnvironment(Path directory) {
        return Files.exists(directory.resolve("pyvenv.cfg")) || Files.isDirectory(directory.resolve("conda-meta"));
    }

    private static boolean isKnitrCache(Path file, String name) {
        return name.endsWith("_cache") && Files.exists(file.resolveSibling(name.replaceAll("_cache$", ".Rmd")));
    }

    private static Optional<String> first(List<Rule> rules, String text) {
        return rules.stream()
                .filter(rule -> rule.pattern().matcher(text).matches())
                .map(Rule::why)
                .findFirst();
    }

    private static Rule rule(String pattern, String why) {
        return new Rule(Pattern.compile(pattern), why);
    }
}
