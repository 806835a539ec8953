package org.carrel.launch.root.processes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/// Runs sessions inside a mount namespace that stands for a machine whose `/tmp` is a tmpfs.
@Needs({Needs.Thing.NAMESPACES, Needs.Thing.CGROUPS})
class TmpfsMountsTest {
    private static final long LIMIT = 80L << 20;
    private static final long CAP = 96L << 20;
    private static final ResourceLimits UNCAPPED = new ResourceLimits(0, 0, LIMIT);
    private static final ResourceLimits BY_USE = UNCAPPED.underCap(CAP, 0);
    private static final ResourceLimits GUARANTEED = UNCAPPED.underCap(CAP, LIMIT);
    private static final String MACHINE = """
            mount -t tmpfs none /tmp && mount -t tmpfs none /dev/shm && mount --bind "$0" /var/tmp &&
            touch /tmp/machine /dev/shm/machine && echo ready && read -r end""";

    static class OutsideTmp implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.createTempDirectory(Path.of("/var/lib"), "carrel-test");
        }
    }

    @TempDir(factory = OutsideTmp.class)
    Path temporary;

    private final List<SessionId> sessions = new ArrayList<>();
    private Cgroups cgroups;
    private Process machine;
    private boolean hasPrivateTmp;

    @BeforeEach
    void startMachine() throws IOException {
        SessionDirectory.chmod(temporary, 0711);
        Path disk = Files.createDirectory(temporary.resolve("disk"));
        SessionDirectory.chmod(disk, 01777);
        cgroups = Cgroups.ofThisMachine().ofNode(temporary);
        machine = new ProcessBuilder("unshare", "--mount", "sh", "-c", MACHINE, disk.toString()).start();
        assertThat(machine.inputReader().readLine()).isEqualTo("ready");
    }

    @AfterEach
    void stopMachine() {
        machine.destroy();
        sessions.forEach(cgroups::remove);
    }

    @Test
    void a_file_that_is_left_in_tmp_stays_shared_and_takes_nothing_from_a_guarantee() throws Exception {
        run(BY_USE, "dd if=/dev/zero of=/tmp/left bs=1M count=60 conv=fsync");
        assertThat(run(GUARANTEED, "dd if=/dev/zero of=/dev/null bs=60M count=1 status=none && ls /tmp"))
                .isEqualTo("left");
    }

    @Test
    void a_session_keeps_the_machines_tmp_if_it_is_not_capped_or_names_a_path_there() throws Exception {
        assertThat(run(UNCAPPED, "ls /tmp")).isEqualTo("machine");
        assertThat(run(BY_USE, "ls /tmp", "--socket=/tmp/s")).isEqualTo("machine");
        assertThat(run(BY_USE, "ls /tmp", "/srv/tmp/s", "/tmpdata")).isEmpty();
    }

    @Test
    void a_parent_of_forks_has_its_own_shared_memory_despite_a_guarantee() throws Exception {
        assertThat(run(GUARANTEED, "ls /dev/shm")).isEqualTo("machine");
        assertThat(run(ResourceLimits.NONE.underCap(CAP, LIMIT), "ls /dev/shm")).isEmpty();
    }

    @Test
    void a_private_tmp_is_the_temporary_directory_of_one_session() throws Exception {
        hasPrivateTmp = true;
        assertThat(run(UNCAPPED, "touch /tmp/own && ls \"$TMPDIR\"")).isEqualTo("own");
        assertThat(run(BY_USE, "ls /tmp")).isEmpty();
        assertThat(run(BY_USE, "ls /tmp", "--socket=/tmp/s")).isEqualTo("machine");
    }

    /// Runs a session to its end, and returns its log.
    private String run(ResourceLimits limits, String script, String... arguments) throws Exception {
        SessionId id = LauncherContract.newId();
        sessions.add(id);
        var directory = new SessionDirectory(temporary.resolve(id.value()), temporary.resolve(id + ".run"));
        var account = new Account("ada", 70_000, 70_000, temporary, "/bin/sh");
        directory.initialize(account.owner(), FileOwner.self(), true, Map.of("script", script));
        List<String> argv = new ArrayList<>(List.of("sh", "../script"));
        argv.addAll(List.of(arguments));
        var spec = new ProcessSpec(
                id, new UserId("ada"), argv, Map.of(), "", Map.of(), limits, false, false, Optional.empty());
        List<String> mounts = new TmpfsMounts(spec, directory, account, hasPrivateTmp)
                .inside(List.of("nsenter", "--mount", "--target=" + machine.pid(), "unshare", "--mount"));
        Cgroups.Enrollment enrollment = cgroups.create(id, limits, temporary);
        SessionLeader leader = new Spawn(
                        spec, directory, account, true, mounts, Optional.empty(), enrollment, List.of())
                .run(Proc.bootId());
        Await.until("the session ends", () -> !Proc.isAlive(leader, Proc.bootId()));
        return Files.readString(directory.log()).strip();
    }
}
