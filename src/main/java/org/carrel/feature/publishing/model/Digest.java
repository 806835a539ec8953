package org.carrel.feature.publishing.model;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// Names an archive by its content. Whoever knows it can find the files on a machine, so it is told to nodes alone.
/// @param value SHA-256, in hex
public record Digest(String value) {
    private static final Pattern SHAPE = Pattern.compile("[0-9a-f]{64}");

    public Digest {
        Require.matching(SHAPE, value, "a digest");
    }

    public static boolean isWellFormed(String text) {
        return SHAPE.matcher(text).matches();
    }

    @Override
    public String toString() {
        return value;
    }
}
