package org.carrel.cluster.content;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;
import org.carrel.domain.content.ContentRetention;

/// Deletes the files of one area that no user needs. The lock covers a decision together with its deletion, so a file
/// cannot disappear after [#use] has returned.
final class ContentCleanup {
    /// If the needs change more often during one cleanup, the remaining files wait for the next one.
    private static final int MAX_SURVEYS = 20;

    private final ArchiveStore files;
    private final ContentRetention retention;
    private final List<ContentUser> users = new CopyOnWriteArrayList<>();
    private final AtomicLong changes = new AtomicLong();

    ContentCleanup(ArchiveStore files, Duration minAge) {
        this.files = files;
        retention = new ContentRetention(minAge);
    }

    synchronized void add(ContentUser user) {
        if (retention.hasAllUsers()) throw new IllegalStateException("add a user of content while its feature starts");
        users.add(user);
        needsChanged();
    }

    synchronized void allow() {
        retention.markAllUsersAdded();
    }

    void needsChanged() {
        changes.incrementAndGet();
    }

    synchronized void use(Digest digest, Instant now) {
        retention.use(digest, now);
    }

    ContentRetention.Needs survey() throws IOException {
        long before = changes.get();
        Set<Digest> needed = new HashSet<>();
        for (ContentUser user : users) needed.addAll(user.needed());
        return new ContentRetention.Needs(needed, before);
    }

    void run(Instant now) throws IOException {
        synchronized (this) {
            // An area without users belongs to a feature that is inactive, such as revisions without a cluster key.
            if (!retention.hasAllUsers() || users.isEmpty()) return;
            retention.forgetOldUses(now);
        }
        for (ContentUser user : users) user.cleanUp(now);
        deleteUnneeded(files.all(), now);
    }

    void discard(Collection<Digest> digests) throws IOException {
        synchronized (this) {
            digests.forEach(retention::release);
        }
        deleteUnneeded(digests, Instant.MAX);
    }

    private void deleteUnneeded(Collection<Digest> candidates, Instant now) throws IOException {
        Deque<Digest> left = new ArrayDeque<>(candidates);
        for (int surveys = 0; surveys < MAX_SURVEYS && !left.isEmpty(); surveys++) {
            ContentRetention.Needs needs = survey();
            while (!left.isEmpty() && settle(left.getFirst(), needs, now)) left.removeFirst();
        }
    }

    /// @return false if the needs are out of date
    private synchronized boolean settle(Digest digest, ContentRetention.Needs needs, Instant now) throws IOException {
        if (!files.has(digest)) return true;
        Instant storedAt = Files.getLastModifiedTime(files.path(digest)).toInstant();
        ContentRetention.Verdict verdict = retention.decide(digest, storedAt, needs, changes.get(), now);
        if (verdict == ContentRetention.Verdict.DELETE) Files.delete(files.path(digest));
        return verdict != ContentRetention.Verdict.ASK_AGAIN;
    }
}
