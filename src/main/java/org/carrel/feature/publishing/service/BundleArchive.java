package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.WriteFault;

/// A `tar.gz` that a stranger has made. It may hold plain files and directories below itself and nothing else: at most
/// `ENTRIES_MOST`, and so many bytes as the caller says. Each bound is kept before what would pass it is read.
final class BundleArchive {
    static final int ENTRIES_MOST = 100_000;
    static final String MANIFEST = "manifest.json";

    /// it has the DESCRIPTION of every package
    private static final int MANIFEST_MOST = 8 << 20;
    private static final int NAME_MOST = 1024;
    private static final int DEPTH_MOST = 64;
    /// The library holds what stands before a file in memory, however long the archive says it is.
    private static final int HEADER_MOST = 64 << 10;
    private static final int SHOWN_MOST = 120;

    private final long mostBytes;
    private final Visit visit;
    private List<String> before = List.of();
    private int entries;
    private long bytes;

    private interface Visit {
        /// @param path relative, without `.` and `..`
        void entry(String path, TarArchiveEntry entry, InputStream content) throws IOException, PublishRefusal;
    }

    /// @param bytes    of all files
    /// @param manifest empty where there is none at the top
    record Content(long bytes, Optional<byte[]> manifest) {}

    private BundleArchive(long mostBytes, Visit visit) {
        this.mostBytes = mostBytes;
        this.visit = visit;
    }

    /// Reads all of it, and writes nothing.
    static Content check(Path archive, long mostBytes) throws PublishRefusal {
        List<byte[]> manifests = new ArrayList<>();
        BundleArchive reading = new BundleArchive(mostBytes, (path, entry, content) -> {
            if (!path.equals(MANIFEST) || entry.isDirectory()) return;
            if (entry.getSize() > MANIFEST_MOST)
                throw new PublishRefusal(413, MANIFEST + " is larger than the limit of 8 MiB");
            manifests.clear();
            manifests.add(content.readAllBytes());
        });
        try {
            reading.read(archive);
        } catch (IOException | IllegalArgumentException damaged) {
            throw new PublishRefusal(400, "the uploaded bundle is not a complete tar.gz archive; publish again");
        }
        return new Content(reading.bytes, manifests.stream().findFirst());
    }

    /// Readable by whoever gets to the directory, and on the disk when this returns.
    /// @param into empty, and nobody else's to write in
    static void unpack(Path archive, Path into, long mostBytes) throws IOException, PublishRefusal {
        new BundleArchive(mostBytes, (path, entry, content) -> {
                    Path target = into.resolve(path);
                    Files.createDirectories(entry.isDirectory() ? target : target.resolveSibling(""));
                    if (entry.isDirectory()) return;
                    Files.copy(content, target, StandardCopyOption.REPLACE_EXISTING);
                    WriteFault.permit(target, (entry.getMode() & 0100) != 0 ? "rwxr-xr-x" : "rw-r--r--");
                    // Python and knitr tell by it whether what they have cached is still good
                    Files.setLastModifiedTime(target, entry.getLastModifiedTime());
                })
                .read(archive);
        try (Stream<Path> all = Files.walk(into)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                if (Files.isDirectory(path)) PrivateDirectory.readable(path);
                AtomicFile.sync(path);
            }
        }
    }

    private void read(Path archive) throws IOException, PublishRefusal {
        try (InputStream file = Files.newInputStream(archive);
                Rationed plain = new Rationed(new GZIPInputStream(file, 64 << 10));
                TarArchiveInputStream tar = new TarArchiveInputStream(plain, "UTF-8")) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                String path = admit(entry);
                plain.left = entry.getSize() + HEADER_MOST;
                visit.entry(path, entry, tar);
                tar.transferTo(OutputStream.nullOutputStream());
                plain.left = HEADER_MOST;
            }
        }
    }

    private String admit(TarArchiveEntry entry) throws PublishRefusal {
        String name = entry.getName();
        if (entry.isSymbolicLink() || entry.isLink())
            throw refusal(name, "is a link; replace the link with the file itself");
        if (!entry.isDirectory() && !isPlain(entry)) throw refusal(name, "is not a regular file or a directory");
        List<String> parts = Stream.of(name.split("/"))
                .filter(part -> !part.isEmpty() && !part.equals("."))
                .toList();
        if (name.startsWith("/") || parts.contains("..") || parts.isEmpty() && !entry.isDirectory())
            throw refusal(name, "is outside the app's directory; move the file into that directory");
        if (name.length() > NAME_MOST || parts.size() > DEPTH_MOST || name.indexOf('\0') >= 0)
            throw refusal(name, "has a path that is too long or invalid");
        count(parts);
        if (entry.getSize() > mostBytes - bytes) throw tooLarge(mostBytes);
        bytes += entry.getSize();
        return String.join("/", parts);
    }

    private static boolean isPlain(TarArchiveEntry entry) {
        byte type = entry.getLinkFlag();
        return (type == TarConstants.LF_NORMAL || type == TarConstants.LF_OLDNORM) && !entry.isSparse();
    }

    /// Directories that only a path names count too.
    private void count(List<String> parts) throws PublishRefusal {
        int shared = 0;
        while (shared < Math.min(parts.size(), before.size())
                && parts.get(shared).equals(before.get(shared))) shared++;
        entries += Math.max(1, parts.size() - shared);
        before = parts;
        if (entries > ENTRIES_MOST)
            throw new PublishRefusal(
                    413, "the archive contains more than 100,000 files; remove the files that the app does not need");
    }

    static PublishRefusal tooLarge(long mostBytes) {
        return new PublishRefusal(
                413,
                "the app's files are larger than " + (mostBytes >> 20)
                        + " MiB; remove the files that the app does not need, or"
                        + " ask an administrator to raise publishing.size");
    }

    private static PublishRefusal refusal(String name, String why) {
        String shown = name.substring(0, Math.min(name.length(), SHOWN_MOST)).replaceAll("\\p{Cntrl}", "?");
        return new PublishRefusal(400, "\"" + shown + "\" in the archive " + why);
    }

    /// Gives no more than what is `left`.
    private static final class Rationed extends InputStream {
        private final InputStream from;
        private long left = HEADER_MOST;

        Rationed(InputStream from) {
            this.from = from;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (left <= 0) throw new IOException("the archive contains a tar header that is too long");
            int read = from.read(into, offset, length);
            left -= Math.max(read, 0);
            return read;
        }

        @Override
        public void close() throws IOException {
            from.close();
        }
    }
}
