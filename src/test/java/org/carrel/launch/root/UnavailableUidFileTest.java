package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.homes.UidsOnDisk;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.HungDisk;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a restart of Carrel while the shared file server that stores the home directories and the uid file hangs.
@Needs({Needs.Thing.ROOT, Needs.Thing.FUSE})
class UnavailableUidFileTest {
    private static final UserId ADA = new UserId("ada");

    @Test
    void running_sessions_are_adopted_and_known_users_can_start_new_ones(@TempDir Path root) throws Exception {
        SessionDirectory.chmod(root, 0711);
        Directories directories = Directories.below(root.resolve("state"), root.resolve("run"));
        Files.createDirectories(directories.homes());
        LocalProcessControl before = open(directories);
        SessionLeader running = before.start(sleeping(ADA));
        before.close();
        LocalProcessControl after;
        try (HungDisk _ = HungDisk.at(directories.homes())) {
            after = open(directories);
            assertThat(after.scan()).containsExactly(running);
            assertThat(after.usage(running).processes()).isPositive();
            assertThat(after.start(sleeping(ADA)).uid()).isEqualTo(running.uid());
        }
        for (SessionLeader left : after.scan()) after.clean(left);
        after.close();
    }

    private static LocalProcessControl open(Directories directories) throws Exception {
        Uids uids = UidsOnDisk.uidsFor(directories, directories.homes().resolve("uids"));
        return LocalProcessControl.ofRoot(directories, FileOwner.self(), uids, Cgroups.none());
    }

    private static ProcessSpec sleeping(UserId user) {
        return new ProcessSpec(
                LauncherContract.newId(),
                user,
                List.of("sleep", "1000"),
                Map.of(),
                "",
                Map.of(),
                ResourceLimits.NONE,
                false,
                false,
                Optional.empty());
    }
}
