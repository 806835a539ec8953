package org.carrel.gateway.files;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A part of a file. Source: RFC 9110 14.1.2.
/// @param end the position after the last byte
public record ByteRange(long start, long end) {
    private static final Pattern SINGLE = Pattern.compile("bytes=(?:(\\d{1,18})-(\\d{1,18})?|-(\\d{1,18}))");

    /// @return empty if the header is invalid or has several ranges, and a range of length 0 if the file has none
    ///     of the requested bytes
    static Optional<ByteRange> parse(String header, long fileBytes) {
        Matcher range = SINGLE.matcher(header);
        if (!range.matches()) return Optional.empty();
        if (range.group(3) != null)
            return Optional.of(new ByteRange(Math.max(0, fileBytes - Long.parseLong(range.group(3))), fileBytes));
        long start = Long.parseLong(range.group(1));
        long end = range.group(2) == null ? Long.MAX_VALUE : Long.parseLong(range.group(2)) + 1;
        if (end <= start) return Optional.empty();
        return Optional.of(new ByteRange(Math.min(start, fileBytes), Math.min(end, fileBytes)));
    }

    public long length() {
        return end - start;
    }
}
