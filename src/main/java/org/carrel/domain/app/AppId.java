package org.carrel.domain.app;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The identifier of an app in the catalog and in URLs.
/// @param value 1 to 40 characters from `a-z 0-9 _ -`, starting with a letter or digit
public record AppId(String value) implements Comparable<AppId> {
    private static final Pattern PATTERN = Pattern.compile("[a-z0-9][a-z0-9_-]{0,39}");

    public AppId {
        Require.matching(PATTERN, value, "an app name");
    }

    public static boolean isWellFormed(String text) {
        return PATTERN.matcher(text).matches();
    }

    @Override
    public int compareTo(AppId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    /// Converts an arbitrary name to an app ID. For example, `Sales.Report` becomes `sales-report`, and `Übung 1`
    /// becomes `uebung-1`.
    /// @return the ID, or empty if the name has no usable characters
    public static Optional<AppId> nearest(String name) {
        String german = Normalizer.normalize(name, Normalizer.Form.NFC)
                .toLowerCase(Locale.ROOT)
                .replace("ä", "ae")
                .replace("ö", "oe")
                .replace("ü", "ue")
                .replace("ß", "ss");
        String id = Normalizer.normalize(german, Normalizer.Form.NFD)
                .replaceAll("\\p{M}+", "")
                .replaceAll("[^a-z0-9_-]+", "-")
                .replaceFirst("^[_-]+", "");
        return id.isEmpty() ? Optional.empty() : Optional.of(new AppId(id.substring(0, Math.min(id.length(), 40))));
    }

    /// Returns this ID if it is not in `others`. Otherwise appends the lowest free number, as in `report-2`.
    public AppId uniqueAmong(Set<AppId> others) {
        AppId id = this;
        for (int next = 2; others.contains(id); next++) {
            String end = "-" + next;
            id = new AppId(value.substring(0, Math.min(value.length(), 40 - end.length())) + end);
        }
        return id;
    }
}
