package org.carrel.gateway.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.carrel.gateway.http1.BadMessageException.bad;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Header;

/// The field lines of one head, as positions in an array. Reused from head to head by one event loop.
public final class Fields {
    /// what nearly every `Connection` says
    private static final List<String> KEEP_ALIVE = List.of("keep-alive");

    private final int[] nameStarts;
    private final int[] nameEnds;
    private final int[] valueStarts;
    private final int[] valueEnds;
    private final KnownField[] meanings;
    private final int[] hashes;
    private final boolean[] underscored;
    private byte[] bytes = new byte[0];
    private int count;
    /// a bit for each `KnownField`: most that are asked for aren't there
    private long present;

    /// @param most fields, more are refused with 431
    public Fields(int most) {
        nameStarts = new int[most];
        nameEnds = new int[most];
        valueStarts = new int[most];
        valueEnds = new int[most];
        meanings = new KnownField[most];
        hashes = new int[most];
        underscored = new boolean[most];
    }

    /// @param from start of the first field line
    /// @param to   behind the empty line
    void parse(byte[] head, int from, int to) throws BadMessageException {
        bytes = head;
        count = 0;
        present = 0;
        int at = from;
        while (head[at] != '\r') at = line(head, at, to);
        if (at + 2 != to || head[at + 1] != '\n')
            throw bad("the headers contain a carriage return without a line feed");
    }

    private int line(byte[] head, int start, int to) throws BadMessageException {
        if (count == nameStarts.length) throw new BadMessageException(431, "too many header fields");
        int at = start;
        int hash = 0;
        boolean underscore = false;
        byte folded;
        while ((folded = Chars.NAME[head[at] & 0xff]) != 0) {
            hash = hash * 31 + folded;
            underscore |= head[at] == '_';
            at++;
        }
        if (at == start || head[at] != ':') throw bad("malformed header name");
        nameStarts[count] = start;
        nameEnds[count] = at++;
        while (head[at] == ' ' || head[at] == '\t') at++;
        valueStarts[count] = at;
        at = Chars.valueEnd(head, at);
        int end = at;
        if (head[at] != '\r' || at + 1 >= to || head[at + 1] != '\n')
            throw bad("a header contains a control character");
        while (end > valueStarts[count] && (head[end - 1] == ' ' || head[end - 1] == '\t')) end--;
        valueEnds[count] = end;
        hashes[count] = hash;
        underscored[count] = underscore;
        KnownField knownField = KnownField.of(head, start, nameEnds[count], hash);
        // a client's `X_Forwarded_For` passes proxies that would have written the true one
        meanings[count] = underscore && knownField.isIdentity() ? KnownField.IDENTITY : knownField;
        present |= meanings[count].bit;
        count++;
        return at + 2;
    }

    public int count() {
        return count;
    }

    public KnownField meaning(int i) {
        return meanings[i];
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

    /// behind its CR LF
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

    /// @param names lower case
    boolean isNamedAnyOf(int i, List<String> names) {
        for (int n = 0; n < names.size(); n++)
            if (Chars.same(bytes, nameStarts[i], nameEnds[i], names.get(n))) return true;
        return false;
    }

    /// @param name in any case
    boolean says(String name, String value) {
        for (int i = 0; i < count; i++)
            if (Chars.exactly(bytes, valueStarts[i], valueEnds[i], value) && name(i).equalsIgnoreCase(name))
                return true;
        return false;
    }

    boolean valueBeginsWith(int i, String lowerCase) {
        int end = valueStarts[i] + lowerCase.length();
        return end <= valueEnds[i] && Chars.same(bytes, valueStarts[i], end, lowerCase);
    }

    boolean valueIs(int i, String lowerCase) {
        return Chars.same(bytes, valueStarts[i], valueEnds[i], lowerCase);
    }

    /// @return its position, -1 when there is none
    int first(KnownField knownField) {
        if ((present & knownField.bit) == 0) return -1;
        for (int i = 0; i < count; i++) if (meanings[i] == knownField) return i;
        return -1;
    }

    /// @return the value when the field is there exactly once
    public Optional<String> only(KnownField knownField) {
        int first = first(knownField);
        return first >= 0 && times(knownField) == 1 ? Optional.of(value(first)) : Optional.empty();
    }

    public int times(KnownField knownField) {
        if ((present & knownField.bit) == 0) return 0;
        int times = 0;
        for (int i = 0; i < count; i++) if (meanings[i] == knownField) times++;
        return times;
    }

    public List<Header> all() {
        List<Header> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) all.add(new Header(name(i), value(i)));
        return all;
    }

    /// A list of tokens over all fields of this kind, lower case, at most 32.
    List<String> tokens(KnownField knownField) throws BadMessageException {
        int first = first(knownField);
        if (first < 0) return List.of();
        if (valueIs(first, "keep-alive") && times(knownField) == 1) return KEEP_ALIVE;
        List<String> tokens = new ArrayList<>(2);
        for (int i = 0; i < count; i++) {
            if (meanings[i] != knownField) continue;
            for (String token : value(i).split(",", -1)) {
                if (token.isBlank()) continue;
                if (tokens.size() == 32) throw bad("a header contains too many comma-separated values");
                tokens.add(token.strip().toLowerCase(java.util.Locale.ROOT));
            }
        }
        return tokens;
    }

    /// Digits only, at most 18; none or one field.
    /// @return -1 when there is none
    long contentLength() throws BadMessageException {
        int at = first(KnownField.CONTENT_LENGTH);
        if (at < 0) return -1;
        if (times(KnownField.CONTENT_LENGTH) > 1) throw bad("more than one Content-Length header");
        return length(valueStarts[at], valueEnds[at]);
    }

    /// Of an answer: however often it is told, as long as all agree. Source: RFC 9110 8.6
    /// @return -1 when there is none
    long agreedLength() throws BadMessageException {
        long agreed = -1;
        for (int i = 0; i < count; i++) {
            if (meanings[i] != KnownField.CONTENT_LENGTH) continue;
            int from = valueStarts[i];
            while (from <= valueEnds[i]) {
                int to = from;
                while (to < valueEnds[i] && bytes[to] != ',') to++;
                long told = length(from, to);
                if (agreed >= 0 && told != agreed)
                    throw bad("conflicting Content-Length headers: " + agreed + " and " + told);
                agreed = told;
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

    /// Nothing but `chunked`, once, with no blank behind it.
    boolean isChunked() throws BadMessageException {
        int at = first(KnownField.TRANSFER_ENCODING);
        if (at < 0) return false;
        if (times(KnownField.TRANSFER_ENCODING) > 1
                || !valueIs(at, "chunked")
                || bytes[valueEnds[at]] != '\r'
                || valueStarts[at] - nameEnds[at] > 2)
            throw bad("unsupported Transfer-Encoding (only `chunked` is supported)");
        return true;
    }

    /// Of an answer: `chunked`, however often it is said, and `identity`, which says nothing.
    boolean isChunkedAnswer() throws BadMessageException {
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

    /// Underscored names that would pass for a field that counts are refused: servers behind us may read them so. Those
    /// that say who asks are dropped later, as without an underscore.
    void refuseDisguises() throws BadMessageException {
        for (int i = 0; i < count; i++)
            if (underscored[i] && meanings[i] != KnownField.OTHER && !meanings[i].isIdentity())
                throw bad("a header name uses underscores instead of hyphens"
                        + " and could be mistaken for a standard header");
    }
}
