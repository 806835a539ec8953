package org.carrel.gateway;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.epoll.Native;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.UnixChannel;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves bytes from one socket to another inside the kernel, which passes their pages on through a pipe and copies
/// nothing. The pipe is empty between two calls, so one serves all the connections of an event loop.
///
/// What can't be moved so is left to the channels' own reads and writes, which meet the same end or error and know what
/// to do about it. Source: splice(2)
final class SplicePipe implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SplicePipe.class);
    /// in one call; then others have their turn
    private static final long MOST_BYTES = 1024 * 1024;

    /// All that a session's socket holds, and little more than may wait for a slow client anyway.
    private static final int PIPE_BYTES = 256 * 1024;

    private static final int F_SETPIPE_SZ = 1031;
    private static final long NO_OFFSET = -1;

    private record Pipe(FileDescriptor out, FileDescriptor in) {}

    private @Nullable Pipe pipe;

    /// @param to takes bytes as they are; all that was written to it has been flushed
    /// @return how many were taken from `from`; they are sent, or wait in `to`
    long move(Channel from, Channel to, long most) {
        if (!(from instanceof UnixChannel source && to instanceof UnixChannel sink)) return 0;
        long wanted = Math.min(most, MOST_BYTES);
        long moved = 0;
        while (moved < wanted && from.isActive() && isClear(to)) {
            Pipe through = pipe();
            if (through == null) break;
            int taken = splice(source.fd(), through.in, wanted - moved);
            if (taken == 0) break;
            moved += taken;
            int left = taken - splice(through.out, sink.fd(), taken);
            if (left > 0) copy(through, to, left);
        }
        return moved;
    }

    /// Nothing would be overtaken.
    private static boolean isClear(Channel to) {
        var waiting = to.unsafe().outboundBuffer();
        return to.isActive() && waiting != null && waiting.totalPendingWriteBytes() == 0;
    }

    private static int splice(FileDescriptor from, FileDescriptor to, long most) {
        try {
            return Native.splice(from.intValue(), NO_OFFSET, to.intValue(), NO_OFFSET, most);
        } catch (IOException failed) {
            return 0;
        }
    }

    /// What the socket had no room for waits in its channel.
    private void copy(Pipe through, Channel to, int bytes) {
        ByteBuf rest = null;
        try {
            rest = to.alloc().directBuffer(bytes);
            ByteBuffer room = rest.internalNioBuffer(0, bytes);
            if (through.out.read(room, room.position(), room.limit()) != bytes)
                throw new IOException("internal error: the relay pipe returned fewer bytes than were written to it");
        } catch (IOException | OutOfMemoryError lost) {
            log.error("lost data while relaying between two sockets", lost);
            if (rest != null) rest.release();
            close(); // what is left in it must reach nobody else
            to.close();
            return;
        }
        to.writeAndFlush(rest.writerIndex(bytes), to.voidPromise());
    }

    private @Nullable Pipe pipe() {
        if (pipe != null) return pipe;
        try {
            FileDescriptor[] ends = FileDescriptor.pipe();
            pipe = new Pipe(ends[0], ends[1]);
            widen(ends[0]);
        } catch (IOException noneLeft) {
            log.debug("no pipe cause={}", noneLeft.toString());
        }
        return pipe;
    }

    /// It stays as it is where that isn't allowed. Source: fcntl(2)
    @SuppressWarnings("restricted")
    private static void widen(FileDescriptor pipe) {
        Linker linker = Linker.nativeLinker();
        MethodHandle fcntl = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("fcntl"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                Linker.Option.firstVariadicArg(2));
        try {
            int bytes = (int) fcntl.invokeExact(pipe.intValue(), F_SETPIPE_SZ, PIPE_BYTES);
            log.debug("pipe made bytes={}", bytes);
        } catch (Throwable bug) {
            throw new IllegalStateException(bug);
        }
    }

    @Override
    public void close() {
        Pipe open = pipe;
        pipe = null;
        if (open == null) return;
        try {
            open.in.close();
            open.out.close();
        } catch (IOException failed) {
            log.warn("could not close pipe cause={}", failed.toString());
        }
    }
}
