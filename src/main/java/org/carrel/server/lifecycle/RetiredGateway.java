package org.carrel.server.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.carrel.gateway.Gateway;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.HandoverMessage.Use;
import org.carrel.gateway.restart.Successor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Drains the old gateway after a hot restart. The old gateway finishes the requests in progress, including those from
/// other nodes. When a connection becomes idle, this class hands it to the new gateway.
final class RetiredGateway {
    private static final Logger log = LoggerFactory.getLogger(RetiredGateway.class);
    private static final long FAST_POLL_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long FAST_POLL_MILLIS = 10;
    private static final long SLOW_POLL_MILLIS = 100;

    /// The gateway that receives the connections.
    interface Receiver {
        void handOver(HandedConnection handedConnection) throws IOException;

        void reportInUse(List<Use> uses) throws IOException;

        static Receiver of(Successor successor) {
            return new Receiver() {
                @Override
                public void handOver(HandedConnection handedConnection) throws IOException {
                    successor.sendConnection(handedConnection);
                    handedConnection.drop();
                }

                @Override
                public void reportInUse(List<Use> uses) throws IOException {
                    successor.reportBusy(uses);
                }
            };
        }

        /// Returns a receiver in this process, for rolling back a failed hot restart.
        static Receiver of(Gateway gateway, PredecessorSessionLeases counts) {
            return new Receiver() {
                @Override
                public void handOver(HandedConnection handedConnection) {
                    gateway.adopt(handedConnection);
                }

                @Override
                public void reportInUse(List<Use> uses) {
                    counts.update(uses);
                }
            };
        }
    }

    private final GatewayHandoff handoff;
    private final IntSupplier peerStreams;
    private final Receiver receiver;
    private boolean receiverGone;

    /// @param peerStreams supplies the number of streams from other nodes and to engines, which end by themselves
    RetiredGateway(GatewayHandoff handoff, IntSupplier peerStreams, Receiver receiver) {
        this.handoff = handoff;
        this.peerStreams = peerStreams;
        this.receiver = receiver;
    }

    /// Blocks until no connections remain, the deadline passes or `stopRequested` returns true.
    void run(Duration deadline, BooleanSupplier stopRequested) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (handoff.connections() + peerStreams.getAsInt() > 0) {
            long elapsed = System.nanoTime() - startNanos;
            if (elapsed > deadline.toNanos() || stopRequested.getAsBoolean()) break;
            handoff.sweep();
            for (HandedConnection handedConnection : handoff.takeHandedOver()) handOver(handedConnection);
            reportRemaining(handoff.remaining());
            TimeUnit.MILLISECONDS.sleep(elapsed < FAST_POLL_PERIOD_NANOS ? FAST_POLL_MILLIS : SLOW_POLL_MILLIS);
        }
        for (HandedConnection handedConnection : handoff.takeHandedOver()) handOver(handedConnection);
        reportRemaining(List.of());
        log.info(
                "finished draining connections cut_off={} took_s={}",
                handoff.connections() + peerStreams.getAsInt(),
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
    }

    private void handOver(HandedConnection handedConnection) {
        try {
            if (!receiverGone) {
                receiver.handOver(handedConnection);
                return;
            }
        } catch (IOException gone) {
            receiverGone = true;
        }
        handedConnection.drop();
    }

    private void reportRemaining(List<Use> uses) {
        try {
            if (!receiverGone) receiver.reportInUse(uses);
        } catch (IOException gone) {
            receiverGone = true; // Requests in progress still finish, and the next process adopts the sessions.
        }
    }
}
