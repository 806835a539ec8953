package org.carrel.feature.files.service;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.carrel.feature.files.api.HomePath;

/// Interprets the names in a ZIP archive as Windows and macOS write them.
final class ZipNames {
    private static final Pattern ABSOLUTE = Pattern.compile("([A-Za-z]:)?/.");
    private static final Pattern FINDER_DATA = Pattern.compile("(^|/)(__MACOSX/|\\.DS_Store\\z)");

    private ZipNames() {}

    /// Windows PowerShell separates names with backslashes. macOS stores an accent separately from its letter, and
    /// such a name would not match the name that the user types in a script.
    /// @param unicodePath Info-ZIP's extra field (APPNOTE.TXT, section 4.6.9), which may be empty
    static String decode(byte[] name, ByteBuffer unicodePath, Locale language) {
        return Normalizer.normalize(text(name, unicodePath, language), Normalizer.Form.NFC)
                .replace('\\', '/');
    }

    private static String text(byte[] name, ByteBuffer unicodePath, Locale language) {
        CRC32 crc = new CRC32();
        crc.update(name);
        boolean hasUnicodePath = unicodePath.limit() > 5 && unicodePath.getInt(1) == (int) crc.getValue();
        try {
            // The flag for UTF-8 is ignored, because macOS does not set it.
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(hasUnicodePath ? unicodePath.position(5) : ByteBuffer.wrap(name))
                    .toString();
        } catch (CharacterCodingException _) {
            return new String(name, Charset.forName(codePage(language), StandardCharsets.ISO_8859_1));
        }
    }

    /// Windows Explorer uses the OEM code page of the computer's language, and does not record which one that is.
    private static String codePage(Locale language) {
        return switch (language.getLanguage()) {
            case "cs", "hr", "hu", "pl", "ro", "sk", "sl" -> "IBM852";
            case "be", "bg", "ru", "uk" -> "IBM866";
            case "et", "lt", "lv" -> "IBM775";
            case "el" -> "x-IBM737";
            case "he" -> "IBM862";
            case "tr" -> "IBM857";
            case "ja" -> "windows-31j";
            case "ko" -> "EUC-KR";
            case "zh" -> List.of("TW", "HK").contains(language.getCountry()) ? "Big5" : "GBK";
            default -> "IBM850";
        };
    }

    static boolean isFinderData(String name) {
        return FINDER_DATA.matcher(name).find();
    }

    /// Returns empty if the name is absolute, contains `..`, or is not a valid path.
    static Optional<HomePath> toPath(String name) {
        if (ABSOLUTE.matcher(name).lookingAt()) return Optional.empty();
        String path = Stream.of(name.split("/"))
                .filter(it -> !it.isEmpty() && !it.equals("."))
                .collect(Collectors.joining("/"));
        try {
            return Optional.of(HomePath.of(path.getBytes(StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
