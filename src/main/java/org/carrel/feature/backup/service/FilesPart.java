package org.carrel.feature.backup.service;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/// Writes files and directories to a tar archive under their absolute paths.
/// * If a file is replaced atomically meanwhile, the archive has either its old or its new content.
/// * If a file grows after it was opened, the added bytes are left out.
/// * If a file cannot be read, it is reported and the backup continues.
///
/// @param paths the absolute paths to include. A listed symbolic link is followed. A missing path is ignored
/// @param excluded selects the files and directories below `paths` to omit
/// @param secret a directory that is always omitted, even if `paths` or a link leads to it
public record FilesPart(List<Path> paths, Predicate<Path> excluded, Optional<Path> secret) implements BackupPart {
    private static final int MAX_MISSING = 100;

    public FilesPart {
        paths = List.copyOf(paths);
    }

    public FilesPart(List<Path> paths, Predicate<Path> excluded) {
        this(paths, excluded, Optional.empty());
    }

    @Override
    public List<String> write(OutputStream to) throws IOException {
        OutputStream buffered = new BufferedOutputStream(to, 64 << 10);
        TarWriter writer = new TarWriter(Tarballs.writer(buffered));
        for (Path path : paths) writer.add(path);
        writer.tar.finish();
        buffered.flush();
        return writer.missing.messages();
    }

    private interface Read<T> {
        T run() throws IOException;
    }

    private final class TarWriter {
        private final TarArchiveOutputStream tar;
        private final Set<Path> named = Set.copyOf(paths);
        private final Set<Path> written = new HashSet<>();
        private final MissingList missing = new MissingList(MAX_MISSING);
        private final Optional<Path> realSecret = secret.map(FilesPart::realPath);
        private final byte[] buffer = new byte[64 << 10];

        TarWriter(TarArchiveOutputStream tar) {
            this.tar = tar;
        }

        void add(Path path) throws IOException {
            if (!named.contains(path) && excluded.test(path) || !written.add(path)) return;
            LinkOption[] links =
                    named.contains(path) ? new LinkOption[0] : new LinkOption[] {LinkOption.NOFOLLOW_LINKS};
            Optional<TarArchiveEntry> found =
                    tryRead(path, () -> entry(path, links)).flatMap(entry -> entry);
            if (found.isEmpty()) return;
            TarArchiveEntry entry = found.get();
            if ((entry.isDirectory() || named.contains(path))
                    && realSecret.filter(realPath(path)::startsWith).isPresent()) {
                if (!realSecret.equals(Optional.of(realPath(path))))
                    missing.add(path + " was not backed up, because it is in the directory of the cluster key");
            } else if (entry.isSymbolicLink()) addEmpty(entry);
            else if (entry.isDirectory()) addDirectory(path, entry);
            else addFile(path, entry, links);
        }

        private void addEmpty(TarArchiveEntry entry) throws IOException {
            tar.putArchiveEntry(entry);
            tar.closeArchiveEntry();
        }

        private void addDirectory(Path directory, TarArchiveEntry entry) throws IOException {
            Optional<List<Path>> children = tryRead(directory, () -> children(directory));
            if (children.isEmpty()) return;
            addEmpty(entry);
            for (Path child : children.get()) add(child);
        }

        private void addFile(Path file, TarArchiveEntry entry, LinkOption[] links) throws IOException {
            Set<OpenOption> options = new HashSet<>(List.of(links));
            options.add(StandardOpenOption.READ);
            Optional<SeekableByteChannel> opened = tryRead(file, () -> Files.newByteChannel(file, options));
            if (opened.isEmpty()) return;
            try (SeekableByteChannel content = opened.get()) {
                // The file may have been replaced since its attributes were read.
                entry.setSize(content.size());
                tar.putArchiveEntry(entry);
                padWithZeros(copy(file, content, entry.getSize()));
                tar.closeArchiveEntry();
            }
        }

        /// @return the number of bytes that could not be read
        private long copy(Path file, SeekableByteChannel content, long size) throws IOException {
            long left = size;
            while (left > 0) {
                ByteBuffer into = ByteBuffer.wrap(buffer, 0, (int) Math.min(left, buffer.length));
                Optional<Integer> read = tryRead(file, () -> content.read(into));
                if (read.isEmpty()) break;
                if (read.get() < 0) {
                    missing.add(file + " was truncated while it was being backed up");
                    break;
                }
                tar.write(buffer, 0, read.get());
                left -= read.get();
            }
            return left;
        }

        /// Fills the rest of an entry with zeros, because the entry's size has already been written to its
        /// header.
        private void padWithZeros(long bytes) throws IOException {
            if (bytes > 0) Arrays.fill(buffer, (byte) 0);
            for (long left = bytes; left > 0; left -= buffer.length)
                tar.write(buffer, 0, (int) Math.min(left, buffer.length));
        }

        /// Runs a read operation. If it fails, reports the file as missing from the backup and returns empty.
        /// Writes do not use this method, because a write error must fail the whole tar archive.
        private <T> Optional<T> tryRead(Path path, Read<T> read) {
            try {
                return Optional.of(read.run());
            } catch (NoSuchFileException deleted) {
                return Optional.empty();
            } catch (IOException failed) {
                missing.add(describe(path, failed));
                return Optional.empty();
            }
        }
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException unreadable) {
            return path;
        }
    }

    private static String describe(Path path, IOException failure) {
        if (failure instanceof AccessDeniedException)
            return path + " is not readable by the user that Carrel runs as; change its owner or permissions";
        return "could not read " + path + ": "
                + (failure instanceof FileSystemException file ? file.getReason() : failure.getMessage());
    }

    private static List<Path> children(Path directory) throws IOException {
        List<Path> children = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(directory)) {
            all.forEach(children::add);
        } catch (DirectoryIteratorException failed) {
            throw new IOException(failed.getMessage(), failed);
        }
        children.sort(null);
        return children;
    }

    /// @return empty for sockets, pipes and devices, which have no content to back up
    private static Optional<TarArchiveEntry> entry(Path path, LinkOption[] links) throws IOException {
        BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class, links);
        if (file.isOther()) return Optional.empty();
        TarArchiveEntry entry;
        if (file.isSymbolicLink()) {
            entry = new TarArchiveEntry(path.toString(), TarConstants.LF_SYMLINK);
            entry.setLinkName(Files.readSymbolicLink(path).toString());
        } else entry = new TarArchiveEntry(file.isDirectory() ? path + "/" : path.toString());
        entry.setMode((int) Files.getAttribute(path, "unix:mode", links) & 07777);
        entry.setUserId(Integer.toUnsignedLong((int) Files.getAttribute(path, "unix:uid", links)));
        entry.setGroupId(Integer.toUnsignedLong((int) Files.getAttribute(path, "unix:gid", links)));
        Tarballs.setModified(entry, file.lastModifiedTime().toInstant());
        return Optional.of(entry);
    }
}
