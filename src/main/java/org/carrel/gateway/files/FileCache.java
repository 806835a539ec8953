package org.carrel.gateway.files;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.carrel.base.http.ServedTree;

/// Finds requested files, and keeps small and compressed files in memory. A tree never changes, so no entry becomes
/// outdated. All event loops share one instance.
public final class FileCache {
    private static final int MAX_PLAIN_BYTES = 256 * 1024;

    /// A smaller file fits into one packet anyway.
    private static final int MIN_COMPRESSED_BYTES = 1024;

    /// After this wait for other compressions, a file is sent uncompressed.
    private static final Duration COMPRESSOR_TIMEOUT = Duration.ofSeconds(2);

    /// This also matches absolute paths and `..`.
    private static final Pattern HIDDEN = Pattern.compile("(^|/)[./]|^(manifest\\.json|carrel\\.yaml)/?\\z");

    private final MemoryCache<Key, ServedFile> cache;

    /// Limits compression to one core. Event loops never take this lock.
    private final Lock compressor = new ReentrantLock(true);

    private record Key(String tree, String name, boolean acceptsGzip) {}

    public FileCache(long heapBytes) {
        cache = new MemoryCache<>(heapBytes);
    }

    /// Opens the file if it is in memory. This method never blocks.
    public Optional<ServedFile> openCached(FileRequest request) {
        return cache.open(new Key(request.target.tree().id(), request.name, request.acceptsGzip));
    }

    /// Opens the file, or returns empty if it is missing or hidden. This method blocks.
    public Optional<ServedFile> open(FileRequest request) throws IOException, InterruptedException {
        ServedTree.Local tree = request.target.tree().open();
        Key key = new Key(tree.id(), request.name, request.acceptsGzip);
        Optional<ServedFile> cached = cache.open(key);
        if (cached.isPresent()) return cached;
        Optional<Path> path = find(tree, request.name);
        if (path.isEmpty()) return Optional.empty();
        ServedFile file = ServedFile.onDisk(tree, path.get(), Files.size(path.get()));
        return Optional.of(load(key, tree, file).orElse(file));
    }

    private static Optional<Path> find(ServedTree.Local tree, String name) {
        if (HIDDEN.matcher(name).find()) return Optional.empty();
        try {
            Path path = tree.directory()
                    .resolve(name.isEmpty() ? tree.startPage() : name)
                    .normalize();
            return Stream.of(path, path.resolve("index.html"), path.resolve("index.htm"))
                    .filter(it -> it.startsWith(tree.directory().normalize()) && Files.isRegularFile(it))
                    .findFirst();
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }

    /// @return empty if the file must be sent from the disk
    private Optional<ServedFile> load(Key key, ServedTree.Local tree, ServedFile file)
            throws IOException, InterruptedException {
        if (file.length > cache.maxBytes() / 4) return Optional.empty();
        if (key.acceptsGzip() && file.length >= MIN_COMPRESSED_BYTES && file.type.isCompressible())
            return compress(key, tree, file.path);
        if (file.length > MAX_PLAIN_BYTES) return Optional.empty();
        return cache.add(key, ServedFile.inMemory(tree, file.path, Files.readAllBytes(file.path), false));
    }

    private Optional<ServedFile> compress(Key key, ServedTree.Local tree, Path path)
            throws IOException, InterruptedException {
        if (!compressor.tryLock(COMPRESSOR_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) return cache.open(key);
        try {
            Optional<ServedFile> cached = cache.open(key);
            if (cached.isPresent()) return cached;
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(bytes, 16 * 1024)) {
                Files.copy(path, out);
            }
            return cache.add(key, ServedFile.inMemory(tree, path, bytes.toByteArray(), true));
        } finally {
            compressor.unlock();
        }
    }
}
