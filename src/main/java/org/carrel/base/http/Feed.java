package org.carrel.base.http;

import java.time.Duration;
import java.util.Optional;
import org.carrel.base.Trigger;

/// A stream of values with a single reader, which must close it. Closing the feed wakes a waiting reader.
public interface Feed<T> extends AutoCloseable {
    /// Waits for the next value.
    /// @return the value, or empty if the timeout expired or the feed has ended; see `ended()`
    Optional<T> next(Duration timeout) throws InterruptedException;

    boolean ended();

    /// Makes a loop wait for the next value, which is discarded. The loop ends with this feed.
    default Trigger trigger(Duration timeout) {
        return new Trigger.Event(() -> {
            next(timeout);
            return !ended();
        });
    }

    @Override
    void close();
}
