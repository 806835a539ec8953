package org.carrel.base.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.base.BulkInputStream;
import org.jspecify.annotations.Nullable;

/// Reads a tar archive that may be damaged or hostile. Unlike the library's reader, it buffers a limited amount of
/// headers, rejects sparse files, which can declare any size, and reports all invalid headers with `IOException`.
public final class TarReader extends TarArchiveInputStream {
    /// Limits the headers of one entry, and also the sum of all global headers, which stay in memory.
    private static final int MAX_HEADER_BYTES = 64 << 10;

    private final LimitedInputStream source;
    private boolean isReadingHeaders;
    private long globalHeaderBytes;

    public TarReader(InputStream from) {
        this(new LimitedInputStream(from));
    }

    private TarReader(LimitedInputStream source) {
        super(source, UTF_8.name());
        this.source = source;
    }

    @Override
    public @Nullable TarArchiveEntry getNextEntry() throws IOException {
        if (isReadingHeaders) return nextHeader();
        if (getCurrentEntry() != null) transferTo(OutputStream.nullOutputStream());
        isReadingHeaders = true;
        source.remaining = MAX_HEADER_BYTES;
        try {
            TarArchiveEntry entry = super.getNextEntry();
            if (entry != null && entry.isSparse())
                throw ArchiveRefusal.invalidEntry(entry.getName(), "is not a regular file or a directory");
            return entry;
        } catch (RuntimeException invalid) {
            throw new IOException("the archive contains an invalid tar header", invalid);
        } finally {
            isReadingHeaders = false;
            source.remaining = Long.MAX_VALUE;
        }
    }

    /// The library calls `getNextEntry` recursively after each extended header.
    private @Nullable TarArchiveEntry nextHeader() throws IOException {
        if (getCurrentEntry().isGlobalPaxHeader())
            globalHeaderBytes += getCurrentEntry().getSize();
        if (globalHeaderBytes > MAX_HEADER_BYTES) throw headerTooLong();
        return super.getNextEntry();
    }

    private static IOException headerTooLong() {
        return new IOException("the archive contains a tar header that is too long");
    }

    /// A stream that fails once `remaining` bytes have been read.
    private static final class LimitedInputStream extends BulkInputStream {
        private final InputStream from;
        private long remaining;

        LimitedInputStream(InputStream from) {
            this.from = from;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (remaining <= 0) throw headerTooLong();
            int read = from.read(into, offset, length);
            remaining -= Math.max(read, 0);
            return read;
        }

        @Override
        public void close() throws IOException {
            from.close();
        }
    }
}
