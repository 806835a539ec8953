package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.ForkingServers;
import org.carrel.launch.ForkingServers.Child;
import org.carrel.launch.ForkingServers.Connection;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.Signal;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.processes.SessionProcesses;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

/// Defines the additional tests that every process launcher must pass, using real processes and signals.
abstract class ProcessContract extends LauncherContract<ProcessLauncher> {
    Directories directories;

    /// Opens a launcher on the directories. A test may open several launchers on them, one after another.
    abstract ProcessLauncher open(Directories directories) throws Exception;

    @Override
    protected ProcessLauncher open() throws Exception {
        directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        return open(directories);
    }

    @Override
    protected Path sockets(SessionId id) {
        return directories.socketDirectory(id);
    }

    @Test
    void a_launched_program_is_alive_and_leads_its_own_session() throws Exception {
        Handle handle = launch(shell("sleep 60"));
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Alive());
        ProcStat leader = Proc.stat(SessionLeader.of(handle).pid()).orElseThrow();
        assertThat(leader.session()).isEqualTo(leader.pid());
        assertThat(leader.group()).isEqualTo(leader.pid());
    }

    /// A server that forks for each connection, like Rserve. Each child starts a subprocess that does not keep the
    /// socket open.
    private static final String FORKING = """
            use Socket; $SIG{CHLD} = 'IGNORE'; $| = 1;
            socket(L, AF_UNIX, SOCK_STREAM, 0); bind(L, sockaddr_un($ARGV[0])) or die $!; listen(L, 5);
            print "listening\\n";
            while (accept(C, L)) {
              if (!fork) {
                close L;
                if (!fork) { exec "sleep", 1000 }
                sleep 1000;
              }
              close C;
            }
            """;

    private LaunchSpec forking() {
        LaunchSpec spec = spec(ADA, "perl", "-e", FORKING);
        String socket = ((Endpoint.Unix) spec.endpoint()).path();
        return new LaunchSpec(
                spec.id(),
                spec.user(),
                List.of("perl", "-e", FORKING, socket),
                spec.program().environment(),
                spec.program().directory(),
                spec.endpoint(),
                spec.program().files(),
                spec.limits());
    }

    private static SocketChannel connect(LaunchSpec spec) throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(((Endpoint.Unix) spec.endpoint()).path()));
    }

    @Test
    void finds_the_process_of_a_connection_and_kills_only_it_and_its_descendants() throws Exception {
        ForkingServers forks = launcher.capability(ForkingServers.class).orElseThrow();
        LaunchSpec spec = forking();
        Handle handle = launch(spec);
        awaitLog(spec, "listening");
        try (SocketChannel staying = connect(spec)) {
            Await.until("one has a child", () -> forks.children(handle).size() == 1);
            Child other = forks.children(handle).getFirst();
            SocketChannel leaving = connect(spec);
            Await.until(
                    "both have one with its kin",
                    () -> forks.children(handle).stream()
                                    .filter(child -> child.usage().processes() == 2)
                                    .count()
                            == 2);
            Child left = forks.children(handle).stream()
                    .filter(child -> child.pid() != other.pid())
                    .findFirst()
                    .orElseThrow();
            leaving.close();
            assertThat(forks.connections().stream()
                            .filter(one -> one.session().equals(spec.id()) && one.isClosedByClient()))
                    .extracting(Connection::inode)
                    .containsExactly(left.connection());
            forks.end(handle, left.connection());
            assertThat(forks.children(handle)).extracting(Child::pid).containsExactly(other.pid());
            assertThat(SessionProcesses.of(SessionLeader.of(handle), Proc.bootId()))
                    .as("shim, server, child and its kin")
                    .hasSize(4);
        }
    }

    @Test
    void sweeps_the_directories_of_exited_processes_without_following_links() throws Exception {
        Path precious = Files.createDirectory(temporary.resolve("precious"));
        SessionDirectory.chmod(precious, 0777);
        Path kept = Files.createFile(
                Files.createDirectory(precious.resolve("conn99999999")).resolve("kept"));
        SessionDirectory.chmod(precious.resolve("conn99999999"), 0777);
        LaunchSpec spec = shell("""
                mkdir work linked; cd work
                mkdir conn99999999 conn$$ connected; mkdir -m 0 conn99999998
                echo dear > conn99999999/file; ln -s %1$s conn99999999/link; ln -s %1$s conn99999997
                ln -s %1$s ../trap; echo done; exec sleep 60""".formatted(precious));
        Handle handle = launch(spec);
        awaitLog(spec, "done");
        Path tmp = launcher.directory(spec.id()).resolve("tmp");
        ForkingServers forks = launcher.capability(ForkingServers.class).orElseThrow();
        forks.sweep(handle, "trap/conn");
        forks.sweep(handle, "work/conn");
        try (var left = Files.list(tmp.resolve("work"))) {
            assertThat(left.map(path -> path.getFileName().toString()).toList())
                    .hasSize(2)
                    .contains("connected")
                    .anyMatch(name -> name.matches("conn[0-9]+"));
        }
        assertThat(kept).exists();
        assertThatThrownBy(() -> forks.sweep(handle, "../conn"))
                .satisfies(refused -> assertThat(refused.getMessage()).contains("invalid name pattern"));
    }

    @Test
    void a_home_is_packed_and_unpacked_with_its_users_permissions() throws Exception {
        HomeFiles homes = launcher.homes();
        LaunchSpec spec = shell("umask 077; mkdir ~/d; echo dear > ~/d/note; chmod 4500 ~/d/note; echo done");
        awaitEnd(launch(spec));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        homes.pack(ADA, packed);
        homes.setAside(ADA, true);
        assertThat(directories.homes().resolve("ada")).doesNotExist();
        homes.unpack(ADA, new ByteArrayInputStream(packed.toByteArray()));
        LaunchSpec read = shell("cat ~/d/note; stat -c %a ~/d/note; rm -rf ~/d && echo mine");
        launch(read);
        awaitLog(read, "dear\n4500\nmine");
    }

    @Test
    void a_home_is_packed_while_its_files_change() throws Exception {
        HomeFiles homes = launcher.homes();
        LaunchSpec writing = shell("while :; do echo more >> ~/log; done");
        launch(writing);
        Await.until("the home is there", () -> homes.present().equals(List.of(ADA)));
        for (int times = 0; times < 3; times++) {
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            assertThat(homes.packInUse(ADA, packed)).isEmpty();
            assertThat(packed.size()).isPositive();
        }
    }

    @Test
    void a_backup_names_unreadable_files_and_includes_the_others() throws Exception {
        HomeFiles homes = launcher.homes();
        LaunchSpec lock = shell("cd; echo thesis > thesis; mkdir closed; touch locked closed/x; chmod 0 locked closed");
        awaitEnd(launch(lock));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        List<String> unreadable = homes.packInUse(ADA, packed);
        if (Files.getAttribute(directories.homes().resolve("ada"), "unix:uid").equals(0))
            assertThat(unreadable).as("root can read everything").isEmpty();
        else
            assertThat(unreadable)
                    .containsExactlyInAnyOrder(
                            "locked: Cannot open: Permission denied", "closed: Cannot open: Permission denied");
        awaitEnd(launch(shell("cd; chmod 700 closed; rm thesis")));
        homes.unpack(ADA, new ByteArrayInputStream(packed.toByteArray()));
        assertThat(directories.homes().resolve("ada/thesis")).hasContent("thesis");
    }

    @Test
    void an_incomplete_archive_leaves_the_home_unchanged() throws Exception {
        HomeFiles homes = launcher.homes();
        awaitEnd(launch(shell("head -c 900000 /dev/urandom > ~/big")));
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        homes.pack(ADA, packed);
        byte[] half = Arrays.copyOf(packed.toByteArray(), packed.size() / 2);
        for (InputStream broken : List.of(
                new ByteArrayInputStream(half),
                new ByteArrayInputStream("this is no archive".repeat(1000).getBytes(StandardCharsets.UTF_8)),
                new SequenceInputStream(new ByteArrayInputStream(half), failing())))
            assertThatThrownBy(() -> homes.unpack(ADA, broken)).isInstanceOf(IOException.class);
        LaunchSpec look = shell("wc -c < ~/big; ls -A ~/.. | tr '\\n' ' '");
        launch(look);
        awaitLog(look, "900000");
        // The privileged starter notices a broken connection with a short delay.
        Await.until("nothing but the home", () -> {
            try (var left = Files.list(directories.homes())) {
                return left.filter(path -> !path.endsWith(".labels"))
                        .toList()
                        .equals(List.of(directories.homes().resolve("ada")));
            }
        });
        ByteArrayOutputStream none = new ByteArrayOutputStream();
        homes.pack(BEN, none);
        assertThat(none.size()).isZero();
        homes.unpack(BEN, new ByteArrayInputStream(new byte[0]));
        assertThat(directories.homes().resolve("ben")).isDirectory();
    }

    @Test
    void a_failed_transfer_reports_its_own_cause_instead_of_the_message_of_tar() {
        // This is more than a pipe holds, so tar has complained by the time that the transfer fails.
        byte[] damaged = "x".repeat(2 << 20).getBytes(StandardCharsets.US_ASCII);
        InputStream archive = new SequenceInputStream(new ByteArrayInputStream(damaged), failing());
        assertThatThrownBy(() -> launcher.homes().unpack(ADA, archive)).hasMessageContaining("the line broke");
    }

    private static InputStream failing() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("the line broke");
            }
        };
    }

    @Test
    void another_process_under_the_same_pid_is_neither_alive_nor_signalled() throws Exception {
        Handle handle = launch(shell("sleep 60"));
        Map<String, String> fields = new HashMap<>(handle.fields());
        fields.put("start", Long.toString(Long.parseLong(fields.get("start")) - 1));
        Handle reused = new Handle(handle.launcher(), handle.version(), fields);
        // Change the session ID too, because the marker variable would otherwise identify the process as part of the
        // session.
        SessionId stranger = newId();
        fields.put("session", stranger.value());
        Handle strange = new Handle(handle.launcher(), handle.version(), fields);

        assertThat(launcher.status(reused)).isEqualTo(new WorkloadStatus.Vanished());
        launcher.signal(strange, Signal.KILL);
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Alive());
    }

    @Test
    void a_handle_from_before_a_reboot_is_dead() throws Exception {
        Handle handle = launch(shell("sleep 60"));
        Handle old = beforeRestart(handle);
        assertThat(launcher.status(old)).isEqualTo(new WorkloadStatus.Vanished());
        launcher.signal(old, Signal.KILL);
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Alive());
    }

    /// The exit status in that case only shows that the machine's shutdown killed the process.
    @Test
    void a_process_killed_by_a_machine_shutdown_is_reported_as_vanished() throws Exception {
        Handle byMachine = launch(shell("kill -TERM $$"));
        assertThat(awaitEnd(byMachine)).isEqualTo(new WorkloadStatus.Exited(143));
        assertThat(launcher.status(beforeRestart(byMachine))).isEqualTo(new WorkloadStatus.Vanished());
    }

    @Test
    void a_process_that_exits_in_response_to_a_shutdown_is_reported_as_vanished_too() throws Exception {
        Handle handle = launch(shell("trap 'exit 2' TERM; kill -TERM $$"));
        assertThat(awaitEnd(handle)).isEqualTo(new WorkloadStatus.Exited(2));
        assertThat(launcher.status(beforeRestart(handle))).isEqualTo(new WorkloadStatus.Vanished());
    }

    private static Handle beforeRestart(Handle handle) {
        Map<String, String> fields = new HashMap<>(handle.fields());
        fields.put("boot", "00000000-0000-0000-0000-000000000000");
        return new Handle(handle.launcher(), handle.version(), fields);
    }

    @Test
    void a_workload_that_was_killed_with_its_shim_has_vanished() throws Exception {
        Handle handle = launch(shell("sleep 60"));
        SessionLeader leader = SessionLeader.of(handle);
        NativeCalls.signal(leader.pid(), 9, () -> true);
        assertThat(awaitEnd(handle)).isEqualTo(new WorkloadStatus.Vanished());
    }

    @Test
    void a_shim_that_is_paused_for_a_while_still_records_a_kill() throws Exception {
        LaunchSpec spec = shell("echo here; exec sleep 60");
        Handle handle = launch(spec);
        awaitLog(spec, "here");
        String pause = "kill -STOP %1$d; echo stopped; sleep 1.5; kill -CONT %1$d";
        Process pausing = new ProcessBuilder(
                        "sh", "-c", pause.formatted(SessionLeader.of(handle).pid()))
                .start();
        assertThat(pausing.inputReader().readLine()).isEqualTo("stopped");
        launcher.signal(handle, Signal.KILL);
        assertThat(awaitEnd(handle)).isEqualTo(new WorkloadStatus.Exited(137));
        pausing.waitFor();
    }

    @Test
    void freezing_stops_the_program_but_not_the_shim() throws Exception {
        LaunchSpec spec = shell("echo here; exec sleep 60");
        Handle handle = launch(spec);
        awaitLog(spec, "here");
        SessionLeader leader = SessionLeader.of(handle);
        launcher.signal(handle, Signal.STOP);
        Await.until(
                "the program is frozen",
                () -> SessionProcesses.of(leader, Proc.bootId()).stream().anyMatch(it -> it.state() == 'T'));
        assertThat(Proc.stat(leader.pid()).orElseThrow().state()).isNotEqualTo('T');
        launcher.signal(handle, Signal.KILL);
        assertThat(awaitEnd(handle)).isEqualTo(new WorkloadStatus.Exited(137));
    }

    @Test
    void cleaning_ends_processes_that_left_their_group() throws Exception {
        LaunchSpec spec = shell("setsid sleep 61 & echo stray $!; exec sleep 62");
        Handle handle = launch(spec);
        awaitLog(spec, "stray");
        long stray = Long.parseLong(log(spec).strip().split(" ")[1]);
        Await.until(
                "the stray to leave",
                () -> Proc.stat(stray).map(s -> s.session() == stray).orElse(false));
        launcher.clean(spec.id(), handle);
        assertThat(Proc.stat(stray).filter(stat -> !stat.isDead())).isEmpty();
        assertThat(awaitEnd(handle)).isEqualTo(new WorkloadStatus.Exited(137));
    }

    @Test
    void strays_are_found_by_their_marker_when_the_leader_is_gone() throws Exception {
        LaunchSpec spec = shell("setsid sleep 61 & echo stray $!; exec sleep 62");
        Handle handle = launch(spec);
        awaitLog(spec, "stray");
        long stray = Long.parseLong(log(spec).strip().split(" ")[1]);
        NativeCalls.signal(SessionLeader.of(handle).pid(), 9, () -> true);
        awaitEnd(handle);
        launcher.clean(spec.id(), handle);
        assertThat(Proc.stat(stray).filter(stat -> !stat.isDead())).isEmpty();
    }

    @Test
    void the_environment_is_built_from_nothing() throws Exception {
        LaunchSpec spec = shell("env | sort; exit 0");
        awaitEnd(launch(spec));
        List<String> names = log(spec).lines().map(line -> line.split("=")[0]).toList();
        assertThat(names)
                .contains("CARREL_SESSION", "GREETING", "HOME", "USER", "LOGNAME", "LANG", "PATH", "TMPDIR")
                .doesNotContain("JAVA_HOME", "MAVEN_CMD_LINE_ARGS", "OLDPWD")
                .allMatch(name -> List.of(
                                "CARREL_SESSION",
                                "GREETING",
                                "HOME",
                                "USER",
                                "LOGNAME",
                                "LANG",
                                "PATH",
                                "TMPDIR",
                                "SHELL",
                                "TZ",
                                "PWD")
                        .contains(name));
    }

    @Test
    void no_descriptor_leaks_into_the_program() throws Exception {
        LaunchSpec spec = shell("ls -l /proc/self/fd; exit 0");
        awaitEnd(launch(spec));
        // Descriptor 3 is the directory that ls is reading.
        assertThat(log(spec).lines().filter(line -> line.contains("->")).toList())
                .hasSize(4);
        assertThat(log(spec)).contains("0 -> /dev/null").doesNotContain("/exit");
    }

    @Test
    void both_outputs_go_to_the_log() throws Exception {
        LaunchSpec spec = shell("echo out; echo err >&2; exit 0");
        awaitEnd(launch(spec));
        assertThat(log(spec)).isEqualTo("out\nerr\n");
    }

    @Test
    void a_large_amount_of_output_does_not_block_the_program() throws Exception {
        LaunchSpec spec = shell("exec head -c 30000000 /dev/zero");
        assertThat(awaitEnd(launch(spec))).isEqualTo(new WorkloadStatus.Exited(0));
        assertThat(Files.size(launcher.log(spec.id()))).isEqualTo(30_000_000);
    }

    @Test
    void usage_counts_the_whole_tree_and_never_falls() throws Exception {
        Handle handle = launch(shell("i=0; while [ $i -lt 40 ]; do sh -c ':'; i=$((i+1)); done; sleep 60"));
        long before = 0;
        for (int i = 0; i < 20; i++) {
            long now = launcher.usage(handle).cpuNanos();
            assertThat(now).isGreaterThanOrEqualTo(before);
            before = now;
        }
        Handle burner = launch(shell("while :; do :; done"));
        Await.until("half a second of CPU", () -> launcher.usage(burner).cpuNanos() > 500_000_000L);
        assertThat(launcher.usage(burner).pssBytes()).isGreaterThan(100_000);
        assertThat(launcher.usage(burner).processes()).isEqualTo(2);
    }

    @Test
    void usage_covers_a_newly_started_session_and_one_that_lost_its_leader() throws Exception {
        launcher.usage(launch(shell("sleep 60")));
        LaunchSpec young = shell("setsid sleep 60 & echo away; sleep 60");
        Handle handle = launch(young);
        assertThat(launcher.usage(handle).processes()).isPositive();
        awaitLog(young, "away");
        Await.until("all of it is counted", () -> launcher.usage(handle).processes() == 4);
        ProcessHandle.of(launcher.pid(handle).getAsLong()).orElseThrow().destroyForcibly();
        Await.until("what left is counted still", () -> launcher.usage(handle).processes() == 3);
        launcher.signal(handle, Signal.KILL);
        Await.until("nothing is left", () -> launcher.usage(handle).processes() == 0);
    }

    @Test
    void usage_of_a_session_that_has_just_ended_is_zero() throws Exception {
        Handle handle = launch(shell("setsid sleep 60 & sleep 60"));
        Await.until("all of it is counted", () -> launcher.usage(handle).processes() == 4);
        launcher.signal(handle, Signal.KILL);
        assertThat(launcher.usage(handle).processes()).isZero();
    }

    @Test
    void reports_a_missing_program() {
        assertThatThrownBy(() -> launch(spec(ADA, "no-such-program")))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining("the program no-such-program was not found");
    }

    @Test
    void a_session_survives_the_interrupt_of_its_launchers_group() throws Exception {
        Handle handle = launch(shell("sleep 60"));
        ProcStat own = Proc.stat(ProcessHandle.current().pid()).orElseThrow();
        ProcStat leader = Proc.stat(SessionLeader.of(handle).pid()).orElseThrow();
        assertThat(leader.group()).isNotEqualTo(own.group());
        assertThat(leader.session()).isNotEqualTo(own.session());
    }

    @Test
    void a_session_has_a_raised_oom_score_and_limits_on_open_files_and_core_dumps() throws Exception {
        LaunchSpec spec = shell("cat /proc/self/oom_score_adj; ulimit -n; ulimit -c; echo up; exec sleep 60");
        launch(spec);
        awaitLog(spec, "up");
        long hard = Files.readAllLines(Path.of("/proc/self/limits")).stream()
                .filter(line -> line.startsWith("Max open files"))
                .map(line -> line.strip().split("\\s{2,}")[2])
                .mapToLong(limit -> limit.equals("unlimited") ? Long.MAX_VALUE : Long.parseLong(limit))
                .findFirst()
                .orElseThrow();
        long files = (int) Files.getAttribute(Path.of("/proc/self"), "unix:uid") == 0 ? 8192 : Math.min(8192, hard);
        assertThat(log(spec).lines()).startsWith("500", Long.toString(files), "0");
    }

    @Test
    void settling_gives_back_full_priority() throws Exception {
        LaunchSpec spec = shell("echo up; exec sleep 60");
        Handle handle = launch(spec);
        awaitLog(spec, "up");
        launcher.onReady(handle);
        assertThat(nice(SessionLeader.of(handle).pid()))
                .as("that of who started it")
                .isEqualTo(nice(ProcessHandle.current().pid()));
    }

    @Test
    void a_ready_session_has_full_priority_in_all_of_its_process_groups() throws Exception {
        LaunchSpec spec = shell("bash -c 'set -m; sleep 60 & echo $!; echo up; wait'");
        Handle handle = launch(spec);
        awaitLog(spec, "up");
        launcher.onReady(handle);
        assertThat(nice(Long.parseLong(log(spec).lines().findFirst().orElseThrow())))
                .isEqualTo(nice(ProcessHandle.current().pid()));
    }

    private static int nice(long pid) {
        return Proc.stat(pid).orElseThrow().nice();
    }

    static Optional<String> variable(Handle handle, String name) {
        return Proc.variable(SessionLeader.of(handle).pid(), name);
    }
}
