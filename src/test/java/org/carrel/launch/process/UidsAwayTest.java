package org.carrel.launch.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.support.HungDisk;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Carrel is restarted while the file server hangs that all machines have the homes and the uids on.
@Needs({Needs.Thing.ROOT, Needs.Thing.FUSE})
class UidsAwayTest {
    private static final UserId ADA = new UserId("ada");

    @Test
    void sessions_are_found_again_and_who_was_known_begins_others(@TempDir Path root) throws Exception {
        SessionDirectory.mode(root, 0711);
        Directories directories = Directories.below(root.resolve("state"), root.resolve("run"));
        Files.createDirectories(directories.homes());
        LocalProcessControl before = open(directories);
        Identity running = before.start(sleeping(ADA));
        before.close();
        LocalProcessControl after;
        try (HungDisk _ = HungDisk.at(directories.homes())) {
            after = open(directories);
            assertThat(after.scan()).containsExactly(running);
            assertThat(after.usage(running).processes()).isPositive();
            assertThat(after.start(sleeping(ADA)).uid()).isEqualTo(running.uid());
        }
        for (Identity left : after.scan()) after.clean(left);
        after.close();
    }

    private static LocalProcessControl open(Directories directories) throws Exception {
        Uids uids = new Uids(
                directories.homes().resolve("uids"),
                Optional.of(directories.boxes().resolveSibling("uids-copy")));
        return LocalProcessControl.ofRoot(directories, FileOwner.self(), uids, Cgroups.none());
    }

    private static Job sleeping(UserId user) {
        return new Job(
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
