package org.carrel.base.file;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/// Reads text files that users create with editors or spreadsheets. A file must be UTF-8, with or without a byte order
/// mark. All line endings are converted to LF.
public final class TextFile {
    private static final char BYTE_ORDER_MARK = '\uFEFF';
    /// The character that the decoder substitutes for invalid bytes.
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';
    private static final int MAX_LINE_BYTES = 64 << 10;

    private TextFile() {}

    /// Signals that a file is not a valid UTF-8 text file of an acceptable size.
    public static final class InvalidTextException extends IOException {
        private final int line;
        private final String problem;

        InvalidTextException(Path file, int line, String problem) {
            super(file + (line == 0 ? "" : ":" + line) + ": " + problem);
            this.line = line;
            this.problem = problem;
        }

        /// Returns the line number, starting at 1, or 0 if the error concerns the whole file.
        public int line() {
            return line;
        }

        /// Returns the part of the message that follows the file name, which describes the error and what to
        /// do.
        public String problem() {
            return problem;
        }
    }

    /// @param maxBytes the maximum file size in bytes
    /// @throws InvalidTextException if the file is too large or is not UTF-8
    public static String read(Path file, int maxBytes) throws IOException {
        byte[] bytes = bytes(file, maxBytes);
        String text = decode(bytes);
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0) requireValidUtf8(file, bytes);
        return text;
    }

    /// Reads a file and replaces invalid UTF-8 with U+FFFD. Use this method for formats in which only comments can
    /// contain non-ASCII text.
    public static String readLeniently(Path file, int maxBytes) throws IOException {
        return decode(bytes(file, maxBytes));
    }

    /// Reads one line of piped input, such as a password, without consuming any later bytes. Returns empty at the
    /// end of the input.
    public static Optional<String> line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int next = in.read();
        if (next < 0) return Optional.empty();
        for (; next >= 0 && next != '\n'; next = in.read()) {
            if (line.size() == MAX_LINE_BYTES)
                throw new IOException("a line of standard input is longer than " + formatSize(MAX_LINE_BYTES));
            line.write(next);
        }
        return Optional.of(decode(line.toByteArray()).lines().findFirst().orElse(""));
    }

    /// Decodes a file of another program, such as pip, that also accepts UTF-16 with a byte order mark. Windows
    /// PowerShell writes such files.
    public static String decodeUtf8OrUtf16(byte[] bytes) {
        boolean isWide = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
        return new String(bytes, isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).replaceFirst("^\uFEFF", "");
    }

    /// Reads a file without checking its encoding.
    public static byte[] readBytes(Path file, int maxBytes) throws IOException {
        if (Files.isDirectory(file)) throw new InvalidTextException(file, 0, "is a directory; specify a file");
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes)
                throw new InvalidTextException(file, 0, "is larger than " + formatSize(maxBytes));
            return bytes;
        }
    }

    private static byte[] bytes(Path file, int maxBytes) throws IOException {
        byte[] bytes = readBytes(file, maxBytes);
        if (isUtf16(bytes))
            throw new InvalidTextException(file, 0, "is encoded as UTF-16 (\"Unicode\"); save the file as UTF-8");
        return bytes;
    }

    /// Detects UTF-16 by its byte order mark, or by the zero byte that every ASCII character has in that encoding.
    private static boolean isUtf16(byte[] bytes) {
        if (bytes.length < 2) return false;
        int first = bytes[0] & 0xff;
        int second = bytes[1] & 0xff;
        return first == 0xff && second == 0xfe || first == 0xfe && second == 0xff || (first == 0) != (second == 0);
    }

    private static String decode(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (!text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK) text = text.substring(1);
        return text.indexOf('\r') < 0 ? text : text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /// Rejects invalid UTF-8. A correctly encoded U+FFFD in the file is allowed.
    private static void requireValidUtf8(Path file, byte[] bytes) throws InvalidTextException {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (!decoder.decode(in, CharBuffer.allocate(bytes.length), true).isError()) return;
        long before = decode(Arrays.copyOf(bytes, in.position()))
                .chars()
                .filter(each -> each == '\n')
                .count();
        throw new InvalidTextException(file, (int) before + 1, "is not valid UTF-8; save the file as UTF-8");
    }

    private static String formatSize(int bytes) {
        if (bytes % (1 << 20) == 0) return (bytes >> 20) + " MiB";
        return bytes % 1024 == 0 ? bytes / 1024 + " KiB" : bytes + " bytes";
    }
}
