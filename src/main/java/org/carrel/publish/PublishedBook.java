package org.carrel.publish;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.carrel.api.Json;
import org.carrel.domain.publish.PublishedApp;
import org.carrel.file.AtomicFile;
import org.carrel.port.News;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The published apps, whole on every node: a file for each, for Carrel's own user alone, since it holds their
/// secrets. The last `DELETED_MOST` that were deleted are remembered.
public final class PublishedBook {
    private static final int DELETED_MOST = 2000;
    /// in one answer to another node
    private static final int TOLD_MOST = 20;
    private static final String JSON = ".json";
    private static final Logger log = LoggerFactory.getLogger(PublishedBook.class);

    private final Path directory;
    private final String run = UUID.randomUUID().toString();
    /// held by who writes a file; nobody who reads waits for a disk
    private final Object writing = new Object();

    private volatile Edition edition = new Edition(0, Map.of());

    /// @param position of the last change
    record Edition(long position, Map<String, Entry> byGuid) {}

    record Entry(long position, PublishedApp app) {}

    private PublishedBook(Path directory) {
        this.directory = directory;
    }

    /// A file that can't be read keeps no program from starting: other nodes know what it said.
    public static PublishedBook open(Path directory) throws IOException {
        PublishedBook book = new PublishedBook(directory);
        if (Files.notExists(directory)) return book;
        Map<String, Entry> found = new HashMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + JSON)) {
            for (Path file : byLastChange(files))
                try {
                    PublishedApp app = Json.readAnswer(Files.readAllBytes(file), PublishedApp.class);
                    found.put(app.guid(), new Entry(found.size() + 1L, app));
                } catch (IOException broken) {
                    // the parser's own words may quote a secret
                    log.warn(
                            "skipped a published app because its stored record could not be read file={} cause={}",
                            file,
                            broken.getClass().getSimpleName());
                }
        }
        book.edition = new Edition(found.size(), Map.copyOf(found));
        return book;
    }

    private static List<Path> byLastChange(Iterable<Path> files) throws IOException {
        Map<Path, FileTime> changed = new HashMap<>();
        for (Path file : files) changed.put(file, Files.getLastModifiedTime(file));
        return changed.keySet().stream()
                .sorted(Comparator.comparing(changed::get))
                .toList();
    }

    /// Rises with every change.
    long position() {
        return edition.position();
    }

    /// Those that were deleted too; the oldest first.
    List<PublishedApp> withDeleted() {
        return edition.byGuid().values().stream()
                .map(Entry::app)
                .sorted(Comparator.comparing(PublishedApp::created).thenComparing(PublishedApp::guid))
                .toList();
    }

    List<PublishedApp> all() {
        return withDeleted().stream().filter(app -> !app.deleted()).toList();
    }

    Optional<PublishedApp> find(String guid) {
        return Optional.ofNullable(edition.byGuid().get(guid)).map(Entry::app).filter(app -> !app.deleted());
    }

    /// @param how of what is known at this moment, with nothing else in between
    PublishedApp change(PublishedApp app, UnaryOperator<PublishedApp> how) throws IOException {
        synchronized (writing) {
            Entry known = edition.byGuid().get(app.guid());
            PublishedApp next = how.apply(known == null ? app : known.app());
            if (known != null && next.equals(known.app())) return next;
            PrivateDirectory.make(directory);
            AtomicFile.replace(file(next), Json.bytes(next));
            Map<String, Entry> all = new HashMap<>(edition.byGuid());
            all.put(next.guid(), new Entry(edition.position() + 1, next));
            if (next.deleted()) forgetOldest(all);
            hold(new Edition(edition.position() + 1, Map.copyOf(all)));
            return next;
        }
    }

    void learn(PublishedApp told) throws IOException {
        change(told, known -> known.merged(told));
    }

    private void forgetOldest(Map<String, Entry> all) throws IOException {
        List<PublishedApp> forgotten = all.values().stream()
                .sorted(Comparator.comparingLong(Entry::position).reversed())
                .map(Entry::app)
                .filter(PublishedApp::deleted)
                .skip(DELETED_MOST)
                .toList();
        for (PublishedApp app : forgotten) {
            Files.deleteIfExists(file(app));
            all.remove(app.guid());
        }
    }

    private Path file(PublishedApp app) {
        return directory.resolve(app.guid() + JSON);
    }

    private synchronized void hold(Edition next) {
        edition = next;
        notifyAll();
    }

    /// Returns when there is a later change than this one, or after the wait.
    synchronized void awaitAfter(long position, Duration wait) throws InterruptedException {
        long until = System.nanoTime() + wait.toNanos();
        for (long left = wait.toNanos(); left > 0 && edition.position() <= position; left = until - System.nanoTime())
            TimeUnit.NANOSECONDS.timedWait(this, left);
    }

    /// As `PublishDesk.changes`.
    News<PublishedApp> changes(String ofRun, long position, Duration wait) throws InterruptedException {
        long after = ofRun.equals(run) ? position : 0;
        awaitAfter(after, wait);
        List<Entry> later = edition.byGuid().values().stream()
                .filter(it -> it.position() > after)
                .sorted(Comparator.comparingLong(Entry::position))
                .limit(TOLD_MOST)
                .toList();
        return new News<>(
                run,
                later.isEmpty() ? after : later.getLast().position(),
                later.stream().map(Entry::app).toList());
    }
}
