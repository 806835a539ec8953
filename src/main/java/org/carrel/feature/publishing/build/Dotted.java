package org.carrel.feature.publishing.build;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A version as R and Python number them: `4.2.2`, `1.0-7`. What is no number counts as 0, and so does what is missing.
record Dotted(String text) implements Comparable<Dotted> {
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,15}");

    private List<Long> parts() {
        return Stream.of(text.split("[.-]"))
                .map(NUMBER::matcher)
                .map(number -> number.lookingAt() ? Long.parseLong(number.group()) : 0)
                .toList();
    }

    int length() {
        return parts().size();
    }

    private long part(int index) {
        return index < length() ? parts().get(index) : 0;
    }

    /// Whether so many numbers at the beginning are the same.
    boolean shares(int count, Dotted other) {
        return IntStream.range(0, count).allMatch(index -> part(index) == other.part(index));
    }

    /// `4.2`: packages that are built for one run with all of it
    String minor() {
        return part(0) + "." + part(1);
    }

    boolean isSame(Dotted other) {
        return compareTo(other) == 0;
    }

    boolean isAtLeast(Dotted other) {
        return compareTo(other) >= 0;
    }

    @Override
    public int compareTo(Dotted other) {
        for (int i = 0; i < Math.max(length(), other.length()); i++)
            if (part(i) != other.part(i)) return Long.compare(part(i), other.part(i));
        return 0;
    }

    @Override
    public String toString() {
        return text;
    }
}
