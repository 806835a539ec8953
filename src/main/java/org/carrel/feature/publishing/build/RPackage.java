package org.carrel.feature.publishing.build;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An R package that an app requires or that is available.
/// @param dependencies the package's dependencies, or empty if they are unknown
record RPackage(String name, DottedVersion version, From from, Optional<Dependencies> dependencies) {
    /// The syntax of package names and versions. Source: "Writing R Extensions", 1.1.1.
    static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9.]{0,99}");
    static final Pattern VERSION = Pattern.compile("[0-9]{1,15}([.-][0-9]{1,15}){0,7}");

    /// The source of a package's code. The string form of each implementation is part of cache keys.
    sealed interface From {}

    /// @param addresses the repository URLs in order of preference. If the list is empty, R uses the repositories
    ///     that are configured on this machine.
    record Repositories(List<String> addresses) implements From {}

    /// @param address the URL of the commit's archive
    /// @param inside the package's directory within the archive
    record GitHub(String address, String inside) implements From {}

    /// A source that Carrel cannot download from, such as the publisher's disk.
    record Elsewhere(String kind) implements From {}

    record Machine() implements From {}

    /// A package's dependencies, excluding R and its base packages.
    /// @param all the minimum version of each dependency, by name
    /// @param linked the dependencies whose headers the package is compiled against
    record Dependencies(SortedMap<String, DottedVersion> all, SortedSet<String> linked) {
        static final DottedVersion ANY = new DottedVersion("0");

        private static final Set<String> BASE = Set.of(
                "R",
                "base",
                "compiler",
                "datasets",
                "graphics",
                "grDevices",
                "grid",
                "methods",
                "parallel",
                "splines",
                "stats",
                "stats4",
                "tcltk",
                "tools",
                "utils");
        private static final Pattern ONE =
                Pattern.compile("\\s*(" + NAME + ")\\s*(?:\\(\\s*>=?\\s*(" + VERSION + "))?");

        static Dependencies of(Map<String, String> description) {
            String linked = description.getOrDefault("LinkingTo", "");
            String loaded = description.getOrDefault("Depends", "") + "," + description.getOrDefault("Imports", "");
            return new Dependencies(
                    list(loaded + "," + linked), new TreeSet<>(list(linked).keySet()));
        }

        static boolean isPartOfR(String name) {
            return BASE.contains(name);
        }

        private static SortedMap<String, DottedVersion> list(String text) {
            SortedMap<String, DottedVersion> all = new TreeMap<>();
            for (String entry : text.split(",")) {
                Matcher one = ONE.matcher(entry);
                if (one.lookingAt() && !isPartOfR(one.group(1)))
                    all.merge(
                            one.group(1),
                            one.group(2) == null ? ANY : new DottedVersion(one.group(2)),
                            BinaryOperator.maxBy(Comparator.naturalOrder()));
            }
            return all;
        }
    }

    /// @param description the fields of a DESCRIPTION file
    static Optional<RPackage> fromDescription(Map<String, String> description, From from) {
        String name = description.getOrDefault("Package", "");
        String version = description.getOrDefault("Version", "");
        return NAME.matcher(name).matches() && VERSION.matcher(version).matches()
                ? Optional.of(
                        new RPackage(name, new DottedVersion(version), from, Optional.of(Dependencies.of(description))))
                : Optional.empty();
    }

    RPackage withDependencies(Optional<Dependencies> other) {
        return new RPackage(name, version, from, other);
    }

    @Override
    public String toString() {
        return name + " " + version;
    }
}
