package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.user.Owner;
import org.carrel.launch.root.host.Directories;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the labels of home directories and their copies. A label records the account and the history of a directory.
/// The label of `<homes>/<name>` is the file `<homes>/.labels/<name>`, which users cannot reach.
///
/// The wrong account could claim a directory that has no label. A label is therefore written before its directory is
/// put in place, and deleted after the directory is gone. At worst, a crash leaves a label without a directory.
public final class HomeLabels {
    public static final String DIRECTORY = ".labels";

    private static final Logger log = LoggerFactory.getLogger(HomeLabels.class);
    /// One in-process lock per user. These locks supplement the file locks, which exclude other processes but not
    /// other threads.
    private static final Map<Path, ReentrantLock> THREAD_LOCKS = new ConcurrentHashMap<>();

    private final Path labels;

    public HomeLabels(Path homes) {
        this.labels = homes.resolve(DIRECTORY);
    }

    public interface Change<T> {
        T run() throws IOException;
    }

    /// Runs `change` while holding the lock on the user's directories and labels. The lock excludes other threads
    /// and other nodes.
    public <T> T locked(Owner user, Change<T> change) throws IOException {
        Path file = directory().resolve(".lock." + user);
        ReentrantLock threadLock = THREAD_LOCKS.computeIfAbsent(file, _ -> new ReentrantLock());
        if (threadLock.isHeldByCurrentThread()) return change.run();
        threadLock.lock();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            return change.run();
        } finally {
            threadLock.unlock();
        }
    }

    /// @param name the name of the labeled directory
    public HomeLabel read(String name) throws IOException {
        try {
            return HomeLabel.parse(new String(Files.readAllBytes(labels.resolve(name)), StandardCharsets.UTF_8));
        } catch (NoSuchFileException unlabeled) {
            return HomeLabel.NONE;
        } catch (IllegalArgumentException damaged) {
            log.error(
                    "ignored the damaged label file of a home directory file={} cause={}",
                    labels.resolve(name),
                    damaged.getMessage());
            return HomeLabel.NONE;
        }
    }

    void write(String name, HomeLabel label) throws IOException {
        if (label.equals(HomeLabel.NONE)) Files.deleteIfExists(labels.resolve(name));
        else AtomicFile.replace(directory().resolve(name), label.text().getBytes(StandardCharsets.UTF_8));
    }

    /// Sets or clears a mark. A mark is an empty file, which usually fits on a full disk.
    public void mark(String name, boolean isSet) throws IOException {
        if (isSet) Files.write(directory().resolve(name), new byte[0]);
        else Files.deleteIfExists(labels.resolve(name));
    }

    boolean hasMark(String name) {
        return Files.exists(labels.resolve(name));
    }

    /// The names of all files in the labels' directory. Not all of them are labels.
    List<String> names() throws IOException {
        try (Stream<Path> all = Files.list(labels)) {
            return all.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith(".") || !name.endsWith(AtomicFile.TEMP_SUFFIX))
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    private Path directory() throws IOException {
        if (!Files.isDirectory(labels)) Directories.create(labels, false);
        return labels;
    }
}
