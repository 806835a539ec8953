package org.carrel.feature.courses.assignments;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.revisions.Content;

/// Homes in memory, with only the operations that assignments may use. Keys are a user name and a path, such as
/// `lea/week1/task.R`. The name of the course's storage is `course`.
final class MemoryHomes implements AccountFiles {
    final NavigableMap<String, byte[]> stored = new ConcurrentSkipListMap<>();
    /// The users whose node is down.
    final Set<String> down = new HashSet<>();
    /// The users whose home is unavailable for one operation.
    final Set<String> moving = ConcurrentHashMap.newKeySet();
    /// The users whose node responds, but cannot read their homes.
    final Set<String> unmounted = new HashSet<>();
    /// The users whose home is unavailable, and whose replica is older than all of their files.
    final Set<String> outdated = new HashSet<>();

    final Map<String, Instant> replicas = new HashMap<>();
    /// Entries that come first in a user's trees.
    final Map<String, List<FileEntries.Item>> extraEntries = new HashMap<>();

    /// The users whose quota is exceeded by the time a file is complete.
    final Set<String> full = new HashSet<>();

    /// The modification times that are not the epoch, by key.
    final Map<String, Instant> modified = new HashMap<>();

    /// Empty folders, with the same keys as files.
    final Set<String> folders = ConcurrentHashMap.newKeySet();

    /// Opening an archive waits until this latch is open.
    volatile CountDownLatch archiveGate = new CountDownLatch(0);

    /// How often an archive was opened.
    final AtomicInteger archiveReads = new AtomicInteger();

    private record MemoryTree(Iterator<FileEntries.Item> rest, Optional<Instant> replicaTime) implements FileTree {
        @Override
        public Optional<FileEntries.Item> next() {
            return rest.hasNext() ? Optional.of(rest.next()) : Optional.empty();
        }

        @Override
        public void close() {}
    }

    static FileEntry entry(String path, long bytes) {
        return new FileEntry(new HomePath(path), FileEntry.Type.FILE, bytes, Instant.EPOCH, false);
    }

    void put(String key, String text) {
        stored.put(key, text.getBytes(StandardCharsets.UTF_8));
    }

    private static String nameOf(AccountId account) {
        return account.storageOwner().isPresent()
                ? "course"
                : account.originalName().value();
    }

    /// Renames the files and folders whose keys start with the prefix.
    void move(String from, String to) {
        for (String key : List.copyOf(stored.keySet()))
            if (key.startsWith(from)) stored.put(to + key.substring(from.length()), stored.remove(key));
        for (String key : List.copyOf(folders))
            if (key.startsWith(from) && folders.remove(key)) folders.add(to + key.substring(from.length()));
    }

    private String key(AccountId account, HomePath path) throws IOException {
        String user = nameOf(account);
        if (down.contains(user)) throw new IOException("the node is down");
        if (moving.remove(user)) throw new FileFailure(FileFailure.Reason.UNAVAILABLE);
        return user + "/" + path.value();
    }

    @Override
    public FileTree readTree(AccountId account, HomePath folder, FileSource source) throws IOException {
        String user = nameOf(account);
        if (unmounted.contains(user)
                && !(source.usesReplica(FileSource.Fallback.IF_UNAVAILABLE) && replicas.containsKey(user)))
            throw new FileFailure(FileFailure.Reason.UNAVAILABLE, "not mounted");
        if (replicas.containsKey(user) && source.equals(FileSource.HOME)) throw new IOException("the node is down");
        String prefix = key(account, folder) + (folder.isRoot() ? "" : "/");
        if (stored.containsKey(user + "/" + folder.value())) throw new FileFailure(FileFailure.Reason.WRONG_TYPE);
        List<FileEntries.Item> entries = new ArrayList<>(extraEntries.getOrDefault(user, List.of()));
        stored.forEach((key, bytes) -> {
            if (key.startsWith(prefix))
                entries.add(new FileEntries.Item(
                        new FileEntry(
                                new HomePath(key.substring(prefix.length())),
                                FileEntry.Type.FILE,
                                bytes.length,
                                modified.getOrDefault(key, Instant.EPOCH),
                                false),
                        new ByteArrayInputStream(bytes)));
        });
        if (entries.isEmpty() && !folder.isRoot()) throw new FileFailure(FileFailure.Reason.NOT_FOUND);
        return new MemoryTree(entries.iterator(), Optional.ofNullable(replicas.get(user)));
    }

    @Override
    public Added addTree(AccountId account, HomePath folder, FileEntries entries) throws IOException {
        if (full.contains(nameOf(account))) throw new FileFailure(FileFailure.Reason.OVER_QUOTA);
        int added = 0;
        List<Skipped> skipped = new ArrayList<>();
        for (var next = entries.next(); next.isPresent(); next = entries.next()) {
            HomePath path = next.get().entry().path();
            String prefix = key(account, folder) + "/";
            byte[] content = next.get().content().readAllBytes();
            if (stored.containsKey(prefix + path.parent().value()))
                skipped.add(new Skipped(path.value(), Skipped.Cause.DUPLICATE));
            else if (stored.putIfAbsent(prefix + path.value(), content) == null) added++;
        }
        return new Added(added, skipped.size(), skipped);
    }

    @Override
    public FileEntry describe(AccountId account, HomePath path, FileSource source) throws IOException {
        if (outdated.contains(nameOf(account)))
            throw new FileFailure(
                    source.equals(FileSource.HOME) ? FileFailure.Reason.UNAVAILABLE : FileFailure.Reason.NOT_FOUND);
        String key = key(account, path);
        if (folders.contains(key) || stored.keySet().stream().anyMatch(it -> it.startsWith(key + "/")))
            return entry(path.name(), 0);
        return entry(path.name(), contentOf(account, path).length);
    }

    @Override
    public void write(AccountId account, HomePath path, boolean replace, Content content)
            throws IOException, InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        content.writeTo(out);
        if (full.contains(nameOf(account))) throw new FileFailure(FileFailure.Reason.OVER_QUOTA);
        if (!replace && stored.containsKey(key(account, path))) throw new FileFailure(FileFailure.Reason.EXISTS);
        stored.put(key(account, path), out.toByteArray());
    }

    @Override
    public InputStream read(AccountId account, HomePath path, FileSource source) throws IOException {
        if (path.name().endsWith(".zip")) awaitArchiveGate();
        return new ByteArrayInputStream(contentOf(account, path));
    }

    private void awaitArchiveGate() throws IOException {
        archiveReads.incrementAndGet();
        try {
            if (archiveGate.getCount() > 0 && !archiveGate.await(30, TimeUnit.SECONDS))
                throw new IOException("the test did not open the latch");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private byte[] contentOf(AccountId account, HomePath path) throws IOException {
        byte[] bytes = stored.get(key(account, path));
        if (bytes == null) throw new FileFailure(FileFailure.Reason.NOT_FOUND);
        return bytes;
    }

    @Override
    public Page list(AccountId account, HomePath folder, FileSource source, String after, int limit)
            throws IOException {
        String root = key(account, folder);
        return new Page(
                stored.keySet().stream()
                        .filter(it -> it.startsWith(root))
                        .map(it -> entry(it.split("/", 3)[1], 0))
                        .distinct()
                        .toList(),
                Optional.empty());
    }

    @Override
    public void createFolder(AccountId account, HomePath folder) throws IOException {
        folders.add(key(account, folder));
    }

    @Override
    public void rename(AccountId account, HomePath from, HomePath to) throws IOException {
        if (stored.containsKey(key(account, to))) throw new FileFailure(FileFailure.Reason.EXISTS);
        move(key(account, from), key(account, to));
    }

    @Override
    public void delete(AccountId account, HomePath path) throws IOException {
        String prefix = key(account, path) + "/";
        stored.keySet().removeIf(it -> it.startsWith(prefix));
    }

    @Override
    public Usage measure(AccountId account, HomePath folder) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Versions versions(AccountId account, HomePath path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<String> pack(AccountId account, OutputStream to) {
        throw new UnsupportedOperationException();
    }
}
