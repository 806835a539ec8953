package org.carrel.launch.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.file.NoSuchFileException;

/// The few system calls Java has no words for. Sources: pidfd_open(2), pidfd_send_signal(2), setpriority(2),
/// getpagesize(2), open(2).
@SuppressWarnings("restricted")
final class NativeCalls {
    /// the same on every architecture: these calls are younger than the unified table
    private static final long PIDFD_SEND_SIGNAL = 424;

    private static final long PIDFD_OPEN = 434;

    private static final int ENOENT = 2;
    private static final int ESRCH = 3;
    private static final int ENOSYS = 38;
    private static final int PRIO_PGRP = 1;

    private static final int O_PATH = 0x200000;
    private static final int O_CLOEXEC = 0x80000;
    /// the one number of these that differs between machines
    private static final int O_NOFOLLOW = System.getProperty("os.arch").equals("aarch64") ? 0x8000 : 0x20000;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final MemoryLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CALL_STATE.varHandle(PathElement.groupElement("errno"));
    private static final Linker.Option KEEP_ERRNO = Linker.Option.captureCallState("errno");

    private static final MethodHandle SYSCALL = handle(
            "syscall",
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            KEEP_ERRNO,
            Linker.Option.firstVariadicArg(1));
    private static final MethodHandle KILL =
            handle("kill", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT), KEEP_ERRNO);
    private static final MethodHandle CLOSE = handle("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle SETPRIORITY =
            handle("setpriority", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT), KEEP_ERRNO);

    private static final MethodHandle OPEN = handle(
            "open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT), KEEP_ERRNO, Linker.Option.firstVariadicArg(2));

    private static final MethodHandle GETPAGESIZE = handle("getpagesize", FunctionDescriptor.of(JAVA_INT));

    private NativeCalls() {}

    /// of the memory the kernel counts in: 4096, but 16384 on some boards
    static int pageBytes() {
        try {
            return (int) GETPAGESIZE.invokeExact();
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /// Signals exactly the process that `isIt` recognises: it is asked after the process has been pinned by a file
    /// descriptor, so that its pid can't come to mean another in between.
    /// @return false when it is gone, or is another one
    static boolean signal(long pid, int signal, java.util.function.BooleanSupplier isIt) throws IOException {
        if (pid <= 1) throw new IllegalArgumentException("refusing to send a signal to process " + pid);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            long fd = (long) SYSCALL.invokeExact(state, PIDFD_OPEN, pid, 0L, 0L, 0L);
            if (fd < 0) {
                int errno = (int) ERRNO.get(state, 0L);
                if (errno == ESRCH) return false;
                if (errno == ENOSYS)
                    return isIt.getAsBoolean() && sent((int) KILL.invokeExact(state, (int) pid, signal), state, pid);
                throw new IOException("could not open a pidfd for process " + pid + ": errno " + errno);
            }
            try {
                if (!isIt.getAsBoolean()) return false;
                return sent(
                        (long) SYSCALL.invokeExact(state, PIDFD_SEND_SIGNAL, fd, (long) signal, 0L, 0L), state, pid);
            } finally {
                int ignored = (int) CLOSE.invokeExact((int) fd);
            }
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean sent(long result, MemorySegment state, long pid) throws IOException {
        if (result == 0) return true;
        int errno = (int) ERRNO.get(state, 0L);
        if (errno == ESRCH) return false;
        throw new IOException("could not send a signal to process " + pid + ": errno " + errno);
    }

    /// @param nice -20 to 19, for every process of the group
    static void renice(long group, int nice) throws IOException {
        if (group <= 1) throw new IllegalArgumentException("refusing to change the priority of process group " + group);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            if ((int) SETPRIORITY.invokeExact(state, PRIO_PGRP, (int) group, nice) != 0) {
                int errno = (int) ERRNO.get(state, 0L);
                if (errno != ESRCH)
                    throw new IOException(
                            "could not change the priority of process group " + group + ": errno " + errno);
            }
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /// @return a descriptor that stands for the very file at this path, and opens nothing; `unpin` gives it back
    /// @throws IOException when there is none; a link is one, and can't be connected to
    static int pin(String path) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            int fd = (int) OPEN.invokeExact(state, arena.allocateFrom(path), O_PATH | O_CLOEXEC | O_NOFOLLOW);
            if (fd >= 0) return fd;
            int errno = (int) ERRNO.get(state, 0L);
            if (errno == ENOENT) throw new NoSuchFileException(path);
            throw new IOException("could not open " + path + ": errno " + errno);
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    static void unpin(int fd) {
        try {
            int ignored = (int) CLOSE.invokeExact(fd);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static MethodHandle handle(String name, FunctionDescriptor descriptor, Linker.Option... options) {
        return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), descriptor, options);
    }
}
