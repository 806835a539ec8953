package org.carrel.publish;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.carrel.domain.publish.PublishedApp;
import org.carrel.file.WriteFault;
import org.carrel.port.PublishRefusal;

/// The book as a gateway changes it: on this machine's disk first, then at the others.
public record SharedBook(PublishedBook book, OtherDesks others) {
    private static final Duration NEWS_PATIENCE = Duration.ofSeconds(2);

    /// What a client names may be on its way here: a gateway can't tell a node that has only just joined, which asks.
    /// @param look into the book
    <T> Optional<T> awaited(Supplier<Optional<T>> look) {
        long until = System.nanoTime() + NEWS_PATIENCE.toNanos();
        while (true) {
            long position = book.position();
            Optional<T> found = look.get();
            long left = until - System.nanoTime();
            if (found.isPresent() || left <= 0 || others.answering().isEmpty()) return found;
            try {
                book.awaitAfter(position, Duration.ofNanos(left));
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                return found;
            }
        }
    }

    /// @param how may throw an `IllegalArgumentException` with a sentence for who asked
    PublishedApp change(PublishedApp app, UnaryOperator<PublishedApp> how) throws PublishRefusal, InterruptedException {
        PublishedApp changed;
        try {
            changed = book.change(app, how);
        } catch (IllegalArgumentException senseless) {
            throw new PublishRefusal(400, String.valueOf(senseless.getMessage()));
        } catch (IOException disk) {
            throw new PublishRefusal(
                    507,
                    "the server could not save the change (" + WriteFault.reason(disk) + "); contact an administrator");
        }
        others.tell(changed);
        return changed;
    }
}
