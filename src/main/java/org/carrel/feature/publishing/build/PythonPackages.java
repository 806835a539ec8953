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
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.ArchiveStore;

/// Gets an app's Python packages: one archive of all that the machine lacks, which apps with the same list share.
/// @param builtFor system, and minor version of Python
/// @param index    as `PublishingRules.pypi`
record PythonPackages(PythonLibrary library, Workshop workshop, String builtFor, Optional<String> index) {
    /// before the name of each of the machine's packages in a release's list; no R package has a colon
    static final String PREFIX = "python:";
    /// in a release's library, as `install.py` names it; no R package begins so
    static final String DIRECTORY = "_python";

    /// Inside `DIRECTORY`: the files that wheels install outside of `site-packages`.
    static final String DATA_DIRECTORY = "wheel-data";

    static final String PYPROJECT = "pyproject.toml";

    /// Part of the cache key. Archives of the first format lack `DATA_DIRECTORY`.
    private static final String FORMAT = "format 2";

    private static final String FROM_MACHINE = ".machine";
    private static final Pattern NAMED = Pattern.compile("([\\w.-]{1,100}) (\\S{1,100})");
    /// A name with versions and markers, or an address on the web: pip's "Requirements File Format".
    private static final Pattern NEEDS_NO_FILE = Pattern.compile("(?x) | --hash[=\\ ][\\w:\\ =\\\\-]*"
            + " | ((-i|-f|--index-url|--extra-index-url|--find-links)[=\\ ]+ | [\\w.\\[\\],-]+\\ *@\\ *)?"
            + "     (git\\+)?https?://\\S+"
            + " | (?!\\S*\\.(whl|zip|tar|tgz|gz|bz2|xz)\\b) \\w[^/@$]*");

    /// @param file of requirements; it may be missing
    /// @param also in any version, where the file doesn't name them
    List<InstalledPackage> provide(Digest bundle, String file, List<String> also)
            throws IOException, PublishRefusal, InterruptedException {
        BundleFiles files = new BundleFiles(workshop.files().tree(bundle));
        if (!files.has(PYPROJECT)) return install(bundle, file, also);
        if (files.has(file) && !file.equals(PYPROJECT)) {
            workshop.log().say("Reading the dependencies from " + file + ", not from " + PYPROJECT + ".");
            return install(bundle, file, also);
        }
        workshop.log().say("Reading the dependencies from " + PYPROJECT + ".");
        try {
            BuildStep step = BuildStep.of("reading " + PYPROJECT, "python3", "read_pyproject.py");
            return install(workshop.run(step.in(bundle, PYPROJECT)), "requirements.txt", also);
        } catch (JobFailure failed) {
            throw failed.refusal();
        }
    }

    private List<InstalledPackage> install(Digest bundle, String file, List<String> also)
            throws IOException, PublishRefusal, InterruptedException {
        Optional<byte[]> bytes = new BundleFiles(workshop.files().tree(bundle)).bytes(file);
        List<String> lines = lines(bytes.map(BundleFiles::text).orElse(""));
        if (lines.isEmpty() && also.stream().allMatch(library::has))
            return also.stream().map(name -> ofMachine(name, "")).toList();
        boolean isShared = isSelfContained(lines);
        String text = String.join(
                "\n",
                FORMAT,
                builtFor,
                index.orElse(""),
                also.toString(),
                isShared ? "" : bundle.value(),
                // its name too: pip works beside it, and would take a `pip.py` for itself
                file,
                HexFormat.of().formatHex(bytes.orElse(new byte[0])));
        Digest key = ArchiveStore.digest(text);
        if (isOfAnotherMachine(key)) key = ArchiveStore.digest(text + "\n" + library.names());
        Optional<Digest> cached = workshop.files().cached(key);
        workshop.log()
                .say(cached.isPresent() ? "Using the cached Python packages." : "Installing the Python packages.");
        if (cached.isPresent()) return listed(key, cached.get());
        BuildStep step = BuildStep.of(
                        "installing the Python packages", "python3", "install.py", also.toArray(String[]::new))
                .with(Map.of(
                        "CARREL_REQUIREMENTS", bytes.isPresent() ? "./" + file : "", "CARREL_INDEX", index.orElse("")));
        if (bytes.isPresent()) step = step.in(bundle, isShared ? file : ".");
        try {
            Digest archive = workshop.run(step);
            workshop.files().cache(key, archive);
            return listed(key, archive);
        } catch (JobFailure failed) {
            List<String> names =
                    Stream.concat(names(lines), also.stream()).distinct().toList();
            List<String> missing =
                    names.stream().filter(name -> !library.has(name)).toList();
            if (!missing.isEmpty()) {
                // Other lines are options or URLs, which may contain passwords.
                List<String> shown = missing.stream()
                        .filter(name -> name.matches("\\w[\\w.-]*"))
                        .toList();
                if (!shown.isEmpty())
                    workshop.log().say("Not installed on the server: " + String.join(", ", shown) + ".");
                throw failed.refusal();
            }
            workshop.log()
                    .say(failed.refusal().sentence() + ".\nAll required packages are already installed on the"
                            + " server, so the installed versions are used instead.");
            return names.stream().map(name -> ofMachine(name, "")).toList();
        }
    }

    /// A line that names no package of an index stays as it is.
    private static Stream<String> names(List<String> lines) {
        return lines.stream()
                .filter(line -> !line.startsWith("--hash"))
                .map(line -> line.replaceFirst("@ *file:///.*", "").strip())
                .map(line -> line.replaceFirst("^([\\w.-]+) *[\\[<>=!~;][^@]*$", "$1"));
    }

    /// Without comments and empty ones.
    static List<String> lines(String requirements) {
        return requirements
                .lines()
                .map(line -> line.replaceFirst("(^|\\s)#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /// Whether pip needs no other file of the bundle. In doubt it does.
    static boolean isSelfContained(List<String> lines) {
        return lines.stream().allMatch(NEEDS_NO_FILE.asMatchPredicate());
    }

    /// Whether what is cached leans on packages that this machine lacks.
    private boolean isOfAnotherMachine(Digest key) throws IOException, PublishRefusal {
        Optional<Digest> cached = workshop.files().cached(key);
        return cached.isPresent()
                && !fromMachine(cached.get()).keySet().stream().allMatch(library::has);
    }

    private List<InstalledPackage> listed(Digest key, Digest archive) throws IOException, PublishRefusal {
        List<InstalledPackage> all = new ArrayList<>();
        all.add(new InstalledPackage(DIRECTORY, "", key, Optional.of(archive)));
        fromMachine(archive).forEach((name, version) -> all.add(ofMachine(name, version)));
        return all;
    }

    private Map<String, String> fromMachine(Digest archive) throws IOException, PublishRefusal {
        Map<String, String> versions = new TreeMap<>();
        new BundleFiles(workshop.files().tree(archive))
                .bytes(FROM_MACHINE)
                .map(BundleFiles::text)
                .orElse("")
                .lines()
                .map(NAMED::matcher)
                .filter(Matcher::matches)
                .forEach(line -> versions.put(line.group(1), line.group(2)));
        return versions;
    }

    private static InstalledPackage ofMachine(String name, String version) {
        return new InstalledPackage(PREFIX + name, version, ArchiveStore.digest(PREFIX + name), Optional.empty());
    }
}
