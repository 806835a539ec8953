package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.carrel.gateway.http1.BadMessageException.bad;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.carrel.base.http.Header;

/// The header fields of one HTTP message, stored as offsets into a byte array. One event loop reuses the same instance
/// for every message.
public final class HeaderFields {
    /// The value of almost every `Connection` field.
    private static final List<String> KEEP_ALIVE = List.of("keep-alive");

    private final int[] nameStarts;
    private final int[] nameEnds;
    private final int[] valueStarts;
    private final int[] valueEnds;
    private final KnownField[] knownFields;
    private final int[] hashes;
    private final boolean[] underscored;
    private byte[] bytes = new byte[0];
    private int count;
    /// A bit mask of the `KnownField` values that are present. It speeds up lookups, which are usually for absent
    /// fields.
    private long present;

    /// @param maxFields the maximum number of fields; a message with more is rejected with status 431
    public HeaderFields(int maxFields) {
        nameStarts = new int[maxFields];
        nameEnds = new int[maxFields];
        valueStarts = new int[maxFields];
        valueEnds = new int[maxFields];
        knownFields = new KnownField[maxFields];
        hashes = new int[maxFields];
        underscored = new boolean[maxFields];
    }

    /// @param from the index of the first field line
    /// @param to the index after the final empty line
    void parse(byte[] head, int from, int to) throws BadMessageException {
        bytes = head;
        count = 0;
        present = 0;
        int at = from;
        while (head[at] != '\r') at = parseLine(head, at, to);
        if (at + 2 != to || head[at + 1] != '\n')
            throw bad("the headers contain a carriage return without a line feed");
    }

    private int parseLine(byte[] head, int start, int to) throws BadMessageException {
        if (count == nameStarts.length) throw new BadMessageException(431, "too many header fields");
        int at = start;
        int hash = 0;
        boolean underscore = false;
        byte folded;
        while ((folded = HttpChars.NAME[head[at] & 0xff]) != 0) {
            hash = hash * 31 + folded;
            underscore |= head[at] == '_';
            at++;
        }
        if (at == start || head[at] != ':') throw bad("malformed header name");
        nameStarts[count] = start;
        nameEnds[count] = at++;
        while (head[at] == ' ' || head[at] == '\t') at++;
        valueStarts[count] = at;
        at = HttpChars.valueEnd(head, at);
        int end = at;
        if (head[at] != '\r' || at + 1 >= to || head[at + 1] != '\n')
            throw bad("a header contains a control character");
        while (end > valueStarts[count] && (head[end - 1] == ' ' || head[end - 1] == '\t')) end--;
        valueEnds[count] = end;
        hashes[count] = hash;
        underscored[count] = underscore;
        KnownField knownField = KnownField.of(head, start, nameEnds[count], hash);
        // Never trust a name such as `X_Forwarded_For`, because proxies overwrite only the spelling with hyphens.
        knownFields[count] = underscore && knownField.isIdentity() ? KnownField.IDENTITY : knownField;
        present |= knownFields[count].bit;
        count++;
        return at + 2;
    }

    public int count() {
        return count;
    }

    public KnownField knownField(int i) {
        return knownFields[i];
    }

    byte[] bytes() {
        return bytes;
    }

    public int nameEnd(int i) {
        return nameEnds[i];
    }

    public int lineStart(int i) {
        return nameStarts[i];
    }

    /// Returns the index after the field's CR LF.
    int lineEnd(int i) {
        int at = valueEnds[i];
        while (bytes[at] != '\n') at++;
        return at + 1;
    }

    public int valueStart(int i) {
        return valueStarts[i];
    }

    public int valueEnd(int i) {
        return valueEnds[i];
    }

    boolean isNamed(int i, int hash, byte[] normalised) {
        return hashes[i] == hash && KnownField.isNamed(bytes, nameStarts[i], nameEnds[i], normalised);
    }

    String name(int i) {
        return new String(bytes, nameStarts[i], nameEnds[i] - nameStarts[i], ISO_8859_1);
    }

    String value(int i) {
        return new String(bytes, valueStarts[i], valueEnds[i] - valueStarts[i], ISO_8859_1);
    }

    /// @param names the names, in lower case
    boolean isNamedAnyOf(int i, List<String> names) {
        for (int n = 0; n < names.size(); n++)
            if (HttpChars.matchesIgnoreCase(bytes, nameStarts[i], nameEnds[i], names.get(n))) return true;
        return false;
    }

    boolean hasName(int i, String lowerCaseName) {
        return HttpChars.matchesIgnoreCase(bytes, nameStarts[i], nameEnds[i], lowerCaseName);
    }

    public boolean has(String lowerCaseName) {
        for (int i = 0; i < count; i++) if (hasName(i, lowerCaseName)) return true;
        return false;
    }

    /// Returns the values of all fields with this name, in lower case and separated by commas.
    public String joinedValues(String lowerCaseName) {
        if (!has(lowerCaseName)) return "";
        StringJoiner values = new StringJoiner(",");
        for (int i = 0; i < count; i++) if (hasName(i, lowerCaseName)) values.add(value(i));
        return values.toString().toLowerCase(java.util.Locale.ROOT);
    }

    /// Returns whether a field has this case-insensitive name and exactly this value.
    boolean contains(String name, String value) {
        for (int i = 0; i < count; i++)
            if (HttpChars.matches(bytes, valueStarts[i], valueEnds[i], value) && name(i).equalsIgnoreCase(name))
                return true;
        return false;
    }

    boolean valueStartsWith(int i, String lowerCase) {
        int end = valueStarts[i] + lowerCase.length();
        return end <= valueEnds[i] && HttpChars.matchesIgnoreCase(bytes, valueStarts[i], end, lowerCase);
    }

    boolean valueIs(int i, String lowerCase) {
        return HttpChars.matchesIgnoreCase(bytes, valueStarts[i], valueEnds[i], lowerCase);
    }

    /// Returns the index of the first occurrence of `knownField`, or -1 if the message has none.
    int first(KnownField knownField) {
        if ((present & knownField.bit) == 0) return -1;
        for (int i = 0; i < count; i++) if (knownFields[i] == knownField) return i;
        return -1;
    }

    /// Returns the field's value if the field occurs exactly once.
    public Optional<String> singleValue(KnownField knownField) {
        int first = first(knownField);
        return first >= 0 && occurrences(knownField) == 1 ? Optional.of(value(first)) : Optional.empty();
    }

    public int occurrences(KnownField knownField) {
        if ((present & knownField.bit) == 0) return 0;
        int occurrences = 0;
        for (int i = 0; i < count; i++) if (knownFields[i] == knownField) occurrences++;
        return occurrences;
    }

    public List<Header> all() {
        List<Header> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) all.add(new Header(name(i), value(i)));
        return all;
    }

    /// Returns the comma-separated tokens from all occurrences of `knownField`, in lower case.
    /// @throws BadMessageException if there are more than 32 tokens
    List<String> tokens(KnownField knownField) throws BadMessageException {
        int first = first(knownField);
        if (first < 0) return List.of();
        if (valueIs(first, "keep-alive") && occurrences(knownField) == 1) return KEEP_ALIVE;
        List<String> tokens = new ArrayList<>(2);
        for (int i = 0; i < count; i++) {
            if (knownFields[i] != knownField) continue;
            for (String token : value(i).split(",", -1)) {
                if (token.isBlank()) continue;
                if (tokens.size() == 32) throw bad("a header contains too many comma-separated values");
                tokens.add(token.strip().toLowerCase(java.util.Locale.ROOT));
            }
        }
        return tokens;
    }

    /// Returns a request's content length, or -1 if it has none. Only a single field of at most 18 digits is
    /// accepted.
    long contentLength() throws BadMessageException {
        int at = first(KnownField.CONTENT_LENGTH);
        if (at < 0) return -1;
        if (occurrences(KnownField.CONTENT_LENGTH) > 1) throw bad("more than one Content-Length header");
        return length(valueStarts[at], valueEnds[at]);
    }

    /// Returns a response's content length, or -1 if it has none. Repeated values are accepted if they are all
    /// equal. Source: RFC 9110 8.6.
    long responseContentLength() throws BadMessageException {
        long agreed = -1;
        for (int i = 0; i < count; i++) {
            if (knownFields[i] != KnownField.CONTENT_LENGTH) continue;
            int from = valueStarts[i];
            while (from <= valueEnds[i]) {
                int to = from;
                while (to < valueEnds[i] && bytes[to] != ',') to++;
                long declared = length(from, to);
                if (agreed >= 0 && declared != agreed)
                    throw bad("conflicting Content-Length headers: " + agreed + " and " + declared);
                agreed = declared;
                from = to + 1;
                while (from < valueEnds[i] && bytes[from] == ' ') from++;
            }
        }
        return agreed;
    }

    private long length(int from, int to) throws BadMessageException {
        if (from == to || to - from > 18) throw bad("malformed Content-Length header");
        long length = 0;
        for (int i = from; i < to; i++) {
            if (bytes[i] < '0' || bytes[i] > '9') throw bad("malformed Content-Length header");
            length = length * 10 + bytes[i] - '0';
        }
        return length;
    }

    /// Returns whether a request is chunked. The only accepted transfer encoding is a single `chunked` without
    /// trailing white space.
    boolean isChunked() throws BadMessageException {
        int at = first(KnownField.TRANSFER_ENCODING);
        if (at < 0) return false;
        if (occurrences(KnownField.TRANSFER_ENCODING) > 1
                || !valueIs(at, "chunked")
                || bytes[valueEnds[at]] != '\r'
                || valueStarts[at] - nameEnds[at] > 2)
            throw bad("unsupported Transfer-Encoding (only `chunked` is supported)");
        return true;
    }

    /// Returns whether a response is chunked. A repeated `chunked` is accepted, and `identity` is ignored.
    boolean isChunkedResponse() throws BadMessageException {
        int at = first(KnownField.TRANSFER_ENCODING);
        if (at < 0) return false;
        boolean chunked = false;
        for (String coding : tokens(KnownField.TRANSFER_ENCODING)) {
            if (coding.equals("chunked")) chunked = true;
            else if (!coding.equals("identity"))
                throw bad("unsupported Transfer-Encoding (only `chunked` is supported)");
        }
        return chunked;
    }

    /// Rejects a known header whose name has underscores instead of hyphens, such as `Content_Length`. An app's
    /// server might treat such a header as the real one.
    ///
    /// Headers that identify the client are exempt, because the gateway later removes them in either spelling.
    void rejectUnderscoreAliases() throws BadMessageException {
        for (int i = 0; i < count; i++)
            if (underscored[i] && knownFields[i] != KnownField.OTHER && !knownFields[i].isIdentity())
                throw bad("a header name uses underscores instead of hyphens"
                        + " and could be mistaken for a standard header");
    }
}
