package org.carrel.feature.homes.service;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.service.HomeDesk.Answer;
import org.carrel.feature.homes.service.ReplicaDesk.Offer;
import org.carrel.launch.storage.ReplicaFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sending end of a transfer. rsync runs on this node, and its bytes travel as calls to the other node.
record ReplicaSender(ReplicaFiles files, NodeId me) {
    private static final Logger log = LoggerFactory.getLogger(ReplicaSender.class);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

    /// Returns when the other node has stored the whole replica.
    void send(StoredCopy home, ReplicaDesk to) throws IOException, InterruptedException {
        transfer(home, new Offer(home.user(), home.label(), false), to);
    }

    /// Returns when the owner's home has all files of the held copy.
    void sendBack(StoredCopy held, Owner owner, AccountId account, ReplicaDesk to)
            throws IOException, InterruptedException {
        transfer(held, new Offer(owner, held.label().with(account), true), to);
    }

    private void transfer(StoredCopy copy, Offer offer, ReplicaDesk to) throws IOException, InterruptedException {
        switch (to.receive(offer, me)) {
            case Answer.Refused<String>(var why) -> throw new IOException(why);
            case Answer.Done<String>(var transfer) -> talk(copy, offer.user(), to, transfer);
        }
    }

    private void talk(StoredCopy copy, Owner user, ReplicaDesk to, String transfer)
            throws IOException, InterruptedException {
        BytePipe there = new BytePipe();
        BytePipe back = new BytePipe();
        Thread server = Thread.ofVirtual().name("replica-serve").start(() -> serve(copy, user, back, there));
        try (there;
                back) {
            Thread.ofVirtual().name("replica-write").start(() -> write(to, transfer, there));
            while (true) {
                ReplicaDesk.Piece piece = to.read(transfer);
                if (piece.last()) return;
                back.write(piece.bytes(), 0, piece.bytes().length);
            }
        } finally {
            // A held copy is sealed again when its server ends.
            server.join(END_TIMEOUT);
        }
    }

    /// A failure at this end also fails the other end, which reports it.
    private void serve(StoredCopy copy, Owner user, BytePipe back, BytePipe there) {
        try (there) {
            files.serve(copy, user, back.input(), there.output());
        } catch (IOException failed) {
            log.debug("stopped sending a home directory user={} cause={}", user, failed.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private static void write(ReplicaDesk to, String transfer, BytePipe there) {
        try (there) {
            while (true) {
                Optional<byte[]> bytes = there.read(ReplicaDesk.PIECE, Duration.ofMinutes(1));
                if (bytes.isEmpty()) return;
                if (bytes.get().length > 0) to.write(transfer, bytes.get());
            }
        } catch (IOException over) {
            // The transfer has ended. The thread that reads gets the reason.
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }
}
