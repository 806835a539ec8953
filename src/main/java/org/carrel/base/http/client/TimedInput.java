package org.carrel.base.http.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;

/// What comes over a channel, waited for no longer than is wanted: the JDK gives that to sockets of the network only.
/// Closing it closes the channel and wakes a reader.
final class TimedInput extends InputStream {
    private final SocketChannel channel;
    private final Selector selector;
    private final Duration silence;

    /// @param channel to be read by this alone from now on; nothing is written to it any more
    /// @param silence longest wait for the next byte
    TimedInput(SocketChannel channel, Duration silence) throws IOException {
        this.channel = channel;
        this.silence = silence;
        this.selector = Selector.open();
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) return 0;
        ByteBuffer buffer = ByteBuffer.wrap(into, offset, length);
        long deadline = System.nanoTime() + silence.toNanos();
        while (true) {
            int count = channel.read(buffer);
            if (count != 0) return count;
            long left = (deadline - System.nanoTime()) / 1_000_000;
            if (left <= 0) throw new SocketTimeoutException("no response within " + silence.toSeconds() + " s");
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
