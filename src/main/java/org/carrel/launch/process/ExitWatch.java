package org.carrel.launch.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.carrel.domain.session.Handle;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.Libc;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;

/// Finds the sessions whose leaders have exited, with one system call for all sessions. The watch holds a pidfd for
/// each leader, which needs no privileges. A pidfd becomes readable when its process exits and then stays readable,
/// so no exit is missed. Sources: pidfd_open(2), poll(2).
///
/// Opening a pidfd fails before Linux 5.3, under some seccomp profiles, and at the limit of open files. Such a session
/// is reported as possibly ended in every call, so that the caller checks it in `/proc`.
final class ExitWatch implements AutoCloseable {
    private final String boot;
    private final LongFunction<OptionalInt> openPidfd;
    private final Map<Handle, Integer> pidfds = new HashMap<>();
    private final List<Handle> unwatched = new ArrayList<>();
    private Set<Handle> known = Set.of();

    ExitWatch(String boot, LongFunction<OptionalInt> openPidfd) {
        this.boot = boot;
        this.openPidfd = openPidfd;
    }

    synchronized List<Handle> possiblyEnded(Set<Handle> running) {
        if (!running.equals(known)) watchOnly(running);
        List<Handle> found = new ArrayList<>(unwatched);
        if (!pidfds.isEmpty()) found.addAll(Poll.readable(pidfds));
        return found;
    }

    private void watchOnly(Set<Handle> running) {
        for (Handle handle : List.copyOf(pidfds.keySet()))
            if (!running.contains(handle)) NativeCalls.closePidfd(Objects.requireNonNull(pidfds.remove(handle)));
        unwatched.clear();
        for (Handle handle : running) if (!pidfds.containsKey(handle) && !watch(handle)) unwatched.add(handle);
        known = running;
    }

    private boolean watch(Handle handle) {
        SessionLeader leader = SessionLeader.of(handle);
        OptionalInt pidfd = openPidfd.apply(leader.pid());
        if (pidfd.isEmpty()) return false;
        // The identity is checked after opening the pidfd, because another process may have reused the pid.
        boolean isAlive = Proc.isAlive(leader, boot);
        if (isAlive) pidfds.put(handle, pidfd.getAsInt());
        else NativeCalls.closePidfd(pidfd.getAsInt());
        return isAlive;
    }

    @Override
    public synchronized void close() {
        watchOnly(Set.of());
    }

    /// A separate class, so that a node without sessions does not link the function.
    private static final class Poll {
        private static final long POLLFD_BYTES = 8;
        private static final long EVENTS_OFFSET = 4;
        private static final long REVENTS_OFFSET = 6;
        private static final short POLLIN = 1;
        private static final MethodHandle POLL =
                Libc.function("poll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));

        /// Returns the handles whose descriptors are readable, or all handles if the call fails. Never blocks.
        static List<Handle> readable(Map<Handle, Integer> descriptors) {
            return Libc.call(arena -> {
                MemorySegment array = arena.allocate(descriptors.size() * POLLFD_BYTES, Integer.BYTES);
                long offset = 0;
                for (int descriptor : descriptors.values()) {
                    array.set(JAVA_INT, offset, descriptor);
                    array.set(JAVA_SHORT, offset + EVENTS_OFFSET, POLLIN);
                    offset += POLLFD_BYTES;
                }
                int ready = (int) POLL.invokeExact(array, (long) descriptors.size(), 0);
                if (ready == 0) return List.of();
                List<Handle> handles = List.copyOf(descriptors.keySet());
                return IntStream.range(0, handles.size())
                        .filter(i -> ready < 0 || array.get(JAVA_SHORT, i * POLLFD_BYTES + REVENTS_OFFSET) != 0)
                        .mapToObj(handles::get)
                        .toList();
            });
        }
    }
}
