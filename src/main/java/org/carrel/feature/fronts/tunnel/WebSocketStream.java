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

/// The client end of a WebSocket, exposed as one byte stream in each direction. Message and frame boundaries are
/// ignored. One thread may read while another writes. Source: RFC 6455, section 5.
public final class WebSocketStream implements Closeable {
    /// The connection is considered lost if nothing arrives for this long. The gateway sends pings at a shorter
    /// interval.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(90);

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int MAX_PAYLOAD_BYTES = 32 * 1024;
    private static final int MAX_HEADER_BYTES = 14;
    private static final int MAX_CONTROL_BYTES = 125;

    private static final int BINARY = 0x82;
    private static final int CLOSE = 0x88;
    private static final int PING = 0x89;
    private static final int PONG = 0x8a;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final ReentrantLock writeLock = new ReentrantLock();
    private final byte[] frame = new byte[MAX_HEADER_BYTES + MAX_PAYLOAD_BYTES];
    private long remainingInFrame;
    private boolean ended;

    /// @param in the buffered input stream, positioned after the headers of the handshake response
    WebSocketStream(Socket socket, InputStream in) throws IOException {
        this.socket = socket;
        this.in = in;
        this.out = socket.getOutputStream();
        socket.setSoTimeout((int) READ_TIMEOUT.toMillis());
    }

    /// Reads payload bytes, and blocks until some are available.
    /// @return the number of bytes read, or -1 if the server has closed the WebSocket
    public int read(byte[] into) throws IOException {
        while (remainingInFrame == 0) if (ended || !nextFrame()) return -1;
        int count = in.read(into, 0, (int) Math.min(remainingInFrame, into.length));
        if (count < 0) throw new EOFException("the connection was closed unexpectedly");
        remainingInFrame -= count;
        return count;
    }

    /// Reads the next frame header, and handles the frame if it is a control frame.
    /// @return false if the frame is a close frame
    private boolean nextFrame() throws IOException {
        int first = readByte();
        int second = readByte();
        if ((second & 0x80) != 0)
            throw new IOException("the server sent a masked WebSocket frame, which is not allowed");
        long length = second & 0x7f;
        if (length > MAX_CONTROL_BYTES) {
            int bytes = length == 126 ? 2 : 8;
            length = 0;
            for (int i = 0; i < bytes; i++) length = length << 8 | readByte();
        }
        if (length < 0) throw new IOException("the server sent a WebSocket frame with an invalid length");
        if ((first & 0x08) == 0) {
            remainingInFrame = length;
            return true;
        }
        if (length > MAX_CONTROL_BYTES)
            throw new IOException("the server sent a WebSocket control frame that is too long");
        byte[] content = in.readNBytes((int) length);
        if (first == PING) sendControlFrame(PONG, content);
        ended = first == CLOSE;
        return !ended;
    }

    private int readByte() throws IOException {
        int next = in.read();
        if (next < 0) throw new EOFException("the connection was closed unexpectedly");
        return next;
    }

    /// Reads the next bytes from the given stream and sends them as one frame.
    /// @return false if the stream has ended, in which case nothing is sent
    public boolean sendFrom(InputStream source) throws IOException {
        int length = source.read(frame, MAX_HEADER_BYTES, MAX_PAYLOAD_BYTES);
        if (length < 0) return false;
        writeLock.lock();
        try {
            send(BINARY, length);
        } finally {
            writeLock.unlock();
        }
        return true;
    }

    /// Sends a close frame. Incoming data can still be read afterward.
    public void sendClose() throws IOException {
        sendControlFrame(CLOSE, new byte[] {1000 >> 8, (byte) 1000});
    }

    private void sendControlFrame(int first, byte[] content) throws IOException {
        byte[] whole = new byte[6 + content.length];
        int mask = ThreadLocalRandom.current().nextInt();
        whole[0] = (byte) first;
        whole[1] = (byte) (0x80 | content.length);
        for (int i = 0; i < 4; i++) whole[2 + i] = (byte) (mask >>> 24 - 8 * i);
        for (int i = 0; i < content.length; i++) whole[6 + i] = (byte) (content[i] ^ whole[2 + i % 4]);
        writeLock.lock();
        try {
            out.write(whole);
        } finally {
            writeLock.unlock();
        }
    }

    /// Sends the payload that is already in `frame`. The header is placed directly before the payload, so that a
    /// single write sends both.
    private void send(int first, int length) throws IOException {
        int mask = ThreadLocalRandom.current().nextInt();
        int at = MAX_HEADER_BYTES - 4;
        for (int i = 0; i < 4; i++) frame[at + i] = (byte) (mask >>> 24 - 8 * i);
        mask(mask, length);
        if (length <= MAX_CONTROL_BYTES) frame[--at] = (byte) (0x80 | length);
        else {
            frame[--at] = (byte) length;
            frame[--at] = (byte) (length >>> 8);
            frame[--at] = (byte) (0x80 | 126);
        }
        frame[--at] = (byte) first;
        out.write(frame, at, MAX_HEADER_BYTES + length - at);
    }

    private void mask(int mask, int length) {
        long wide = (long) mask << 32 | Integer.toUnsignedLong(mask);
        int at = MAX_HEADER_BYTES;
        int end = MAX_HEADER_BYTES + length;
        for (; end - at >= Long.BYTES; at += Long.BYTES) LONGS.set(frame, at, (long) LONGS.get(frame, at) ^ wide);
        for (int i = 0; at < end; at++, i++) frame[at] ^= (byte) (mask >>> 24 - 8 * (i % 4));
    }

    /// Closes the socket, which also unblocks any thread that is reading or writing.
    @Override
    public void close() throws IOException {
        socket.close();
    }
}
