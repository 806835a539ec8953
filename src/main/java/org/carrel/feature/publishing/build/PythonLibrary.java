package org.carrel.feature.publishing.build;

import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The system packages of one Python installation.
/// @param names the normalized package names
record PythonLibrary(SortedSet<String> names) {
    /// Matches directory names such as `Flask-2.2.2.dist-info` and Debian's `cryptography.egg-info`.
    private static final Pattern INFO = Pattern.compile("(.+?)(-[0-9].*)?\\.(dist|egg)-info");

    static PythonLibrary of(InstalledTool python) {
        return new PythonLibrary(python.libraries().stream()
                .flatMap(library -> Stream.ofNullable(library.toFile().list()).flatMap(Stream::of))
                .map(INFO::matcher)
                .filter(Matcher::matches)
                .map(info -> normalize(info.group(1)))
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    boolean has(String name) {
        return names.contains(normalize(name));
    }

    /// Normalizes a package name as PEP 503 specifies.
    private static String normalize(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[-_.]+", "-");
    }
}
