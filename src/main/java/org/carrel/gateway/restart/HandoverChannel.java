package org.carrel.gateway.restart;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.gateway.restart.HandoverMessage.Working;
import org.carrel.gateway.restart.PacketSocket.Packet;

/// One end of the connection between the two processes of a hot restart. The process whose turn it is reports its
/// progress, and each report restarts the other process's timeout. A slow machine can therefore take as long as it
/// needs (ADR 11).
final class HandoverChannel implements AutoCloseable {
    static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

    private final PacketSocket socket;
    private final boolean peerTakesProgress;
    private final Loop reporter =
            Loop.of("restart-progress", REPORT_INTERVAL, this::report).onPlatformThread();
    private volatile LongSupplier workDone = () -> 0;
    private long reportedWork;

    record Received(HandoverMessage message, Packet packet) {}

    /// @param peerTakesProgress false for versions before 0.17, which end the hot restart at an unknown message.
    ///     COMPAT(0.10.0)
    HandoverChannel(PacketSocket socket, boolean peerTakesProgress) {
        this.socket = socket;
        this.peerTakesProgress = peerTakesProgress;
    }

    /// Reports progress for as long as the calling thread runs, or a thread that it may be waiting for loads classes.
    /// A plain heartbeat would continue in a deadlock, and clients would wait forever.
    void startReporting() {
        long thread = Thread.currentThread().threadId();
        measure(() -> ManagementFactory.getThreadMXBean().getThreadCpuTime(thread)
                + ManagementFactory.getClassLoadingMXBean().getTotalLoadedClassCount());
        reporter.startAfter(Trigger.pause(REPORT_INTERVAL));
    }

    void measure(LongSupplier work) {
        workDone = work;
    }

    Trigger report() {
        if (!peerTakesProgress) return Trigger.END;
        long work = workDone.getAsLong();
        if (work != reportedWork) offer(new Working());
        reportedWork = work;
        return Trigger.pause(REPORT_INTERVAL);
    }

    void stopReporting() {
        reporter.stop();
    }

    void send(HandoverMessage message, int... files) throws IOException {
        socket.send(HandoverMessage.text(message), files);
    }

    /// Sends a message if that is possible without waiting.
    void offer(HandoverMessage message) {
        try {
            socket.send(Duration.ZERO, HandoverMessage.text(message));
        } catch (IOException notReading) {
            // The next call to `send` or `receive` notices that the other process hangs or has exited.
        }
    }

    /// Returns the next message that is not a progress report.
    Received receive(Duration silenceTimeout) throws IOException {
        while (true) {
            Packet packet = socket.receive(silenceTimeout);
            HandoverMessage message = HandoverMessage.parse(packet.text());
            if (!(message instanceof Working)) return new Received(message, packet);
            packet.drop();
        }
    }

    /// See [PacketSocket#shutdownInput()].
    void shutdownInput() {
        socket.shutdownInput();
    }

    @Override
    public void close() {
        stopReporting();
        socket.close();
    }
}
