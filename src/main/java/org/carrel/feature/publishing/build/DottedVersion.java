package org.carrel.feature.publishing.build;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// An R or Python version number, such as `4.2.2` or `1.0-7`. Missing and non-numeric components count as 0.
record DottedVersion(String text) implements Comparable<DottedVersion> {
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

    /// Returns whether the first `count` components of both versions are equal.
    boolean hasSamePrefix(int count, DottedVersion other) {
        return IntStream.range(0, count).allMatch(index -> part(index) == other.part(index));
    }

    /// Returns the major and minor version, such as `4.2`. Compiled packages are compatible within one minor
    /// version.
    String minor() {
        return part(0) + "." + part(1);
    }

    boolean isSame(DottedVersion other) {
        return compareTo(other) == 0;
    }

    boolean isAtLeast(DottedVersion other) {
        return compareTo(other) >= 0;
    }

    @Override
    public int compareTo(DottedVersion other) {
        for (int i = 0; i < Math.max(length(), other.length()); i++)
            if (part(i) != other.part(i)) return Long.compare(part(i), other.part(i));
        return 0;
    }

    @Override
    public String toString() {
        return text;
    }
}
