package org.carrel.peer.legacy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import org.carrel.base.file.AtomicFile;

/// Archives the imported files of earlier versions, and prevents those versions from using the state directory again.
///
/// After the import, only the store is updated. An earlier version would start from the old files and restore every
/// right that has been revoked since. Those versions check no format number, but they refuse to start if they cannot
/// parse their token and sign-out files. Both files are therefore replaced with a notice.
public final class RetiredFiles {
    private static final Path ARCHIVE = Path.of("store", "format-2");
    private static final List<Path> MARKED = List.of(LegacyCredentials.TOKENS_FILE, LegacyCredentials.SIGN_OUTS_FILE);
    private static final byte[] NOTICE = """
            This_state_directory_needs_Carrel_0_3_0_or_later
            Do not delete this file. It keeps earlier versions from starting, because they cannot read the users, tokens
            and apps in the directory "store". To go back, restore a backup as described in "Upgrade Carrel" in the guide.
            """.getBytes(US_ASCII);

    private RetiredFiles() {}

    /// Returns whether the file contains data from an earlier Carrel version. Returns false if the file is missing
    /// or contains only `NOTICE`.
    static boolean hasData(Path file) throws IOException {
        return Files.isRegularFile(file)
                && !(Files.size(file) == NOTICE.length && Arrays.equals(Files.readAllBytes(file), NOTICE));
    }

    static boolean isDone(Path stateDirectory) throws IOException {
        Path file = stateDirectory.resolve(LegacyCredentials.TOKENS_FILE);
        return Files.isRegularFile(file) && !hasData(file);
    }

    /// Archives the files of an earlier Carrel version. This is safe to repeat after a crash.
    ///
    /// The first step writes `NOTICE`, which prevents the earlier version from starting. That version therefore
    /// never runs with some of its files missing.
    /// @param files paths relative to the state directory
    public static void retire(Path stateDirectory, List<Path> files) throws IOException {
        for (Path marked : MARKED) {
            Path file = stateDirectory.resolve(marked);
            if (hasData(file))
                Files.copy(file, freeArchivePath(stateDirectory, marked), StandardCopyOption.COPY_ATTRIBUTES);
            if (hasData(file) || Files.notExists(file)) AtomicFile.replace(file, NOTICE);
        }
        for (Path other : files)
            if (!MARKED.contains(other) && Files.exists(stateDirectory.resolve(other), LinkOption.NOFOLLOW_LINKS))
                Files.move(stateDirectory.resolve(other), freeArchivePath(stateDirectory, other));
    }

    /// Deletes one file from every archived copy of a directory.
    /// @param directory relative to the state directory
    public static void erase(Path stateDirectory, Path directory, String file) throws IOException {
        Path first = stateDirectory.resolve(ARCHIVE).resolve(directory);
        if (Files.notExists(first.resolveSibling(""))) return;
        try (DirectoryStream<Path> copies =
                Files.newDirectoryStream(first.resolveSibling(""), first.getFileName() + "{,.*}")) {
            for (Path copy : copies) Files.deleteIfExists(copy.resolve(file));
        }
    }

    /// Returns an unused archive path. A file may be archived more than once, because restoring a backup can bring
    /// it back.
    private static Path freeArchivePath(Path stateDirectory, Path file) throws IOException {
        Path first = stateDirectory.resolve(ARCHIVE).resolve(file);
        Files.createDirectories(first.resolveSibling(""));
        Path free = first;
        for (int copy = 2; Files.exists(free, LinkOption.NOFOLLOW_LINKS); copy++)
            free = first.resolveSibling(first.getFileName() + "." + copy);
        return free;
    }
}
