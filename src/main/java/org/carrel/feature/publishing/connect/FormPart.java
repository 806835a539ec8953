package org.carrel.feature.publishing.connect;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One part of a `multipart/form-data` body (RFC 7578), as it comes; 64 KiB are held. It ends when the whole body has
/// been read, so that what is wrong with the rest is noticed too.
final class FormPart extends InputStream {
    /// bytes of a form beside the part that is wanted
    static final int BESIDE_MOST = 64 * 1024;

    private static final int HELD = 64 * 1024;
    private static final int HEAD_MOST = 4 * 1024;
    private static final Pattern TYPE = Pattern.compile(
            "(?i)multipart/form-data *;.*\\bboundary=(?:\"([ !#-~]{1,70})\"|([!#-:<-~]{1,70})) *(;.*)?");

    private final InputStream form;
    private final String name;
    private final byte[] delimiter;
    /// the first delimiter has no line before it (RFC 2046, 5.1.1)
    private final byte[] held = Arrays.copyOf(new byte[] {'\r', '\n'}, HELD);
    private int from;
    private int to = 2;
    private boolean found;

    FormPart(InputStream form, String boundary, String name) {
        this.form = form;
        this.name = name;
        this.delimiter = ("\r\n--" + boundary).getBytes(StandardCharsets.US_ASCII);
    }

    /// @return empty where the type is another one
    static Optional<String> boundary(String contentType) {
        Matcher type = TYPE.matcher(contentType);
        return type.matches() ? Optional.of(type.group(type.group(1) == null ? 2 : 1)) : Optional.empty();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int at, int length) throws IOException {
        if (length == 0) return 0;
        if (!found) find();
        int count = beforeDelimiter(length);
        if (count == 0) {
            form.transferTo(OutputStream.nullOutputStream());
            return -1;
        }
        System.arraycopy(held, from, into, at, count);
        from += count;
        return count;
    }

    private void find() throws IOException {
        Pattern named = Pattern.compile("(?im)^content-disposition:.*; *name=(\"?)" + Pattern.quote(name) + "\\1(;|$)");
        while (!found) {
            for (int other = beforeDelimiter(HELD); other > 0; other = beforeDelimiter(HELD)) from += other;
            from += delimiter.length;
            found = named.matcher(head()).find();
        }
    }

    /// What stands between a delimiter and its part.
    private String head() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) < 0) {
            if ("--".contentEquals(head)) throw new UnsoundBody("the multipart form has no part named " + name);
            if (head.length() == HEAD_MOST)
                throw new UnsoundBody("the headers of a part in the multipart form are too long");
            hold(1);
            head.append((char) (held[from++] & 0xff));
        }
        return head.toString();
    }

    /// @return how many of the held bytes are sure to be content; 0 at a delimiter
    private int beforeDelimiter(int most) throws IOException {
        hold(delimiter.length);
        int count = 0;
        while (count < most && from + count + delimiter.length <= to && !isDelimiter(from + count)) count++;
        return count;
    }

    private boolean isDelimiter(int at) {
        return held[at] == '\r' && Arrays.equals(held, at, at + delimiter.length, delimiter, 0, delimiter.length);
    }

    private void hold(int least) throws IOException {
        if (to - from >= least) return;
        System.arraycopy(held, from, held, 0, to - from);
        to -= from;
        from = 0;
        while (to < least) {
            int read = form.read(held, to, HELD - to);
            if (read < 0) throw new UnsoundBody("the multipart form is truncated; try the upload again");
            to += read;
        }
    }
}
