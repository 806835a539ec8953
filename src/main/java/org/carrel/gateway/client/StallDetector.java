package org.carrel.gateway.client;

import io.netty.channel.Channel;

/// Detects a client that has stopped reading while the gateway still has data to send.
final class StallDetector {
    private long waitingBytes;
    private long since;

    /// Returns whether the client has read nothing for longer than the timeout. Must be called at every tick.
    boolean isStalled(long timeoutNanos, Channel channel, long now) {
        var buffer = channel.unsafe().outboundBuffer();
        long waiting = buffer == null ? 0 : buffer.totalPendingWriteBytes() - buffer.currentProgress();
        if (waiting == 0 || waiting != waitingBytes) {
            waitingBytes = waiting;
            since = now;
            return false;
        }
        return now - since > timeoutNanos;
    }

    /// Returns whether output was pending at the last check.
    boolean hasPendingOutput() {
        return waitingBytes > 0;
    }
}
