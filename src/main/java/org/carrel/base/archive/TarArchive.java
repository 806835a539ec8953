package org.carrel.base.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.file.WriteFault;

/// Reads an untrusted `tar.gz` archive, and enforces these rules:
/// * Every entry is a regular file or a directory.
/// * No path leads outside the archive.
/// * There are at most `MAX_ENTRIES` entries.
/// * The total size stays within the caller's limit.
///
/// The limits are checked before an entry's data is read.
public final class TarArchive {
    public static final int MAX_ENTRIES = 100_000;

    private static final int MAX_NAME_LENGTH = 1024;
    private static final int MAX_DEPTH = 64;

    private final long maxBytes;
    private final Visitor visitor;
    private List<String> previousPath = List.of();
    private int entries;
    private long bytes;

    /// Receives each valid entry.
    public interface Visitor {
        /// @param path the entry's relative path, without `.` or `..` segments
        void entry(String path, TarArchiveEntry entry, InputStream content) throws IOException;
    }

    private TarArchive(long maxBytes, Visitor visitor) {
        this.maxBytes = maxBytes;
        this.visitor = visitor;
    }

    /// Validates the whole archive without extracting it.
    ///
    /// @return the total size of all files
    public static long read(Path archive, long maxBytes, Visitor visitor) throws IOException {
        TarArchive reading = new TarArchive(maxBytes, visitor);
        reading.read(archive);
        return reading.bytes;
    }

    /// Extracts the archive and syncs it to disk. The files are readable by every user who can reach the directory.
    /// @param into an empty directory that no other user can write
    public static void unpack(Path archive, Path into, long maxBytes) throws IOException {
        new TarArchive(maxBytes, (path, entry, content) -> {
                    Path target = into.resolve(path);
                    Files.createDirectories(entry.isDirectory() ? target : target.resolveSibling(""));
                    if (entry.isDirectory()) return;
                    Files.copy(content, target, StandardCopyOption.REPLACE_EXISTING);
                    WriteFault.ensurePermissions(target, (entry.getMode() & 0100) != 0 ? "rwxr-xr-x" : "rw-r--r--");
                    // Python and knitr use the modification time to decide whether their caches are valid.
                    Files.setLastModifiedTime(target, entry.getLastModifiedTime());
                })
                .read(archive);
        try (Stream<Path> all = Files.walk(into)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                if (Files.isDirectory(path)) PrivateDirectory.makeReadable(path);
                AtomicFile.sync(path);
            }
        }
    }

    private void read(Path archive) throws IOException {
        try (InputStream file = Files.newInputStream(archive);
                TarReader tar = new TarReader(new GZIPInputStream(file, 64 << 10))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry())
                visitor.entry(validate(entry), entry, tar);
        }
    }

    private String validate(TarArchiveEntry entry) throws ArchiveRefusal {
        String name = entry.getName();
        if (entry.isSymbolicLink() || entry.isLink())
            throw ArchiveRefusal.invalidEntry(name, "is a link; replace the link with the file itself");
        if (!entry.isDirectory() && !isRegularFile(entry))
            throw ArchiveRefusal.invalidEntry(name, "is not a regular file or a directory");
        List<String> parts = Stream.of(name.split("/"))
                .filter(part -> !part.isEmpty() && !part.equals("."))
                .toList();
        // Python's tarfile can name the top-level directory "/", as it does for pins.
        if (parts.isEmpty() ? !entry.isDirectory() : name.startsWith("/") || parts.contains(".."))
            throw ArchiveRefusal.invalidEntry(
                    name, "is outside the app's directory; move the file into that directory");
        if (name.length() > MAX_NAME_LENGTH || parts.size() > MAX_DEPTH || name.indexOf('\0') >= 0)
            throw ArchiveRefusal.invalidEntry(name, "has a path that is too long or invalid");
        count(parts);
        if (entry.getSize() > maxBytes - bytes) throw ArchiveRefusal.tooLarge(maxBytes);
        bytes += entry.getSize();
        return String.join("/", parts);
    }

    private static boolean isRegularFile(TarArchiveEntry entry) {
        byte type = entry.getLinkFlag();
        return type == TarConstants.LF_NORMAL || type == TarConstants.LF_OLDNORM;
    }

    /// Counts an entry toward the limit, including the parent directories that its path implies.
    private void count(List<String> parts) throws ArchiveRefusal {
        int shared = 0;
        while (shared < Math.min(parts.size(), previousPath.size())
                && parts.get(shared).equals(previousPath.get(shared))) shared++;
        entries += Math.max(1, parts.size() - shared);
        previousPath = parts;
        if (entries > MAX_ENTRIES)
            throw new ArchiveRefusal(
                    ArchiveRefusal.Reason.TOO_MANY_ENTRIES,
                    "the archive contains more than 100,000 files; remove the files that the app does not need");
    }
}
