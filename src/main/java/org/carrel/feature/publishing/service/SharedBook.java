package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.base.file.WriteFault;
import org.carrel.cluster.store.WriteRefused;

/// The published apps as a gateway's requests use them: a change returns when the other nodes have it.
public record SharedBook(PublishedAppStore book, OtherDesks others) {
    private static final Duration NEWS_PATIENCE = Duration.ofSeconds(2);

    /// Waits briefly for something that a client names, because it may still be on its way from another gateway.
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

    PublishedApp create(AppRecord app) throws PublishRefusal, InterruptedException {
        return write(() -> book.create(app));
    }

    /// @param how may throw an `IllegalArgumentException` with a message for the user
    PublishedApp change(PublishedApp app, UnaryOperator<AppRecord> how) throws PublishRefusal, InterruptedException {
        return write(() -> book.change(app.guid(), how));
    }

    private interface Write {
        PublishedApp run() throws IOException;
    }

    private PublishedApp write(Write write) throws PublishRefusal, InterruptedException {
        PublishedApp changed;
        try {
            changed = write.run();
        } catch (WriteRefused refused) {
            throw new PublishRefusal(409, String.valueOf(refused.getMessage()));
        } catch (IllegalArgumentException senseless) {
            throw new PublishRefusal(400, String.valueOf(senseless.getMessage()));
        } catch (IOException disk) {
            throw new PublishRefusal(
                    507,
                    "the server could not save the change (" + WriteFault.reason(disk) + "); contact an administrator");
        }
        book.awaitReplication();
        return changed;
    }
}
