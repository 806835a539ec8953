package org.carrel.feature.courses.assignments;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import org.carrel.base.BulkInputStream;
import org.carrel.base.Digests;

/// The content of a file that students are about to get.
/// @param hash the hash of the whole file
/// @param contents the hashes of the file and, for a ZIP archive, of the files in it
/// @param hasSummary whether the file is or contains the summary of a collection
record OutgoingFile(String path, long hash, Set<Long> contents, boolean hasSummary) {
    /// Reads the files of one folder, which share one limit on what is unpacked.
    static final class Scanner {
        private static final String ZIP_START = "PK\3\4";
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

        OutgoingFile scan(String path, InputStream content) throws IOException {
            contents.clear();
            hasSummary = false;
            long hash = add(content, 0);
            return new OutgoingFile(path, hash, Set.copyOf(contents), hasSummary);
        }

        private long add(InputStream content, int depth) throws IOException {
            MessageDigest digest = Digests.sha256();
            InputStream in = new BufferedInputStream(new DigestInputStream(content, digest));
            in.mark(START_BYTES);
            String start = new String(in.readNBytes(START_BYTES), StandardCharsets.ISO_8859_1);
            in.reset();
            hasSummary |= start.contains(SUMMARY_START);
            if (start.startsWith(ZIP_START) && depth < MAX_DEPTH) addEntries(in, depth + 1);
            in.transferTo(OutputStream.nullOutputStream());
            long hash = ByteBuffer.wrap(digest.digest()).getLong();
            contents.add(hash);
            return hash;
        }

        private void addEntries(InputStream archive, int depth) throws IOException {
            // The names do not matter, and this character set accepts any bytes.
            try (var zip = new ZipInputStream(limited(archive), StandardCharsets.ISO_8859_1)) {
                while (remainingBytes > 0 && zip.getNextEntry() != null) {
                    remainingBytes -= BYTES_PER_ENTRY;
                    add(limited(zip), depth);
                }
            } catch (ZipException | EOFException | IllegalArgumentException _) {
                // An archive that is damaged or encrypted is still compared as a whole.
            }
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
