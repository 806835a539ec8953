package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileTree;

/// Opens the next students' folders while an archive is busy with the current student. Their homes then start to read
/// and to send at the same time. Any problem only means that the caller opens the folder itself, when its turn has
/// come. Only one thread uses an instance.
final class ReadAhead implements AutoCloseable {
    /// The limit for all collections of a gateway. A node allows 16 reads for deadlines, and folders that only wait
    /// for their turn must leave most of those free.
    static final int MAX_FOLDERS = 3;
    /// This is far below the time after which an idle read expires.
    static final Duration MAX_AGE = Duration.ofSeconds(30);

    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(10);

    /// @param time when the reading started
    record Opened(FileTree tree, Instant time) {}

    private record Opening(CompletableFuture<FileTree> tree, Thread thread, Instant time) {}

    private final Map<AccountId, Opening> openings = new HashMap<>();
    private final Semaphore permits;
    private final InstantSource time;

    /// @param permits is shared by all collections
    ReadAhead(Semaphore permits, InstantSource time) {
        this.permits = permits;
        this.time = time;
    }

    /// Does nothing if the folder is already being opened, or if no permit is free.
    void start(AccountId student, Callable<FileTree> open) {
        if (openings.containsKey(student) || !permits.tryAcquire()) return;
        CompletableFuture<FileTree> result = new CompletableFuture<>();
        Instant now = time.instant();
        Thread thread = Thread.startVirtualThread(() -> {
            try {
                FileTree tree = open.call();
                if (!result.complete(tree)) tree.close();
            } catch (Exception failed) {
                result.completeExceptionally(failed);
            }
        });
        openings.put(student, new Opening(result, thread, now));
    }

    /// Returns a folder that the caller must close, or empty if the caller must open the folder itself.
    Optional<Opened> take(AccountId student) {
        Opening opening = openings.get(student);
        if (opening == null) return Optional.empty();
        try {
            if (Duration.between(opening.time(), time.instant()).abs().compareTo(MAX_AGE) > 0) return Optional.empty();
            FileTree tree = new TimeBudget(OPEN_TIMEOUT).await(opening.tree());
            openings.remove(student);
            permits.release();
            return Optional.of(new Opened(tree, opening.time()));
        } catch (IOException _) {
            return Optional.empty();
        } finally {
            discard(student);
        }
    }

    /// Closes the student's folder, unless it has been taken.
    void discard(AccountId student) {
        Opening opening = openings.remove(student);
        if (opening == null) return;
        try {
            if (opening.tree().cancel(false)) opening.thread().interrupt();
            else if (opening.tree().state() == Future.State.SUCCESS)
                opening.tree().resultNow().close();
        } catch (IOException _) {
            // The node ends the read when it has been idle for long enough.
        } finally {
            permits.release();
        }
    }

    @Override
    public void close() {
        List.copyOf(openings.keySet()).forEach(this::discard);
    }
}
