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
import java.nio.file.NoSuchFileException;
import java.util.OptionalInt;

/// The system calls for which Java has no API. Sources: pidfd_open(2), pidfd_send_signal(2), setpriority(2),
/// getpagesize(2), open(2).
@SuppressWarnings("restricted")
public final class NativeCalls {
    /// The pidfd calls have the same numbers on every architecture, because they were added after system call
    /// numbering was unified.
    private static final long PIDFD_SEND_SIGNAL = 424;

    private static final long PIDFD_OPEN = 434;

    private static final int ENOENT = 2;
    private static final int ESRCH = 3;
    private static final int ENOSYS = 38;
    private static final int PRIO_PGRP = 1;

    private static final int O_PATH = 0x200000;
    private static final int O_CLOEXEC = 0x80000;
    /// Unlike the other `O_` flags in this class, this flag has a value that depends on the CPU architecture.
    private static final int O_NOFOLLOW = System.getProperty("os.arch").equals("aarch64") ? 0x8000 : 0x20000;

    private static final MemoryLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CALL_STATE.varHandle(PathElement.groupElement("errno"));
    private static final Linker.Option KEEP_ERRNO = Linker.Option.captureCallState("errno");

    private static final MethodHandle SYSCALL = Libc.function(
            "syscall",
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            KEEP_ERRNO,
            Linker.Option.firstVariadicArg(1));
    private static final MethodHandle KILL =
            Libc.function("kill", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT), KEEP_ERRNO);
    private static final MethodHandle CLOSE = Libc.function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle SETPRIORITY =
            Libc.function("setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT), KEEP_ERRNO);

    private static final MethodHandle OPEN = Libc.function(
            "open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), KEEP_ERRNO, Linker.Option.firstVariadicArg(2));

    private static final MethodHandle GETPAGESIZE = Libc.function("getpagesize", FunctionDescriptor.of(JAVA_INT));

    private NativeCalls() {}

    /// Returns the kernel's page size in bytes. The size is usually 4096, but 16384 on some single-board computers.
    public static int pageBytes() {
        return Libc.call(_ -> (int) GETPAGESIZE.invokeExact());
    }

    /// Sends a signal to a process if `isExpectedProcess` returns true. The method opens a pidfd before that check,
    /// and sends the signal through the pidfd. The signal therefore cannot reach a later process that reuses the
    /// pid.
    /// @return false if the process has exited or is not the expected process
    public static boolean signal(long pid, int signal, java.util.function.BooleanSupplier isExpectedProcess)
            throws IOException {
        if (pid <= 1) throw new IllegalArgumentException("refusing to send a signal to process " + pid);
        return Libc.callIo(arena -> {
            MemorySegment state = arena.allocate(CALL_STATE);
            long fd = (long) SYSCALL.invokeExact(state, PIDFD_OPEN, pid, 0L, 0L, 0L);
            if (fd < 0) {
                int errno = (int) ERRNO.get(state, 0L);
                if (errno == ESRCH) return false;
                if (errno == ENOSYS)
                    return isExpectedProcess.getAsBoolean()
                            && sent((int) KILL.invokeExact(state, (int) pid, signal), state, pid);
                throw new IOException("could not open a pidfd for process " + pid + ": errno " + errno);
            }
            try {
                if (!isExpectedProcess.getAsBoolean()) return false;
                return sent(
                        (long) SYSCALL.invokeExact(state, PIDFD_SEND_SIGNAL, fd, (long) signal, 0L, 0L), state, pid);
            } finally {
                int ignored = (int) CLOSE.invokeExact((int) fd);
            }
        });
    }

    /// @return empty if the process does not exist or the kernel refuses the call
    public static OptionalInt openPidfd(long pid) {
        long fd =
                Libc.call(arena -> (long) SYSCALL.invokeExact(arena.allocate(CALL_STATE), PIDFD_OPEN, pid, 0L, 0L, 0L));
        return fd < 0 ? OptionalInt.empty() : OptionalInt.of((int) fd);
    }

    public static void closePidfd(int fd) {
        Libc.call(_ -> (int) CLOSE.invokeExact(fd));
    }

    private static boolean sent(long result, MemorySegment state, long pid) throws IOException {
        if (result == 0) return true;
        int errno = (int) ERRNO.get(state, 0L);
        if (errno == ESRCH) return false;
        throw new IOException("could not send a signal to process " + pid + ": errno " + errno);
    }

    /// @param nice the new nice value for every process in the group, -20 to 19
    public static void renice(long group, int nice) throws IOException {
        if (group <= 1) throw new IllegalArgumentException("refusing to change the priority of process group " + group);
        int errno = Libc.call(arena -> {
            MemorySegment state = arena.allocate(CALL_STATE);
            int result = (int) SETPRIORITY.invokeExact(state, PRIO_PGRP, (int) group, nice);
            return result == 0 ? 0 : (int) ERRNO.get(state, 0L);
        });
        if (errno != 0 && errno != ESRCH)
            throw new IOException("could not change the priority of process group " + group + ": errno " + errno);
    }

    /// Returns an `O_PATH` descriptor for the file at `path`. The descriptor keeps referring to that file even if
    /// the path is later replaced. Release the descriptor with `unpin`.
    ///
    /// Symbolic links are not followed. If `path` is a link to a socket, connecting through the descriptor fails.
    /// @throws IOException if the file does not exist
    public static int pin(String path) throws IOException {
        return Libc.callIo(arena -> {
            MemorySegment state = arena.allocate(CALL_STATE);
            int fd = (int) OPEN.invokeExact(state, arena.allocateFrom(path), O_PATH | O_CLOEXEC | O_NOFOLLOW);
            if (fd >= 0) return fd;
            int errno = (int) ERRNO.get(state, 0L);
            if (errno == ENOENT) throw new NoSuchFileException(path);
            throw new IOException("could not open " + path + ": errno " + errno);
        });
    }

    public static void unpin(int fd) {
        Libc.call(_ -> (int) CLOSE.invokeExact(fd));
    }
}
