package org.carrel.launch.root;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.carrel.base.file.FileModes;
import org.carrel.launch.root.host.Directories;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A private copy of the privileged starter's jars and AOT cache, from which a sleeping starter is started again.
///
/// The installation may be upgraded or rebuilt at any time, and may belong to a user other than root. The starter
/// therefore opens the files when it starts, and copies from those descriptors before it first sleeps.
public final class StarterCodeCopy {
    private static final Logger log = LoggerFactory.getLogger(StarterCodeCopy.class);
    /// The environment variable that names the file from which the supervising shell reads the copy's location.
    static final String VARIABLE = "CARREL_STARTER_CODE";
    /// On a nearly full disk, the space matters more than the starter's memory.
    private static final long MIN_FREE_BYTES = 1L << 30;

    /// A file that stays open until the starter exits.
    private record Source(Path path, FileChannel content, BasicFileAttributes attributes) {
        static Source open(String name) throws IOException {
            Path path = Path.of(name).toRealPath();
            return new Source(path, FileChannel.open(path), Files.readAttributes(path, BasicFileAttributes.class));
        }

        /// The JVM accepts its AOT cache only if the jars keep their relative paths and their modification times.
        Path copyBelow(Path directory) throws IOException {
            Path copy = Path.of(directory + path.toString());
            Files.createDirectories(copy.resolveSibling(""));
            Files.copy(Channels.newInputStream(content.position(0)), copy);
            if (wasOverwritten()) throw new IOException(path + " was overwritten");
            return Files.setLastModifiedTime(copy, attributes.lastModifiedTime());
        }

        private boolean wasOverwritten() throws IOException {
            if (content.size() != attributes.size()) return true;
            if (Files.notExists(path)) return false;
            BasicFileAttributes now = Files.readAttributes(path, BasicFileAttributes.class);
            return now.fileKey().equals(attributes.fileKey())
                    && !now.lastModifiedTime().equals(attributes.lastModifiedTime());
        }
    }

    private final Path location;
    private final Path directory;
    private final List<Source> jars = new ArrayList<>();
    private final Optional<Source> cache;
    private boolean hasFailed;

    private StarterCodeCopy(Path location, Path directory) throws IOException {
        this.location = location;
        this.directory = directory;
        for (String jar : System.getProperty("java.class.path").split(":", -1)) jars.add(Source.open(jar));
        String cacheFile = System.getProperty(StarterCommand.CACHE_PROPERTY);
        cache = cacheFile == null ? Optional.empty() : Optional.of(Source.open(cacheFile));
    }

    /// Returns an action that creates the copy if necessary, and that returns whether the copy exists.
    /// @param directory the place for the copy, which is named after the pid of the Carrel process
    static BooleanSupplier prepare(Path directory) {
        String location = System.getenv(VARIABLE);
        if (location == null) return () -> false;
        try {
            if (Files.size(Path.of(location)) > 0) return () -> true;
            return new StarterCodeCopy(Path.of(location), directory)::ensureExists;
        } catch (IOException e) {
            logFailure(e);
            return () -> false;
        }
    }

    private synchronized boolean ensureExists() {
        if (hasFailed || !jars.stream().allMatch(jar -> jar.attributes().isRegularFile())) return false;
        try {
            if (Files.size(location) == 0) create();
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            hasFailed = true;
            logFailure(e);
        }
        return !hasFailed;
    }

    private static void logFailure(Exception e) {
        log.info("the privileged starter will stay in memory while it is idle reason=\"{}\"", e.toString());
    }

    private void create() throws IOException {
        requireTrusted(Path.of(System.getProperty("java.home")));
        Path parent = Files.createDirectories(directory.resolveSibling(""), FileModes.PRIVATE_DIRECTORY)
                .toRealPath();
        Directories.requireOnlyRootWrites(parent);
        // The real path contains no link that another user could redirect.
        Path target = parent.resolve(directory.getFileName());
        if (target.toString().contains(":") || target.toString().contains("\n"))
            throw new IOException(target + " cannot be part of a class path");
        try (DirectoryStream<Path> copies = Files.newDirectoryStream(parent)) {
            for (Path copy : copies) if (copy.equals(target) || !StarterCommand.hasLiveOwner(copy)) delete(copy);
        }
        if (parent.toFile().getUsableSpace() < MIN_FREE_BYTES)
            throw new IOException(parent + " has less than 1 GiB of free space");
        Files.createDirectory(target, FileModes.PRIVATE_DIRECTORY);
        try {
            List<String> classPath = new ArrayList<>();
            for (Source jar : jars) classPath.add(jar.copyBelow(target).toString());
            String cacheOption = cache.isEmpty()
                    ? "-Xshare:auto"
                    : "-XX:AOTCache=" + cache.get().copyBelow(target);
            Files.write(location, List.of(target.toString(), cacheOption, String.join(":", classPath)));
        } catch (IOException e) {
            delete(target);
            throw e;
        }
    }

    /// Checks that only root can change the JDK, which is too large to copy.
    public static void requireTrusted(Path jdk) throws IOException {
        try (Stream<Path> files = Files.walk(jdk)) {
            for (Path file : files.filter(Files::exists).toList()) Directories.requireOnlyRootWrites(file);
        } catch (IllegalArgumentException e) {
            throw new IOException("a user other than root can change the JDK in " + jdk, e);
        }
    }

    private static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.toList().reversed()) Files.delete(file);
        }
    }
}
