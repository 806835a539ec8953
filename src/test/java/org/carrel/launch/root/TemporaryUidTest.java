package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests sessions that run under a temporary UID, which is later reused for someone else.
@Needs(Needs.Thing.ROOT)
class TemporaryUidTest {
    private Directories directories;
    private LocalProcessControl processControl;
    private Uids uids;

    @BeforeEach
    void open(@TempDir Path root) throws Exception {
        SessionDirectory.chmod(root, 0711);
        directories = Directories.below(root.resolve("state"), root.resolve("run"));
        uids = new Uids(root.resolve("state/uids"));
        processControl = LocalProcessControl.ofRoot(directories, FileOwner.self(), uids, Cgroups.none());
    }

    @AfterEach
    void close() throws Exception {
        for (SessionLeader left : processControl.scan()) processControl.clean(left);
        processControl.close();
    }

    private SessionLeader start(SessionId id, String script) throws Exception {
        Owner once = new Visitor(id.value());
        List<String> command = List.of("sh", "-c", script);
        return processControl.start(new ProcessSpec(
                id, once, command, Map.of(), "", Map.of(), ResourceLimits.NONE, false, false, Optional.empty()));
    }

    private String log(SessionId id) throws Exception {
        return Files.readString(SessionDirectory.of(directories, id).log());
    }

    @Test
    void all_processes_and_temporary_files_of_a_uid_are_removed_before_it_is_released() throws Exception {
        Path left = Files.createTempFile("carrel-left-", "");
        Files.delete(left);
        SessionId id = LauncherContract.newId();
        // Leave behind a detached process and a file in /tmp.
        SessionLeader first =
                start(id, "echo mine > " + left + "; env -i setsid sleep 1001 & echo $!; exec sleep 1000");
        SessionLeader other = start(LauncherContract.newId(), "sleep 1000");
        assertThat(other.uid()).isNotEqualTo(first.uid());
        Await.until("its traces", () -> Files.exists(left) && !log(id).isBlank());
        long escaped = Long.parseLong(log(id).strip());
        Await.until(
                "it has escaped",
                () -> Proc.stat(escaped).filter(it -> it.session() == escaped).isPresent());
        processControl.clean(first);
        assertThat(Files.exists(left)).as("its uid is still its own").isTrue();

        processControl.forget(id);
        assertThat(left).doesNotExist();
        Await.until(
                "the end of the process",
                () -> Proc.stat(escaped).filter(process -> !process.isDead()).isEmpty());
        assertThat(Proc.isAlive(other, Proc.bootId()))
                .as("nobody else was touched")
                .isTrue();
    }
}
