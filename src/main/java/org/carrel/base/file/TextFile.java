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

/// A file that people write, as their editors and spreadsheets save it: text in UTF-8, with or without the mark that
/// Windows puts before it. Its lines end in `\n` here, whatever they end in there.
public final class TextFile {
    private static final char MARK = '\uFEFF';
    /// stands for bytes that are no letter
    private static final char LOST = '\uFFFD';
    private static final int LINE_MOST = 64 << 10;

    private TextFile() {}

    /// The file isn't such a text.
    public static final class UnfitException extends IOException {
        private final int line;
        private final String what;

        UnfitException(Path file, int line, String what) {
            super(file + (line == 0 ? "" : ":" + line) + ": " + what);
            this.line = line;
            this.what = what;
        }

        /// from 1; 0: the file as a whole
        public int line() {
            return line;
        }

        /// what stands behind the file's name, with the next step
        public String what() {
            return what;
        }
    }

    /// @param most bytes
    /// @throws UnfitException when it is larger, or in another encoding
    public static String read(Path file, int most) throws IOException {
        byte[] bytes = bytes(file, most);
        String text = text(bytes);
        if (text.indexOf(LOST) >= 0) requireLetters(file, bytes);
        return text;
    }

    /// The same where words are plain and only a comment can hold letters of another encoding: those become U+FFFD.
    public static String readPlain(Path file, int most) throws IOException {
        return text(bytes(file, most));
    }

    /// The next line of what is piped in, such as a password from a file; nothing behind it is taken. Empty at the end.
    public static Optional<String> line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int next = in.read();
        if (next < 0) return Optional.empty();
        for (; next >= 0 && next != '\n'; next = in.read()) {
            if (line.size() == LINE_MOST)
                throw new IOException("a line of standard input is longer than " + size(LINE_MOST));
            line.write(next);
        }
        return Optional.of(text(line.toByteArray()).lines().findFirst().orElse(""));
    }

    private static byte[] bytes(Path file, int most) throws IOException {
        if (Files.isDirectory(file)) throw new UnfitException(file, 0, "is a directory; specify a file");
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(most + 1);
            if (bytes.length > most) throw new UnfitException(file, 0, "is larger than " + size(most));
            if (isWide(bytes))
                throw new UnfitException(file, 0, "is encoded as UTF-16 (\"Unicode\"); save the file as UTF-8");
            return bytes;
        }
    }

    /// By its mark, or by the zeros that every second byte of plain words is there.
    private static boolean isWide(byte[] bytes) {
        if (bytes.length < 2) return false;
        int first = bytes[0] & 0xff;
        int second = bytes[1] & 0xff;
        return first == 0xff && second == 0xfe || first == 0xfe && second == 0xff || (first == 0) != (second == 0);
    }

    private static String text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (!text.isEmpty() && text.charAt(0) == MARK) text = text.substring(1);
        return text.indexOf('\r') < 0 ? text : text.replace("\r\n", "\n").replace('\r', '\n');
    }

    /// U+FFFD may stand in the file itself; bytes that are no letter may not.
    private static void requireLetters(Path file, byte[] bytes) throws UnfitException {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (!decoder.decode(in, CharBuffer.allocate(bytes.length), true).isError()) return;
        long before = text(Arrays.copyOf(bytes, in.position()))
                .chars()
                .filter(each -> each == '\n')
                .count();
        throw new UnfitException(file, (int) before + 1, "is not valid UTF-8; save the file as UTF-8");
    }

    private static String size(int bytes) {
        if (bytes % (1 << 20) == 0) return (bytes >> 20) + " MiB";
        return bytes % 1024 == 0 ? bytes / 1024 + " KiB" : bytes + " bytes";
    }
}
