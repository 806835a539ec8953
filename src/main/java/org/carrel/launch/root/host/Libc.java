package org.carrel.launch.root.host;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// Finds and calls functions of the C library.
public final class Libc {
    private Libc() {}

    /// Code that invokes method handles, which are declared to throw anything.
    public interface Call<T> {
        T run(Arena arena) throws Throwable;
    }

    @SuppressWarnings("restricted")
    public static MethodHandle function(String name, FunctionDescriptor descriptor, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor, options);
    }

    /// Runs the call with native memory that is freed afterwards.
    public static <T> T call(Call<T> call) {
        try {
            return callIo(call);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Like [#call], but passes an `IOException` on to the caller.
    public static <T> T callIo(Call<T> call) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            return call.run(arena);
        } catch (IOException | RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
