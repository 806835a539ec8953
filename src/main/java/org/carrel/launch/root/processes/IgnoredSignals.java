package org.carrel.launch.root.processes;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.carrel.launch.root.host.Libc;
import org.carrel.launch.root.host.Proc;

/// Keeps sessions from inheriting the signals that Carrel ignores, as it does under `nohup` or as a shell's background
/// command. A shell cannot undo that, and `env --default-signal` needs coreutils 8.31.
final class IgnoredSignals {
    /// HUP, INT, QUIT and TERM.
    private static final List<Integer> STOP_SIGNALS = List.of(1, 2, 3, 15);

    private IgnoredSignals() {}

    /// Gives each ignored signal a handler without any effect. This process still survives the signal, but a child gets
    /// the default action, because execve(2) resets handlers.
    static void hideFromChildren() {
        long ignored = Proc.ignoredSignals(ProcessHandle.current().pid());
        for (int signal : STOP_SIGNALS) if ((ignored & (1L << (signal - 1))) != 0) handleWithoutEffect(signal);
    }

    /// Java code must not run in a handler, whereas `getpid` is safe there (signal-safety(7)).
    private static void handleWithoutEffect(int signal) {
        MemorySegment handler = Linker.nativeLinker().defaultLookup().findOrThrow("getpid");
        Libc.call(_ -> (MemorySegment) Libc.function("signal", FunctionDescriptor.of(ADDRESS, JAVA_INT, ADDRESS))
                .invokeExact(signal, handler));
    }
}
