package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.carrel.base.archive.TarReader;

/// The tar options of all archives in a backup: UTF-8 names, and POSIX extended headers for long names and large files.
final class Tarballs {
    private Tarballs() {}

    /// Creates a tar writer. End the archive with `finish`, which leaves `to` open.
    static TarArchiveOutputStream writer(OutputStream to) {
        TarArchiveOutputStream tar = new TarArchiveOutputStream(to, StandardCharsets.UTF_8.name());
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
        tar.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
        return tar;
    }

    static TarArchiveInputStream reader(InputStream from) {
        return new TarReader(from);
    }

    /// Adds a file that only its owner may read.
    static void add(TarArchiveOutputStream tar, String name, byte[] content, Instant modified) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setMode(0600);
        entry.setSize(content.length);
        setModified(entry, modified);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    /// Sets the modification time, truncated to whole seconds. A fraction would add an extended header to every tar
    /// entry.
    static void setModified(TarArchiveEntry entry, Instant time) {
        entry.setModTime(FileTime.from(time.truncatedTo(ChronoUnit.SECONDS)));
    }
}
