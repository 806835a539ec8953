package org.carrel.feature.publishing.connect;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.BulkInputStream;

/// Streams one part of a `multipart/form-data` body (RFC 7578) through a 64 KiB buffer. The rest of the body is read
/// before this stream ends, so that errors later in the body are also detected.
final class MultipartFieldStream extends BulkInputStream {
    /// The number of bytes allowed in a form in addition to the requested part.
    static final int MAX_OVERHEAD_BYTES = 64 * 1024;

    private static final int BUFFER_SIZE = 64 * 1024;
    private static final int MAX_HEADER_BYTES = 4 * 1024;
    private static final Pattern TYPE = Pattern.compile(
            "(?i)multipart/form-data *;.*\\bboundary=(?:\"([ !#-~]{1,70})\"|([!#-:<-~]{1,70})) *(;.*)?");

    private final InputStream form;
    private final String name;
    private final byte[] delimiter;
    /// The read buffer, which initially contains CRLF. A delimiter normally includes the preceding line break, but
    /// the first delimiter of a body has none (RFC 2046, section 5.1.1). The added CRLF lets the same search find
    /// every delimiter.
    private final byte[] buffer = Arrays.copyOf(new byte[] {'\r', '\n'}, BUFFER_SIZE);
    private int position;
    private int limit = 2;
    private boolean found;

    MultipartFieldStream(InputStream form, String boundary, String name) {
        this.form = form;
        this.name = name;
        this.delimiter = ("\r\n--" + boundary).getBytes(StandardCharsets.US_ASCII);
    }

    /// Returns the boundary from a Content-Type header, or empty if the type is not `multipart/form-data`.
    static Optional<String> boundary(String contentType) {
        Matcher type = TYPE.matcher(contentType);
        return type.matches() ? Optional.of(type.group(type.group(1) == null ? 2 : 1)) : Optional.empty();
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) return 0;
        if (!found) skipToPart();
        int count = beforeDelimiter(length);
        if (count == 0) {
            form.transferTo(OutputStream.nullOutputStream());
            return -1;
        }
        System.arraycopy(buffer, position, into, offset, count);
        position += count;
        return count;
    }

    private void skipToPart() throws IOException {
        Pattern named = Pattern.compile("(?im)^content-disposition:.*; *name=(\"?)" + Pattern.quote(name) + "\\1(;|$)");
        while (!found) {
            for (int other = beforeDelimiter(BUFFER_SIZE); other > 0; other = beforeDelimiter(BUFFER_SIZE))
                position += other;
            position += delimiter.length;
            found = named.matcher(readHeaders()).find();
        }
    }

    /// Reads the headers between a delimiter and the content of its part.
    private String readHeaders() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", Math.max(0, head.length() - 4)) < 0) {
            if ("--".contentEquals(head))
                throw new InvalidBodyException("the multipart form has no part named " + name);
            if (head.length() == MAX_HEADER_BYTES)
                throw new InvalidBodyException("the headers of a part in the multipart form are too long");
            fill(1);
            head.append((char) (buffer[position++] & 0xff));
        }
        return head.toString();
    }

    /// Returns the number of buffered bytes that are known to be content, or 0 if a delimiter is next.
    private int beforeDelimiter(int max) throws IOException {
        fill(delimiter.length);
        int count = 0;
        while (count < max && position + count + delimiter.length <= limit && !isDelimiter(position + count)) count++;
        return count;
    }

    private boolean isDelimiter(int offset) {
        return buffer[offset] == '\r'
                && Arrays.equals(buffer, offset, offset + delimiter.length, delimiter, 0, delimiter.length);
    }

    private void fill(int minBytes) throws IOException {
        if (limit - position >= minBytes) return;
        System.arraycopy(buffer, position, buffer, 0, limit - position);
        limit -= position;
        position = 0;
        while (limit < minBytes) {
            int read = form.read(buffer, limit, BUFFER_SIZE - limit);
            if (read < 0) throw new InvalidBodyException("the multipart form is truncated; try the upload again");
            limit += read;
        }
    }
}
