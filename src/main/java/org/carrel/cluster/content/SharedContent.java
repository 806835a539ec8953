package org.carrel.cluster.content;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.domain.content.RetryPace;

/// This node's files of one [ContentArea], named by digest. A missing file is downloaded from any node that has it,
/// and is stored only if it matches its digest. A file is deleted only if no [ContentUser] needs it.
public final class SharedContent implements AutoCloseable {
    /// After downloading for this long, a user gets to install what has arrived.
    private static final Duration BATCH_TIME = Duration.ofSeconds(2);

    private final ContentArea area;
    private final ArchiveStore files;
    private final InstantSource time;
    private final ContentDownloads downloads;
    private final ContentCleanup cleanup;
    private final List<Loop> loops = new CopyOnWriteArrayList<>();

    public SharedContent(ContentArea area, ArchiveStore files, Supplier<ContentPeers> peers, InstantSource time) {
        this.area = area;
        this.files = files;
        this.time = time;
        downloads = new ContentDownloads(area, files, peers, time);
        cleanup = new ContentCleanup(files, area.minAge());
    }

    /// Starts keeping a user's content on this node. Call this method while the user's feature starts. Each user has
    /// its own loop, so that a large download does not hold up the other users.
    /// @return a callback to run whenever the user's needs change. It does not block
    public Runnable add(String name, RetryPace pace, ContentUser user) {
        cleanup.add(user);
        Loop loop = Loop.of(name, pace.min(), () -> supply(user, pace));
        loops.add(loop);
        loop.start();
        return () -> {
            cleanup.needsChanged();
            loop.request();
        };
    }

    private Trigger supply(ContentUser user, RetryPace pace) throws IOException, InterruptedException {
        Set<Digest> wanted = new LinkedHashSet<>(user.wanted());
        List<Digest> missing = wanted.stream().filter(it -> !has(it)).toList();
        boolean isInstalled = user.install();
        List<Digest> due = downloads.due(missing, pace);
        long deadline = System.nanoTime() + BATCH_TIME.toNanos();
        for (Digest digest : due) if (System.nanoTime() - deadline < 0) tryFetch(digest, user.origin());
        // Another thread may have downloaded a file that lists further files.
        if (!due.isEmpty() || !wanted.containsAll(user.wanted())) return Trigger.NOW;
        if (!isInstalled) return Trigger.after(pace.min());
        return downloads.pause(missing, pace).map(Trigger::after).orElse(Trigger.REQUEST);
    }

    public boolean has(Digest digest) {
        return files.has(digest);
    }

    /// Returns whether all these files are stored. If not, their downloads are still to come.
    /// @throws IOException if the last download of a missing file failed
    public boolean isReady(Collection<Digest> digests) throws IOException {
        List<Digest> missing = digests.stream().filter(it -> !has(it)).toList();
        Optional<IOException> failure =
                missing.stream().flatMap(it -> downloads.failure(it).stream()).findFirst();
        if (failure.isPresent()) throw failure.get();
        return missing.isEmpty();
    }

    public Path path(Digest digest) {
        return files.path(digest);
    }

    /// Returns the files on this node, for reading.
    public ArchiveStore local() {
        return files;
    }

    public Digest put(byte[] content) throws IOException {
        return put(new ByteArrayInputStream(content), area.maxBytes(), file -> file)
                .digest();
    }

    /// Stores a new file. A user must need it before [ContentArea#minAge] has passed.
    public <T, E extends Exception> ArchiveStore.Stored<T> put(
            InputStream from, long maxBytes, ArchiveStore.Check<T, E> check) throws IOException, E {
        ArchiveStore.Stored<T> stored = files.put(from, maxBytes, check, digest -> cleanup.use(digest, time.instant()));
        arrived(stored.digest());
        return stored;
    }

    /// Returns a file, which is downloaded first if necessary.
    public Path fetch(Digest digest) throws IOException, InterruptedException {
        return fetch(digest, Optional.empty());
    }

    private Path fetch(Digest digest, Optional<String> origin) throws IOException, InterruptedException {
        cleanup.use(digest, time.instant());
        downloads.fetch(digest, origin);
        arrived(digest);
        return path(digest);
    }

    /// Tries to download a file that the caller can do without, unless that failed recently.
    public void fetchIfDue(Digest digest, RetryPace pace) throws InterruptedException {
        if (!downloads.due(List.of(digest), pace).isEmpty()) tryFetch(digest, Optional.empty());
    }

    private void tryFetch(Digest digest, Optional<String> origin) throws InterruptedException {
        try {
            fetch(digest, origin);
        } catch (IOException _) {
            // `isReady` reports the failure.
        }
    }

    private void arrived(Digest digest) {
        if (downloads.forget(digest)) loops.forEach(Loop::request);
    }

    /// Reads a small file without storing it, which also works on a full disk.
    public byte[] read(Digest digest, int maxBytes, Optional<String> origin) throws IOException, InterruptedException {
        if (!has(digest)) return downloads.receive(digest, origin, content -> readAll(content, maxBytes));
        try (InputStream content = Files.newInputStream(path(digest))) {
            return readAll(content, maxBytes);
        }
    }

    private static byte[] readAll(InputStream content, int maxBytes) throws IOException {
        byte[] bytes = content.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) throw new IOException("the file is larger than " + maxBytes + " bytes");
        return bytes;
    }

    /// Returns what all users need.
    public Set<Digest> needed() throws IOException {
        return cleanup.survey().digests();
    }

    /// Deletes these files now, however recent they are, unless a user needs them.
    public void discard(Collection<Digest> digests) throws IOException {
        cleanup.discard(digests);
    }

    /// Returns whether no user's content is being downloaded or installed.
    public boolean isIdle() {
        return loops.stream().allMatch(Loop::isIdle);
    }

    /// Declares that all users have been added. Until then, nothing is deleted.
    public void allowCleanup() {
        cleanup.allow();
    }

    /// Deletes the old files that no user needs, and makes every user check its files again.
    public void cleanUp(Instant now) throws IOException {
        try {
            cleanup.run(now);
            downloads.forgetAllExcept(needed());
        } finally {
            loops.forEach(Loop::request);
        }
    }

    @Override
    public void close() {
        loops.forEach(Loop::close);
    }
}
