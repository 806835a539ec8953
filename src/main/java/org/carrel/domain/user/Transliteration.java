package org.carrel.domain.user;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// Converts a name from an identity provider to a valid user name, for example `Jörg Müller` to `joerg-mueller`.
/// Different names can give the same result, and the caller must resolve such collisions.
public final class Transliteration {
    private static final int MAX_LENGTH = 64;
    private static final int ID_SUFFIX_LENGTH = 12;
    /// The ASCII spellings of letters for which removing the accent is impossible or unconventional, such as `ß`
    /// and `ä`.
    private static final Map<Character, String> REPLACEMENTS = Map.ofEntries(
            Map.entry('ä', "ae"),
            Map.entry('ö', "oe"),
            Map.entry('ü', "ue"),
            Map.entry('ß', "ss"),
            Map.entry('æ', "ae"),
            Map.entry('œ', "oe"),
            Map.entry('ø', "oe"),
            Map.entry('å', "aa"),
            Map.entry('þ', "th"),
            Map.entry('ð', "d"),
            Map.entry('đ', "d"),
            Map.entry('ł', "l"),
            Map.entry('ı', "i"));

    private Transliteration() {}

    /// Derives a Carrel user name from the name at an identity provider. If `name` has no convertible characters,
    /// the result is `user-` plus the end of the subject's ID.
    /// @return empty if the result is a reserved name
    public static Optional<UserId> userId(String name, Subject subject) {
        String latin = toAscii(name);
        if (latin.isEmpty()) {
            String id = toAscii(subject.id()).replaceAll("[^a-z0-9]", "");
            latin = "user-" + id.substring(Math.max(0, id.length() - ID_SUFFIX_LENGTH));
        }
        return UserId.fromExternalName(latin);
    }

    /// Converts the name to the characters `a-z 0-9 _ . @ -`. Returns `""` if no part of the name can be converted.
    public static String toAscii(String name) {
        StringBuilder letters = new StringBuilder();
        String lower = Normalizer.normalize(name, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
        for (char letter : lower.toCharArray())
            letters.append(REPLACEMENTS.getOrDefault(letter, String.valueOf(letter)));
        String plain = Normalizer.normalize(letters, Normalizer.Form.NFD)
                .replaceAll("\\p{M}", "")
                .replaceAll("[^a-z0-9_.@-]+", "-")
                .replaceAll("^[.@-]+|-+$", "");
        return plain.substring(0, Math.min(plain.length(), MAX_LENGTH - 1)); // Leave room for a `_` prefix.
    }
}
