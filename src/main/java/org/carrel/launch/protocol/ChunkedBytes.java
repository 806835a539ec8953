package org.carrel.launch.protocol;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.carrel.base.BulkInputStream;

/// Embeds a byte stream of unknown length in the line-based `StarterWire` protocol. The stream is split into frames.
/// Each frame has a 4-byte length and at most `MAX_FRAME_BYTES` bytes of data. An empty frame ends the stream. If the
/// sender aborts, the connection closes without an empty frame.
public final class ChunkedBytes {
    static final int MAX_FRAME_BYTES = 256 << 10;

    private ChunkedBytes() {}

    /// @throws SourceFailed if reading from the source fails
    public static void write(SocketChannel channel, InactivityWatchdog watchdog, InputStream from) throws IOException {
        byte[] bytes = new byte[MAX_FRAME_BYTES];
        for (int read = readSource(from, bytes); read >= 0; read = readSource(from, bytes)) {
            writeFrame(channel, bytes, 0, read);
            watchdog.recordActivity();
        }
        end(channel);
    }

    private static int readSource(InputStream from, byte[] bytes) throws SourceFailed {
        try {
            return from.read(bytes);
        } catch (IOException failed) {
            throw new SourceFailed(failed);
        }
    }

    /// Thrown when the data to send cannot be read. The connection itself has not failed.
    public static final class SourceFailed extends IOException {
        public final IOException failure;

        SourceFailed(IOException failure) {
            super(failure);
            this.failure = failure;
        }
    }

    /// Returns an unbuffered stream that writes frames. The caller must finish the stream with `end`.
    public static OutputStream output(SocketChannel channel, InactivityWatchdog watchdog) {
        return new OutputStream() {
            @Override
            public void write(int one) throws IOException {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int done = 0; done < length; done += MAX_FRAME_BYTES)
                    writeFrame(channel, bytes, offset + done, Math.min(MAX_FRAME_BYTES, length - done));
                watchdog.recordActivity();
            }
        };
    }

    public static void end(SocketChannel channel) throws IOException {
        writeFully(channel, ByteBuffer.allocate(4));
    }

    public static void read(SocketChannel channel, InactivityWatchdog watchdog, OutputStream to) throws IOException {
        try (InputStream from = input(channel, watchdog)) {
            from.transferTo(to);
        }
    }

    /// Returns a stream that reads frames up to the terminating empty frame.
    public static InputStream input(SocketChannel channel, InactivityWatchdog watchdog) {
        return new BulkInputStream() {
            private ByteBuffer frame = ByteBuffer.allocate(0);
            private boolean finished;

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (length == 0) return 0;
                if (!frame.hasRemaining() && !finished) next();
                if (finished) return -1;
                int now = Math.min(length, frame.remaining());
                frame.get(into, offset, now);
                return now;
            }

            private void next() throws IOException {
                int length = readFully(channel, 4).getInt();
                if (length < 0 || length > MAX_FRAME_BYTES) throw new IOException("invalid frame length: " + length);
                finished = length == 0;
                frame = readFully(channel, length);
                watchdog.recordActivity();
            }
        };
    }

    private static void writeFrame(SocketChannel channel, byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) return;
        writeFully(channel, ByteBuffer.allocate(4).putInt(length).flip());
        writeFully(channel, ByteBuffer.wrap(bytes, offset, length));
    }

    private static void writeFully(SocketChannel channel, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) channel.write(bytes);
    }

    private static ByteBuffer readFully(SocketChannel channel, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining())
            if (channel.read(bytes) < 0) throw new EOFException("the data stream ended unexpectedly");
        return bytes.flip();
    }
}
