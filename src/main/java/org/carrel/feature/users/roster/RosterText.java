package org.carrel.feature.users.roster;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.regex.Pattern;
import org.carrel.domain.user.UserProfile;
import org.carrel.feature.users.roster.Roster.UnreadableException;

/// The decoded text of a class list. Spreadsheets indicate the encoding either with a byte order mark or not at all.
/// @param guessedEncoding the assumed encoding if it could not be determined from the bytes, otherwise `""`
record RosterText(String text, String guessedEncoding) {
    private static final Charset WESTERN = Charset.forName("windows-1252");
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    /// Matches text that was wrongly decoded as Windows-1252. The signs are a symbol within a word, a capital after
    /// a lower-case letter, or four accented letters in a row. Western European languages have no such sequences.
    /// They indicate a Greek, Polish, Cyrillic, old Mac or DOS encoding.
    private static final Pattern GARBLED = Pattern.compile(
            "\\p{L}[^\\p{ASCII}\\p{L}\\u00A0\\u00AD\\u00B7\\u2013\\u2014\\u2019]\\p{L}|\\p{Ll}[\\u0160\\u0152\\u017D\\u0178]|\\p{L}[\\u0160\\u0152\\u017D\\u0178]\\p{Ll}"
                    + "|[\\u00A3\\u00A5\\u00A6\\u00AF\\u00B3\\u00B9\\u00BC\\u00BE]\\p{L}|[\\p{L}&&[^\\p{ASCII}]]{4}|\\uFFFD");

    private static final Pattern BLANKS = Pattern.compile("[\\p{Z}\\p{Cc}\"]+");
    /// Matches zero-width spaces and direction marks, which occur in text that was copied from a web page.
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}&&[^\\u200C\\u200D]]");
    private static final int MAX_QUOTED_LENGTH = 80;

    static RosterText of(byte[] file) throws UnreadableException {
        if (startsWith(file, 'P', 'K', 3, 4) || startsWith(file, 0xD0, 0xCF, 0x11, 0xE0))
            throw new UnreadableException("Spreadsheet files cannot be imported directly. Save the"
                    + " spreadsheet as CSV and import the CSV file.");
        if (startsWith(file, 0xFF, 0xFE)) return decodeStrictly(file, StandardCharsets.UTF_16LE);
        if (startsWith(file, 0xFE, 0xFF)) return decodeStrictly(file, StandardCharsets.UTF_16BE);
        if (file.length > 1 && file[0] != 0 && file[1] == 0) return decodeStrictly(file, StandardCharsets.UTF_16LE);
        if (file.length > 1 && file[0] == 0 && file[1] != 0) return decodeStrictly(file, StandardCharsets.UTF_16BE);
        try {
            return decodeStrictly(file, StandardCharsets.UTF_8);
        } catch (UnreadableException notUnicode) {
            String western = new String(file, WESTERN);
            if (GARBLED.matcher(western).find()) throw notUnicode;
            return new RosterText(western, "Windows-1252");
        }
    }

    /// Returns the cell as a single line, without stray quotes or invisible characters.
    static String cleaned(String cell) {
        String visible = INVISIBLE.matcher(cell).replaceAll("");
        String line = BLANKS.matcher(visible).replaceAll(" ").strip();
        // Long cells are not normalized, because a long run of accents would take quadratic time.
        return UserProfile.fits(line) ? Normalizer.normalize(line, Normalizer.Form.NFC) : line;
    }

    /// Converts `Müller, Ada` to `Ada Müller`.
    static String firstNameFirst(String name) {
        String[] parts = name.split(",", -1);
        return parts.length == 2 ? (parts[1].strip() + " " + parts[0].strip()).strip() : name;
    }

    static String shortened(String text) {
        if (text.codePointCount(0, text.length()) <= MAX_QUOTED_LENGTH) return text;
        return text.substring(0, text.offsetByCodePoints(0, MAX_QUOTED_LENGTH)) + "…";
    }

    /// Shortens and quotes the text for use in a message.
    static String quoted(String text) {
        return "\"" + shortened(text) + "\"";
    }

    private static RosterText decodeStrictly(byte[] file, Charset charset) throws UnreadableException {
        try {
            String text = charset.newDecoder().decode(ByteBuffer.wrap(file)).toString();
            if (text.indexOf(0) >= 0)
                throw new UnreadableException("This is not a text file. Save the class list as CSV.");
            return new RosterText(!text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text, "");
        } catch (CharacterCodingException other) {
            throw new UnreadableException("Could not detect the file's character encoding. Save the file"
                    + " as \"CSV UTF-8\" so that names are imported correctly.");
        }
    }

    private static boolean startsWith(byte[] file, int... wanted) {
        if (file.length < wanted.length) return false;
        for (int i = 0; i < wanted.length; i++) if ((file[i] & 0xFF) != wanted[i]) return false;
        return true;
    }
}
