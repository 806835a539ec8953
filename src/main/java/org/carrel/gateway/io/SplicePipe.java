package org.carrel.gateway.io;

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

/// Moves bytes between two sockets through a kernel pipe, without copying them. The pipe is empty between calls, so one
/// instance serves all connections of an event loop.
///
/// This class does not report a failed splice or the end of a stream. The channel's next normal read or write
/// encounters the same condition and handles it. Source: splice(2).
public final class SplicePipe implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SplicePipe.class);
    /// The maximum number of bytes moved in one call, so that other connections are not starved.
    private static final long MAX_BYTES_PER_CALL = 1024 * 1024;

    /// The pipe's capacity, which is enough for a session's whole socket buffer. The gateway may already queue
    /// almost this much data for a slow client.
    private static final int PIPE_BYTES = 256 * 1024;

    private static final int F_SETPIPE_SZ = 1031;
    private static final long NO_OFFSET = -1;

    private record Pipe(FileDescriptor out, FileDescriptor in) {}

    private @Nullable Pipe pipe;

    /// @param to a channel that sends bytes unchanged, and whose earlier writes have all been flushed
    /// @return the number of bytes read from `from`, which have been sent or are queued in `to`
    public long move(Channel from, Channel to, long maxBytes) {
        if (!(from instanceof UnixChannel source && to instanceof UnixChannel sink)) return 0;
        long wanted = Math.min(maxBytes, MAX_BYTES_PER_CALL);
        long moved = 0;
        while (moved < wanted && from.isActive() && hasNoPendingWrites(to)) {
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

    /// Returns whether the channel has no pending writes. Spliced bytes would overtake any pending write.
    private static boolean hasNoPendingWrites(Channel to) {
        var waiting = to.unsafe().outboundBuffer();
        return to.isActive() && waiting != null && waiting.totalPendingWriteBytes() == 0;
    }

    private static int splice(FileDescriptor from, FileDescriptor to, long maxBytes) {
        try {
            return Native.splice(from.intValue(), NO_OFFSET, to.intValue(), NO_OFFSET, maxBytes);
        } catch (IOException failed) {
            return 0;
        }
    }

    /// Copies the bytes that remain in the pipe to the channel's write queue. Bytes remain when the destination
    /// socket is full.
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
            close(); // Leftover bytes must not reach another connection.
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
            enlarge(ends[0]);
        } catch (IOException noneLeft) {
            log.debug("could not create pipe cause={}", noneLeft.toString());
        }
        return pipe;
    }

    /// Enlarges the pipe. If that is not permitted, the pipe keeps its size. Source: fcntl(2).
    @SuppressWarnings("restricted")
    private static void enlarge(FileDescriptor pipe) {
        Linker linker = Linker.nativeLinker();
        MethodHandle fcntl = linker.downcallHandle(
                linker.defaultLookup().findOrThrow("fcntl"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                Linker.Option.firstVariadicArg(2));
        try {
            int bytes = (int) fcntl.invokeExact(pipe.intValue(), F_SETPIPE_SZ, PIPE_BYTES);
            log.debug("created pipe bytes={}", bytes);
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
