package org.carrel.server.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.carrel.base.file.AtomicFile;

/// The systemd unit or init script that starts Carrel at boot. A file that Carrel did not create is replaced or removed
/// only when forced.
/// @param path the location of the file
/// @param permissions the file's permissions, such as `rwxr-xr-x`
record ServiceFile(Path path, String permissions) {
    private static final long MAX_BYTES = 64 * 1024;

    enum Outcome {
        WRITTEN,
        REPLACED,
        UNCHANGED,
        REMOVED,
        NOT_FOUND
    }

    /// Creates or replaces the file.
    /// @param apply false for a dry run, which only returns what the outcome would be
    /// @throws IOException if a file that Carrel did not create is in the way. The message explains how to proceed
    Outcome write(String text, boolean force, boolean apply) throws IOException {
        boolean exists = Files.exists(path, LinkOption.NOFOLLOW_LINKS);
        if (exists && !force && !isCreatedByCarrel()) throw foreignFileError("overwrite");
        if (exists && isCreatedByCarrel() && read().equals(text)) return Outcome.UNCHANGED;
        if (apply) put(text);
        return exists ? Outcome.REPLACED : Outcome.WRITTEN;
    }

    Outcome remove(boolean force, boolean apply) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) return Outcome.NOT_FOUND;
        if (!force && !isCreatedByCarrel()) throw foreignFileError("remove");
        if (apply) Files.delete(path);
        return Outcome.REMOVED;
    }

    /// Returns whether Carrel created the file. The result is false for a symbolic link. This protects a masked
    /// systemd unit, which is a link to /dev/null.
    private boolean isCreatedByCarrel() throws IOException {
        return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                && Files.size(path) <= MAX_BYTES
                && read().contains(ServiceUnit.MARKER);
    }

    private String read() throws IOException {
        return new String(Files.readAllBytes(path), StandardCharsets.ISO_8859_1);
    }

    private void put(String text) throws IOException {
        Files.createDirectories(path.getParent());
        AtomicFile.replace(path, text.getBytes(StandardCharsets.US_ASCII), permissions);
    }

    private IOException foreignFileError(String action) {
        return new IOException(path + " was not created by `carrel service install` and was left"
                + " unchanged; review the file, then use --force to " + action + " it");
    }
}
