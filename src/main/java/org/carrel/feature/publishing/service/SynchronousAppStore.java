package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.carrel.base.file.WriteFault;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.PublishedApp;

/// Wraps [PublishedAppStore] for the requests that a gateway handles. A method that changes an app returns only after
/// the change has been replicated.
public record SynchronousAppStore(PublishedAppStore store, PublishPeers others) {
    private static final Duration REPLICATION_TIMEOUT = Duration.ofSeconds(2);
    /// Long enough for overloaded nodes to reconnect, and shorter than the timeouts of common proxies.
    private static final Duration ISSUED_ID_TIMEOUT = Duration.ofSeconds(20);

    /// Retries a lookup briefly until it finds a result. A client may have just created the app
    /// through another gateway, and that change may not have reached this node yet.
    <T> Optional<T> awaitPresent(Supplier<Optional<T>> lookup) {
        return await(lookup, REPLICATION_TIMEOUT, () -> !others.reachableNodes().isEmpty());
    }

    /// Like [#awaitPresent], for an ID that a gateway gave to the client. Such an ID is rarely wrong, and clients do
    /// not retry. This method therefore waits longer, even if the other nodes seem to be unreachable.
    <T> Optional<T> awaitIssued(Supplier<Optional<T>> lookup) {
        return await(lookup, ISSUED_ID_TIMEOUT, others::exist);
    }

    private <T> Optional<T> await(Supplier<Optional<T>> lookup, Duration timeout, BooleanSupplier mayArrive) {
        long until = System.nanoTime() + timeout.toNanos();
        while (true) {
            long position = store.position();
            Optional<T> found = lookup.get();
            long left = until - System.nanoTime();
            if (found.isPresent() || left <= 0 || !mayArrive.getAsBoolean()) return found;
            try {
                store.awaitAfter(position, Duration.ofNanos(left));
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                return found;
            }
        }
    }

    PublishedApp create(AppRecord app) throws PublishRefusal, InterruptedException {
        return write(() -> store.create(app));
    }

    /// @param update may throw an `IllegalArgumentException` with a message for the user
    PublishedApp change(PublishedApp app, UnaryOperator<AppRecord> update) throws PublishRefusal, InterruptedException {
        return write(() -> store.change(app.guid(), update));
    }

    private PublishedApp write(Write<PublishedApp> write) throws PublishRefusal, InterruptedException {
        PublishedApp changed = save(write);
        store.awaitReplication();
        return changed;
    }

    interface Write<T> {
        T run() throws IOException;
    }

    /// Runs a write to the replicated store, and converts its failure into a message for the user.
    static <T> T save(Write<T> write) throws PublishRefusal {
        try {
            return write.run();
        } catch (WriteRefused refused) {
            throw PublishRefusal.conflict(String.valueOf(refused.getMessage()));
        } catch (IllegalArgumentException invalid) {
            throw PublishRefusal.badRequest(Message.from(invalid));
        } catch (IOException disk) {
            throw new PublishRefusal(
                    507,
                    "the server could not save the change (" + WriteFault.reason(disk) + "); contact an administrator");
        }
    }
}
