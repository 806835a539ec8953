package org.carrel.feature.files.api;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.carrel.domain.Require;

/// A relative path whose names are separated by `/`. The empty path is the folder itself.
///
/// Names on disk are bytes. A byte that is not valid UTF-8 is written as U+FFFD and two hexadecimal digits, so every
/// name has exactly one text that survives JSON and URLs. The three bytes of a real U+FFFD are written in the same way.
public record HomePath(String value) {
    public static final int MAX_BYTES = 4095;
    public static final HomePath ROOT = new HomePath("");
    private static final int MAX_NAME_BYTES = 255;
    private static final String ESCAPE = "\uFFFD";

    public HomePath {
        Require.require(encode(value).length <= MAX_BYTES, "the path is too long");
        if (!value.isEmpty())
            for (String name : value.split("/", -1)) {
                byte[] bytes = encode(name);
                Require.require(bytes.length <= MAX_NAME_BYTES, "the file name is too long");
                Require.require(
                        !List.of("", ".", "..").contains(name)
                                && name.indexOf(0) < 0
                                && decode(bytes).equals(name),
                        "the path contains an invalid file name");
            }
    }

    public static HomePath of(byte[] bytes) {
        return new HomePath(decode(bytes));
    }

    public byte[] bytes() {
        return encode(value);
    }

    public boolean isRoot() {
        return value.isEmpty();
    }

    /// Returns the last name of the path.
    public String name() {
        return value.substring(value.lastIndexOf('/') + 1);
    }

    public HomePath parent() {
        return new HomePath(value.substring(0, Math.max(0, value.lastIndexOf('/'))));
    }

    /// @throws IllegalArgumentException if the result is invalid or too long
    public HomePath resolve(String relative) {
        return new HomePath(isRoot() ? relative : value + "/" + relative);
    }

    /// Returns whether the other path is this path or below it.
    public boolean contains(HomePath other) {
        return isRoot() || equals(other) || other.value.startsWith(value + "/");
    }

    private static byte[] encode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        String[] parts = text.split(ESCAPE, -1);
        bytes.writeBytes(parts[0].getBytes(StandardCharsets.UTF_8));
        for (int i = 1; i < parts.length; i++) {
            Require.require(parts[i].matches("(?s)[0-9a-f]{2}.*"), "the path contains an invalid file name");
            bytes.write(HexFormat.fromHexDigits(parts[i], 0, 2));
            bytes.writeBytes(parts[i].substring(2).getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    private static String decode(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer remaining = ByteBuffer.wrap(bytes);
        CharBuffer valid = CharBuffer.allocate(bytes.length);
        StringBuilder text = new StringBuilder();
        while (remaining.hasRemaining()) {
            CoderResult result = decoder.decode(remaining, valid.clear(), true);
            text.append(valid.flip().toString().replace(ESCAPE, ESCAPE + "ef" + ESCAPE + "bf" + ESCAPE + "bd"));
            if (result.isError()) text.append(ESCAPE).append(HexFormat.of().toHexDigits(remaining.get()));
        }
        return text.toString();
    }
}
