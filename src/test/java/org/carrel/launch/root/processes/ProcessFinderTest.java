package org.carrel.launch.root.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.root.host.SessionUids;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plain directories stand for cgroups. The stray process has the session's marker but is not in the session's
/// cgroup, so it shows how far a search went.
class ProcessFinderTest {
    private final SessionId id = LauncherContract.newId();
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path temporary;

    private Directories directories;
    private ProcessFinder finder;
    private SessionLeader leader;
    private long stray;

    @BeforeEach
    void startSession() throws Exception {
        directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        Files.createDirectories(directories.sessions());
        Files.createDirectories(directories.run());
        finder = new ProcessFinder(directories, new SessionUids(directories), Proc.bootId());
        create(id, uid());
        long pid = startProcess();
        leader = new SessionLeader(id, pid, Proc.stat(pid).orElseThrow().start(), Proc.bootId(), uid());
        stray = startProcess();
    }

    @AfterEach
    void stopProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void only_the_cgroup_of_a_confined_session_is_searched() throws Exception {
        confine(id, leader.pid());
        assertThat(members()).containsExactly(leader.pid());
    }

    @Test
    void all_processes_are_searched_if_no_cgroup_is_recorded() throws Exception {
        assertThat(members()).containsExactlyInAnyOrder(leader.pid(), stray);
    }

    @Test
    void an_incomplete_record_is_ignored() throws Exception {
        Files.writeString(SessionDirectory.of(directories, id).cgroupFile(), "/sys/fs");
        assertThat(finder.pidsInCgroup(id)).isEmpty();
    }

    @Test
    void a_forked_process_is_found_in_the_cgroup_of_another_session_with_the_same_uid() throws Exception {
        confine(id, leader.pid());
        confine(create(LauncherContract.newId(), uid()), stray);
        assertThat(members()).containsExactlyInAnyOrder(leader.pid(), stray);
    }

    @Test
    void all_processes_are_searched_if_another_session_with_the_same_uid_is_not_confined() throws Exception {
        confine(id, leader.pid());
        create(LauncherContract.newId(), uid());
        assertThat(members()).containsExactlyInAnyOrder(leader.pid(), stray);
    }

    @Test
    void a_session_that_was_moved_out_of_its_cgroup_is_still_found_after_its_leader_has_exited() throws Exception {
        confine(id, ProcessHandle.current().pid());
        assertThat(members()).containsExactlyInAnyOrder(leader.pid(), stray);
        processes.getFirst().destroyForcibly().waitFor();
        assertThat(members()).containsExactly(stray);
    }

    @Test
    void a_removed_cgroup_is_empty_and_an_unreadable_one_is_unknown() throws Exception {
        Path procs = confine(id, leader.pid());
        Files.delete(procs);
        assertThat(finder.pidsInCgroup(id)).hasValue(List.of());
        Files.createDirectory(procs);
        assertThat(finder.pidsInCgroup(id)).isEmpty();
    }

    @Test
    void the_list_of_uids_follows_the_socket_directories() throws Exception {
        SessionUids uids = finder.sessionUids();
        assertThat(uids.current()).containsOnlyKeys(id);
        SessionId other = create(LauncherContract.newId(), uid());
        Files.delete(directories.socketDirectory(id));
        assertThat(uids.current()).isEqualTo(Map.of(other, uid()));
    }

    /// No session runs as root, so a test that runs as root uses another uid.
    private static int uid() throws IOException {
        int own = FileOwner.self().uid();
        return own == 0 ? 69_998 : own;
    }

    private SessionId create(SessionId session, int uid) throws IOException {
        FileOwner self = FileOwner.self();
        SessionDirectory.of(directories, session).initialize(new FileOwner(uid, self.gid()), self, false, Map.of());
        return session;
    }

    /// @return the file that lists the cgroup's processes
    private Path confine(SessionId session, long pid) throws IOException {
        Path cgroup = Files.createDirectory(temporary.resolve(session.value()));
        Files.writeString(SessionDirectory.of(directories, session).cgroupFile(), cgroup + "\n");
        return Files.writeString(cgroup.resolve("cgroup.procs"), pid + "\n");
    }

    private long startProcess() throws Exception {
        List<String> command = new ArrayList<>();
        if (FileOwner.self().uid() == 0) command.addAll(Setpriv.dropTo(uid(), uid()));
        command.addAll(List.of("sleep", "600"));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put(ProcessSpec.MARKER, id.value());
        Process process = builder.start();
        processes.add(process);
        Await.until(
                "the process runs",
                () -> Proc.hasName(process.pid(), "sleep")
                        && SessionProcesses.marker(process.pid()).isPresent());
        return process.pid();
    }

    private List<Long> members() throws IOException {
        return finder.members(leader).stream().map(ProcStat::pid).toList();
    }
}
