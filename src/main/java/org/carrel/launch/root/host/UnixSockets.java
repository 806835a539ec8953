package org.carrel.launch.root.host;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Lists the named Unix sockets with their peers, which `/proc/net/unix` does not show. No privileges are required.
/// Sources: sock_diag(7), netlink(7) and `linux/unix_diag.h`.
///
/// ```
/// request:  nlmsghdr (16 bytes), then unix_diag_req (24):
///           family, protocol, padding (2), states, inode, show flags, cookie (8)
/// response: nlmsghdr, then unix_diag_msg (16): family, type, state, padding (1), inode, cookie (8),
///           then attributes, each with length (2), type (2) and data, padded to 4 bytes
/// ```
@SuppressWarnings("restricted")
public final class UnixSockets {
    /// @param path the path to which the socket is bound. An accepted connection has the path of its listening
    ///     socket.
    /// @param inode the socket's inode, as shown in `/proc/<pid>/fd`
    /// @param peer the inode of the other end, or 0 if that end is closed
    public record NamedSocket(String path, boolean listens, long inode, long peer) {}

    private static final int AF_UNIX = 1;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_RAW_CLOEXEC = 3 | 0x80000;
    private static final int SOCK_DIAG = 4;
    private static final int MSG_DONTWAIT = 0x40;

    private static final short BY_FAMILY = 20;
    private static final short REQUEST_DUMP = 0x301;
    private static final short ERROR = 2;
    private static final short DONE = 3;

    private static final int ESTABLISHED = 1;
    private static final int LISTEN = 10;
    private static final int SHOW_NAME_AND_PEER = 1 | 4;
    private static final short NAME = 0;
    private static final short PEER = 2;

    private static final int HEADER = 16;
    private static final int REQUEST = HEADER + 24;
    private static final int MESSAGE = HEADER + 16;
    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final int MAX_SOCKETS = 200_000;

    private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = STATE.varHandle(PathElement.groupElement("errno"));
    private static final MethodHandle SOCKET =
            handle("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle SEND =
            handle("send", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
    private static final MethodHandle RECV =
            handle("recv", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
    private static final MethodHandle CLOSE = handle("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private UnixSockets() {}

    private static MethodHandle handle(String function, FunctionDescriptor shape) {
        return Libc.function(function, shape, Linker.Option.captureCallState("errno"));
    }

    /// Returns the listening sockets and their accepted connections.
    /// @throws IOException if the `unix_diag` kernel module is missing or a sandbox blocks the request
    public static List<NamedSocket> all() throws IOException {
        return Libc.callIo(arena -> {
            MemorySegment state = arena.allocate(STATE);
            int socket = (int) SOCKET.invokeExact(state, AF_NETLINK, SOCK_RAW_CLOEXEC, SOCK_DIAG);
            if (socket < 0) throw failed("socket", state);
            try {
                MemorySegment request = arena.allocate(REQUEST, 4);
                write(request.asByteBuffer().order(ByteOrder.nativeOrder()));
                if ((long) SEND.invokeExact(state, socket, request, (long) REQUEST, 0) < 0) throw failed("send", state);
                MemorySegment response = arena.allocate(MAX_RESPONSE_BYTES, 4);
                List<NamedSocket> all = new ArrayList<>();
                boolean more = true;
                while (more) {
                    // The kernel generates each part of the response on demand, so the call never has to block.
                    long got =
                            (long) RECV.invokeExact(state, socket, response, (long) MAX_RESPONSE_BYTES, MSG_DONTWAIT);
                    if (got < 0) throw failed("recv", state);
                    more = read(response.asSlice(0, got).asByteBuffer().order(ByteOrder.nativeOrder()), all);
                }
                return all;
            } finally {
                int ignored = (int) CLOSE.invokeExact(state, socket);
            }
        });
    }

    private static IOException failed(String call, MemorySegment state) {
        return new IOException("could not get the list of Unix sockets from the kernel: " + call + " failed with errno "
                + (int) ERRNO.get(state, 0L));
    }

    private static void write(ByteBuffer out) {
        out.putInt(REQUEST).putShort(BY_FAMILY).putShort(REQUEST_DUMP).putInt(1).putInt(0);
        out.put((byte) AF_UNIX).put((byte) 0).putShort((short) 0);
        out.putInt(1 << ESTABLISHED | 1 << LISTEN).putInt(0).putInt(SHOW_NAME_AND_PEER);
        out.putInt(-1).putInt(-1);
    }

    /// Parses one part of the response and returns whether more parts follow.
    private static boolean read(ByteBuffer in, List<NamedSocket> all) throws IOException {
        while (in.remaining() >= HEADER) {
            int start = in.position();
            int length = in.getInt(start);
            short type = in.getShort(start + 4);
            if (type == DONE) return false;
            if (type == ERROR)
                throw new IOException("could not get the list of Unix sockets from the kernel: errno "
                        + -in.getInt(start + HEADER) + "; load the kernel module unix_diag");
            if (length < MESSAGE || length > in.remaining() || all.size() >= MAX_SOCKETS)
                throw new IOException("could not parse the kernel's list of Unix sockets");
            socket(in.slice(start, length).order(in.order()), all);
            in.position(Math.min(in.limit(), start + padded(length)));
        }
        return true;
    }

    private static void socket(ByteBuffer in, List<NamedSocket> all) {
        boolean listens = in.get(HEADER + 2) == LISTEN;
        long inode = Integer.toUnsignedLong(in.getInt(HEADER + 4));
        String path = "";
        long peer = 0;
        int at = MESSAGE;
        while (at + 4 <= in.limit()) {
            int length = Short.toUnsignedInt(in.getShort(at));
            short type = in.getShort(at + 2);
            if (length < 4 || at + length > in.limit()) break;
            if (type == PEER && length >= 8) peer = Integer.toUnsignedLong(in.getInt(at + 4));
            if (type == NAME) {
                byte[] name = new byte[length - 4];
                in.get(at + 4, name);
                path = new String(name, StandardCharsets.UTF_8);
            }
            at += padded(length);
        }
        // A connection that has not been accepted yet has no inode.
        int end = path.indexOf('\0');
        if (end > 0) path = path.substring(0, end);
        if (path.startsWith("/") && inode != 0) all.add(new NamedSocket(path, listens, inode, peer));
    }

    private static int padded(int length) {
        return length + 3 & ~3;
    }
}
