package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.BytePipe;
import org.carrel.base.Threads;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.ReplicaService.Offer;
import org.carrel.launch.storage.ReplicaFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a home directory to another node. rsync runs on this node, and this class relays its input and output through
/// calls to the receiving node.
record ReplicaSender(ReplicaFiles files, NodeId me) {
    private static final Logger log = LoggerFactory.getLogger(ReplicaSender.class);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);
    /// The coarsest timestamps of any file system have steps of two seconds.
    private static final Duration MIN_CHANGE_AGE = Duration.ofSeconds(3);

    /// Returns the home's fingerprint. In case of doubt, the result matches no replica, so the home is copied.
    ///
    /// The receiver asks for changed files only if it gets a fingerprint. COMPAT(0.17.0): The result is therefore
    /// empty only if the request failed, as it does with an older starter, which could not list those files either.
    static String fingerprint(ReplicaFiles files, Owner user) throws InterruptedException {
        try {
            String found = files.fingerprint(user, MIN_CHANGE_AGE);
            return found.isEmpty() ? UUID.randomUUID().toString().replace("-", "") : found;
        } catch (IOException failed) {
            log.debug("could not check a home directory for changes user={} cause={}", user, failed.toString());
            return "";
        }
    }

    /// Sends a home directory to its replica. Blocks until the receiving node has stored all files.
    void send(StoredCopy home, ReplicaService to) throws IOException, InterruptedException {
        send(home, "", to);
    }

    /// @param fingerprint must be from before this call, so that a change during the transfer causes another one
    void send(StoredCopy home, String fingerprint, ReplicaService to) throws IOException, InterruptedException {
        transfer(home, new Offer(home.user(), home.label(), false, false, fingerprint), to);
    }

    /// Sends every file of a home that is moving.
    /// @param sentBytes counts the bytes as they are sent
    void sendWhole(StoredCopy home, ReplicaService to, AtomicLong sentBytes) throws IOException, InterruptedException {
        transfer(home, new Offer(home.user(), home.label(), false, false, "", true), to, sentBytes);
    }

    /// Sends a set-aside directory to its owner's current home directory. Blocks until all files have arrived.
    void sendBack(StoredCopy held, Owner owner, HomeLabel offered, boolean isHandOver, ReplicaService to)
            throws IOException, InterruptedException {
        transfer(held, new Offer(owner, offered, true, isHandOver, ""), to);
    }

    private void transfer(StoredCopy copy, Offer offer, ReplicaService to) throws IOException, InterruptedException {
        transfer(copy, offer, to, new AtomicLong());
    }

    private void transfer(StoredCopy copy, Offer offer, ReplicaService to, AtomicLong sentBytes)
            throws IOException, InterruptedException {
        String transfer = to.receive(offer, me).orElseThrow(reason -> new IOException(reason.text()));
        BytePipe outgoing = new BytePipe();
        BytePipe incoming = new BytePipe();
        Thread server = Threads.start("replica-serve", () -> serve(copy, offer.user(), incoming, outgoing));
        try (outgoing;
                incoming) {
            Threads.start("replica-write", () -> write(to, transfer, outgoing, sentBytes));
            while (true) {
                ReplicaService.Piece piece = to.read(transfer);
                if (piece.last()) return;
                incoming.write(piece.bytes(), 0, piece.bytes().length);
            }
        } finally {
            // Wait for the rsync server, because a held copy is made inaccessible again only when the server ends.
            server.join(END_TIMEOUT);
        }
    }

    /// Runs the rsync server. A failure is only logged here, because the receiving node also fails and reports the
    /// error.
    private void serve(StoredCopy copy, Owner user, BytePipe incoming, BytePipe outgoing) throws InterruptedException {
        try (outgoing) {
            files.serve(copy, user, incoming.input(), outgoing.output());
        } catch (IOException failed) {
            log.debug("stopped sending a home directory user={} cause={}", user, failed.toString());
        }
    }

    private static void write(ReplicaService to, String transfer, BytePipe outgoing, AtomicLong sentBytes)
            throws InterruptedException {
        try (outgoing) {
            while (true) {
                Optional<byte[]> bytes = outgoing.read(ReplicaService.MAX_PIECE_BYTES, Duration.ofMinutes(1));
                if (bytes.isEmpty()) return;
                if (bytes.get().length > 0) to.write(transfer, bytes.get());
                sentBytes.addAndGet(bytes.get().length);
            }
        } catch (IOException over) {
            // The transfer has ended. The reading thread reports the reason.
        }
    }
}
