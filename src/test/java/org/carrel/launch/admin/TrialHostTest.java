package org.carrel.launch.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.host.Directories;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrialHostTest {
    @TempDir
    Path state;

    private TrialHost open() throws Exception {
        return TrialHost.open(Directories.below(state, Path.of("/unused")));
    }

    @Test
    void a_second_check_leaves_the_first_alone() throws Exception {
        try (TrialHost first = open()) {
            Path file = Files.createFile(first.directory().resolve("file"));
            open().close();
            assertThat(file).exists();
        }
    }

    @Test
    void the_cleanup_follows_no_link() throws Exception {
        Path kept = Files.createFile(state.resolve("kept"));
        Path link;
        try (TrialHost host = open()) {
            link = Files.createSymbolicLink(host.directory().resolve("link"), state);
        }
        assertThat(link).doesNotExist();
        assertThat(kept).exists();
    }

    @Test
    @Needs(Needs.Thing.ROOT)
    void a_trial_never_takes_the_uid_of_a_user() throws Exception {
        Files.write(
                state.resolve(Uids.FILE),
                IntStream.rangeClosed(Uids.FIRST_FOR_TRIALS, Uids.LAST)
                        .mapToObj(uid -> "u" + uid + " " + uid)
                        .toList());
        assertThatThrownBy(this::open).hasMessageContaining("all uids for trials are in use");
    }
}
