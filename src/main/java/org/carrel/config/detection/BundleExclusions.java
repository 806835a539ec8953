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

/// Decides which files are not uploaded. These are the files that rsconnect and rsconnect-python exclude, files that
/// may contain secrets, and files that are listed in `.rscignore`.
final class BundleExclusions {
    static final BundleExclusions DEFAULT = new BundleExclusions(List.of());

    private static final String IGNORE_FILE = ".rscignore";
    private static final int MAX_IGNORE_FILE_BYTES = 1 << 20;
    private static final String INSTALLED = "installed packages";

    /// These rules match file names at any depth.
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

    /// The rules from `.rscignore` files, which match paths relative to the app's directory.
    private final List<Rule> ignored;

    private record Rule(Pattern pattern, String reason) {}

    private BundleExclusions(List<Rule> ignored) {
        this.ignored = ignored;
    }

    /// Returns these exclusions plus those in the directory's `.rscignore` file. Each line is a path relative to
    /// that directory, and `*` matches any characters except `/`.
    /// @param prefix the directory's path within the app with a trailing `/`, or `""` for the top level
    BundleExclusions withIgnoreFile(Path directory, String prefix) throws IOException {
        Path file = directory.resolve(IGNORE_FILE);
        if (!Files.isRegularFile(file)) return this;
        List<Rule> all = new ArrayList<>(ignored);
        for (String line : TextFile.read(file, MAX_IGNORE_FILE_BYTES).lines().toList()) {
            String path = line.strip().replaceAll("^\\.?/|/$", "");
            String pattern =
                    Arrays.stream(path.split("\\*+", -1)).map(Pattern::quote).collect(Collectors.joining("[^/]*"));
            if (!path.isEmpty()) all.add(rule(Pattern.quote(prefix) + pattern, "listed in " + prefix + IGNORE_FILE));
        }
        return new BundleExclusions(all);
    }

    /// Returns the reason why the file is excluded, or empty if the file is included.
    /// @param path the path of `file` within the app
    Optional<String> reasonToExclude(Path file, String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        if (Files.isDirectory(file) && isPythonEnvironment(file)) return Optional.of(INSTALLED);
        if (isKnitrCache(file, name)) return Optional.of("cache");
        return firstMatch(BY_NAME, name).or(() -> firstMatch(ignored, path));
    }

    private static boolean isPythonEnvironment(Path directory) {
        return Files.exists(directory.resolve("pyvenv.cfg")) || Files.isDirectory(directory.resolve("conda-meta"));
    }

    private static boolean isKnitrCache(Path file, String name) {
        return name.endsWith("_cache") && Files.exists(file.resolveSibling(name.replaceAll("_cache$", ".Rmd")));
    }

    private static Optional<String> firstMatch(List<Rule> rules, String text) {
        return rules.stream()
                .filter(rule -> rule.pattern().matcher(text).matches())
                .map(Rule::reason)
                .findFirst();
    }

    private static Rule rule(String pattern, String reason) {
        return new Rule(Pattern.compile(pattern), reason);
    }
}
