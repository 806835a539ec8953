package org.carrel.base.http.client;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.carrel.base.BulkInputStream;

/// Reads from a socket channel with a timeout, which the JDK provides only for network sockets. Closing the stream
/// closes the channel and wakes a blocked reader.
final class ChannelTimeoutInputStream extends BulkInputStream {
    private final SocketChannel channel;
    private final Selector selector;
    private final Duration readTimeout;

    /// @param channel the channel, which no other code may read or write from now on
    /// @param readTimeout the maximum time to wait for the next byte
    ChannelTimeoutInputStream(SocketChannel channel, Duration readTimeout) throws IOException {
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
        long deadline = System.nanoTime() + readTimeout.toNanos();
        while (true) {
            int count = channel.read(buffer);
            if (count != 0) return count;
            long left = (deadline - System.nanoTime()) / 1_000_000;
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
