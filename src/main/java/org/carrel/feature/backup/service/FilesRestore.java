package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/// Puts the files of a `FilesPart` back at their original paths. An existing file that differs is renamed, not
/// overwritten.
/// @param kept the paths that stay as they are, although the backup contains them
/// @param aside  the suffix for renamed files
/// @param owners whether to restore the owners, which requires root
/// @param trustedUids the users whose symbolic links are followed. Any other user could direct root's writes anywhere
public record FilesRestore(Predicate<Path> kept, String aside, boolean owners, IntPredicate trustedUids) {
    /// The same limit as in Linux; see path_resolution(7).
    private static final int MAX_LINKS = 40;

    /// @param replaced the number of existing files that were renamed
    /// @param refused  the untrusted links below which nothing was restored
    public record Result(int replaced, List<Path> refused) {}

    public Result put(InputStream from) throws IOException {
        Set<Path> refused = new TreeSet<>();
        TarArchiveInputStream tar = Tarballs.reader(from);
        int replaced = 0;
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            Path path = Path.of("/" + entry.getName()).normalize();
            if (kept.test(path)) continue;
            Optional<Path> link = untrustedLink(entry.isDirectory() ? path : path.resolveSibling(""), 0);
            link.ifPresent(refused::add);
            if (link.isPresent()) continue;
            if (path.getParent() != null) Files.createDirectories(path.getParent());
            if (entry.isSymbolicLink()) link(entry, path);
            else if (entry.isDirectory()) directory(entry, path);
            else if (file(entry, path, tar)) replaced++;
        }
        return new Result(replaced, List.copyOf(refused));
    }

    /// The first untrusted link on the way to a directory, including the links in the targets of trusted links.
    private Optional<Path> untrustedLink(Path directory, int followed) throws IOException {
        Path step = Path.of("/");
        for (Path name : directory) {
            step = step.resolve(name);
            if (!Files.isSymbolicLink(step)) continue;
            int owner = (int) Files.getAttribute(step, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            if (!trustedUids.test(owner) || followed == MAX_LINKS) return Optional.of(step);
            Optional<Path> inTarget = untrustedLink(step.resolveSibling(Files.readSymbolicLink(step)), followed + 1);
            if (inTarget.isPresent()) return inTarget;
        }
        return Optional.empty();
    }

    private void directory(TarArchiveEntry entry, Path path) throws IOException {
        if (Files.isDirectory(path)) return;
        Files.createDirectory(path);
        setAttributes(entry, path);
    }

    private void link(TarArchiveEntry entry, Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) return;
        Files.createSymbolicLink(path, Path.of(entry.getLinkName()));
        // Otherwise a user's link would become a trusted link of root.
        if (owners) Files.setAttribute(path, "unix:uid", (int) entry.getLongUserId(), LinkOption.NOFOLLOW_LINKS);
    }

    private boolean file(TarArchiveEntry entry, Path path, InputStream content) throws IOException {
        Path fresh = Files.createTempFile(
                path.resolveSibling(""),
                ".restore.",
                null,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        try {
            // Files.copy would create the file again, and other users could then read a secret.
            try (OutputStream to = Files.newOutputStream(fresh)) {
                content.transferTo(to);
            }
            boolean present = Files.exists(path, LinkOption.NOFOLLOW_LINKS);
            if (present && Files.isRegularFile(path) && Files.mismatch(path, fresh) < 0) return false;
            setAttributes(entry, fresh);
            if (present) Files.move(path, path.resolveSibling(path.getFileName() + aside));
            Files.move(fresh, path, StandardCopyOption.ATOMIC_MOVE);
            return present;
        } finally {
            Files.deleteIfExists(fresh);
        }
    }

    private void setAttributes(TarArchiveEntry entry, Path path) throws IOException {
        if (owners) {
            Files.setAttribute(path, "unix:uid", (int) entry.getLongUserId());
            Files.setAttribute(path, "unix:gid", (int) entry.getLongGroupId());
        }
        Files.setAttribute(path, "unix:mode", entry.getMode());
        Files.setLastModifiedTime(path, entry.getLastModifiedTime());
    }
}
