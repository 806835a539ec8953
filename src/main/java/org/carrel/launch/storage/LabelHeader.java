package org.carrel.launch.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.carrel.domain.home.HomeLabel;

/// Stores a home directory's label at the start of the home's tar archive, so that every move and backup includes the
/// label.
///
/// The label is a comment in a pax global header. Other programs ignore such comments (POSIX.1-2017, pax, "pax Extended
/// Header"), and `git archive` stores a commit ID in the same way.
///
/// This class writes the header itself, because tar runs with the user's rights, and users must not control labels.
public final class LabelHeader {
    public static final int BLOCK = 512;

    private static final String NAME = "carrel-home-label";
    private static final String KEY = " comment=";
    private static final int SIZE_OFFSET = 124;
    private static final int CHECKSUM_OFFSET = 148;
    private static final int TYPE_OFFSET = 156;

    private LabelHeader() {}

    public static void write(HomeLabel label, OutputStream to) throws IOException {
        if (label.equals(HomeLabel.NONE)) return;
        byte[] record = paxRecord(label.withoutTransfer().text());
        to.write(header(record.length));
        to.write(Arrays.copyOf(record, padded(record.length)));
    }

    /// If the archive starts with a label header, consumes the header and returns the label. Otherwise returns
    /// `HomeLabel.NONE`.
    /// @param from must be able to push back `BLOCK` bytes
    public static HomeLabel read(PushbackInputStream from) throws IOException {
        byte[] header = from.readNBytes(BLOCK);
        String text = new String(header, StandardCharsets.ISO_8859_1);
        if (header.length < BLOCK || !text.startsWith(NAME + "\0") || header[TYPE_OFFSET] != 'g') {
            from.unread(header);
            return HomeLabel.NONE;
        }
        try {
            int size = Integer.parseUnsignedInt(text, SIZE_OFFSET, SIZE_OFFSET + 11, 8);
            if (size < 0 || size > HomeLabel.MAX_CHARACTERS)
                throw new IllegalArgumentException("the label is too long");
            String record = new String(from.readNBytes(padded(size)), 0, size, StandardCharsets.UTF_8);
            return HomeLabel.parse(record.substring(record.indexOf(KEY) + KEY.length()));
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            throw new IOException("the label in the archive of the home directory is damaged", damaged);
        }
    }

    /// Encodes a pax record. A record starts with its own length, including the digits of the length.
    private static byte[] paxRecord(String value) {
        String rest = KEY + value + "\n";
        int length = rest.length();
        while ((length + rest).length() != length) length++;
        return (length + rest).getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] header(int size) {
        byte[] header = new byte[BLOCK];
        put(header, 0, NAME);
        put(header, 100, "0000600\0" + "0000000\0".repeat(2)); // mode, uid and gid
        put(header, SIZE_OFFSET, "%011o\0%011o\0".formatted(size, 0)); // size and time
        put(header, CHECKSUM_OFFSET, " ".repeat(8));
        put(header, TYPE_OFFSET, "g");
        put(header, 257, "ustar\0" + "00");
        int checksum = 0;
        for (byte each : header) checksum += each;
        put(header, CHECKSUM_OFFSET, "%06o\0".formatted(checksum));
        return header;
    }

    private static void put(byte[] header, int offset, String text) {
        System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, header, offset, text.length());
    }

    private static int padded(int size) {
        return Math.ceilDiv(size, BLOCK) * BLOCK;
    }
}
