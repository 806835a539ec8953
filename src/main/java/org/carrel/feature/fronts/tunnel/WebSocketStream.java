package org.carrel.feature.fronts.tunnel;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.Socket;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;

/// The client's side of a WebSocket, as a stream of bytes each way; where messages and frames end means nothing. One
/// thread may read while another writes. Source: RFC 6455, 5.
public final class WebSocketStream implements Closeable {
    /// The gateway pings more often than this; when nothing comes it is gone.
    private static final Duration SILENCE = Duration.ofSeconds(90);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int PIECE = 32 * 1024;
    private static final int HEADER_MOST = 14;
    private static final int CONTROL_MOST = 125;

    private static final int BINARY = 0x82;
    private static final int CLOSE = 0x88;
    private static final int PING = 0x89;
    private static final int PONG = 0x8a;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final ReentrantLock writing = new ReentrantLock();
    private final byte[] frame = new byte[HEADER_MOST + PIECE];
    private long left;
    private boolean ended;

    /// @param in what follows the head of the answer, buffered
    WebSocketStream(Socket socket, InputStream in) throws IOException {
        this.socket = socket;
        this.in = in;
        this.out = socket.getOutputStream();
        socket.setSoTimeout((int) SILENCE.toMillis());
    }

    /// Waits for the next bytes.
    /// @return how many; -1 when the other side has ended
    public int read(byte[] into) throws IOException {
        while (left == 0) if (ended || !nextFrame()) return -1;
        int count = in.read(into, 0, (int) Math.min(left, into.length));
        if (count < 0) throw new EOFException("the connection was closed unexpectedly");
        left -= count;
        return count;
    }

    /// @return false at the end
    private boolean nextFrame() throws IOException {
        int first = one();
        int second = one();
        if ((second & 0x80) != 0)
            throw new IOException("the server sent a masked WebSocket frame, which is not allowed");
        long length = second & 0x7f;
        if (length > CONTROL_MOST) {
            int bytes = length == 126 ? 2 : 8;
            length = 0;
            for (int i = 0; i < bytes; i++) length = length << 8 | one();
        }
        if (length < 0) throw new IOException("the server sent a WebSocket frame with an invalid length");
        if ((first & 0x08) == 0) {
            left = length;
            return true;
        }
        if (length > CONTROL_MOST) throw new IOException("the server sent a WebSocket control frame that is too long");
        byte[] content = in.readNBytes((int) length);
        if (first == PING) control(PONG, content);
        ended = first == CLOSE;
        return !ended;
    }

    private int one() throws IOException {
        int next = in.read();
        if (next < 0) throw new EOFException("the connection was closed unexpectedly");
        return next;
    }

    /// Sends what a program says next.
    /// @return false when it has ended; then nothing is sent
    public boolean sendFrom(InputStream program) throws IOException {
        int length = program.read(frame, HEADER_MOST, PIECE);
        if (length < 0) return false;
        writing.lock();
        try {
            send(BINARY, length);
        } finally {
            writing.unlock();
        }
        return true;
    }

    /// Nothing more is sent; what comes may still be read.
    public void end() throws IOException {
        control(CLOSE, new byte[] {1000 >> 8, (byte) 1000});
    }

    private void control(int first, byte[] content) throws IOException {
        byte[] whole = new byte[6 + content.length];
        int mask = ThreadLocalRandom.current().nextInt();
        whole[0] = (byte) first;
        whole[1] = (byte) (0x80 | content.length);
        for (int i = 0; i < 4; i++) whole[2 + i] = (byte) (mask >>> 24 - 8 * i);
        for (int i = 0; i < content.length; i++) whole[6 + i] = (byte) (content[i] ^ whole[2 + i % 4]);
        writing.lock();
        try {
            out.write(whole);
        } finally {
            writing.unlock();
        }
    }

    /// The payload stands in `frame` already; its header is put right before it, so that both go in one write.
    private void send(int first, int length) throws IOException {
        int mask = ThreadLocalRandom.current().nextInt();
        int at = HEADER_MOST - 4;
        for (int i = 0; i < 4; i++) frame[at + i] = (byte) (mask >>> 24 - 8 * i);
        mask(mask, length);
        if (length <= CONTROL_MOST) frame[--at] = (byte) (0x80 | length);
        else {
            frame[--at] = (byte) length;
            frame[--at] = (byte) (length >>> 8);
            frame[--at] = (byte) (0x80 | 126);
        }
        frame[--at] = (byte) first;
        out.write(frame, at, HEADER_MOST + length - at);
    }

    private void mask(int mask, int length) {
        long wide = (long) mask << 32 | Integer.toUnsignedLong(mask);
        int at = HEADER_MOST;
        int end = HEADER_MOST + length;
        for (; end - at >= Long.BYTES; at += Long.BYTES) LONGS.set(frame, at, (long) LONGS.get(frame, at) ^ wide);
        for (int i = 0; at < end; at++, i++) frame[at] ^= (byte) (mask >>> 24 - 8 * (i % 4));
    }

    /// Also wakes who reads or writes.
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
