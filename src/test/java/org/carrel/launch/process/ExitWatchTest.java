package org.carrel.launch.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ExitWatchTest {
    private final List<Process> processes = new ArrayList<>();
    private final List<Long> opened = new ArrayList<>();
    private final String boot = Proc.bootId();
    private final ExitWatch watch = new ExitWatch(boot, pid -> {
        opened.add(pid);
        return NativeCalls.openPidfd(pid);
    });

    ExitWatchTest() throws IOException {}

    @AfterEach
    void close() {
        watch.close();
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void only_an_exited_process_is_reported_and_each_process_is_opened_once() throws Exception {
        Handle first = start().handle();
        assertThat(watch.possiblyEnded(Set.of(first))).isEmpty();
        Set<Handle> all = Set.of(first, start().handle(), start().handle());
        assertThat(watch.possiblyEnded(all)).isEmpty();
        processes.getFirst().destroyForcibly().waitFor();
        assertThat(watch.possiblyEnded(all)).containsExactly(first);
        assertThat(watch.possiblyEnded(all)).containsExactly(first);
        assertThat(opened).hasSize(3);
    }

    @Test
    void another_process_with_the_same_pid_does_not_keep_a_session_alive() throws Exception {
        SessionLeader other = start();
        Handle earlier = new SessionLeader(other.id(), other.pid(), other.start() - 1, boot, other.uid()).handle();
        assertThat(watch.possiblyEnded(Set.of(earlier))).containsExactly(earlier);
        assertThat(pidfdsOf(other)).isZero();
    }

    @Test
    void every_session_is_reported_if_the_kernel_provides_no_pidfd() throws Exception {
        Handle handle = start().handle();
        try (ExitWatch refused = new ExitWatch(boot, _ -> OptionalInt.empty())) {
            for (int i = 0; i < 2; i++)
                assertThat(refused.possiblyEnded(Set.of(handle))).containsExactly(handle);
        }
    }

    @Test
    void a_pidfd_is_closed_when_its_session_is_no_longer_watched() throws Exception {
        SessionLeader leader = start();
        watch.possiblyEnded(Set.of(leader.handle()));
        assertThat(pidfdsOf(leader)).isOne();
        watch.possiblyEnded(Set.of());
        assertThat(pidfdsOf(leader)).isZero();
    }

    private SessionLeader start() throws IOException {
        processes.add(new ProcessBuilder("cat").start());
        long pid = processes.getLast().pid();
        return new SessionLeader(
                SessionId.of(new byte[10]),
                pid,
                Proc.stat(pid).orElseThrow().start(),
                boot,
                Proc.uid(pid).orElseThrow());
    }

    private static long pidfdsOf(SessionLeader leader) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("/proc/self/fdinfo"))) {
            return files.filter(file -> linesOf(file).contains("Pid:\t" + leader.pid()))
                    .count();
        }
    }

    private static List<String> linesOf(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException closed) {
            return List.of();
        }
    }
}
