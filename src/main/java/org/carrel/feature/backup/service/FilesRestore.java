package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.base.file.Durable;
import org.carrel.base.file.FileModes;

/// Restores the files of a `FilesPart` to their original paths. An existing file that differs is renamed, not
/// overwritten.
/// @param kept selects the paths that are left unchanged even if the backup contains them
/// @param renameSuffix the suffix for renamed files
/// @param restoresOwners whether to restore file ownership, which requires root
/// @param trustedUids selects the users whose symbolic links are followed. Any other user could use a link to redirect
///     root's writes
public record FilesRestore(
        Predicate<Path> kept, String renameSuffix, boolean restoresOwners, IntPredicate trustedUids) {
    /// The start of the suffix that `carrel restore` uses. The time follows.
    static final String SUFFIX_START = ".before-restore-";

    /// The maximum number of symbolic links to follow in one path. Linux has the same limit; see
    /// path_resolution(7).
    private static final int MAX_LINKS = 40;

    /// @param replaced the number of existing files that were renamed
    /// @param refused the symbolic links that belong to untrusted users. Nothing was restored below these links
    public record Result(int replaced, List<Path> refused) {}

    public Result restore(InputStream from) throws IOException {
        Set<Path> refused = new TreeSet<>();
        TarArchiveInputStream tar = Tarballs.reader(from);
        Set<Path> parents = new HashSet<>();
        int replaced = 0;
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            Path path = Path.of("/" + entry.getName()).normalize();
            if (kept.test(path)) continue;
            Optional<Path> link = untrustedLink(entry.isDirectory() ? path : path.resolveSibling(""), 0);
            link.ifPresent(refused::add);
            if (link.isPresent()) continue;
            if (path.getParent() != null) parents.add(Files.createDirectories(path.getParent()));
            if (entry.isSymbolicLink()) restoreLink(entry, path);
            else if (entry.isDirectory()) restoreDirectory(entry, path);
            else if (restoreFile(entry, path, tar)) replaced++;
        }
        Durable.flushTrees(parents);
        return new Result(replaced, List.copyOf(refused));
    }

    /// Moves the content of a directory into a new subdirectory, apart from the kept paths and the subdirectories of
    /// earlier restores. The directory itself stays, because it may be a mount point or a link to another disk.
    /// @return the subdirectory, or empty if there was nothing to move
    Optional<Path> setAsideContent(Path directory) throws IOException {
        if (!Files.isDirectory(directory) || untrustedLink(directory, 0).isPresent()) return Optional.empty();
        List<Path> entries;
        try (Stream<Path> all = Files.list(directory)) {
            entries = all.filter(kept.negate())
                    .filter(entry -> !entry.getFileName().toString().contains(SUFFIX_START))
                    .toList();
        }
        if (entries.isEmpty()) return Optional.empty();
        Path aside = Files.createDirectory(
                directory.resolve(directory.getFileName() + renameSuffix), FileModes.PRIVATE_DIRECTORY);
        for (Path entry : entries) Files.move(entry, aside.resolve(entry.getFileName()));
        return Optional.of(aside);
    }

    /// Returns the first symbolic link in the directory's path that belongs to an untrusted user. If a link is
    /// trusted, the path of its target is checked too.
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

    private void restoreDirectory(TarArchiveEntry entry, Path path) throws IOException {
        if (Files.isDirectory(path)) return;
        Files.createDirectory(path);
        setAttributes(entry, path);
    }

    private void restoreLink(TarArchiveEntry entry, Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) return;
        Files.createSymbolicLink(path, Path.of(entry.getLinkName()));
        // Restore the link's owner, because a user's link would otherwise belong to root and become trusted.
        if (restoresOwners)
            Files.setAttribute(path, "unix:uid", (int) entry.getLongUserId(), LinkOption.NOFOLLOW_LINKS);
    }

    private boolean restoreFile(TarArchiveEntry entry, Path path, InputStream content) throws IOException {
        Path temporary = Files.createTempFile(path.resolveSibling(""), ".restore.", null, FileModes.PRIVATE_FILE);
        try {
            // Files.copy would recreate the file with default permissions, which could expose a secret to other users.
            try (OutputStream to = Files.newOutputStream(temporary)) {
                content.transferTo(to);
            }
            boolean present = Files.exists(path, LinkOption.NOFOLLOW_LINKS);
            if (present && Files.isRegularFile(path) && Files.mismatch(path, temporary) < 0) return false;
            setAttributes(entry, temporary);
            if (present) Files.move(path, path.resolveSibling(path.getFileName() + renameSuffix));
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
            return present;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private void setAttributes(TarArchiveEntry entry, Path path) throws IOException {
        if (restoresOwners) {
            Files.setAttribute(path, "unix:uid", (int) entry.getLongUserId());
            Files.setAttribute(path, "unix:gid", (int) entry.getLongGroupId());
        }
        Files.setAttribute(path, "unix:mode", entry.getMode());
        Files.setLastModifiedTime(path, entry.getLastModifiedTime());
    }
}
