package org.carrel.base.yaml;

import java.util.Collection;
import java.util.Optional;

/// Finds the closest match for a misspelled name, for "did you mean" hints.
public final class Suggestion {
    private Suggestion() {}

    /// Returns the message suffix `; did you mean "…"?`, or an empty string if no candidate is close.
    public static String hint(String written, Collection<String> candidates) {
        return closest(written, candidates)
                .map(match -> "; did you mean \"" + match + "\"?")
                .orElse("");
    }

    /// Returns the closest candidate, if its edit distance is at most 1 or at most a third of the candidate's
    /// length.
    public static Optional<String> closest(String written, Collection<String> candidates) {
        if (written.length() > 64) return Optional.empty();
        String best = "";
        int minDistance = Integer.MAX_VALUE;
        for (String candidate : candidates) {
            int distance = distance(written.toLowerCase(java.util.Locale.ROOT), candidate);
            if (distance < minDistance) {
                minDistance = distance;
                best = candidate;
            }
        }
        return minDistance <= Math.max(1, best.length() / 3) ? Optional.of(best) : Optional.empty();
    }

    /// Returns the edit distance, counting insertions, deletions, substitutions and transpositions of adjacent
    /// characters. Source: optimal string alignment in Boytsov 2011, "Indexing methods for approximate dictionary
    /// searching".
    static int distance(String a, String b) {
        int[][] d = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) d[i][0] = i;
        for (int j = 0; j <= b.length(); j++) d[0][j] = j;
        for (int i = 1; i <= a.length(); i++)
            for (int j = 1; j <= b.length(); j++) {
                int change = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
                d[i][j] = Math.min(Math.min(d[i - 1][j] + 1, d[i][j - 1] + 1), d[i - 1][j - 1] + change);
                boolean exchanged =
                        i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
                if (exchanged) d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
            }
        return d[a.length()][b.length()];
    }
}
