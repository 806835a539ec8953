package org.carrel.cluster.content;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.carrel.base.archive.ArchiveRefusal;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.domain.content.DownloadSchedule;
import org.carrel.domain.content.RetryPace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Downloads the files of one area, and remembers the failures.
final class ContentDownloads {
    private static final Logger log = LoggerFactory.getLogger(ContentDownloads.class);

    private final ContentArea area;
    private final ArchiveStore files;
    private final Supplier<ContentPeers> peers;
    private final InstantSource time;
    private final DownloadSchedule schedule = new DownloadSchedule();
    private final Map<Digest, IOException> failures = new HashMap<>();
    private final Map<Digest, CountDownLatch> running = new ConcurrentHashMap<>();

    /// Reads a download to its end.
    interface Receiver<T> {
        T receive(InputStream content) throws IOException;
    }

    ContentDownloads(ContentArea area, ArchiveStore files, Supplier<ContentPeers> peers, InstantSource time) {
        this.area = area;
        this.files = files;
        this.peers = peers;
        this.time = time;
    }

    /// Downloads a missing file. Concurrent callers share one download.
    void fetch(Digest digest, Optional<String> origin) throws IOException, InterruptedException {
        // A download that started before this call may have failed for a reason that no longer applies.
        for (int attempt = 0; attempt < 2 && !files.has(digest); attempt++) {
            CountDownLatch own = new CountDownLatch(1);
            CountDownLatch other = running.putIfAbsent(digest, own);
            if (other == null) download(digest, origin, own);
            else other.await();
        }
        if (!files.has(digest)) throw failure(digest).orElseGet(() -> new IOException("the download was interrupted"));
    }

    private void download(Digest digest, Optional<String> origin, CountDownLatch done)
            throws IOException, InterruptedException {
        try {
            receive(digest, origin, content -> files.put(content, area.maxBytes(), file -> file, _ -> {}));
        } catch (IOException failed) {
            recordFailure(digest, failed);
            throw failed;
        } finally {
            running.remove(digest);
            done.countDown();
        }
    }

    /// Asks one node after another, until one sends the right bytes.
    <T> T receive(Digest digest, Optional<String> origin, Receiver<T> receiver)
            throws IOException, InterruptedException {
        String reason = "no reachable server has them";
        for (ContentPeers.Holder holder : peers.get().holders(area, origin)) {
            RemoteContentStream content = new RemoteContentStream(holder.source(), area, digest);
            try {
                if (content.loadPiece()) return receiver.receive(content);
            } catch (IOException failed) {
                if (Thread.interrupted()) throw new InterruptedException("interrupted during a download");
                if (failed instanceof ArchiveRefusal refused && refused.reason() == ArchiveRefusal.Reason.DISK_FULL)
                    throw refused;
                if (content.isCorrupt()) reason = "the copy on " + holder.name() + " is corrupt";
                if (failure(digest).isEmpty())
                    log.info("could not download a file from=\"{}\" cause=\"{}\"", holder.name(), failed.getMessage());
            }
        }
        throw new IOException("could not download the files: " + reason);
    }

    private synchronized void recordFailure(Digest digest, IOException failure) {
        failures.put(digest, failure);
        schedule.failed(digest, time.instant());
    }

    synchronized Optional<IOException> failure(Digest digest) {
        return Optional.ofNullable(failures.get(digest));
    }

    /// @return whether a download had failed
    synchronized boolean forget(Digest digest) {
        schedule.forget(digest);
        return failures.remove(digest) != null;
    }

    synchronized void forgetAllExcept(Set<Digest> needed) {
        for (Digest digest : List.copyOf(failures.keySet())) if (!needed.contains(digest)) forget(digest);
    }

    synchronized List<Digest> due(Collection<Digest> missing, RetryPace pace) {
        return schedule.due(missing, pace, time.instant());
    }

    synchronized Optional<Duration> pause(Collection<Digest> missing, RetryPace pace) {
        return schedule.pause(missing, pace, time.instant());
    }
}
