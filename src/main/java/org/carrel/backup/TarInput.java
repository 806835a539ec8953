package org.carrel.backup;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Reads what `TarOutput` writes: `next` names an entry, and what is read then is its content.
final class TarInput extends InputStream {
    private static final int RECORDS_MOST = 64 << 10;

    private final InputStream from;
    private long left;
    private long padding;

    TarInput(InputStream from) {
        this.from = from;
    }

    /// Passes over what wasn't read of the last one.
    /// @return empty at the end of the archive
    Optional<TarEntry> next() throws IOException {
        from.skipNBytes(left + padding);
        byte[] block = block();
        Map<String, String> more = new HashMap<>();
        if (block[156] == 'x') {
            long length = octal(block, 124, 12);
            if (length > RECORDS_MOST) throw broken();
            begin(length);
            more.putAll(records(new String(readNBytes((int) length), StandardCharsets.UTF_8)));
            from.skipNBytes(padding);
            block = block();
        }
        begin(0);
        if (block[0] == 0) return Optional.empty();
        TarEntry.Type type = type((char) block[156]);
        String size = more.get("size");
        try {
            long length = size == null ? octal(block, 124, 12) : Long.parseLong(size);
            if (length < 0) throw broken();
            begin(length);
            return Optional.of(new TarEntry(
                    more.getOrDefault("path", text(block, 0, TarOutput.NAME)),
                    type,
                    (int) octal(block, 100, 8),
                    (int) octal(block, 108, 8),
                    (int) octal(block, 116, 8),
                    Instant.ofEpochSecond(octal(block, 136, 12)),
                    length,
                    more.getOrDefault("linkpath", text(block, 157, TarOutput.NAME))));
        } catch (NumberFormatException senseless) {
            throw broken();
        }
    }

    private void begin(long length) {
        left = length;
        padding = -length & TarOutput.BLOCK - 1;
    }

    private byte[] block() throws IOException {
        byte[] block = from.readNBytes(TarOutput.BLOCK);
        if (block.length < TarOutput.BLOCK) throw new EOFException("the archive is truncated");
        if (block[0] == 0) return block;
        int sum = 0;
        for (int i = 0; i < block.length; i++) sum += i >= 148 && i < 156 ? ' ' : block[i] & 0xff;
        if (sum != octal(block, 148, 7)) throw broken();
        return block;
    }

    private static TarEntry.Type type(char letter) throws IOException {
        for (TarEntry.Type type : TarEntry.Type.values()) if (type.letter == letter) return type;
        throw broken();
    }

    private static Map<String, String> records(String text) throws IOException {
        Map<String, String> records = new HashMap<>();
        for (String line : text.split("\n")) {
            int blank = line.indexOf(' ');
            int equals = line.indexOf('=');
            if (blank < 0 || equals < blank) throw broken();
            records.put(line.substring(blank + 1, equals), line.substring(equals + 1));
        }
        return records;
    }

    private static String text(byte[] block, int at, int most) {
        int length = 0;
        while (length < most && block[at + length] != 0) length++;
        return new String(block, at, length, StandardCharsets.UTF_8);
    }

    private static long octal(byte[] block, int at, int width) throws IOException {
        try {
            return Long.parseLong(text(block, at, width).strip(), 8);
        } catch (NumberFormatException senseless) {
            throw broken();
        }
    }

    private static IOException broken() {
        return new IOException("the archive is damaged");
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) return 0;
        if (left == 0) return -1;
        int read = from.read(into, offset, (int) Math.min(left, length));
        if (read < 0) throw new EOFException("the archive is truncated");
        left -= read;
        return read;
    }
}
