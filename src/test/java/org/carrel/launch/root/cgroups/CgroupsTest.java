package org.carrel.launch.root.cgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.protocol.ProcessControl;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.LocalProcessControl;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.processes.SessionProcesses;
import org.carrel.launch.root.processes.Spawn;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CgroupsTest {
    private static final Path MOUNT = Path.of("/sys/fs/cgroup");
    private static final ResourceLimits LIMITS = new ResourceLimits(1500, 2500, 256L << 20);
    private static final SessionId ID = new SessionId("cgroupcgroupcgro");

    @TempDir
    Path temporary;

    @Test
    @Needs(Thing.CGROUPS)
    void a_session_runs_in_a_cgroup_with_its_limits_that_is_removed_afterwards() throws Exception {
        Cgroups cgroups = Cgroups.ofThisMachine();
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        try (ProcessLauncher launcher =
                ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, cgroups))) {
            Handle handle = launcher.launch(sleeper(directories));
            Path memory = groupOf(SessionLeader.of(handle).pid(), "memory");
            Path processes = groupOf(SessionLeader.of(handle).pid(), "pids");
            boolean unified = Files.exists(MOUNT.resolve("cgroup.controllers"));
            try {
                assertThat(memory).endsWith(Path.of("carrel", ID.value()));
                assertThat(memory.resolve(unified ? "memory.max" : "memory.limit_in_bytes"))
                        .hasContent(Long.toString(LIMITS.memoryBytes()));
                assertThat(processes.resolve("pids.max")).hasContent(Integer.toString(Cgroups.MAX_PROCESSES));
            } finally {
                launcher.clean(ID, handle);
            }
            assertThat(memory).doesNotExist();
            assertThat(processes).doesNotExist();
        }
    }

    /// `BootedMachineTest` covers cgroup v2.
    @Test
    @Needs(Thing.CGROUPS)
    void in_cgroup_v1_a_kill_by_the_limit_of_all_sessions_is_not_blamed_on_the_session() throws Exception {
        assumeTrue(Files.isDirectory(MOUNT.resolve("memory")), "this machine has cgroup v2");
        Path all = Files.createTempDirectory(groupOf(ProcessHandle.current().pid(), "memory"), "all");
        Files.writeString(all.resolve("memory.limit_in_bytes"), "32M");
        Files.writeString(all.resolve("memory.swappiness"), "0");
        List<String> own = new ArrayList<>(Proc.cgroups(ProcessHandle.current().pid()));
        own.addFirst("1:memory:/" + MOUNT.resolve("memory").relativize(all));
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        try (ProcessLauncher launcher = ProcessLauncher.of(
                directories, LocalProcessControl.ofOneUid(directories, Cgroups.find(MOUNT, own, machine(0))))) {
            List<String> greedy = List.of("dd", "if=/dev/zero", "of=/dev/null", "bs=128M", "count=1");
            SessionId id = LauncherContract.newId();
            Handle handle = launcher.launch(
                    new LaunchSpec(id, new UserId("ada"), greedy, Map.of(), "", launcher.socket(id), Map.of(), LIMITS));
            Await.until("the session ends", () -> !Proc.isAlive(SessionLeader.of(handle), Proc.bootId()));
            MemoryCounters counters = launcher.memoryCounters(handle);
            launcher.clean(id, handle);
            assertThat(counters.explainKill(List.of(MemoryCounters.NONE), Instant.EPOCH)
                            .cause()
                            .text())
                    .isEqualTo("all sessions together reached their limit of 32 MiB");
        } finally {
            Files.delete(all.resolve("carrel"));
            Files.delete(all);
        }
    }

    /// This applies to a process that was forked from another session's process.
    @Test
    @Needs(Thing.CGROUPS)
    void a_process_started_elsewhere_joins_the_sessions_cgroup_when_the_session_is_ready() throws Exception {
        Cgroups cgroups = Cgroups.ofThisMachine();
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        try (ProcessLauncher launcher =
                ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, cgroups))) {
            Handle handle = launcher.launch(sleeper(directories));
            try {
                ProcessBuilder builder = new ProcessBuilder("setsid", "sleep", "60");
                builder.environment().put(ProcessSpec.MARKER, ID.value());
                Process elsewhere = builder.start();
                // During exec, /proc does not show the session marker.
                Await.until(
                        "it sleeps",
                        () -> Files.readString(Path.of("/proc/" + elsewhere.pid() + "/comm"))
                                .startsWith("sleep"));
                Await.until(
                        "it is a member",
                        () -> SessionProcesses.marker(elsewhere.pid())
                                .filter(ID::equals)
                                .isPresent());
                assertThat(groupOf(elsewhere.pid(), "pids"))
                        .doesNotHaveToString(
                                groupOf(SessionLeader.of(handle).pid(), "pids").toString());
                launcher.onReady(handle);
                assertThat(groupOf(elsewhere.pid(), "pids"))
                        .isEqualTo(groupOf(SessionLeader.of(handle).pid(), "pids"));
            } finally {
                launcher.clean(ID, handle);
            }
        }
    }

    /// A process's exit is visible shortly before the kernel removes the process from its cgroup.
    @Test
    @Needs(Thing.CGROUPS)
    void removing_a_cgroup_waits_for_an_exiting_process() throws Exception {
        Cgroups cgroups = Cgroups.ofThisMachine();
        Path joins = cgroups.create(ID, LIMITS, temporary).procsFiles().getFirst();
        Process dying = new ProcessBuilder(
                        "/bin/sh", "-c", "echo $$ > \"$1\"; echo in; read word", "sh", joins.toString())
                .start();
        try {
            assertThat(dying.inputReader().readLine()).isEqualTo("in");
            Thread remover = Thread.ofPlatform().start(() -> cgroups.remove(ID));
            Await.until("the group is found busy", () -> remover.getState() == Thread.State.TIMED_WAITING);
            assertThat(joins).exists();
            dying.getOutputStream().close();
            remover.join();
            assertThat(joins.getParent()).doesNotExist();
        } finally {
            dying.destroyForcibly().waitFor();
            cgroups.remove(ID);
        }
    }

    /// Creates a fake cgroup directory with the files that the kernel would provide.
    private Path group(String path, String... processes) throws IOException {
        Path group = Files.createDirectories(temporary.resolve(path));
        Files.writeString(group.resolve("cgroup.controllers"), "cpuset cpu io memory pids\n");
        Files.write(group.resolve("cgroup.procs"), List.of(processes));
        Files.writeString(group.resolve("cgroup.type"), "domain\n");
        return group;
    }

    private Cgroups cgroupsV2(String own) {
        return Cgroups.find(temporary, List.of("0::" + own), machine(0));
    }

    private SystemdScopes.Machine machine(int uid) {
        return new SystemdScopes.Machine(uid, temporary.resolve("run"), temporary.resolve("linger/ada"));
    }

    @Test
    void other_users_can_reach_the_counters_despite_a_strict_umask() throws Exception {
        group("");
        Path session = group("carrel/" + ID);
        for (Path each : List.of(session, session.getParent())) SessionDirectory.chmod(each, 0700);
        cgroupsV2("/").create(ID, LIMITS, temporary);
        for (Path each : List.of(session, session.getParent()))
            assertThat((int) Files.getAttribute(each, "unix:mode") & 0777).isEqualTo(0711);
    }

    @Test
    void in_cgroup_v2_one_group_has_all_limits() throws Exception {
        group("");
        group("carrel.service", "17");
        Path group = Files.createDirectories(temporary.resolve("carrel").resolve(ID.value()));
        for (String file : List.of("memory.max", "memory.swap.max", "pids.max", "cpu.weight", "cpu.max"))
            Files.createFile(group.resolve(file));
        assertThat(cgroupsV2("/carrel.service").create(ID, LIMITS, temporary).procsFiles())
                .containsExactly(group.resolve("cgroup.procs"));
        assertThat(temporary.resolve("carrel/cgroup.subtree_control")).hasContent("+memory +pids +cpu");
        assertThat(group.resolve("memory.max")).hasContent(Long.toString(LIMITS.memoryBytes()));
        assertThat(group.resolve("memory.swap.max")).hasContent("0");
        assertThat(group.resolve("pids.max")).hasContent(Integer.toString(Cgroups.MAX_PROCESSES));
        assertThat(group.resolve("cpu.weight")).hasContent("150");
        assertThat(group.resolve("cpu.max")).hasContent("250000 100000");
    }

    /// The kernel does not allow groups with limits below a group that contains processes.
    @Test
    void in_cgroup_v2_sessions_are_placed_under_the_nearest_empty_ancestor() throws Exception {
        group("");
        group("lab");
        group("lab/people", "16");
        group("lab/people/carrel", "17");
        assertThat(cgroupsV2("/lab/people/carrel").create(ID, LIMITS, temporary).procsFiles())
                .containsExactly(temporary.resolve("lab/carrel/" + ID + "/cgroup.procs"));
    }

    @Test
    void the_real_root_cgroup_may_contain_both_processes_and_limited_groups() throws Exception {
        Files.delete(group("", "1", "17").resolve("cgroup.type"));
        assertThat(cgroupsV2("/").create(ID, LIMITS, temporary).procsFiles())
                .containsExactly(temporary.resolve("carrel/" + ID + "/cgroup.procs"));
    }

    /// Starts a node in a fake cgroup v1 group, and returns the resulting weight of all sessions.
    private long sharesAfterStart(String own, long before) throws IOException {
        Path shares = Files.createDirectories(temporary.resolve("cpu" + own + "/carrel"))
                .resolve("cpu.shares");
        Files.writeString(shares, before + "\n");
        Cgroups.find(temporary, List.of("1:cpu,cpuacct:" + own), machine(0));
        return Long.parseLong(Files.readString(shares).strip());
    }

    @Test
    void in_cgroup_v1_all_sessions_together_weigh_as_much_as_several_processes() throws Exception {
        assertThat(sharesAfterStart("/", 1024)).isBetween(4 * 1024L, 16 * 1024L);
    }

    @Test
    void a_weight_that_an_administrator_or_another_node_has_set_is_kept() throws Exception {
        assertThat(sharesAfterStart("/", 2000)).isEqualTo(2000);
    }

    @Test
    void sessions_gain_no_weight_inside_carrels_own_service() throws Exception {
        assertThat(sharesAfterStart("/system.slice/carrel.service", 1024)).isEqualTo(1024);
    }

    @Test
    void in_cgroup_v2_sessions_gain_weight_only_where_they_compete_with_single_processes() throws Exception {
        Path containerRoot = group("");
        Path weight = Files.writeString(group("carrel").resolve("cpu.weight"), "100\n");
        cgroupsV2("/");
        assertThat(weight).hasContent("100");
        Files.delete(containerRoot.resolve("cgroup.type"));
        cgroupsV2("/");
        assertThat(Long.parseLong(Files.readString(weight).strip())).isBetween(400L, 1600L);
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "12, 12", "256, 16"})
    void the_weight_grows_with_the_cores_within_limits(int cores, int processes) {
        assertThat(SessionsCpuWeight.inProcesses(cores)).isEqualTo(processes);
    }

    @Test
    void systemd_creates_the_cgroups_if_it_is_the_init_system() throws Exception {
        group("");
        group("system.slice/carrel.service", "17");
        Files.createDirectories(temporary.resolve("run/systemd/system"));
        Cgroups.Enrollment way = cgroupsV2("/system.slice/carrel.service").create(ID, LIMITS, temporary);
        assertThat(way.procsFiles())
                .containsExactly(temporary.resolve("carrel.slice/carrel-" + ID + ".scope/cgroup.procs"));
        assertThat(way.commandPrefix())
                .startsWith("/usr/bin/systemd-run", "--scope")
                .as("else a session's start and Carrel's end would wait for each other")
                .noneMatch(word -> word.contains("carrel.service"))
                .contains(
                        "--property=MemoryMax=" + LIMITS.memoryBytes(),
                        "--property=TasksMax=2048",
                        "--property=After=network.target")
                .endsWith("--");
        assertThat(temporary.resolve("carrel"))
                .as("systemd's groups are its own")
                .doesNotExist();
    }

    /// This must work even if no process lives long enough for its cgroup to be looked up.
    @Test
    void a_fork_bomb_is_killed_through_its_cgroup() throws Exception {
        group("");
        Files.createDirectories(temporary.resolve("run/systemd/system"));
        Path kill =
                Files.createFile(group("carrel.slice/carrel-" + ID + ".scope").resolve("cgroup.kill"));
        cgroupsV2("/system.slice/carrel.service").kill(ID);
        assertThat(kill).hasContent("1");
    }

    /// On the test machine, systemd is not the init system, so systemd-run fails.
    @Test
    void a_session_starts_without_limits_if_systemd_rejects_them() throws Exception {
        group("");
        Files.createDirectories(temporary.resolve("run/systemd/system"));
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("r"));
        try (ProcessLauncher launcher =
                ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, cgroupsV2("/")))) {
            Handle handle = launcher.launch(sleeper(directories));
            try {
                assertThat(launcher.status(handle)).isEqualTo(new Launcher.WorkloadStatus.Alive());
            } finally {
                launcher.clean(ID, handle);
            }
        }
    }

    /// Simulates a systemd that hangs or is busy with other jobs.
    @Test
    void a_session_starts_without_limits_if_systemd_does_not_respond() throws Exception {
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("r"));
        ProcessControl processControl = LocalProcessControl.ofOneUid(directories, Cgroups.none());
        ProcessSpec spec = new ProcessSpec(
                ID,
                new UserId("ada"),
                List.of("sleep", "60"),
                Map.of(),
                "",
                Map.of(),
                LIMITS,
                false,
                false,
                Optional.empty());
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, ID);
        sessionDirectory.initialize(
                SessionDirectory.FileOwner.self(), SessionDirectory.FileOwner.self(), false, Map.of());
        Cgroups.Enrollment waits =
                new Cgroups.Enrollment(List.of("/bin/sh", "-c", "exec sleep 600"), Duration.ofMillis(100), List.of());
        SessionDirectory.FileOwner owner = SessionDirectory.FileOwner.self();
        Account self = new Account("ada", owner.uid(), owner.gid(), temporary, "/bin/sh");
        SessionLeader session = new Spawn(
                        spec, sessionDirectory, self, false, List.of(), Optional.empty(), waits, List.of())
                .run(Proc.bootId());
        try {
            assertThat(Proc.isAlive(session, Proc.bootId())).isTrue();
        } finally {
            processControl.clean(session);
        }
    }

    private static LaunchSpec sleeper(Directories directories) {
        return new LaunchSpec(
                ID,
                new UserId("ada"),
                List.of("/bin/sh", "-c", "exec sleep 60"),
                Map.of(),
                "",
                new Endpoint.Unix(directories.socketDirectory(ID) + "/s"),
                Map.of(),
                LIMITS);
    }

    @Test
    void uses_the_systemd_user_instance_only_if_lingering_is_enabled() throws Exception {
        group("");
        group("user.slice/user-1000.slice/session-3.scope", "17");
        Files.createDirectories(temporary.resolve("run/systemd/system"));
        Files.createDirectories(temporary.resolve("run/user/1000/systemd/private"));
        List<String> own = List.of("0::/user.slice/user-1000.slice/session-3.scope");
        assertThat(Cgroups.find(temporary, own, machine(1000)).create(ID, LIMITS, temporary))
                .as("it would take the sessions along when they sign out")
                .isEqualTo(Cgroups.Enrollment.NONE);
        assertThat(Cgroups.problem(temporary, own, machine(1000)))
                .hasValueSatisfying(reason -> assertThat(reason).contains("`loginctl enable-linger ada`"));
        Files.createDirectories(temporary.resolve("linger/ada"));
        assertThat(Cgroups.find(temporary, own, machine(1000))
                        .create(ID, LIMITS, temporary)
                        .commandPrefix())
                .startsWith("/usr/bin/env", "XDG_RUNTIME_DIR=" + temporary.resolve("run/user/1000"))
                .contains("--user");
        assertThat(Cgroups.problem(temporary, own, machine(1000))).isEmpty();
    }

    /// This is the default on single-board computers.
    @Test
    void reports_a_missing_memory_controller_and_how_to_enable_it() throws Exception {
        Files.writeString(group("").resolve("cgroup.controllers"), "cpuset cpu io pids\n");
        assertThat(Cgroups.problem(temporary, List.of("0::/"), machine(0)))
                .hasValueSatisfying(reason -> assertThat(reason).contains("cgroup_enable=memory"));
    }

    @Test
    void without_a_hierarchy_that_can_be_written_there_are_no_groups() throws IOException {
        Cgroups cgroups = Cgroups.find(temporary.resolve("nothing"), List.of(), machine(0));
        assertThat(cgroups.create(ID, LIMITS, temporary)).isEqualTo(Cgroups.Enrollment.NONE);
        assertThat(cgroups.limitsMemory()).isFalse();
    }

    /// Returns the directory of the process's cgroup for the controller, according to /proc.
    private static Path groupOf(long pid, String controller) throws Exception {
        for (String line : Files.readAllLines(Path.of("/proc/" + pid + "/cgroup"))) {
            String[] parts = line.split(":", 3);
            if (List.of(parts[1].split(",")).contains(controller)) return MOUNT.resolve(controller + parts[2]);
            if (parts[1].isEmpty() && Files.exists(MOUNT.resolve("cgroup.controllers")))
                return MOUNT.resolve(parts[2].substring(1));
        }
        throw new AssertionError("no group of " + controller);
    }
}
