package org.carrel.domain.app;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The key of an app in the catalogue; part of addresses.
/// @param value 1 to 40 of `a-z 0-9 _ -`, first a letter or digit
public record AppId(String value) implements Comparable<AppId> {
    private static final Pattern SHAPE = Pattern.compile("[a-z0-9][a-z0-9_-]{0,39}");

    public AppId {
        Require.matching(SHAPE, value, "an app name");
    }

    public static boolean isWellFormed(String text) {
        return SHAPE.matcher(text).matches();
    }

    @Override
    public int compareTo(AppId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    /// What an app of another system is called here: `Sales.Report` is `sales-report`, `Übung 1` is `uebung-1`.
    /// @return empty where nothing of the name is left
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

    /// This one, or with the first number behind it that none of the others has.
    public AppId unlike(Set<AppId> others) {
        AppId id = this;
        for (int next = 2; others.contains(id); next++) {
            String end = "-" + next;
            id = new AppId(value.substring(0, Math.min(value.length(), 40 - end.length())) + end);
        }
        return id;
    }
}
