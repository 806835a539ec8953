package org.carrel.feature.files.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.apache.commons.compress.archivers.zip.ZipUtil;
import org.apache.commons.compress.compressors.deflate64.Deflate64CompressorInputStream;
import org.carrel.base.BulkInputStream;
import org.carrel.domain.text.Message;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;

/// Reads an untrusted ZIP archive with constant memory. The section numbers refer to PKWARE's APPNOTE.TXT 6.3.
final class ZipReader implements AutoCloseable {
    private static final int LOCAL_HEADER = 0x04034b50;
    private static final int CENTRAL_HEADER = 0x02014b50;
    private static final int END = 0x06054b50;
    private static final int ZIP64_END = 0x06064b50;
    private static final int ZIP64_LOCATOR = 0x07064b50;
    private static final int END_BYTES = 22;
    private static final int LOCATOR_BYTES = 20;
    private static final int MAX_COMMENT_BYTES = 0xffff;
    private static final int MAX_DIRECTORY_BYTES = 64 << 20;
    private static final int ZIP64_FIELD = 0x0001;
    private static final int UNICODE_PATH_FIELD = 0x7075;
    private static final int STORED = 0;
    private static final int DEFLATE = 8;
    /// Windows Explorer uses this method for large files.
    private static final int DEFLATE64 = 9;

    /// @param mode the Unix type and permissions, or 0
    record Entry(String name, int mode, Instant modified, long size, Data data) {
        boolean isFolder() {
            return name.endsWith("/") || (mode & 0170000) == 0040000;
        }

        boolean isLink() {
            return (mode & 0170000) == 0120000;
        }

        boolean isExecutable() {
            return (mode & 0100) != 0;
        }
    }

    record Data(long headerOffset, long compressedSize, int method, int crc) {}

    private final long archiveBytes;
    private final Locale language;
    private final SeekableFile.Cursor directory;
    private final SeekableFile.Cursor contents;
    private final Inflater inflater = new Inflater(true);

    ZipReader(SeekableFile file, Locale language) {
        this.archiveBytes = file.size();
        this.language = language;
        this.directory = file.cursor();
        this.contents = file.cursor();
    }

    long archiveBytes() {
        return archiveBytes;
    }

    /// Goes to the first entry.
    void rewind() throws IOException {
        parse(this::findDirectory);
    }

    /// The number of entries is ignored, because some programs let it overflow.
    Optional<Entry> next() throws IOException {
        return directory.hasRemaining() ? Optional.of(parse(this::readEntry)) : Optional.empty();
    }

    /// The stream is valid until the next call. It fails if the size or the checksum differs from the entry's.
    InputStream open(Entry entry) throws IOException {
        return new Verified(entry, parse(() -> decompress(entry.data())));
    }

    /// Sections 4.3.14 to 4.3.16.
    private SeekableFile.Cursor findDirectory() throws IOException {
        int length = (int) Math.min(archiveBytes, LOCATOR_BYTES + END_BYTES + MAX_COMMENT_BYTES);
        ByteBuffer tail = read(directory.range(archiveBytes - length, length), length);
        int end = length - END_BYTES;
        while (end >= 0 && tail.getInt(end) != END) end--;
        if (end < 0) throw damaged();
        long size = Integer.toUnsignedLong(tail.getInt(end + 12));
        long start = Integer.toUnsignedLong(tail.getInt(end + 16));
        if (end >= LOCATOR_BYTES && tail.getInt(end - LOCATOR_BYTES) == ZIP64_LOCATOR) {
            ByteBuffer zip64 = header(directory.range(tail.getLong(end - LOCATOR_BYTES + 8), 56), 56, ZIP64_END);
            size = zip64.getLong(40);
            start = zip64.getLong(48);
        }
        directory.range(start, size);
        if (size > MAX_DIRECTORY_BYTES) throw TreeSize.tooManyEntries();
        return directory;
    }

    /// Section 4.3.12.
    private Entry readEntry() throws IOException {
        ByteBuffer header = header(directory, 46, CENTRAL_HEADER);
        byte[] name = read(directory, header.getChar(28)).array();
        ByteBuffer extra = read(directory, header.getChar(30));
        directory.skipNBytes(header.getChar(32));
        int method = header.getChar(10);
        if ((header.getChar(8) & 1) != 0)
            throw new FileFailure(
                    Reason.WRONG_TYPE,
                    Message.of("files.zip-encrypted", "the archive has a password; unpack it on your computer"));
        if (method != STORED && method != DEFLATE && method != DEFLATE64)
            throw new FileFailure(
                    Reason.WRONG_TYPE,
                    Message.of(
                            "files.zip-method",
                            "the archive uses an unsupported compression method; unpack it on your computer"));
        ByteBuffer zip64 = field(extra, ZIP64_FIELD);
        long size = widen(header.getInt(24), zip64);
        long compressedSize = widen(header.getInt(20), zip64);
        Data data = new Data(widen(header.getInt(42), zip64), compressedSize, method, header.getInt(16));
        // Section 4.4.2: Unix and OS X. Other systems use the same bits for other attributes.
        boolean hasMode = header.get(5) == 3 || header.get(5) == 19;
        return new Entry(
                ZipNames.decode(name, field(extra, UNICODE_PATH_FIELD), language),
                hasMode ? header.getChar(40) : 0,
                Instant.ofEpochMilli(ZipUtil.dosToJavaTime(Integer.toUnsignedLong(header.getInt(12)))),
                size,
                data);
    }

    /// Returns an extra field (section 4.5), which is empty if it is absent.
    private static ByteBuffer field(ByteBuffer extra, int id) {
        for (int at = 0; at + 4 <= extra.limit(); at += 4 + extra.getChar(at + 2))
            if (extra.getChar(at) == id)
                return extra.slice(at + 4, extra.getChar(at + 2)).order(ByteOrder.LITTLE_ENDIAN);
        return ByteBuffer.allocate(0);
    }

    private static long widen(int value, ByteBuffer zip64) throws FileFailure {
        long wide = value == -1 && zip64.hasRemaining() ? zip64.getLong() : Integer.toUnsignedLong(value);
        if (wide < 0) throw damaged();
        return wide;
    }

    /// Section 4.3.7.
    private InputStream decompress(Data data) throws IOException {
        ByteBuffer header = header(contents.range(data.headerOffset(), 30), 30, LOCAL_HEADER);
        contents.range(data.headerOffset() + 30 + header.getChar(26) + header.getChar(28), data.compressedSize());
        if (data.method() == STORED || data.compressedSize() == 0) return contents;
        if (data.method() == DEFLATE64) return new Deflate64CompressorInputStream(contents);
        inflater.reset();
        return new InflaterInputStream(contents, inflater, 16 << 10);
    }

    private static ByteBuffer header(InputStream from, int length, int signature) throws IOException {
        ByteBuffer header = read(from, length);
        if (header.getInt(0) != signature) throw damaged();
        return header;
    }

    private static ByteBuffer read(InputStream from, int length) throws IOException {
        byte[] bytes = from.readNBytes(length);
        if (bytes.length < length) throw damaged();
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private interface Step<T> {
        T run() throws IOException;
    }

    /// Buffers and decompressors report invalid data with many types of exceptions.
    private static <T> T parse(Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (FileFailure | InterruptedIOException known) {
            throw known;
        } catch (IOException | RuntimeException _) {
            throw damaged();
        }
    }

    static FileFailure damaged() {
        return new FileFailure(
                Reason.WRONG_TYPE,
                Message.of("files.zip-damaged", "the file is damaged or is not a ZIP archive; upload it again"));
    }

    @Override
    public void close() {
        inflater.end();
    }

    private static final class Verified extends BulkInputStream {
        private final Entry entry;
        private final InputStream source;
        private final CRC32 crc = new CRC32();
        private long total;

        Verified(Entry entry, InputStream source) {
            this.entry = entry;
            this.source = source;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = parse(() -> source.read(into, offset, length));
            if (count >= 0) {
                crc.update(into, offset, count);
                total += count;
            } else if (total < entry.size()
                    || (int) crc.getValue() != entry.data().crc()) throw damaged();
            if (total > entry.size()) throw damaged();
            return count;
        }
    }
}
