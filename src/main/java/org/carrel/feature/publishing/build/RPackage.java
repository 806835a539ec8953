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

/// A package of R that an app wants, or that can be had.
/// @param needs empty where they aren't known
record RPackage(String name, Dotted version, From from, Optional<Needs> needs) {
    /// "Writing R Extensions", 1.1.1
    static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9.]{0,99}");
    static final Pattern VERSION = Pattern.compile("[0-9]{1,15}([.-][0-9]{1,15}){0,7}");

    /// Who decides what its code is. The text of each is part of keys in the cache.
    sealed interface From {}

    /// @param addresses the best first; none: those that the machine's R names
    record Repositories(List<String> addresses) implements From {}

    /// @param address of the commit's archive
    /// @param inside  the package's directory in it
    record GitHub(String address, String inside) implements From {}

    /// A place that nothing is fetched from: the publisher's disk, for example.
    record Elsewhere(String kind) implements From {}

    record Machine() implements From {}

    /// Without R itself and the packages that are part of it.
    /// @param all    by name, with the least version that will do
    /// @param linked those of them whose headers it is compiled with
    record Needs(SortedMap<String, Dotted> all, SortedSet<String> linked) {
        static final Dotted ANY = new Dotted("0");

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

        static Needs of(Map<String, String> description) {
            String linked = description.getOrDefault("LinkingTo", "");
            String loaded = description.getOrDefault("Depends", "") + "," + description.getOrDefault("Imports", "");
            return new Needs(
                    list(loaded + "," + linked), new TreeSet<>(list(linked).keySet()));
        }

        static boolean isPartOfR(String name) {
            return BASE.contains(name);
        }

        private static SortedMap<String, Dotted> list(String text) {
            SortedMap<String, Dotted> all = new TreeMap<>();
            for (String entry : text.split(",")) {
                Matcher one = ONE.matcher(entry);
                if (one.lookingAt() && !isPartOfR(one.group(1)))
                    all.merge(
                            one.group(1),
                            one.group(2) == null ? ANY : new Dotted(one.group(2)),
                            BinaryOperator.maxBy(Comparator.naturalOrder()));
            }
            return all;
        }
    }

    /// @param description its fields, as in a DESCRIPTION
    static Optional<RPackage> described(Map<String, String> description, From from) {
        String name = description.getOrDefault("Package", "");
        String version = description.getOrDefault("Version", "");
        return NAME.matcher(name).matches() && VERSION.matcher(version).matches()
                ? Optional.of(new RPackage(name, new Dotted(version), from, Optional.of(Needs.of(description))))
                : Optional.empty();
    }

    RPackage needing(Optional<Needs> other) {
        return new RPackage(name, version, from, other);
    }

    @Override
    public String toString() {
        return name + " " + version;
    }
}
