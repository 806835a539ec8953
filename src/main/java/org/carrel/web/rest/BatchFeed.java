package org.carrel.web.rest;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.carrel.api.BatchRow;
import org.carrel.base.Threads;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.BufferedFeed;
import org.carrel.base.http.Feed;

/// Runs the rows of a batch, and sends one event for each. Only `next` starts rows, so a batch pauses for a slow
/// client, and ends when the client disconnects. A row that has started always finishes, as a single request does.
final class BatchFeed implements Feed<Event> {
    private final int rowCount;
    private final int concurrency;
    private final IntFunction<BatchRow> rows;
    private final IntPredicate continuesAfter;
    private final BooleanSupplier isAllowed;
    private final Runnable onEnd;
    private final BufferedFeed<BatchRow> finished = new BufferedFeed<>(() -> {});

    // Only the reader uses these fields.
    private int startedCount;
    private int sentCount;
    private boolean isStopped;

    // This object's lock guards these fields.
    private int runningCount;
    private boolean isClosed;

    /// @param rows runs the row with an index, and throws nothing
    /// @param continuesAfter decides by a row's status whether further rows start
    /// @param isAllowed is asked before each row
    /// @param onEnd runs once, when the feed is closed and no row is running; it must not block
    BatchFeed(
            int rowCount,
            int concurrency,
            IntFunction<BatchRow> rows,
            IntPredicate continuesAfter,
            BooleanSupplier isAllowed,
            Runnable onEnd) {
        this.rowCount = rowCount;
        this.concurrency = concurrency;
        this.rows = rows;
        this.continuesAfter = continuesAfter;
        this.isAllowed = isAllowed;
        this.onEnd = onEnd;
    }

    @Override
    public Optional<Event> next(Duration timeout) throws InterruptedException {
        // The first row runs alone, so that a wrong password is checked only once.
        int limit = sentCount == 0 ? 1 : concurrency;
        while (!isStopped && startedCount < rowCount && startedCount - sentCount < limit)
            if (isAllowed.getAsBoolean() && start(startedCount)) startedCount++;
            else isStopped = true;
        if (sentCount == startedCount) return Optional.empty();
        Optional<BatchRow> row = finished.next(timeout);
        if (row.isEmpty()) return Optional.empty();
        sentCount++;
        if (!continuesAfter.test(row.get().status())) isStopped = true;
        return Optional.of(EventStreams.event(BatchRow.EVENT, row.get()));
    }

    private synchronized boolean start(int index) {
        if (isClosed) return false;
        runningCount++;
        Threads.start("batch-row", () -> finish(rows.apply(index)));
        return true;
    }

    private synchronized void finish(BatchRow row) {
        finished.append(row, concurrency);
        if (--runningCount == 0 && isClosed) onEnd.run();
    }

    @Override
    public boolean ended() {
        return finished.ended() || (sentCount == startedCount && (isStopped || startedCount == rowCount));
    }

    @Override
    public synchronized void close() {
        if (isClosed) return;
        isClosed = true;
        finished.close();
        if (runningCount == 0) onEnd.run();
    }
}
