package org.carrel.feature.courses.assignments;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipInputStream;
import org.carrel.base.BulkInputStream;
import org.carrel.base.Digests;
import org.carrel.base.archive.TarReader;
import org.jspecify.annotations.Nullable;

/// The content of a file that students are about to get.
/// @param hash the hash of the whole file
/// @param contents the hashes of the file and, for a ZIP, tar or gzip file, of the files in it
/// @param hasSummary whether the file is or contains the summary of a collection
record OutgoingFile(String path, long hash, Set<Long> contents, boolean hasSummary) {
    /// Reads the files of one folder, which share one limit on what is unpacked.
    static final class Scanner {
        private static final String ZIP_START = "PK\3\4";
        private static final String GZIP_START = "\37\213";
        private static final String TAR_MAGIC = "ustar";
        private static final int TAR_MAGIC_OFFSET = 257;
        private static final int HEADER_BYTES = 512;
        /// Every release starts `summary.csv` with these columns.
        private static final String SUMMARY_START = "user,name,outcome,files,bytes,collected,";
        private static final int START_BYTES = 64;
        /// This finds a collection's archive inside an archive of the folder `Teaching`.
        private static final int MAX_DEPTH = 2;
        private static final long MAX_UNPACKED_BYTES = 1L << 30;
        /// Each entry counts toward the limit, so that the number of hashes is limited too.
        private static final int BYTES_PER_ENTRY = 8192;

        private final Set<Long> contents = new HashSet<>();
        private boolean hasSummary;
        private long remainingBytes = MAX_UNPACKED_BYTES;
        private @Nullable IOException readFailure;

        OutgoingFile scan(String path, InputStream content) throws IOException {
            contents.clear();
            hasSummary = false;
            long hash = add(recordingFailure(content), 0, true);
            if (readFailure != null) throw readFailure;
            return new OutgoingFile(path, hash, Set.copyOf(contents), hasSummary);
        }

        /// @param mayBeGzip false directly inside a gzip file, which does not count toward the depth
        private long add(InputStream content, int depth, boolean mayBeGzip) throws IOException {
            MessageDigest digest = Digests.sha256();
            InputStream in = new BufferedInputStream(new DigestInputStream(content, digest));
            in.mark(HEADER_BYTES);
            String header = new String(in.readNBytes(HEADER_BYTES), StandardCharsets.ISO_8859_1);
            in.reset();
            String start = header.substring(0, Math.min(header.length(), START_BYTES));
            hasSummary |= start.contains(SUMMARY_START);
            if (depth < MAX_DEPTH)
                try {
                    if (start.startsWith(ZIP_START)) addZipEntries(in, depth + 1);
                    else if (header.startsWith(TAR_MAGIC, TAR_MAGIC_OFFSET)) addTarEntries(in, depth + 1);
                    else if (mayBeGzip && start.startsWith(GZIP_START)) addGzipContent(in, depth);
                } catch (IOException | IllegalArgumentException _) {
                    // An archive that is damaged or encrypted is still compared as a whole.
                }
            in.transferTo(OutputStream.nullOutputStream());
            long hash = ByteBuffer.wrap(digest.digest()).getLong();
            contents.add(hash);
            return hash;
        }

        private void addZipEntries(InputStream archive, int depth) throws IOException {
            // The names do not matter, and this character set accepts any bytes.
            try (var zip = new ZipInputStream(limited(archive), StandardCharsets.ISO_8859_1)) {
                while (remainingBytes > 0 && zip.getNextEntry() != null) {
                    remainingBytes -= BYTES_PER_ENTRY;
                    add(limited(zip), depth, true);
                }
            }
        }

        private void addTarEntries(InputStream archive, int depth) throws IOException {
            try (var tar = new TarReader(limited(archive))) {
                while (remainingBytes > 0 && tar.getNextEntry() != null) {
                    remainingBytes -= BYTES_PER_ENTRY;
                    // An entry is not compressed, so the limit on the archive covers it.
                    add(tar, depth, true);
                }
            }
        }

        private void addGzipContent(InputStream file, int depth) throws IOException {
            try (var gzip = new GZIPInputStream(limited(file))) {
                add(limited(gzip), depth, false);
            }
        }

        /// A file that cannot be read must not pass as a damaged archive.
        private InputStream recordingFailure(InputStream source) {
            return new BulkInputStream() {
                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    if (readFailure != null) throw readFailure;
                    try {
                        return source.read(into, offset, length);
                    } catch (IOException failed) {
                        readFailure = failed;
                        throw failed;
                    }
                }
            };
        }

        /// The result ends at the limit, and closing it leaves the source open.
        private InputStream limited(InputStream source) {
            return new BulkInputStream() {
                @Override
                public int read(byte[] into, int offset, int length) throws IOException {
                    int count = remainingBytes > 0 ? source.read(into, offset, length) : -1;
                    remainingBytes -= Math.max(count, 0);
                    return count;
                }
            };
        }
    }
}
