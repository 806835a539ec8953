package org.carrel.server.workbench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.file.AdministratorFiles;
import org.carrel.base.file.Durable;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.LockFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.session.kind.JupyterDriver;

/// The directory of a workbench. Each installation has a numbered subdirectory, and the link `current` selects one.
///
/// An installation never changes once it is complete. Its programs name the numbered directory, so a running session
/// does not notice when the link changes.
public record Workbench(Path directory) {
    private static final String DIGEST_FILE = "carrel-lock";
    private static final String SOURCE_FILE = "carrel-source";
    private static final Duration CHMOD_TIMEOUT = Duration.ofMinutes(5);
    private static final int MAX_PROCESS_BYTES = 256 << 10;

    /// @param root the root of the file system
    public static Workbench ofMachine(Path root) {
        return new Workbench(root.resolve(Path.of("/").relativize(JupyterDriver.WORKBENCH)));
    }

    /// Returns the program that starts JupyterLab. The path is the same after an update.
    public Path lab() {
        return current().resolve("bin/jupyter-lab");
    }

    /// A virtual environment loses its Python when the distribution is upgraded.
    public boolean isInstalled() {
        return Files.isExecutable(lab()) && Files.isExecutable(current().resolve("bin/python"));
    }

    /// Returns the digest of the [PackageLock] that is installed.
    Optional<String> digest() throws IOException {
        return isInstalled() ? Optional.of(Files.readString(current().resolve(DIGEST_FILE))) : Optional.empty();
    }

    /// Returns the name of the [WorkbenchSource] of the current installation, even if that has lost its Python.
    Optional<String> sourceName() throws IOException {
        Path file = current().resolve(SOURCE_FILE);
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    /// Keeps other installers out. The methods below require this lock.
    Closeable lock() throws IOException {
        AdministratorFiles.createDirectory(directory);
        Path file = directory.resolve(".lock");
        if (!Files.exists(file)) Files.createFile(file, FileModes.PRIVATE_FILE);
        return LockFile.tryLock(file)
                .orElseThrow(() -> new IOException(
                        "another process is installing into " + directory + "; try again when it has finished"));
    }

    /// Creates the directory of a new installation, which other users cannot enter yet.
    Path createDraft() throws IOException {
        int last = installations().stream()
                .mapToInt(it -> Integer.parseInt(it.getFileName().toString()))
                .max()
                .orElse(0);
        return Files.createDirectory(directory.resolve(Integer.toString(last + 1)), FileModes.PRIVATE_DIRECTORY);
    }

    /// Makes the draft read-only, and lets new sessions use it.
    /// @param prefix the subdirectory of the draft that contains `bin`
    void activate(Path prefix, WorkbenchSource source) throws IOException, InterruptedException {
        Files.writeString(prefix.resolve(DIGEST_FILE), source.lock().digest());
        Files.writeString(prefix.resolve(SOURCE_FILE), source.name());
        // The draft's own directory opens last. Without root, sessions run as the owner, so it loses its right too.
        chmod("a+rX,a-w", prefix);
        PrivateDirectory.makeReadable(prefix.resolveSibling(""));
        Durable.flushTrees(List.of(prefix));
        Path link = directory.resolve("current.new");
        Files.deleteIfExists(link);
        Durable.rename(Files.createSymbolicLink(link, directory.relativize(prefix)), current());
    }

    /// Deletes the earlier installations and the unfinished drafts that no process uses.
    void removeUnused() throws IOException, InterruptedException {
        for (Path installation : installations())
            if (!isCurrent(installation) && !isInUse(installation)) remove(installation);
    }

    void remove(Path installation) throws IOException, InterruptedException {
        chmod("u+w", installation);
        PrivateDirectory.remove(installation);
    }

    private Path current() {
        return directory.resolve("current");
    }

    boolean isCurrent(Path installation) throws IOException {
        return Files.exists(current()) && current().toRealPath().startsWith(installation.toRealPath());
    }

    private List<Path> installations() throws IOException {
        return PrivateDirectory.list(directory).stream()
                .filter(it -> it.getFileName().toString().matches("[0-9]{1,9}"))
                .toList();
    }

    /// A server or a kernel has the installation in its command line, and a job has it in its `PATH`.
    private static boolean isInUse(Path installation) throws IOException {
        String name = installation + "/";
        return PrivateDirectory.list(Path.of("/proc")).stream()
                .filter(process -> process.getFileName().toString().matches("[0-9]+"))
                .anyMatch(process ->
                        contains(process.resolve("cmdline"), name) || contains(process.resolve("environ"), name));
    }

    private static boolean contains(Path file, String text) {
        try (InputStream bytes = Files.newInputStream(file)) {
            return new String(bytes.readNBytes(MAX_PROCESS_BYTES), UTF_8).contains(text);
        } catch (IOException endedOrForeign) {
            return false;
        }
    }

    private static void chmod(String mode, Path tree) throws IOException, InterruptedException {
        ChildProgram.isolated(List.of("/bin/chmod", "-R", mode, tree.toString()))
                .run(CHMOD_TIMEOUT)
                .requireSuccess("could not set the permissions of " + tree);
    }
}
