package org.carrel.server.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Selects the directory into which Netty extracts its native library. The local socket and `carrel upgrade` both need
/// that library.
public final class NativeLibraries {
    /// Netty reads this system property when its first class is used.
    private static final String WORKDIR_PROPERTY = "io.netty.native.workdir";

    /// The free space that a directory needs to receive Netty's native library. The value is several times the
    /// library's size.
    private static final long MIN_FREE_BYTES = 2 << 20;

    private NativeLibraries() {}

    /// Keeps the default temporary directory unless it is full or mounted with `noexec`.
    public static void selectDirectory() {
        if (usesOtherDirectory()) return;
        List<Path> candidates = candidates();
        firstUsable(candidates)
                .filter(found -> !found.equals(candidates.getFirst()))
                .ifPresent(found -> System.setProperty(WORKDIR_PROPERTY, found.toString()));
    }

    /// Returns whether Netty uses another directory than the default. Only root may be able to write there.
    public static boolean usesOtherDirectory() {
        return System.getProperty(WORKDIR_PROPERTY) != null;
    }

    /// Returns the reason why a server that this user starts could not load the library, if any.
    public static Optional<String> problem() {
        if (usesOtherDirectory() || firstUsable(candidates()).isPresent()) return Optional.empty();
        return Optional.of("Carrel cannot load its native library, so local commands and hot restarts will fail. Each"
                + " of " + candidates() + " is full, not writable or mounted with noexec. Add -D" + WORKDIR_PROPERTY
                + "=DIRECTORY to CARREL_JAVA_OPTIONS");
    }

    /// Hardened machines mount all three temporary directories with `noexec`. The state directory is not a
    /// candidate, because root must not load a file that Carrel's unprivileged user can replace.
    private static List<Path> candidates() {
        Path code = CarrelInstallation.codeLocation();
        String program = Objects.requireNonNullElse(code.getParent(), code).toString();
        String home = System.getProperty("user.home");
        return Stream.of(System.getProperty("java.io.tmpdir"), "/var/tmp", "/dev/shm", program, home)
                .map(Path::of)
                .toList();
    }

    static Optional<Path> firstUsable(List<Path> directories) {
        return directories.stream().filter(NativeLibraries::isUsable).findFirst();
    }

    private static boolean isUsable(Path directory) {
        try {
            Path trial = directory.resolve("carrel-" + ProcessHandle.current().pid() + "-" + System.nanoTime());
            Files.createFile(trial, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            // On a `noexec` mount, access(2) denies execution whatever the file's mode is.
            boolean isExecutable = Files.isExecutable(trial);
            Files.delete(trial);
            return isExecutable && directory.toFile().getUsableSpace() > MIN_FREE_BYTES;
        } catch (IOException _) {
            return false;
        }
    }
}
