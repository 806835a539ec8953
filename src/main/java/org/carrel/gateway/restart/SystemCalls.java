package org.carrel.gateway.restart;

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
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The C library functions needed to pass file descriptors, for which Java has no API. All calls block, so they must
/// not run on an event loop or a virtual thread. Sources: unix(7), cmsg(3), recvmsg(2), dup(2).
@SuppressWarnings("restricted")
enum SystemCalls {
    SOCKET("socket", JAVA_INT, JAVA_INT, JAVA_INT),
    BIND("bind", JAVA_INT, ADDRESS, JAVA_INT),
    LISTEN("listen", JAVA_INT, JAVA_INT),
    CONNECT("connect", JAVA_INT, ADDRESS, JAVA_INT),
    ACCEPT("accept4", JAVA_INT, ADDRESS, ADDRESS, JAVA_INT),
    POLL("poll", ADDRESS, JAVA_LONG, JAVA_INT),
    SENDMSG("sendmsg", JAVA_INT, ADDRESS, JAVA_INT),
    RECVMSG("recvmsg", JAVA_INT, ADDRESS, JAVA_INT),
    GETSOCKOPT("getsockopt", JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS),
    SHUTDOWN("shutdown", JAVA_INT, JAVA_INT),
    FCNTL("fcntl", JAVA_INT, JAVA_INT, JAVA_INT),
    DUP2("dup2", JAVA_INT, JAVA_INT),
    CLOSE("close", JAVA_INT);

    static final int ENOENT = 2;
    static final int EINTR = 4;
    static final int EAGAIN = 11;
    static final int EACCES = 13;
    static final int ECONNRESET = 104;
    static final int ETOOMANYREFS = 109;
    static final int ECONNREFUSED = 111;
    private static final int F_DUPFD_CLOEXEC = 1030;
    /// The first descriptor after the standard streams.
    private static final int MIN_DESCRIPTOR = 3;

    private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = STATE.varHandle(PathElement.groupElement("errno"));

    private final String function;
    private final FunctionDescriptor signature;
    private @Nullable MethodHandle handle;

    SystemCalls(String function, MemoryLayout... arguments) {
        this.function = function;
        this.signature = FunctionDescriptor.of(returns(function), arguments);
    }

    /// Returns the handle of the C function, which is linked on first use. Linking is deferred because it makes the
    /// JVM generate code for each signature, and only an upgrade needs most of the functions.
    private synchronized MethodHandle handle() {
        if (handle == null) handle = link();
        return handle;
    }

    private MethodHandle link() {
        Linker.Option errno = Linker.Option.captureCallState("errno");
        Linker linker = Linker.nativeLinker();
        MemorySegment address = linker.defaultLookup().findOrThrow(function);
        return function.equals("fcntl")
                ? linker.downcallHandle(address, signature, errno, Linker.Option.firstVariadicArg(2))
                : linker.downcallHandle(address, signature, errno);
    }

    private static MemoryLayout returns(String function) {
        return function.endsWith("msg") ? JAVA_LONG : JAVA_INT;
    }

    /// Returns the function's result, or the negated error number if the function failed.
    long call(Object... arguments) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            Object[] all = new Object[arguments.length + 1];
            all[0] = state;
            System.arraycopy(arguments, 0, all, 1, arguments.length);
            long result = ((Number) handle().invokeWithArguments(all)).longValue();
            return result >= 0 ? result : -(int) ERRNO.get(state, 0L);
        } catch (Throwable bug) {
            throw new IllegalStateException(function + Arrays.toString(arguments), bug);
        }
    }

    /// Calls the function and throws an exception if it fails.
    long callOrThrow(Object... arguments) throws IOException {
        long result = call(arguments);
        if (result < 0) throw new IOException(function + " failed: errno " + -result);
        return result;
    }

    /// Returns a second descriptor for the same socket or file, which stays valid after the first is closed.
    static int duplicate(int descriptor) throws IOException {
        return (int) FCNTL.callOrThrow(descriptor, F_DUPFD_CLOEXEC, MIN_DESCRIPTOR);
    }

    /// Makes the standard stream `target` refer to the same file as `descriptor`.
    static void redirect(int descriptor, int target) throws IOException {
        DUP2.callOrThrow(descriptor, target);
    }

    static void close(int descriptor) {
        CLOSE.call(descriptor);
    }
}
