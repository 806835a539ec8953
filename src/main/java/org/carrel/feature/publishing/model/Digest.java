package org.carrel.feature.publishing.model;

import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// Identifies an archive by its content. A digest is enough to find the files on a machine, so it is disclosed only to
/// nodes.
/// @param value the SHA-256 hash in hex
public record Digest(String value) {
    private static final Pattern PATTERN = Pattern.compile("[0-9a-f]{64}");

    public Digest {
        Require.matching(PATTERN, value, "a digest");
    }

    public static boolean isWellFormed(String text) {
        return PATTERN.matcher(text).matches();
    }

    @Override
    public String toString() {
        return value;
    }
}
