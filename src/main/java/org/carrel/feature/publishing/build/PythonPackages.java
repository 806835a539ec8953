package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Installs the Python packages that an app needs and the machine lacks. The result is one archive, which apps with the
/// same requirements share.
/// @param builtFor the operating system and Python's minor version
/// @param index the package index from `PublishingRules.pypi`
record PythonPackages(PythonLibrary library, BuildStepRunner stepRunner, String builtFor, Optional<String> index) {
    /// The prefix of system Python packages in a release's package list. R package names cannot contain a colon.
    static final String PREFIX = "python:";
    /// The directory that `install.py` creates in a release's library. R package names cannot start with an
    /// underscore.
    static final String DIRECTORY = "_python";

    /// The subdirectory of `DIRECTORY` for the files that wheels install outside of `site-packages`.
    static final String DATA_DIRECTORY = "wheel-data";

    static final String PYPROJECT = "pyproject.toml";

    /// The version of the archive format, which is part of the cache key. Archives in format 1 lack
    /// `DATA_DIRECTORY`.
    private static final String FORMAT = "format 2";

    private static final String FROM_MACHINE = ".machine";
    private static final Pattern NAMED = Pattern.compile("([\\w.-]{1,100}) (\\S{1,100})");
    /// Matches a requirement that needs no local file: a name with versions and markers, or a web URL. Source:
    /// pip's "Requirements File Format".
    private static final Pattern NEEDS_NO_FILE = Pattern.compile("(?x) | --hash[=\\ ][\\w:\\ =\\\\-]*"
            + " | ((-i|-f|--index-url|--extra-index-url|--find-links)[=\\ ]+ | [\\w.\\[\\],-]+\\ *@\\ *)?"
            + "     (git\\+)?https?://\\S+"
            + " | (?!\\S*\\.(whl|zip|tar|tgz|gz|bz2|xz)\\b) \\w[^/@$]*");

    /// @param file the name of the requirements file, which need not exist
    /// @param extraPackages further required packages. Any version is accepted, unless the requirements file
    ///     specifies one.
    List<InstalledPackage> provide(Digest bundle, String file, List<String> extraPackages)
            throws IOException, PublishRefusal, InterruptedException {
        BundleFiles files = stepRunner.filesOf(bundle);
        if (!files.has(PYPROJECT)) return install(bundle, file, extraPackages);
        if (files.has(file) && !file.equals(PYPROJECT)) {
            stepRunner.log().info("Reading the dependencies from " + file + ", not from " + PYPROJECT + ".");
            return install(bundle, file, extraPackages);
        }
        stepRunner.log().info("Reading the dependencies from " + PYPROJECT + ".");
        BuildStep step = BuildStep.of("reading " + PYPROJECT, "python3", "read_pyproject.py");
        return install(stepRunner.runRequired(step.withBundle(bundle, PYPROJECT)), "requirements.txt", extraPackages);
    }

    private List<InstalledPackage> install(Digest bundle, String file, List<String> extraPackages)
            throws IOException, PublishRefusal, InterruptedException {
        Optional<byte[]> bytes = stepRunner.filesOf(bundle).bytes(file);
        List<String> lines = lines(bytes.map(BundleFiles::text).orElse(""));
        if (lines.isEmpty() && extraPackages.stream().allMatch(library::has))
            return extraPackages.stream().map(name -> systemPackage(name, "")).toList();
        boolean isShared = isSelfContained(lines);
        String text = String.join(
                "\n",
                FORMAT,
                builtFor,
                index.orElse(""),
                extraPackages.toString(),
                isShared ? "" : bundle.value(),
                // pip runs in the directory of the requirements file. If that file were named `pip.py`, Python would
                // run it instead of pip. The file's name is therefore part of the cache key.
                file,
                HexFormat.of().formatHex(bytes.orElse(new byte[0])));
        Digest key = ArchiveStore.digest(text);
        if (needsMissingSystemPackages(key)) key = ArchiveStore.digest(text + "\n" + library.names());
        Optional<Digest> cached = stepRunner.files().cached(key);
        stepRunner
                .log()
                .info(cached.isPresent() ? "Using the cached Python packages." : "Installing the Python packages.");
        if (cached.isPresent()) return listed(key, cached.get());
        BuildStep step = BuildStep.of(
                        "installing the Python packages", "python3", "install.py", extraPackages.toArray(String[]::new))
                .withEnvironment(Map.of(
                        "CARREL_REQUIREMENTS", bytes.isPresent() ? "./" + file : "", "CARREL_INDEX", index.orElse("")));
        if (bytes.isPresent()) step = step.withBundle(bundle, isShared ? file : ".");
        try {
            Digest archive = stepRunner.run(step);
            stepRunner.files().cache(key, archive);
            return listed(key, archive);
        } catch (StepFailure failed) {
            List<String> names = Stream.concat(names(lines), extraPackages.stream())
                    .distinct()
                    .toList();
            List<String> missing =
                    names.stream().filter(name -> !library.has(name)).toList();
            if (!missing.isEmpty()) {
                // Show only package names. The other lines are options or URLs, which may contain passwords.
                List<String> shown = missing.stream()
                        .filter(name -> name.matches("\\w[\\w.-]*"))
                        .toList();
                if (!shown.isEmpty())
                    stepRunner.log().info("Not installed on the server: " + String.join(", ", shown) + ".");
                throw failed.refusal();
            }
            stepRunner
                    .log()
                    .info(failed.refusal().reason() + ".\nAll required packages are already installed on the"
                            + " server, so the installed versions are used instead.");
            return names.stream().map(name -> systemPackage(name, "")).toList();
        }
    }

    /// Extracts the package names from the lines of a requirements file. Other lines, such as URLs, are returned
    /// unchanged.
    private static Stream<String> names(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.startsWith("--hash"))
                .map(line -> line.replaceFirst("@ *file:///.*", "").strip())
                .map(line -> line.replaceFirst("^([\\w.-]+) *[\\[<>=!~;][^@]*$", "$1"));
    }

    /// Returns the lines of a requirements file, without comments and blank lines.
    static List<String> lines(String requirements) {
        return requirements
                .lines()
                .map(line -> line.replaceFirst("(^|\\s)#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /// Returns whether pip can install these requirements without reading any other file in the bundle. Returns
    /// false if in doubt.
    static boolean isSelfContained(List<String> lines) {
        return lines.stream().allMatch(NEEDS_NO_FILE.asMatchPredicate());
    }

    /// Returns whether the cached archive depends on system packages that this machine lacks.
    private boolean needsMissingSystemPackages(Digest key) throws IOException, PublishRefusal {
        Optional<Digest> cached = stepRunner.files().cached(key);
        return cached.isPresent()
                && !systemPackagesOf(cached.get()).keySet().stream().allMatch(library::has);
    }

    private List<InstalledPackage> listed(Digest key, Digest archive) throws IOException, PublishRefusal {
        List<InstalledPackage> all = new ArrayList<>();
        all.add(new InstalledPackage(DIRECTORY, "", key, Optional.of(archive)));
        systemPackagesOf(archive).forEach((name, version) -> all.add(systemPackage(name, version)));
        return all;
    }

    private Map<String, String> systemPackagesOf(Digest archive) throws IOException, PublishRefusal {
        Map<String, String> versions = new TreeMap<>();
        stepRunner
                .filesOf(archive)
                .bytes(FROM_MACHINE)
                .map(BundleFiles::text)
                .orElse("")
                .lines()
                .map(NAMED::matcher)
                .filter(Matcher::matches)
                .forEach(line -> versions.put(line.group(1), line.group(2)));
        return versions;
    }

    private static InstalledPackage systemPackage(String name, String version) {
        return new InstalledPackage(PREFIX + name, version, ArchiveStore.digest(PREFIX + name), Optional.empty());
    }
}
