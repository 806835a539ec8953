package org.carrel.base.http.client;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.OptionalLong;
import org.carrel.base.BulkInputStream;

/// Reads from a socket channel with a timeout, which the JDK provides only for network sockets. Closing the stream
/// closes the channel and wakes a blocked reader.
final class ChannelTimeoutInputStream extends BulkInputStream {
    private final SocketChannel channel;
    private final Selector selector;
    private final Duration readTimeout;

    private final OptionalLong fixedDeadline;

    /// Limits the wait for the next byte.
    static ChannelTimeoutInputStream idle(SocketChannel channel, Duration timeout) throws IOException {
        return new ChannelTimeoutInputStream(channel, timeout, OptionalLong.empty());
    }

    /// Limits the time for all reads together, so that a server cannot hold the reader by sending slowly or endlessly.
    static ChannelTimeoutInputStream total(SocketChannel channel, Duration timeout) throws IOException {
        return new ChannelTimeoutInputStream(channel, timeout, OptionalLong.of(System.nanoTime() + timeout.toNanos()));
    }

    /// @param channel the channel, which no other code may read or write from now on
    private ChannelTimeoutInputStream(SocketChannel channel, Duration readTimeout, OptionalLong fixedDeadline)
            throws IOException {
        this.fixedDeadline = fixedDeadline;
        this.channel = channel;
        this.readTimeout = readTimeout;
        this.selector = Selector.open();
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) return 0;
        ByteBuffer buffer = ByteBuffer.wrap(into, offset, length);
        long deadline = fixedDeadline.orElse(System.nanoTime() + readTimeout.toNanos());
        while (true) {
            int count = channel.read(buffer);
            long left = (deadline - System.nanoTime()) / 1_000_000;
            if (count != 0 && (left > 0 || fixedDeadline.isEmpty())) return count;
            if (left <= 0) throw new SocketTimeoutException("no response within " + readTimeout.toSeconds() + " s");
            try {
                selector.select(left);
            } catch (ClosedSelectorException closed) {
                throw new IOException("the connection was closed while reading the response", closed);
            }
            selector.selectedKeys().clear();
            if (Thread.interrupted()) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted while waiting for a response");
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (selector) {
            channel.close();
        }
    }
}
