package org.carrel.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A cache of files that are expensive to create, shared by all test JVMs and reused across runs.
///
/// The first JVM that needs a file creates it while the others wait. Each set of files is stored in
/// `target/made/<key>`. Unused sets are deleted when a set with another key is opened.
final class TestArtifactCache {
    private static final Path ROOT = Path.of("target", "made").toAbsolutePath();
    /// The file that a JVM locks while it changes the cache.
    private static final String LOCK_FILE = "turn";
    /// The file in each set on which every JVM that uses the set holds a shared lock until the JVM exits.
    private static final String IN_USE_FILE = "used";

    interface Maker {
        /// Creates the file and returns whether that succeeded.
        boolean make(Path file) throws IOException;
    }

    private interface Change<T> {
        T make() throws IOException;
    }

    private final Path directory;

    /// @param key a digest of all inputs of the files
    TestArtifactCache(String key) {
        directory = ROOT.resolve(key);
        withLock(() -> {
            Files.createDirectories(directory);
            lock(directory, true);
            removeUnused();
            return directory;
        });
    }

    /// Returns the file, creating it if necessary, or empty if it could not be created.
    synchronized Optional<Path> file(String name, Maker maker) {
        Path file = directory.resolve(name);
        return withLock(() -> {
            if (Files.exists(file)) return Optional.of(file);
            // Use a temporary name, so that a partial file is never used.
            Path fresh = directory.resolve("new-" + name);
            if (!maker.make(fresh)) return Optional.empty();
            return Optional.of(Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE));
        });
    }

    private static <T> T withLock(Change<T> change) {
        try {
            Files.createDirectories(ROOT);
            try (FileChannel turn = FileChannel.open(
                            ROOT.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock _ = turn.lock()) {
                return change.make();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private void removeUnused() throws IOException {
        try (Stream<Path> sets = Files.list(ROOT)) {
            for (Path set : sets.filter(Files::isDirectory).toList())
                if (!set.equals(directory) && lock(set, false)) remove(set);
        }
    }

    /// Tries to take a shared or exclusive lock on the set, and returns whether that succeeded. The channel stays
    /// open to keep the lock.
    private static boolean lock(Path set, boolean shared) throws IOException {
        FileChannel channel = FileChannel.open(
                set.resolve(IN_USE_FILE), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        if (channel.tryLock(0, Long.MAX_VALUE, shared) != null) return true;
        channel.close();
        return false;
    }

    private static void remove(Path set) throws IOException {
        List<Path> all;
        try (Stream<Path> walk = Files.walk(set)) {
            all = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : all) Files.delete(path);
    }
}
