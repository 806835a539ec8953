package org.carrel.gateway.restart;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.carrel.domain.Require.require;

import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A Unix socket that carries packets of bytes together with file descriptors (`SOCK_SEQPACKET`, `SCM_RIGHTS`). The
/// receiver gets duplicates of the descriptors, and the sender keeps its own.
///
/// All calls block, so they must not run on event loops or virtual threads.
@SuppressWarnings("restricted") // Received data is in native memory.
public final class PacketSocket implements AutoCloseable {
    /// The maximum size of a packet that can be sent or received.
    public static final int MAX_PACKET_BYTES = 192 * 1024;

    /// The maximum number of descriptors in one packet.
    public static final int MAX_PACKET_FILES = 64;

    private static final int UNIX = 1;
    private static final int SEQPACKET_CLOEXEC = 5 | 0x80000;
    private static final int CLOEXEC = 0x80000;
    private static final int BACKLOG = 8;
    private static final int MAX_PATH_BYTES = 107;
    private static final int SOL_SOCKET = 1;
    private static final int SO_PEERCRED = 17;
    private static final int SCM_RIGHTS = 1;
    private static final int MSG_DONTWAIT = 0x40;
    private static final int MSG_NOSIGNAL = 0x4000;
    private static final int MSG_CMSG_CLOEXEC = 0x40000000;
    private static final int MSG_TRUNCATED = 0x08 | 0x20;
    private static final short POLLIN = 1;
    private static final short POLLOUT = 4;
    private static final int SHUT_RD = 0;
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(60);
    private static final int CONTROL_HEAD = 16;
    /// The maximum number of retries for sending a packet. If too many file descriptors are in transit, sending
    /// fails until the receiver has taken some.
    private static final int MAX_SEND_RETRIES = 200;

    private final int descriptor;
    private boolean closed;
    private int users;

    private PacketSocket(int descriptor) {
        this.descriptor = descriptor;
    }

    /// @param files the file descriptors, which the receiver of the packet owns
    public record Packet(String text, List<Integer> files) {
        public Packet {
            files = List.copyOf(files);
        }

        /// Discards the packet by closing its descriptors.
        public void drop() {
            files.forEach(SystemCalls::close);
        }
    }

    /// Listens on the path, replacing any existing socket file. Only the file's owner and root can connect.
    /// @param path a path of at most 107 bytes
    public static PacketSocket listen(Path path) throws IOException {
        Files.deleteIfExists(path);
        PacketSocket socket = open();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = address(arena, path);
            SystemCalls.BIND.callOrThrow(socket.descriptor, address, (int) address.byteSize());
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            SystemCalls.LISTEN.callOrThrow(socket.descriptor, BACKLOG);
            return socket;
        } catch (IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    /// Thrown when no process is listening on a socket path.
    static final class NoListenerException extends IOException {
        NoListenerException(String reason) {
            super(reason);
        }
    }

    /// @throws NoListenerException if no process is listening on the path
    public static PacketSocket connect(Path path) throws IOException {
        PacketSocket socket = open();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = address(arena, path);
            long result = SystemCalls.CONNECT.call(socket.descriptor, address, (int) address.byteSize());
            if (result == -SystemCalls.ENOENT || result == -SystemCalls.ECONNREFUSED)
                throw new NoListenerException("no process is listening on " + path);
            if (result == -SystemCalls.EACCES)
                throw new IOException(
                        path + ": permission denied; run the command as root or as the user that started Carrel");
            if (result < 0) throw new IOException("could not connect to " + path + ": errno " + -result);
            return socket;
        } catch (IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    private static PacketSocket open() throws IOException {
        return new PacketSocket((int) SystemCalls.SOCKET.callOrThrow(UNIX, SEQPACKET_CLOEXEC, 0));
    }

    private static MemorySegment address(Arena arena, Path path) {
        byte[] name = path.toString().getBytes(UTF_8);
        require(name.length <= MAX_PATH_BYTES, "the socket path is too long: " + path);
        MemorySegment address = arena.allocate(2 + name.length + 1, 2);
        address.set(JAVA_SHORT, 0, (short) UNIX);
        MemorySegment.copy(name, 0, address, JAVA_BYTE, 2, name.length);
        return address;
    }

    /// Waits for the next connection.
    /// @return the connection, or empty if this socket was closed
    public Optional<PacketSocket> accept() throws IOException {
        if (!retain()) return Optional.empty();
        try {
            long accepted;
            do accepted = SystemCalls.ACCEPT.call(descriptor, MemorySegment.NULL, MemorySegment.NULL, CLOEXEC);
            while (accepted == -SystemCalls.EINTR);
            if (accepted >= 0) return Optional.of(new PacketSocket((int) accepted));
            if (isClosed()) return Optional.empty();
            throw new IOException("accept failed: errno " + -accepted);
        } finally {
            release();
        }
    }

    /// Returns the user ID of the connected process, as reported by the kernel.
    public int peerUid() throws IOException {
        return peerCredential(4);
    }

    /// Returns the connected process, unless it has exited or is invisible in this PID namespace.
    Optional<ProcessHandle> peerProcess() throws IOException {
        int pid = peerCredential(0);
        return pid > 0 ? ProcessHandle.of(pid) : Optional.empty();
    }

    /// Returns a field of `struct ucred`.
    private int peerCredential(int offset) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment credentials = arena.allocate(12, 4);
            MemorySegment length = arena.allocateFrom(JAVA_INT, 12);
            SystemCalls.GETSOCKOPT.callOrThrow(descriptor, SOL_SOCKET, SO_PEERCRED, credentials, length);
            return credentials.get(JAVA_INT, offset);
        }
    }

    /// @throws IOException if the other process has disconnected
    public void send(String text, int... files) throws IOException {
        send(SEND_TIMEOUT, text, files);
    }

    /// @throws InterruptedIOException if the socket's buffer stays full, because the other process does not read
    void send(Duration timeout, String text, int... files) throws IOException {
        byte[] bytes = text.getBytes(UTF_8);
        require(
                bytes.length > 0 && bytes.length <= MAX_PACKET_BYTES,
                "invalid packet size: " + bytes.length + " bytes");
        require(files.length <= MAX_PACKET_FILES, "too many file descriptors in one packet: " + files.length);
        if (!retain()) throw new IOException("closed");
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment message = message(arena, arena.allocateFrom(JAVA_BYTE, bytes), files.length);
            if (files.length > 0) {
                MemorySegment control = control(message, files.length);
                control.set(JAVA_LONG, 0, CONTROL_HEAD + 4L * files.length);
                control.set(JAVA_INT, 8, SOL_SOCKET);
                control.set(JAVA_INT, 12, SCM_RIGHTS);
                MemorySegment.copy(files, 0, control, JAVA_INT, CONTROL_HEAD, files.length);
            }
            long sent = SystemCalls.SENDMSG.call(descriptor, message, MSG_NOSIGNAL | MSG_DONTWAIT);
            for (int tries = 0; isTransientError(sent) && tries < MAX_SEND_RETRIES; tries++) {
                if (sent == -SystemCalls.EAGAIN) await(POLLOUT, arena, timeout);
                else TimeUnit.MILLISECONDS.sleep(5);
                sent = SystemCalls.SENDMSG.call(descriptor, message, MSG_NOSIGNAL | MSG_DONTWAIT);
            }
            if (sent != bytes.length) throw new IOException("could not send a packet: errno " + -sent);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while sending a packet");
        } finally {
            release();
        }
    }

    private static boolean isTransientError(long result) {
        return result == -SystemCalls.EAGAIN || result == -SystemCalls.EINTR || result == -SystemCalls.ETOOMANYREFS;
    }

    /// @throws EOFException if the other process has disconnected
    /// @throws InterruptedIOException if the timeout expires
    public Packet receive(Duration timeout) throws IOException {
        if (!retain()) throw new EOFException("closed");
        try (Arena arena = Arena.ofConfined()) {
            await(POLLIN, arena, timeout);
            MemorySegment buffer = arena.allocate(MAX_PACKET_BYTES + 1);
            MemorySegment message = message(arena, buffer, MAX_PACKET_FILES);
            long length;
            // ECONNRESET means that the other process disconnected without reading everything that was sent to it.
            // The kernel reports this once, ahead of the last packets of that process.
            do length = SystemCalls.RECVMSG.call(descriptor, message, MSG_CMSG_CLOEXEC);
            while (length == -SystemCalls.EINTR || length == -SystemCalls.ECONNRESET);
            if (length == 0) throw new EOFException("the other Carrel process closed the connection");
            if (length < 0) throw new IOException("could not receive a packet: errno " + -length);
            List<Integer> files = files(message);
            if (length > MAX_PACKET_BYTES || (message.get(JAVA_INT, 48) & MSG_TRUNCATED) != 0) {
                files.forEach(SystemCalls::close);
                throw new IOException("received a packet that exceeds the size limit");
            }
            return new Packet(new String(buffer.asSlice(0, length).toArray(JAVA_BYTE), UTF_8), files);
        } finally {
            release();
        }
    }

    private void await(short event, Arena arena, Duration timeout) throws IOException {
        MemorySegment pollDescriptor = arena.allocate(8, 4);
        pollDescriptor.set(JAVA_INT, 0, descriptor);
        pollDescriptor.set(JAVA_SHORT, 4, event);
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            long left = Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
            long ready = SystemCalls.POLL.call(pollDescriptor, 1L, (int) Math.min(left, Integer.MAX_VALUE));
            if (ready > 0) return;
            if (ready < 0 && ready != -SystemCalls.EINTR) throw new IOException("poll failed: errno " + -ready);
            if (System.nanoTime() - deadline >= 0)
                throw new InterruptedIOException(
                        "the other Carrel process did not respond within " + timeout.toMillis() + " ms");
        }
    }

    /// Allocates a `struct msghdr` for 64-bit Linux, with space for descriptors in its control data.
    private static MemorySegment message(Arena arena, MemorySegment bytes, int files) {
        MemorySegment vector = arena.allocate(16, 8);
        vector.set(ADDRESS, 0, bytes);
        vector.set(JAVA_LONG, 8, bytes.byteSize());
        MemorySegment message = arena.allocate(56, 8);
        message.set(ADDRESS, 16, vector);
        message.set(JAVA_LONG, 24, 1);
        if (files > 0) {
            long space = CONTROL_HEAD + (4L * files + 7) / 8 * 8;
            message.set(ADDRESS, 32, arena.allocate(space, 8));
            message.set(JAVA_LONG, 40, space);
        }
        return message;
    }

    private static MemorySegment control(MemorySegment message, int files) {
        return message.get(ADDRESS, 32).reinterpret(CONTROL_HEAD + 4L * files);
    }

    private static List<Integer> files(MemorySegment message) {
        List<Integer> files = new ArrayList<>();
        if (message.get(JAVA_LONG, 40) < CONTROL_HEAD) return files;
        MemorySegment control = control(message, MAX_PACKET_FILES);
        if (control.get(JAVA_INT, 8) != SOL_SOCKET || control.get(JAVA_INT, 12) != SCM_RIGHTS) return files;
        long count = (control.get(JAVA_LONG, 0) - CONTROL_HEAD) / 4;
        for (int i = 0; i < count; i++) files.add(control.get(JAVA_INT, CONTROL_HEAD + 4L * i));
        return files;
    }

    private synchronized boolean retain() {
        if (closed) return false;
        users++;
        return true;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /// Ends one operation on the socket. After `close`, the descriptor stays open until the last operation ends.
    /// Otherwise the kernel could reassign the descriptor's number while an operation still uses that number.
    private synchronized void release() {
        users--;
        if (closed && users == 0) SystemCalls.close(descriptor);
    }

    /// Makes every later `send` of the other process fail. Packets that it has already sent can still be received.
    synchronized void shutdownInput() {
        if (!closed) SystemCalls.SHUTDOWN.call(descriptor, SHUT_RD);
    }

    /// Closes the socket and wakes all threads that are blocked on it.
    @Override
    public synchronized void close() {
        if (closed) return;
        closed = true;
        SystemCalls.SHUTDOWN.call(descriptor, 2);
        if (users == 0) SystemCalls.close(descriptor);
    }
}
