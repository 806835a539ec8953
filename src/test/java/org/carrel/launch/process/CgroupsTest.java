package org.carrel.launch.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.process.SystemAccounts.Account;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CgroupsTest {
    private static final Path MOUNT = Path.of("/sys/fs/cgroup");
    private static final ResourceLimits LIMITS = new ResourceLimits(1500, 2500, 256L << 20);
    private static final SessionId ID = new SessionId("cgroupcgroupcgro");

    @TempDir
    Path temporary;

    @Test
    @Needs(Thing.CGROUPS)
    void a_sessions_process_is_in_a_group_with_its_limits_which_goes_with_it() throws Exception {
        Cgroups cgroups = Cgroups.ofThisMachine();
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        try (Launcher launcher = ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, cgroups))) {
            Handle handle = launcher.launch(sleeper(directories));
            Path memory = groupOf(Identity.of(handle).pid(), "memory");
            Path processes = groupOf(Identity.of(handle).pid(), "pids");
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

    /// As one is that was forked from another session's process.
    @Test
    @Needs(Thing.CGROUPS)
    void a_process_that_began_elsewhere_is_taken_into_its_sessions_group_once_that_answers() throws Exception {
        Cgroups cgroups = Cgroups.ofThisMachine();
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        try (Launcher launcher = ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, cgroups))) {
            Handle handle = launcher.launch(sleeper(directories));
            try {
                ProcessBuilder builder = new ProcessBuilder("setsid", "sleep", "60");
                builder.environment().put(Shim.MARKER, ID.value());
                Process elsewhere = builder.start();
                // while one program becomes another, /proc shows no marker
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
                                groupOf(Identity.of(handle).pid(), "pids").toString());
                launcher.settled(handle);
                assertThat(groupOf(elsewhere.pid(), "pids"))
                        .isEqualTo(groupOf(Identity.of(handle).pid(), "pids"));
            } finally {
                launcher.clean(ID, handle);
            }
        }
    }

    /// A process is known to have ended a moment before the kernel has taken it out of its group.
    @Test
    @Needs(Thing.CGROUPS)
    void a_group_with_a_process_that_is_about_to_end_goes_when_it_has_ended() throws Exception {
        Cgroups cgroups = Cgroups.ofThisMachine();
        Path joins = cgroups.make(ID, LIMITS).joins().getFirst();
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

    /// With the files that the kernel makes.
    private Path group(String path, String... processes) throws IOException {
        Path group = Files.createDirectories(temporary.resolve(path));
        Files.writeString(group.resolve("cgroup.controllers"), "cpuset cpu io memory pids\n");
        Files.write(group.resolve("cgroup.procs"), List.of(processes));
        Files.writeString(group.resolve("cgroup.type"), "domain\n");
        return group;
    }

    private Cgroups secondVersion(String own) {
        return Cgroups.find(temporary, List.of("0::" + own), machine(0));
    }

    private SystemdScopes.Machine machine(int uid) {
        return new SystemdScopes.Machine(uid, temporary.resolve("run"), temporary.resolve("linger/ada"));
    }

    @Test
    void in_the_second_version_one_group_has_all_limits() throws Exception {
        group("");
        group("carrel.service", "17");
        Path group = Files.createDirectories(temporary.resolve("carrel").resolve(ID.value()));
        for (String file : List.of("memory.max", "memory.swap.max", "pids.max", "cpu.weight", "cpu.max"))
            Files.createFile(group.resolve(file));
        assertThat(secondVersion("/carrel.service").make(ID, LIMITS).joins())
                .containsExactly(group.resolve("cgroup.procs"));
        assertThat(temporary.resolve("carrel/cgroup.subtree_control")).hasContent("+memory +pids +cpu");
        assertThat(group.resolve("memory.max")).hasContent(Long.toString(LIMITS.memoryBytes()));
        assertThat(group.resolve("memory.swap.max")).hasContent("0");
        assertThat(group.resolve("pids.max")).hasContent(Integer.toString(Cgroups.MAX_PROCESSES));
        assertThat(group.resolve("cpu.weight")).hasContent("150");
        assertThat(group.resolve("cpu.max")).hasContent("250000 100000");
    }

    /// The kernel refuses limited groups below one that has processes.
    @Test
    void in_the_second_version_sessions_are_beside_the_nearest_group_above_that_is_empty() throws Exception {
        group("");
        group("lab");
        group("lab/people", "16");
        group("lab/people/carrel", "17");
        assertThat(secondVersion("/lab/people/carrel").make(ID, LIMITS).joins())
                .containsExactly(temporary.resolve("lab/carrel/" + ID + "/cgroup.procs"));
    }

    @Test
    void a_machines_own_root_may_have_limited_groups_beside_processes() throws Exception {
        Files.delete(group("", "1", "17").resolve("cgroup.type"));
        assertThat(secondVersion("/").make(ID, LIMITS).joins())
                .containsExactly(temporary.resolve("carrel/" + ID + "/cgroup.procs"));
    }

    @Test
    void where_systemd_runs_the_machine_it_makes_the_groups() throws Exception {
        group("");
        group("system.slice/carrel.service", "17");
        Files.createDirectories(temporary.resolve("run/systemd/system"));
        Cgroups.Way way = secondVersion("/system.slice/carrel.service").make(ID, LIMITS);
        assertThat(way.joins()).containsExactly(temporary.resolve("carrel.slice/carrel-" + ID + ".scope/cgroup.procs"));
        assertThat(way.through())
                .startsWith("/usr/bin/systemd-run", "--scope")
                .as("else a session's start and Carrel's end would wait for each other")
                .noneMatch(word -> word.contains("carrel.service"))
                .contains("--property=MemoryMax=" + LIMITS.memoryBytes(), "--property=TasksMax=2048")
                .endsWith("--");
        assertThat(temporary.resolve("carrel"))
                .as("systemd's groups are its own")
                .doesNotExist();
    }

    /// Also when none of its processes lives long enough to be asked where it is.
    @Test
    void a_session_that_forks_without_end_is_killed_by_its_group() throws Exception {
        group("");
        Files.createDirectories(temporary.resolve("run/systemd/system"));
        Path kill =
                Files.createFile(group("carrel.slice/carrel-" + ID + ".scope").resolve("cgroup.kill"));
        secondVersion("/system.slice/carrel.service").kill(ID);
        assertThat(kill).hasContent("1");
    }

    /// Here it doesn't run the machine, and its program says so.
    @Test
    void a_session_begins_without_limits_when_systemd_refuses_them() throws Exception {
        group("");
        Files.createDirectories(temporary.resolve("run/systemd/system"));
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("r"));
        try (Launcher launcher =
                ProcessLauncher.of(directories, LocalProcessControl.ofOneUid(directories, secondVersion("/")))) {
            Handle handle = launcher.launch(sleeper(directories));
            try {
                assertThat(launcher.look(handle)).isEqualTo(new Launcher.Life.Alive());
            } finally {
                launcher.clean(ID, handle);
            }
        }
    }

    /// A systemd that hangs, or that has something else to do before.
    @Test
    void a_session_begins_without_limits_when_systemd_does_not_answer() throws Exception {
        Directories directories = Directories.below(temporary.resolve("state"), temporary.resolve("r"));
        ProcessControl processControl = LocalProcessControl.ofOneUid(directories, Cgroups.none());
        Job job = new Job(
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
        sessionDirectory.make(SessionDirectory.FileOwner.self(), SessionDirectory.FileOwner.self(), false, Map.of());
        Cgroups.Way waits =
                new Cgroups.Way(List.of("/bin/sh", "-c", "exec sleep 600"), Duration.ofMillis(100), List.of());
        SessionDirectory.FileOwner owner = SessionDirectory.FileOwner.self();
        Account self = new Account("ada", owner.uid(), owner.gid(), temporary, "/bin/sh");
        Identity session =
                new Spawn(job, sessionDirectory, self, false, List.of(), Optional.empty(), waits).run(Proc.bootId());
        try {
            assertThat(session.isAlive(Proc.bootId())).isTrue();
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
    void an_ordinary_users_systemd_is_asked_when_it_stays_without_them() throws Exception {
        group("");
        group("user.slice/user-1000.slice/session-3.scope", "17");
        Files.createDirectories(temporary.resolve("run/systemd/system"));
        Files.createDirectories(temporary.resolve("run/user/1000/systemd/private"));
        List<String> own = List.of("0::/user.slice/user-1000.slice/session-3.scope");
        assertThat(Cgroups.find(temporary, own, machine(1000)).make(ID, LIMITS))
                .as("it would take the sessions along when they sign out")
                .isEqualTo(Cgroups.Way.NONE);
        assertThat(Cgroups.obstacle(temporary, own, machine(1000)))
                .hasValueSatisfying(why -> assertThat(why).contains("`loginctl enable-linger ada`"));
        Files.createDirectories(temporary.resolve("linger/ada"));
        assertThat(Cgroups.find(temporary, own, machine(1000)).make(ID, LIMITS).through())
                .startsWith("/usr/bin/env", "XDG_RUNTIME_DIR=" + temporary.resolve("run/user/1000"))
                .contains("--user");
        assertThat(Cgroups.obstacle(temporary, own, machine(1000))).isEmpty();
    }

    /// As on small boards, unless they are told otherwise.
    @Test
    void a_kernel_that_does_not_limit_memory_is_told_of_with_what_to_do() throws Exception {
        Files.writeString(group("").resolve("cgroup.controllers"), "cpuset cpu io pids\n");
        assertThat(Cgroups.obstacle(temporary, List.of("0::/"), machine(0)))
                .hasValueSatisfying(why -> assertThat(why).contains("cgroup_enable=memory"));
    }

    @Test
    void without_a_hierarchy_that_can_be_written_there_are_no_groups() {
        Cgroups cgroups = Cgroups.find(temporary.resolve("nothing"), List.of(), machine(0));
        assertThat(cgroups.make(ID, LIMITS)).isEqualTo(Cgroups.Way.NONE);
        assertThat(cgroups.limitsMemory()).isFalse();
    }

    /// As the kernel says it, below where the hierarchy is mounted.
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
